"""Finds the tensors of a model that would carry a local tensor's values under another name.

Suppose that a model has `self.ema = deepcopy(self.net)`, and that only `net.head.*` is local. Then `ema.head.weight`
begins with the values of a local tensor, and no optimizer holds it. Such a copy must not travel.
"""

from __future__ import annotations

from collections.abc import Container, Iterable

import torch

from laconic import _torch_internals
from laconic._exchange.local_tensors import LocalTensors, persistent_tensors
from laconic.errors import UsageError


class LocalCopies:
    def __init__(self, model: torch.nn.Module, local: LocalTensors, held: Container[int]) -> None:
        """Refuses a view of a local tensor at once. held: the ids of the parameters that optimizers hold."""
        self._originals: dict[str, str] = {}  # by the name of a copy
        if not local.patterns:
            return
        ids = local.ids()
        found = {name: each for name, each in persistent_tensors(model).items() if _is_plain(each)}
        originals = {name: each for name, each in local.tensors().items() if _is_plain(each)}
        memory = {id(each): _addresses(each) for each in [*found.values(), *originals.values()]}
        others = {name: each for name, each in found.items() if id(each) not in ids}
        trained = [each for each in others.values() if id(each) in held]
        for name, tensor in others.items():
            for local_name, original in originals.items():
                if _overlap(memory[id(tensor)], memory[id(original)]) and tensor.device == original.device:
                    raise UsageError(
                        f"{name} shares its memory with the local tensor {local_name}: name both in local="
                    )
                is_copy = id(tensor) not in held and _is_copy(tensor, original)
                if is_copy and not any(_is_copy(tensor, each) for each in trained):  # Cloned layers begin alike.
                    self._originals.setdefault(name, local_name)

    def refuse(self, names: Iterable[str]) -> None:
        """Raises a UsageError if one of these tensors is a copy."""
        for name in names:
            if name in self._originals:
                raise UsageError(
                    f"{name} is a copy of the local tensor {self._originals[name]}, and would leave the site: name"
                    " both in local="
                )


def _is_plain(tensor: torch.Tensor) -> bool:
    return not torch.nn.parameter.is_lazy(tensor) and _torch_internals.is_plain(tensor.detach())


def _addresses(tensor: torch.Tensor) -> range:
    last = sum((size - 1) * stride for size, stride in zip(tensor.shape, tensor.stride()))
    return range(tensor.data_ptr(), tensor.data_ptr() + (last + 1) * tensor.element_size())


def _overlap(one: range, other: range) -> bool:
    return one.start < other.stop and other.start < one.stop


def _is_copy(tensor: torch.Tensor, original: torch.Tensor) -> bool:
    """Many tensors begin with one constant, such as zero. Equal constants therefore show no copy."""
    if tensor.shape != original.shape or tensor.dtype != original.dtype:
        return False
    return torch.equal(tensor.to(original.device), original) and bool((original != original.flatten()[0]).any())
