"""Aggregates the numbers that a script passes to `laconic.log` into means and rates, for `rounds.csv`."""

from __future__ import annotations

import re
import time
from collections import deque
from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial
from typing import Any

import torch

from laconic import _device
from laconic._rounds.logged_numbers import LoggedNumbers

ROUNDS = 50
"""A rate is averaged over this many rounds, because single rounds vary."""

LOSSES = 8
"""So many of the last losses are kept for the screening of updates."""

COLUMN = re.compile(r"[A-Za-z][A-Za-z0-9_./-]*")
"""Any other name is only in `logged.csv`."""

POSITION = re.compile(r"(.*[./])?(epoch|step|global_step|iter|iteration)", re.IGNORECASE)
"""An integer of such a name is a place in the training. Its sum means nothing, so it has no rate."""


class LoggedMetrics:
    """Means of measurements, and rates of counters."""

    def __init__(self) -> None:
        self._means: dict[str, list[float]] = {}
        # copies, because the script may overwrite its tensor, each with what uses its value
        self._on_device: list[tuple[torch.Tensor, Callable[[float], None]]] = []
        self.numbers = LoggedNumbers()
        self.counts: dict[str, int] = {}
        self.last_losses: deque[torch.Tensor | float] = deque(maxlen=LOSSES)  # A tensor is on a GPU.
        self._earlier = deque([(time.monotonic(), dict(self.counts))], maxlen=ROUNDS)

    def add(self, numbers: dict[str, Any], step: int | None = None) -> None:
        """An `int` adds to a counter, such as of tokens, unless it is a `POSITION`. Any other value is a measurement.

        step: at which the script has logged the numbers. None for Laconic's own, which `logged.csv` does not get.
        """
        for name, value in numbers.items():
            if isinstance(value, int) and not isinstance(value, bool):
                if not POSITION.fullmatch(name):
                    self.counts[name] = self.counts.get(name, 0) + value
                if step is not None:
                    self.numbers.add(name, step, float(value))
            else:
                kept = self._use(value, partial(self._measure, self._means, name, step))
                if name == "loss":
                    self.last_losses.append(kept)

    def _use(self, value: Any, use: Callable[[float], None]) -> torch.Tensor | float:
        """Calls `use` now, or for a value on a GPU after its download. Returns the number, or a copy on that GPU."""
        if isinstance(value, torch.Tensor) and not _device.is_on_host(value):
            self._on_device.append((value.detach().clone(), use))
            return self._on_device[-1][0]
        use(number := float(value.detach() if isinstance(value, torch.Tensor) else value))
        return number

    def note(self, values: Mapping[str, Any], step: int) -> None:
        """Keeps numbers only for `logged.csv`, such as a trainer's. Skips texts, images and lists."""
        for name, value in values.items():
            is_number = not isinstance(value, torch.Tensor) or value.numel() == 1 and not value.is_complex()
            if is_number and hasattr(value, "__float__"):
                with suppress(TypeError, ValueError, RuntimeError):  # an array, or a complex number
                    self._use(value, partial(self.numbers.add, str(name), step))

    def _measure(self, means: dict[str, list[float]], name: str, step: int | None, value: float) -> None:
        if step is not None:
            self.numbers.add(name, step, value)
        means.setdefault(name, []).append(value)

    def download(self, downloads: _device.Downloads) -> None:
        """Fetches the values that are on a GPU. A closed round has them after `downloads.wait`."""
        for value, use in self._on_device:
            downloads.add(value, partial(_use_number, use))
        self._on_device.clear()

    def fetch(self) -> None:
        """As `download`, and waits."""
        self.download(downloads := _device.Downloads())
        downloads.wait()

    def read_losses(self, downloads: _device.Downloads) -> list[float]:
        """Returns a list that has the present `last_losses` after `downloads.wait`, in any order."""
        losses = [each for each in self.last_losses if not isinstance(each, torch.Tensor)]
        for each in self.last_losses:
            if isinstance(each, torch.Tensor):
                downloads.add(each, partial(_use_number, losses.append))
        return losses

    def close(self) -> Callable[[], dict[str, float]]:
        """Ends a round. Later values belong to the next one. Returns a function to call after the downloads.

        That function gives each measurement's mean, and each counter's rate per second over the last `ROUNDS` rounds.
        """
        means, self._means = self._means, {}
        return partial(self._take, means, dict(self.counts), time.monotonic())

    def _take(self, means: dict[str, list[float]], counts: dict[str, int], now: float) -> dict[str, float]:
        since, before = self._earlier[0]
        taken = {name: sum(values) / len(values) for name, values in means.items()}
        for name, count in counts.items():
            taken[f"{name}_per_s"] = (count - before.get(name, 0)) / max(now - since, 1e-9)
        if not before:  # The first round includes the wait for the other workers to begin.
            self._earlier.clear()
        self._earlier.append((now, counts))
        return {name: value for name, value in taken.items() if COLUMN.fullmatch(name)}


def _use_number(use: Callable[[float], None], value: torch.Tensor) -> None:
    use(float(value))
