"""Knows which tensors and objects of a site's script are shared with the other sites."""

from __future__ import annotations

from collections.abc import Collection

import torch

from laconic._exchange import model_file
from laconic._exchange.buffers import Buffers
from laconic._exchange.local_tensors import persistent_tensors
from laconic._exchange.weight_copies import WeightCopies
from laconic._gate.local_copies import LocalCopies
from laconic._script.saved_objects import SavedObjects


class Shared:
    """No tensor is shared until `begin`."""

    def __init__(self, model: torch.nn.Module, objects: SavedObjects, has_trainer: bool) -> None:
        self.objects, self.has_trainer = objects, has_trainer
        self.kept: Collection[str] = ()  # the objects of `state=` that stay at the site
        self.bytes_of_moments = 0  # in a post of second moments, if the sites share them
        self.shapes_of_sums: set[torch.Size] = set()  # in the metrics that the sites add up
        self._model = model
        self._buffers: Buffers | None = None

    def begin(self, buffers: Buffers, copies: WeightCopies, held: Collection[int]) -> None:
        """held: the ids of the parameters that optimizers hold."""
        self._buffers, self._weight_copies = buffers, copies
        self._local_copies = LocalCopies(self._model, buffers.local, held)

    def _tensors(self) -> dict[str, torch.Tensor]:
        """The parameters and persistent buffers that are not local. A tied tensor is local under all its names."""
        if not self._buffers:
            return {}
        local = self._buffers.local.ids()
        found = persistent_tensors(model_file.unwrapped(self._model))
        return {name: each for name, each in found.items() if id(each) not in local}

    def may_exchange(self, parameters: Collection[torch.Tensor]) -> bool:
        """Whether these parameters may be in the vector that the JVM reads from the shared memory."""
        ids = set(map(id, parameters))
        self._local_copies.refuse(name for name, p in self._model.named_parameters() if id(p) in ids)
        return ids <= set(map(id, self._tensors().values()))

    def weight_names(self) -> list[str]:
        """The shared entries of the model's `state_dict`. Neither a module's extra state nor a metric's is among them.

        A wrapper may give a tensor another name there.
        """
        tensors = self._tensors()
        ids = set(map(id, tensors.values()))
        state = model_file.unwrapped(self._model).state_dict(keep_vars=True)
        return [name for name, each in state.items() if name in tensors or id(each) in ids]

    def buffer_names(self) -> list[str]:
        """The shared tensors outside the vector, as `Buffers` and `WeightCopies` name them."""
        buffers = self._buffers
        if not buffers:
            return []
        changed = [name for name in buffers.changed if name in buffers]
        self._local_copies.refuse(name for name in changed if id(buffers[name]) not in buffers.stepped)
        local = buffers.local.ids()
        return [name for name in buffers.names if id(buffers[name]) not in local] + self._weight_copies.names()

    def groups(self) -> int:
        """The most groups of parameters that an optimizer has."""
        return max((len(each.param_groups) for each in self.objects.optimizers.values()), default=1)
