"""Measures on a sample how far the script itself has moved its parameters. Laconic's merges do not count."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Any

import numpy as np
import torch

from laconic import _device, _torch_internals
from laconic._exchange import sharded
from laconic._exchange.trained_parameters import TrainedParameters

ENTRIES, ENTRIES_OF_TENSOR = 2048, 16
"""The size of the whole sample, and the least that each parameter has in it."""

Vector = Any
"""A NumPy array for tensors on the host, and else a tensor. NumPy's calls are several times cheaper."""


class Sample:
    """Some entries of each of several plain tensors. It holds on to their memory, so that a read is quick."""

    def __init__(self, tensors: Iterable[torch.Tensor], count: int) -> None:
        """count: about so many entries of each tensor."""
        self._arrays: list[np.ndarray] = []  # NumPy joins many short views several times faster.
        self._views: dict[torch.device, list[torch.Tensor]] = {}
        for view in (_view(each, count) for each in tensors):
            if _device.is_on_host(view) and view.dtype == torch.float32:
                self._arrays.append(view.numpy())
            else:
                self._views.setdefault(view.device, []).append(view)

    def read(self) -> list[Vector]:
        """A copy of the present values in float32, as a few vectors."""
        on_host = [np.concatenate(self._arrays)] if self._arrays else []
        return on_host + [torch.cat(each).float() for each in self._views.values()]


def _view(tensor: torch.Tensor, count: int) -> torch.Tensor:
    """It is a view in every layout, such as channels_last."""
    stride = tensor.numel() // count | 1  # odd, so that the sample is not one column
    return tensor.detach().as_strided([(tensor.numel() - 1) // stride + 1], [stride])


def download(vectors: Iterable[Vector], downloads: _device.Downloads) -> list[np.ndarray]:
    """Returns a list that has the vectors' values after `downloads.wait`."""
    arrays: list[np.ndarray] = []
    for vector in vectors:
        if isinstance(vector, np.ndarray):
            arrays.append(vector)
        else:
            downloads.add(vector, lambda values: arrays.append(values.numpy()))
    return arrays


class Motion:
    """Each parameter has an equal share of the sample. No method waits for a GPU."""

    def __init__(self, trained: TrainedParameters) -> None:
        self._trained = trained
        self._is_sharded = any(map(sharded.is_sharded, trained.parameters))
        self._plain: list[int] = []  # the parameters that can be sampled
        self._addresses: list[int] = []
        self._layouts: list[object] = []
        self._sample = Sample([], 0)
        self._origin: list[Vector] | None = None
        """The sample as it would be without the script's changes. None while nothing is measured."""
        self._is_paused = self._is_script_waiting = False
        self._last_read: list[Vector] | None = None  # while it is known to be the present sample

    def begin(self) -> None:
        """Call it before each step. The way to the first step may load any weights."""
        if self._origin is None:
            self._plain = [
                index for index, each in enumerate(self._trained.tensors()) if _torch_internals.is_plain(each)
            ]
            self._origin = self._read()

    def stop(self) -> None:
        """Forgets the motion, and lets go of the parameters' memory."""
        self._origin, self._addresses, self._sample, self._last_read = None, [], Sample([], 0), None

    def _read(self) -> list[Vector]:
        """A script may give a parameter new memory. If the layout changes too, the measurement stops."""
        parameters = [self._trained.parameters[index] for index in self._plain]
        addresses = [each.data_ptr() for each in (map(sharded.local, parameters) if self._is_sharded else parameters)]
        if addresses != self._addresses:
            tensors = [self._trained.tensor(index) for index in self._plain]
            layouts: list[object] = [(each.device, each.dtype, each.shape, each.stride()) for each in tensors]
            if layouts != self._layouts:
                self._origin = None
            self._sample = Sample(tensors, max(ENTRIES_OF_TENSOR, ENTRIES // len(tensors)))
            self._addresses, self._layouts = addresses, layouts
        return self._sample.read()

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
        self._last_read = after if self._is_script_waiting else None
        if self._origin is not None:
            with np.errstate(all="ignore"):
                self._origin = [origin + (new - old) for origin, new, old in zip(self._origin, after, before)]

    @contextmanager
    def without_script(self) -> Iterator[None]:
        """The script changes nothing in the `with` block, so a look after a merge needs no new sample."""
        self._is_script_waiting = True
        try:
            yield
        finally:
            self._is_script_waiting, self._last_read = False, None

    def look(self, restarts: bool) -> tuple[list[Vector], list[Vector]]:
        """The sample before the script's changes, and now. Both are empty while nothing is measured.

        restarts: whether the next look measures from here.
        """
        now = [] if self._origin is None else self._last_read or self._read()
        origin = self._origin
        if origin is None:
            return [], []
        if restarts:
            self._origin = now
        return origin, now
