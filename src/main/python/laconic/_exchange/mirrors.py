"""Recognises the objects that hold a second set of a model's weights, such as an EMA, by the shapes of their
tensors."""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping, Sequence
from typing import Any

import torch

type Mirror = torch.nn.Module | list[torch.Tensor] | dict[str, torch.Tensor]


class Mirrors:
    """Knows the shapes of the modules that are trained."""

    def __init__(self, modules: Sequence[torch.nn.Module], held: Container[int]) -> None:
        """held: the ids of the parameters that optimizers hold.

        A module with such a parameter is trained, and no mirror.
        """
        self._held = held
        originals = [each for each in modules if any(id(p) in held for p in each.parameters())] or modules
        self.own = {id(p) for each in originals for p in each.parameters()}
        self._originals = originals
        self._shapes = [_shapes(each.parameters()) for each in originals]
        self._shapes += [_shapes(p for p in each.parameters() if p.requires_grad) for each in originals]

    def is_mirror(self, value: Any) -> bool:
        if issubclass(type(value), torch.nn.Module):  # `isinstance` would initialize lazy objects.
            tensors = [p for p in value.parameters() if id(p) not in self.own]
        elif type(value) in (list, dict) and value:
            tensors = list(value.values()) if type(value) is dict else value
        else:
            return False
        if not all(
            isinstance(each, torch.Tensor) and id(each) not in self._held and id(each) not in self.own
            for each in tensors
        ):
            return False
        return bool(tensors) and _shapes(tensors) in self._shapes

    def pairs(self, value: Any) -> list[tuple[torch.Tensor, torch.Tensor]]:
        """Each tensor of a mirror with the trained parameter that it follows; empty for another object.

        A dict may be a `state_dict`.
        """
        is_module, is_named = issubclass(type(value), torch.nn.Module), issubclass(type(value), dict)
        if not (is_module or is_named or type(value) is list):
            return []
        held = (
            [p for p in value.parameters() if id(p) not in self.own]
            if is_module
            else value.values()
            if is_named
            else value
        )
        for original in self._originals if held and issubclass(type(next(iter(held))), torch.Tensor) else ():
            named = dict(original.named_parameters())
            for followed in named, {name: p for name, p in named.items() if p.requires_grad}:
                tensors = [value[name] for name in followed] if is_named and followed.keys() <= value.keys() else held
                pairs = list(zip(tensors, followed.values())) if len(tensors) == len(followed) else []
                if pairs and all(self._follows(*each) for each in pairs):
                    return [
                        (mean, p)
                        for mean, p in pairs
                        if p.requires_grad and p.is_floating_point() and mean.is_floating_point()
                    ]
        return []

    def _follows(self, mean: Any, p: torch.Tensor) -> bool:
        return (
            torch.is_tensor(mean) and id(mean) not in self._held and _shapes([mean]) == _shapes([p]) and mean is not p
        )

    def among(self, objects: Mapping[str, Any]) -> dict[str, Mirror]:
        """The mirrors among these objects and their attributes, such as `ema.shadow_params`."""
        found = {}
        for name, value in objects.items():
            parts = {f"{name}.{key}": each for key, each in getattr(value, "__dict__", {}).items()}
            found.update({key: each for key, each in {name: value, **parts}.items() if self.is_mirror(each)})
        return found


def _shapes(tensors: Iterable[torch.Tensor]) -> list[torch.Size]:
    return [each.shape for each in tensors if not torch.nn.parameter.is_lazy(each)]
