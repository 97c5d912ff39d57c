"""Lets a check read small tensors without a wait for their GPU. The check gets the values some steps later."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable

import torch

from laconic import _device


class Readings:
    """The processes of a group may get their values at different steps. So a `use` must make no call of the group."""

    def __init__(self) -> None:
        self._open: deque[_device.StagedDownloads] = deque()

    def ask(self, tensor: torch.Tensor, use: Callable[[torch.Tensor], object]) -> None:
        """Calls `use` with the tensor's present values: now if the tensor is on the host, else in a later `poll`."""
        downloads = _device.StagedDownloads()
        downloads.add(tensor, use)
        downloads.start()
        self._open.append(downloads)

    def poll(self) -> None:
        """Uses the values that have arrived, in the order of the questions."""
        while self._open and self._open[0].has_landed():
            self._open.popleft().wait()

    def wait(self) -> None:
        while self._open:
            self._open.popleft().wait()
