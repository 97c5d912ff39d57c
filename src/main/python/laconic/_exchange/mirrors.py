"""Recognises the objects that hold a second set of a model's weights, such as an EMA, by the shapes of their tensors."""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping, Sequence
from typing import Any, Union

import torch

Mirror = Union[torch.nn.Module, list[torch.Tensor], dict[str, torch.Tensor]]


class Mirrors:
    """Knows the shapes of the modules that are trained."""

    def __init__(self, modules: Sequence[torch.nn.Module], held: Container[int]) -> None:
        """held: the ids of the parameters that optimizers hold. A module with such a parameter is trained, and no mirror."""
        self._held = held
        originals = [each for each in modules if any(id(p) in held for p in each.parameters())] or modules
        self.own = {id(p) for each in originals for p in each.parameters()}
        self._shapes = [_shapes(each.parameters()) for each in originals]
        self._shapes += [_shapes(p for p in each.parameters() if p.requires_grad) for each in originals]

    def is_mirror(self, value: Any) -> bool:
        if issubclass(type(value), torch.nn.Module):  # `isinstance` would initialize lazy objects.
            tensors = [p for p in value.parameters() if id(p) not in self.own]
        elif type(value) in (list, dict) and value:
            tensors = list(value.values()) if type(value) is dict else value
        else:
            return False
        if not all(isinstance(each, torch.Tensor) and id(each) not in self._held and id(each) not in self.own for each in tensors):
            return False
        return bool(tensors) and _shapes(tensors) in self._shapes

    def among(self, objects: Mapping[str, Any]) -> dict[str, Mirror]:
        """The mirrors among these objects and their attributes, such as `ema.shadow_params`."""
        found = {}
        for name, value in objects.items():
            parts = {f"{name}.{key}": each for key, each in getattr(value, "__dict__", {}).items()}
            found.update({key: each for key, each in {name: value, **parts}.items() if self.is_mirror(each)})
        return found


def _shapes(tensors: Iterable[torch.Tensor]) -> list[torch.Size]:
    return [each.shape for each in tensors if not torch.nn.parameter.is_lazy(each)]
