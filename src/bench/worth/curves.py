"""Computes what a run is worth, from the losses that one machine reaches in runs of several lengths."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Sequence
from statistics import fmean
from typing import NamedTuple


class Point(NamedTuple):
    """The end of a whole run, whose learning rate has fallen to zero."""

    seconds: float
    loss: float


def mean(points: Iterable[Point]) -> Point:
    return Point(*map(fmean, zip(*points)))


def worth(run: Point, alone: Sequence[Point]) -> str:
    """How many times as long one machine needs for the run's loss.

    Between two of its runs, the loss is taken as linear in log time.
    """
    if run.loss >= alone[0].loss:
        return f"under {alone[0].seconds / run.seconds:.1f}"
    for shorter, longer in itertools.pairwise(alone):
        if longer.loss <= run.loss:
            share = (shorter.loss - run.loss) / (shorter.loss - longer.loss)
            return f"{shorter.seconds * (longer.seconds / shorter.seconds) ** share / run.seconds:.1f}"
    return f"over {alone[-1].seconds / run.seconds:.1f}"
