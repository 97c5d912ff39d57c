"""Finds out which of many tensors are finite, with one wait for their devices."""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial, reduce

import torch

from laconic import _device
from laconic._exchange import blocks


class Finite:
    def __init__(self, tensors: Iterable[torch.Tensor] = ()) -> None:
        """tensors: those about which a caller may ask. The answers are as of now."""
        self._known: dict[int, tuple[torch.Tensor, bool]] = {}  # An id must not be used again.
        downloads = _device.Downloads()
        for each in tensors:
            if not _device.is_on_host(each):
                downloads.add(_is_finite(each), partial(self._note, each))
        downloads.wait()

    def _note(self, tensor: torch.Tensor, is_finite: torch.Tensor) -> None:
        self._known[id(tensor)] = tensor, bool(is_finite)

    def __call__(self, *tensors: torch.Tensor) -> bool:
        """Whether all are finite. It waits for a tensor that was not announced."""
        return all(self._known[id(each)][1] if id(each) in self._known else _is_finite(each) for each in tensors)


def _is_finite(tensor: torch.Tensor) -> torch.Tensor:
    return reduce(torch.logical_and, (block.isfinite().all() for (block,) in blocks.of(tensor)))
