"""Measures on a sample how far the script itself has moved its parameters. Laconic's merges do not count."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager

import numpy as np
import torch

from laconic import _device
from laconic._exchange import sharded
from laconic._exchange.trained_parameters import TrainedParameters

ENTRIES, ENTRIES_OF_TENSOR = 2048, 16
"""The size of the whole sample, and the least that each parameter has in it."""


def sample_view(tensor: torch.Tensor, count: int) -> torch.Tensor:
    """About so many entries of a plain tensor. It is a view in every layout, such as channels_last."""
    stride = tensor.numel() // count | 1  # odd, so that the sample is not one column
    return tensor.detach().as_strided([(tensor.numel() - 1) // stride + 1], [stride])


def download(tensors: Iterable[torch.Tensor], downloads: _device.Downloads) -> list[np.ndarray]:
    """Returns a list that has the tensors' values after `downloads.wait`."""
    arrays: list[np.ndarray] = []
    for tensor in tensors:
        downloads.add(tensor, lambda values: arrays.append(values.numpy()))
    return arrays


def joined(views: Iterable[torch.Tensor]) -> list[torch.Tensor]:
    """A copy of these vectors in float32, as one tensor for each device."""
    return [torch.cat(each).float() for each in _by_device(views)]


def _by_device(tensors: Iterable[torch.Tensor]) -> list[list[torch.Tensor]]:
    groups: dict[torch.device, list[torch.Tensor]] = {}
    for tensor in tensors:
        groups.setdefault(tensor.device, []).append(tensor)
    return list(groups.values())


class Motion:
    """Each parameter has an equal share of the sample. No method waits for a GPU."""

    def __init__(self, trained: TrainedParameters) -> None:
        self._trained = trained
        self._plain: list[int] = []  # the parameters that can be sampled
        self._addresses: list[int] = []
        self._layouts: list[object] = []
        self._views: list[list[torch.Tensor]] = []
        self._origin: list[torch.Tensor] | None = None
        """The sample as it would be without the script's changes. None while nothing is measured."""
        self._is_paused = False

    def begin(self) -> None:
        """Call it before each step. The way to the first step may load any weights."""
        if self._origin is None:
            self._plain = [index for index, each in enumerate(self._trained.tensors()) if _device.is_plain(each)]
            self._origin = self._read()

    def stop(self) -> None:
        """Forgets the motion, and lets go of the parameters' memory."""
        self._origin, self._addresses, self._views = None, [], []

    def _read(self) -> list[torch.Tensor]:
        """A script may give a parameter new memory. If the layout changes too, the measurement stops."""
        addresses = [sharded.local(self._trained.parameters[index]).data_ptr() for index in self._plain]
        if addresses != self._addresses:
            tensors = [self._trained.tensor(index) for index in self._plain]
            layouts: list[object] = [(each.device, each.shape, each.stride()) for each in tensors]
            if layouts != self._layouts:
                self._origin = None
            count = max(ENTRIES_OF_TENSOR, ENTRIES // len(tensors))
            self._views = _by_device(sample_view(each, count) for each in tensors)
            self._addresses, self._layouts = addresses, layouts
        return [torch.cat(each).float() for each in self._views]

    @contextmanager
    def paused(self) -> Iterator[None]:
        """The changes in the `with` block are Laconic's."""
        if self._origin is None or self._is_paused:
            yield
            return
        before, self._is_paused = self._read(), True
        try:
            yield
        finally:
            self._is_paused = False
        after = self._read()
        if self._origin is not None:
            self._origin = [origin + (new - old) for origin, new, old in zip(self._origin, after, before)]

    def look(self, restarts: bool) -> tuple[list[torch.Tensor], list[torch.Tensor]]:
        """The sample before the script's changes, and now. Both are empty while nothing is measured.

        restarts: whether the next look measures from here.
        """
        now = [] if self._origin is None else self._read()
        origin = self._origin
        if origin is None:
            return [], []
        if restarts:
            self._origin = now
        return origin, now
