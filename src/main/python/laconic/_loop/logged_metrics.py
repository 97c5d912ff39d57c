"""Aggregates the numbers that a script passes to `laconic.log` into means and rates."""

from __future__ import annotations

import time
from collections import deque
from typing import Any

ROUNDS = 50
"""A rate is taken over so many rounds, because single rounds vary."""


class LoggedMetrics:
    """Means of measurements, and rates of counters."""

    def __init__(self) -> None:
        self._means: dict[str, list[Any]] = {}
        self.counts: dict[str, int] = {}
        self._earlier = deque([(time.monotonic(), dict(self.counts))], maxlen=ROUNDS)

    def add(self, numbers: dict[str, Any]) -> None:
        """An `int` adds to a counter, such as of tokens. Any other value is a measurement."""
        for name, value in numbers.items():
            if isinstance(value, int) and not isinstance(value, bool):
                self.counts[name] = self.counts.get(name, 0) + value
            else:
                self._means.setdefault(name, []).append(value.detach() if hasattr(value, "detach") else value)

    def take(self) -> dict[str, float]:
        """Each measurement's mean since the last call, and each counter's rate per second over the last `ROUNDS` rounds."""
        now = time.monotonic()
        since, before = self._earlier[0]
        taken = {name: sum(map(float, values)) / len(values) for name, values in self._means.items()}
        for name, count in self.counts.items():
            taken[f"{name}_per_s"] = (count - before.get(name, 0)) / max(now - since, 1e-9)
        self._means.clear()
        if not before:  # The first round has waited for the other workers to begin.
            self._earlier.clear()
        self._earlier.append((now, dict(self.counts)))
        return taken
