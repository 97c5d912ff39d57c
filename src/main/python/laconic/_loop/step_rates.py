"""Learns from a script's steps how many of its batches make how many steps, as with gradient accumulation."""

from __future__ import annotations

from collections import Counter
from typing import Any, Optional

Rate = tuple[int, int]
"""So many batches make so many steps."""

Kind = Optional[int]
"""The length of a pass, if known. Passes of one length are taken to be over one loader."""


class StepRates:
    """Counts this worker's batches and steps, for each kind of pass."""

    def __init__(self) -> None:
        self._gaps: dict[Kind, Counter[int]] = {}  # how often a step came after so many batches
        self._batches: Counter[Kind] = Counter()
        self._stepped_at: Counter[Kind] = Counter()  # the batches at the last step

    def count_batch(self, kind: Kind) -> None:
        self._batches[kind] += 1

    def count_step(self, kind: Kind) -> None:
        batches = self._batches[kind]
        self._gaps.setdefault(kind, Counter())[batches - self._stepped_at[kind]] += 1
        self._stepped_at[kind] = batches

    def most_frequent(self, kind: Kind) -> Rate | None:
        """It ignores the steps that a GradScaler skips, and a wrapper that fetches ahead. None before the first step."""
        gaps = self._gaps.get(kind, Counter())
        after_batches = {gap: times for gap, times in gaps.items() if gap}
        if not after_batches:
            return None
        return max(after_batches, key=lambda gap: (gaps[gap], gap)), round(sum(gaps.values()) / sum(after_batches.values()))

    def lowest(self, kind: Kind) -> Rate | None:
        """For batches that another thread fetches, at any time before their steps. It is exact once the steps outnumber those that wait."""
        batches, steps = self._stepped_at[kind], sum(self._gaps.get(kind, Counter()).values())
        return (max(1, batches // steps), -(-steps // batches)) if batches and steps else None

    def saved(self) -> dict[str, Any]:
        return {"gaps": self._gaps}

    def restore(self, saved: dict[str, Any]) -> None:
        self._gaps = {kind: Counter(each) for kind, each in saved["gaps"].items()}
        self._batches = Counter({kind: sum(gap * times for gap, times in each.items()) for kind, each in self._gaps.items()})
        self._stepped_at = self._batches.copy()
