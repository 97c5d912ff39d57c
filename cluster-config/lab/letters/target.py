"""The rule for the time to the target loss, from the final losses of runs with different budgets of steps."""

from __future__ import annotations

import math
from collections import defaultdict
from itertools import combinations

from record import Record
from terms import PROBE_SEED, STEP_SECONDS, TARGET

NEAR = 0.015


def slope(records: list[Record], side: str) -> float | None:
    """Of the loss against log(steps): least squares over the pairs of runs that differ only in budget."""
    groups = defaultdict(list)
    for record in records:
        order = record.order
        if order.side == side and order.seed != PROBE_SEED:
            groups[order.variant, order.seed, order.link if side == "laconic" else ""].append(record)
    pairs = [
        (math.log(a.order.steps / b.order.steps), a.loss - b.loss)
        for group in groups.values()
        for a, b in combinations(group, 2)
    ]
    covariance = sum(steps * loss for steps, loss in pairs)
    return covariance / sum(steps**2 for steps, _ in pairs) if covariance < 0 else None


def nearest(runs: list[Record]) -> Record:
    return min(runs, key=lambda run: abs(run.loss - TARGET))


def steps_to_target(run: Record, side_slope: float) -> float:
    return run.order.steps * math.exp((TARGET - run.loss) / side_slope)


def seconds_to_target(runs: list[Record], side_slope: float | None, near: float = NEAR) -> float | None:
    """Of runs that differ only in budget: between two that bracket the target, or from one that is near it."""
    above, below = [run for run in runs if run.loss > TARGET], [run for run in runs if run.loss <= TARGET]
    if above and below:
        short, long = nearest(above), nearest(below)
        return short.seconds + (long.seconds - short.seconds) * (short.loss - TARGET) / (short.loss - long.loss)
    if not runs or side_slope is None or abs(nearest(runs).loss - TARGET) > near:
        return None
    run = nearest(runs)
    # With a fixed number of rounds, a further step brings no further exchange.
    step_seconds = STEP_SECONDS if "rounds" in run.order.settings else run.seconds / run.order.steps
    return run.seconds + step_seconds * (steps_to_target(run, side_slope) - run.order.steps)
