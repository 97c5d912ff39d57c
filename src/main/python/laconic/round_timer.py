"""Measures how many seconds of a round a training loop spends on training, and how many on waiting."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager


class RoundTimer:
    def __init__(self) -> None:
        self._seconds = {"trained": 0.0, "waited": 0.0}
        self._since = time.monotonic()
        self._waits = 0

    def _count(self) -> None:
        now = time.monotonic()
        self._seconds["waited" if self._waits else "trained"] += now - self._since
        self._since = now

    @contextmanager
    def waiting(self) -> Iterator[None]:
        """Counts the `with` block as waiting time."""
        self._count()
        self._waits += 1
        try:
            yield
        finally:
            self._count()
            self._waits -= 1

    def take(self) -> dict[str, float]:
        """The seconds since the last call."""
        self._count()
        taken, self._seconds = self._seconds, dict.fromkeys(self._seconds, 0.0)
        return taken
