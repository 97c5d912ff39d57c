"""Lets a saved state have numbers that are still on a GPU. The thread that writes the file reads them.

The file has plain numbers.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any

import torch

from laconic import _device, _torch_internals

_is_for_file = ContextVar("is_for_file", default=False)


class Unread:
    """Its pickle is that of a float or an int."""

    def __init__(self, tensor: torch.Tensor) -> None:
        self._tensor = tensor.detach().clone()

    def __reduce__(self) -> tuple[type, tuple[float]]:
        value = self._tensor.item()
        return type(value), (value,)


@contextmanager
def for_file() -> Iterator[None]:
    """The states that the `with` block collects are only for `torch.save`."""
    token = _is_for_file.set(True)
    try:
        yield
    finally:
        _is_for_file.reset(token)


def number(value: torch.Tensor | float) -> float | Unread:
    """For a `state_dict`. Outside `for_file` it waits for a GPU."""
    if not isinstance(value, torch.Tensor):
        return value
    return Unread(value) if _is_for_file.get() and not _device.is_on_host(value) else value.item()


def state_of(owner: Any) -> Any:
    """Its `state_dict`. A `GradScaler` would read two numbers there, also inside Lightning's precision plugin."""
    scalers = [each for each in (owner, getattr(owner, "scaler", None)) if isinstance(each, torch.amp.GradScaler)]
    if not scalers:
        return owner.state_dict()
    with _torch_internals.showing_scale(scalers[0], number):
        return owner.state_dict()
