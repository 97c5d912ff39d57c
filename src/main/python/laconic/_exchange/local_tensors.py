"""The parameters and buffers that a site names in `local=`.

They are in its saved states and its model file, and in no message.
"""

from __future__ import annotations

import os
import re
import time
from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Any

import torch

from laconic import _device, _torch_internals
from laconic._exchange import model_file, sharded
from laconic._exchange.finite import Finite
from laconic._exchange.packing import STATISTICS
from laconic.errors import UsageError

Place = tuple[str, dict[str, Any], str]
"""A tensor's name, container and key. A module may replace or add a buffer."""

AVERAGED = "n_averaged"
"""The counter of torch's `AveragedModel`."""


class LocalTensors:
    def __init__(
        self, model: torch.nn.Module, patterns: Sequence[str] = (), averages: Mapping[str, Any] | None = None
    ) -> None:
        """averages: modules with the model's shapes, such as an EMA. Their copies of local tensors are local, too."""
        self._model, self.patterns = model_file.unwrapped(model), patterns
        self._averages = dict(averages or {})
        places = list(_places_of(self._model)) if patterns else []
        for pattern in patterns:
            if not any(fnmatchcase(name, pattern) for name, *_ in places):
                examples = " and ".join(name for name, *_ in places[:1] + places[1:][-1:])
                raise UsageError(
                    f'"{pattern}" in local= matches no parameter or buffer: the model has names such as {examples}'
                )
        for name, tensor in self.tensors().items():
            if sharded.is_sharded(tensor):
                raise UsageError(f"the local tensor {name} is sharded: leave it out of fully_shard, or out of local=")
        self._initial = {name: _device.to_host(each.detach(), copy=True) for name, each in self.tensors().items()}
        self.at_best: dict[str, dict[str, Any]] = {}  # what stays of a trainer's best checkpoints; see `BestCheckpoint`

    def _is_named(self, name: str) -> bool:
        return any(fnmatchcase(name, each) for each in self.patterns)

    def _in_model(self) -> list[Place]:
        return [place for place in _places_of(self._model) if self._is_named(place[0])] if self.patterns else []

    def _in_averages(self) -> Iterator[tuple[Place, torch.Tensor | None]]:
        """The places that follow no shared tensor, each with the local tensor that it follows."""
        for root, average in self._averages.items():
            local = {id(container[key]) for _, container, key in self._in_model()}
            for (name, container, key), original in _with_originals(average, self._model):
                if name != AVERAGED and (original is None or id(original) in local):
                    yield (f"{root}/{name}", container, key), original

    def _places(self) -> list[Place]:
        return self._in_model() + [place for place, _ in self._in_averages()]

    def tensors(self) -> dict[str, torch.Tensor]:
        return {name: container[key] for name, container, key in self._places() if container[key] is not None}

    def ids(self) -> set[int]:
        return set(map(id, self.tensors().values()))

    def check_mirror(self, mirror: torch.nn.Module) -> None:
        """mirror: a module of the model that follows another one, and so has copies of its tensors."""
        if self.patterns and self.ids().isdisjoint(map(id, [*mirror.parameters(), *mirror.buffers()])):
            raise UsageError(
                "the model has a copy of its local tensors, such as an EMA: name those in local= too, "
                "or move the copy to state="
            )

    def saved(self) -> dict[str, torch.Tensor]:
        return {name: each.detach() for name, each in self.tensors().items()}

    @torch.no_grad()
    def restore(self, saved: Mapping[str, torch.Tensor]) -> None:
        if unnamed := [name for name in saved if "/" not in name and not self._is_named(name)]:
            raise UsageError(f"the run began with {unnamed[0]} in local=: set that back, or begin a new run")
        for name, container, key in [each for each in self._places() if each[0] in saved]:
            if container[key] is not None and container[key].shape == saved[name].shape:
                container[key].copy_(saved[name])
            elif isinstance(container[key], torch.nn.Parameter):
                raise UsageError(
                    f"the local parameter {name} has another shape than in this site's saved state: set that back, "
                    "or begin a new run"
                )
            else:
                container[key] = saved[name].clone()
        for (name, container, key), original in self._in_averages():
            if saved and name not in saved and original is not None:  # Release 6ea7c4b2 has mixed the sites' averages.
                container[key].copy_(original)

    @torch.no_grad()
    def heal(self, saved: Mapping[str, torch.Tensor], all_trained: bool, are_finite: Finite) -> None:
        """Gives a tensor that is not finite its saved values, or else its initial ones.

        all_trained: whether to do that for all that a step changes.
        """
        for name, tensor in self.tensors().items():
            if all_trained and (tensor.requires_grad or name.endswith(STATISTICS)) or not are_finite(tensor):
                for earlier in saved.get(name), self._initial.get(name):
                    if earlier is not None and earlier.shape == tensor.shape and are_finite(earlier):
                        tensor.copy_(_device.upload(earlier, tensor.device))
                        break


def _places_of(model: torch.nn.Module) -> Iterator[Place]:
    """Those of all parameters and buffers, under each of their names."""
    for path, module in model.named_modules(remove_duplicate=False):
        for container, _ in _torch_internals.own_tensors(module):
            yield from ((f"{path}.{key}".lstrip("."), container, key) for key in container)


def persistent_tensors(model: torch.nn.Module) -> dict[str, torch.Tensor]:
    """The parameters and buffers that `state_dict` has, under each of their names."""
    found = {}
    for path, module in model.named_modules(remove_duplicate=False):
        for container, keys in _torch_internals.own_tensors(module):
            found.update({f"{path}.{key}".lstrip("."): container[key] for key in keys if container[key] is not None})
    return found


def _with_originals(average: torch.nn.Module, model: torch.nn.Module) -> Iterator[tuple[Place, torch.Tensor | None]]:
    """Each tensor of an average with the model's. Parameters are paired by their order, and buffers by their names."""
    parameters = {id(mean): p for mean, p in zip(average.parameters(), model.parameters())}
    prefix = next(average.named_parameters())[0].removesuffix(next(model.named_parameters())[0])
    named = {prefix + name: container[key] for name, container, key in _places_of(model)}
    for name, container, key in _places_of(average):
        if container[key] is not None:
            yield (name, container, key), parameters.get(id(container[key]), named.get(name))


def site_file(site: str) -> str:
    """The path of a new model file of this site."""
    folder = os.path.abspath(os.environ.get("LACONIC_SITE_MODELS", "site-models"))
    os.makedirs(folder, exist_ok=True)
    return os.path.join(folder, re.sub(r"\W", "-", site) + time.strftime("-%Y%m%d-%H%M%S.safetensors", time.gmtime()))
