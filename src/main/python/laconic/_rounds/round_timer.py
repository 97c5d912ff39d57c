"""Measures how many seconds of a round a training loop spends on training, on waiting, and on copying its model."""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Literal

import torch

from laconic import _device

Activity = Literal["trained", "waited", "copied", "held"]


class RoundTimer:
    def __init__(self) -> None:
        self._seconds = {"trained": 0.0, "waited": 0.0, "copied": 0.0, "held": 0.0}
        self._since = time.monotonic()
        self._activity: Activity = "trained"
        self._interruptions: deque[_device.Interruption] = deque()  # that no report has counted
        self._interrupted_devices: Sequence[torch.device] = ()

    def _count(self) -> None:
        now = time.monotonic()
        self._seconds[self._activity] += now - self._since
        self._since = now

    @contextmanager
    def counting(self, activity: Activity) -> Iterator[None]:
        """Counts the `with` block for an activity. Outside such blocks the loop trains."""
        self._count()
        before, self._activity = self._activity, activity
        try:
            yield
        finally:
            self._count()
            self._activity = before

    @contextmanager
    def copying(self, devices: Sequence[torch.device]) -> Iterator[None]:
        """Counts the `with` block as copying. On GPUs only the time that they lose counts so, and the rest is training.

        That time is known only later, and so may count for the next round.
        """
        if not _device.Interruption.can_measure(devices):
            with self.counting("copied"):
                yield
            return
        interruption, self._interrupted_devices = _device.Interruption(devices), devices
        with self.counting("trained"):
            yield
        interruption.end()
        self._interruptions.append(interruption)

    def _count_interruptions(self) -> None:
        while self._interruptions and (seconds := self._interruptions[0].seconds()) is not None:
            self._interruptions.popleft()
            seconds = min(seconds, self._seconds["trained"])
            self._seconds["trained"] -= seconds
            self._seconds["copied"] += seconds

    def take(self) -> dict[str, float]:
        """The seconds since the last call. Copying and being held for a slower worker count as waiting, too."""
        self._count()
        if _device.Interruption.can_measure(self._interrupted_devices):
            self._count_interruptions()
        taken, self._seconds = self._seconds, dict.fromkeys(self._seconds, 0.0)
        return {**taken, "waited": taken["waited"] + taken["copied"] + taken["held"]}
