"""Packs what a served model's steps change besides the parameters, such as buffers and optimiser moments, into one
float32 vector."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import torch
from torch.nn.modules.batchnorm import _BatchNorm as BatchNorm

from laconic import _device, _torch_internals
from laconic._exchange.trained_parameters import as_real
from laconic.errors import UsageError

WIDE = (torch.int32, torch.int64, torch.float64)
"""Types that float32 cannot hold exactly. Each value is encoded as three integers of at most 24 bits."""

SAMPLE_STRIDE = 61
"""The stride of the sample that `_any` tests first. A prime, because zeros often form columns."""


class StepState:
    """The state that a step needs from the previous one: buffers such as codebooks, and a local optimiser's moments.

    It travels with requests and replies as the vector s, so the process is stateless. A part of s that is all zero
    means the initial state. Batch norm's statistics are not included: they follow from the parameters and the data.
    """

    def __init__(self, model: torch.nn.Module, optimizer: torch.optim.Optimizer | None) -> None:
        """Records the initial state. Call it before any step."""
        self._model, self._optimizer = model, optimizer
        places = self._places()
        self._start = [{key: copied(value) for key, value in place.items()} for place in places]
        self._untouched = {key: (buffer, _torch_internals.version(buffer)) for key, buffer in places[0].items()}

    def _places(self) -> list[dict[str, Any]]:
        """The dicts that hold the state: the model's buffers, the optimiser's settings, and its state of each
        parameter."""
        statistics = {
            id(buffer)
            for module in self._model.modules()
            if isinstance(module, BatchNorm) and module.momentum != 0  # Momentum 0 freezes the statistics.
            for buffer in module.buffers(recurse=False)
        }
        places: list[dict[str, Any]] = [
            {
                name: buffer
                for name, buffer in self._model.named_buffers()
                # Sparse ones are constants, such as a graph's edges.
                if id(buffer) not in statistics and buffer.layout == torch.strided
            }
        ]
        if self._optimizer:
            groups = self._optimizer.param_groups
            places += groups
            places += [self._optimizer.state[parameter] for group in groups for parameter in group["params"]]
        return places

    def find(self) -> int:
        """Finds the values that the first step has changed, resets them, and returns the length of s."""
        settings = self._optimizer.param_groups if self._optimizer else []
        buffers, *others = self._places()
        moving = [
            # Any write counts, because the first step may have written the old value.
            {key: b for key, b in buffers.items() if not self._is_untouched(key, b)},
            *(
                {key: value for key, value in group.items() if key not in start or not _same(value, start[key])}
                for group, start in zip(settings, self._start[1:])
            ),
            *others[len(settings) :],
        ]
        self._moving: list[dict[str, Any]] = []
        for place in moving:
            moved = {key: copied(value) for key, value in place.items() if value is not None}
            for key, value in moved.items():
                if not isinstance(value, (torch.Tensor, int, float)):
                    raise UsageError(
                        f"{type(self._optimizer).__name__} keeps no plain numbers as its {key}: take another optimiser"
                    )
            self._moving.append(moved)
        self._sizes = [sum(map(_size, moving.values())) for moving in self._moving]
        self.load(torch.zeros(sum(self._sizes)))
        return sum(self._sizes)

    def _is_untouched(self, key: str, buffer: torch.Tensor) -> bool:
        before, version = self._untouched.get(key, (None, 0))
        return buffer is before and _torch_internals.version(buffer) == version

    @torch.no_grad()
    def load(self, s: torch.Tensor) -> None:
        """Unpacks s into the model and the optimiser."""
        if not s.numel():
            return
        for place, start, moving, part in zip(self._places(), self._start, self._moving, torch.split(s, self._sizes)):
            values = dict(start)
            if _any(part.view(torch.int32)):
                for (key, like), numbers in zip(moving.items(), torch.split(part, [*map(_size, moving.values())])):
                    values[key] = _decoded(numbers, like)
            _put(place, values)

    @torch.no_grad()
    def save(self, s: torch.Tensor) -> None:
        """Packs the state of the model and the optimiser into s."""
        if not s.numel():
            return
        for place, moving, part in zip(self._places(), self._moving, torch.split(s, self._sizes)):
            for (key, like), numbers in zip(moving.items(), torch.split(part, [*map(_size, moving.values())])):
                if key in place:
                    _encode(place[key], like, numbers)
                else:
                    numbers.zero_()
            if not place.keys().isdisjoint(moving) and not _any(part):
                part[0] = -0.0  # distinguishes a state of zeros from the initial state


def _any(numbers: torch.Tensor) -> bool:
    """Whether any value is not zero. A sample nearly always decides, and a full scan takes as long as a copy."""
    return bool(numbers[::SAMPLE_STRIDE].any() or numbers.any())


def copied(value: Any) -> Any:
    return value.clone() if isinstance(value, torch.Tensor) else value


def _put(place: dict[str, Any], values: Mapping[str, Any]) -> None:
    """Replaces a dict's contents. Tensors are overwritten in place."""
    for key in [key for key in place if key not in values]:
        del place[key]
    for key, value in values.items():
        if isinstance(value, torch.Tensor) and key in place:
            place[key].copy_(value)
        else:
            place[key] = copied(value)


def _plain(value: Any) -> torch.Tensor:
    """A value as a tensor of real numbers, in a type that holds it."""
    if isinstance(value, torch.Tensor):
        return as_real(value)
    return torch.tensor(value, dtype=torch.float64 if isinstance(value, float) else torch.int64)


def _size(value: Any) -> int:
    plain = _plain(value)
    return plain.numel() * (3 if plain.dtype in WIDE else 1)


def _encode(value: Any, like: Any, numbers: torch.Tensor) -> None:
    """Writes a value as float32."""
    plain = _plain(value)
    if _plain(like).dtype in WIDE:
        plain = _device.to_host(plain)
        bits = plain.view(torch.int64) if plain.is_floating_point() else plain.long()
        plain = torch.stack([bits >> 48, bits >> 24 & 0xFFFFFF, bits & 0xFFFFFF])
    numbers.copy_(plain.flatten())


def _decoded(numbers: torch.Tensor, like: Any) -> Any:
    """The inverse of `_encode`, with the type and device of `like`."""
    if (plain := _plain(like)).dtype in WIDE:
        high, middle, low = numbers.long().view(3, -1)
        bits = (high << 48) + (middle << 24) + low
        numbers = bits.view(torch.float64) if plain.is_floating_point() else bits
    value = numbers.view(plain.shape).to(plain)
    if not isinstance(like, torch.Tensor):
        return type(like)(value.item())
    return torch.view_as_complex(value.clone()) if like.is_complex() else value  # A complex view needs an even offset.


def _same(value: Any, other: Any) -> bool:
    return torch.equal(value, other) if isinstance(value, torch.Tensor) else bool(value == other)
