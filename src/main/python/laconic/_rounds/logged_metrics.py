"""Aggregates the numbers that a script passes to `laconic.log` into means and rates."""

from __future__ import annotations

import time
from collections import deque
from functools import partial
from typing import Any

import torch

from laconic import _device

ROUNDS = 50
"""A rate is averaged over this many rounds, because single rounds vary."""

LOSSES = 8
"""So many of the last losses are kept for the screening of updates."""


class LoggedMetrics:
    """Means of measurements, and rates of counters."""

    def __init__(self) -> None:
        self._means: dict[str, list[float]] = {}
        self._on_device: list[tuple[str, torch.Tensor]] = []  # copies, because the script may overwrite its tensor
        self.counts: dict[str, int] = {}
        self.last_losses: deque[float] = deque(maxlen=LOSSES)
        self._earlier = deque([(time.monotonic(), dict(self.counts))], maxlen=ROUNDS)

    def add(self, numbers: dict[str, Any]) -> None:
        """An `int` adds to a counter, such as of tokens. Any other value is a measurement."""
        for name, value in numbers.items():
            if isinstance(value, int) and not isinstance(value, bool):
                self.counts[name] = self.counts.get(name, 0) + value
            elif isinstance(value, torch.Tensor) and not _device.is_on_host(value):
                self._on_device.append((name, value.detach().clone()))
            else:
                self._measure(name, value.detach() if isinstance(value, torch.Tensor) else value)

    def _measure(self, name: str, value: Any) -> None:
        self._means.setdefault(name, []).append(float(value))
        if name == "loss":
            self.last_losses.append(float(value))

    def download(self, downloads: _device.Downloads) -> None:
        """Fetches the values that are on a GPU. `take` has them after `downloads.wait`."""
        for name, value in self._on_device:
            downloads.add(value, partial(self._measure, name))
        self._on_device.clear()

    def take(self) -> dict[str, float]:
        """Each measurement's mean since the last call, and each counter's rate per second over the last `ROUNDS`
        rounds."""
        now = time.monotonic()
        since, before = self._earlier[0]
        taken = {name: sum(values) / len(values) for name, values in self._means.items()}
        for name, count in self.counts.items():
            taken[f"{name}_per_s"] = (count - before.get(name, 0)) / max(now - since, 1e-9)
        self._means.clear()
        if not before:  # The first round includes the wait for the other workers to begin.
            self._earlier.clear()
        self._earlier.append((now, dict(self.counts)))
        return taken
