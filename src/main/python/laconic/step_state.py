"""What training moves besides the parameters."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import torch
from torch.nn.modules.batchnorm import _BatchNorm as BatchNorm

from laconic.errors import UsageError

WIDE = (torch.int32, torch.int64, torch.float64)
"""Types whose numbers float32 cannot hold. Each goes as three whole numbers of 24 bits or fewer."""

SOME = 61
"""One number in so many is looked at first. A prime, because zeros often stand in columns."""


class StepState:
    """The numbers that a step needs from the one before: buffers such as codebooks, and a local optimiser's moments.

    They travel with questions and answers as one vector s, so the process itself keeps none of them. Where s is zero
    they are as at the start. Batch norm's statistics are not among them: they follow from the parameters and the data.
    """

    def __init__(self, model: torch.nn.Module, optimizer: torch.optim.Optimizer | None) -> None:
        """Remembers the start, before any step."""
        self._model, self._optimizer = model, optimizer
        places = self._places()
        self._start = [{key: copied(value) for key, value in place.items()} for place in places]
        self._untouched = {key: (buffer, buffer._version) for key, buffer in places[0].items()}

    def _places(self) -> list[dict[str, Any]]:
        """Where such numbers are: the model's buffers, the optimiser's settings, and its state of each parameter."""
        statistics = {
            id(buffer)
            for module in self._model.modules()
            if isinstance(module, BatchNorm) and module.momentum != 0  # which keeps them as they came
            for buffer in module.buffers(recurse=False)
        }
        places: list[dict[str, Any]] = [
            {
                name: buffer
                for name, buffer in self._model.named_buffers()
                if id(buffer) not in statistics and buffer.layout == torch.strided  # others are such as a graph's edges
            }
        ]
        if self._optimizer:
            groups = self._optimizer.param_groups
            places += groups
            places += [self._optimizer.state[parameter] for group in groups for parameter in group["params"]]
        return places

    def find(self) -> int:
        """Finds what the first step moved, takes that back, and returns how many numbers it is."""
        settings = self._optimizer.param_groups if self._optimizer else []
        buffers, *others = self._places()
        moving = [
            # Written to is enough: the first step may have left what was there.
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
        return buffer is before and buffer._version == version

    @torch.no_grad()
    def load(self, s: torch.Tensor) -> None:
        """Puts s where its numbers belong."""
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
        """Gathers s from where its numbers are."""
        if not s.numel():
            return
        for place, moving, part in zip(self._places(), self._moving, torch.split(s, self._sizes)):
            for (key, like), numbers in zip(moving.items(), torch.split(part, [*map(_size, moving.values())])):
                if key in place:
                    _encode(place[key], like, numbers)
                else:
                    numbers.zero_()
            if not place.keys().isdisjoint(moving) and not _any(part):
                part[0] = -0.0  # all have come to zero, which is not the start


def _any(numbers: torch.Tensor) -> bool:
    """Whether one is not zero. A few of them nearly always say so, and all take as long as a copy."""
    return bool(numbers[::SOME].any() or numbers.any())


def copied(value: Any) -> Any:
    """The value, which changes no more."""
    return value.clone() if isinstance(value, torch.Tensor) else value


def as_real(tensor: torch.Tensor) -> torch.Tensor:
    """The same numbers, where complex ones are two."""
    return torch.view_as_real(tensor.resolve_conj()) if tensor.is_complex() else tensor


def _put(place: dict[str, Any], values: Mapping[str, Any]) -> None:
    """Makes these the values of a place; its tensors stay the ones that they are."""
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
        plain = plain.cpu()
        bits = plain.view(torch.int64) if plain.is_floating_point() else plain.long()
        plain = torch.stack([bits >> 48, bits >> 24 & 0xFFFFFF, bits & 0xFFFFFF])
    numbers.copy_(plain.flatten())


def _decoded(numbers: torch.Tensor, like: Any) -> Any:
    """The value that was written, in the type and on the device of another."""
    plain = _plain(like)
    if plain.dtype in WIDE:
        high, middle, low = numbers.long().view(3, -1)
        bits = (high << 48) + (middle << 24) + low
        numbers = bits.view(torch.float64) if plain.is_floating_point() else bits
    value = numbers.view(plain.shape).to(plain)
    if not isinstance(like, torch.Tensor):
        return type(like)(value.item())
    return torch.view_as_complex(value.clone()) if like.is_complex() else value  # these lie at even places


def _same(value: Any, other: Any) -> bool:
    return torch.equal(value, other) if isinstance(value, torch.Tensor) else bool(value == other)
