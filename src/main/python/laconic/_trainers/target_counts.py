"""Warns if the workers' steps have very different numbers of target tokens.

Each worker weighs alike, and so the tokens do not.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

BATCHES_MIN = 20
"""Fewer batches may differ by chance."""

RATIO_MAX = 1.5


class TargetCounts:
    def __init__(self) -> None:
        self._sum: Any = 0  # It stays on the device.
        self._batches = 0
        self._has_warned = False

    def add(self, targets: Any) -> None:
        """targets: the trainer's `num_items_in_batch`, which is None if the model does not use it."""
        if targets is not None:
            self._sum, self._batches = (
                self._sum + (targets.sum() if hasattr(targets, "sum") else targets),
                self._batches + 1,
            )

    def mean(self) -> float | None:
        return float(self._sum) / self._batches if self._batches >= BATCHES_MIN else None

    def warning(self, means: Sequence[float | None], are_sites: bool = False) -> str | None:
        """At most one warning for all calls. means: those of all workers."""
        known = [each for each in means if each is not None]
        if self._has_warned or not known or max(known) <= RATIO_MAX * min(known):
            return None
        self._has_warned = True
        return (
            f"A step has {min(known):.0f} target tokens in one worker and {max(known):.0f} in another. "
            "average_tokens_across_devices covers only one worker, so a token weighs more in the worker that has "
            "fewer."
        ) + " Shuffle the data, so that all get similar batches." * (not are_sites)
