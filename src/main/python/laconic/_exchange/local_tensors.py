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

from laconic import _device
from laconic._exchange import model_file, sharded
from laconic.errors import UsageError


class LocalTensors:
    def __init__(self, model: torch.nn.Module, patterns: Sequence[str] = ()) -> None:
        self._model, self.patterns = model_file.unwrapped(model), patterns
        places = list(self._places())
        for pattern in patterns:
            if not any(fnmatchcase(name, pattern) for name, *_ in places):
                examples = " and ".join(name for name, *_ in places[:1] + places[1:][-1:])
                raise UsageError(
                    f'"{pattern}" in local= matches no parameter or buffer: the model has names such as {examples}'
                )
        for name, tensor in self.tensors().items():
            if sharded.is_sharded(tensor):
                raise UsageError(f"the local tensor {name} is sharded: leave it out of fully_shard, or out of local=")
        self._initial = self.copies()
        # the copies of a trainer's best checkpoint, under its step
        self.at_best: dict[str, dict[str, torch.Tensor]] = {}

    def _places(self) -> Iterator[tuple[str, dict[str, Any], str]]:
        """Each name, container and key. A module may replace or add a buffer."""
        for path, module in self._model.named_modules(remove_duplicate=False) if self.patterns else ():
            for container, _ in _device.own_tensors(module):
                yield from ((f"{path}.{key}".lstrip("."), container, key) for key in container)

    def tensors(self) -> dict[str, torch.Tensor]:
        found = {
            name: container[key]
            for name, container, key in self._places()
            if any(fnmatchcase(name, each) for each in self.patterns)
        }
        return {name: each for name, each in found.items() if each is not None}

    def copies(self) -> dict[str, torch.Tensor]:
        return {name: _device.to_host(each.detach(), copy=True) for name, each in self.tensors().items()}

    def ids(self) -> set[int]:
        return set(map(id, self.tensors().values()))

    def without(self, state: Mapping[str, Any]) -> dict[str, Any]:
        """The entries of the model's `state_dict` that may travel. A tied tensor is local under all its names."""
        ids = self.ids()
        names = (
            {name for name, each in self._model.state_dict(keep_vars=True).items() if id(each) in ids} if ids else ()
        )
        return {
            name: each
            for name, each in state.items()
            if name not in names and not any(fnmatchcase(name, one) for one in self.patterns)
        }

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
        if unnamed := [name for name in saved if not any(fnmatchcase(name, each) for each in self.patterns)]:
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

    @torch.no_grad()
    def heal(self, saved: Mapping[str, torch.Tensor]) -> None:
        """Gives a tensor that is not finite its saved values, or else its initial ones."""
        for name, tensor in self.tensors().items():
            for earlier in saved.get(name), self._initial.get(name):
                if (
                    earlier is not None
                    and earlier.shape == tensor.shape
                    and not _is_finite(tensor)
                    and _is_finite(earlier)
                ):
                    tensor.copy_(earlier)


def _is_finite(tensor: torch.Tensor) -> bool:
    return bool(_device.to_host(tensor.isfinite().all()))


def site_file(site: str) -> str:
    """The path of a new model file of this site."""
    folder = os.path.abspath(os.environ.get("LACONIC_SITE_MODELS", "site-models"))
    os.makedirs(folder, exist_ok=True)
    return os.path.join(folder, re.sub(r"\W", "-", site) + time.strftime("-%Y%m%d-%H%M%S.safetensors", time.gmtime()))
