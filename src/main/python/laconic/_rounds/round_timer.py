"""Measures how many seconds of a round a training loop spends on training, on waiting, and on copying its model."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Literal

Activity = Literal["trained", "waited", "copied", "held"]


class RoundTimer:
    def __init__(self) -> None:
        self._seconds = {"trained": 0.0, "waited": 0.0, "copied": 0.0, "held": 0.0}
        self._since = time.monotonic()
        self._activity: Activity = "trained"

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

    def take(self) -> dict[str, float]:
        """The seconds since the last call. Copying and being held for a slower worker count as waiting, too."""
        self._count()
        taken, self._seconds = self._seconds, dict.fromkeys(self._seconds, 0.0)
        return {**taken, "waited": taken["waited"] + taken["copied"] + taken["held"]}
