"""The rule for the time to the target loss, from the final losses of runs with different budgets of steps."""

from __future__ import annotations

import math
from collections import defaultdict
from dataclasses import replace
from itertools import combinations

from letters.record import Record
from letters.terms import PROBE_SEED, SPEEDS, STEP_SECONDS, TARGET, UNEQUAL

NEAR = 0.035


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


def _step_seconds(run: Record) -> float:
    """What a further step costs. With a fixed number of rounds it brings no further exchange."""
    if "rounds" in run.order.settings:
        return STEP_SECONDS / (min(SPEEDS) if run.order.link == UNEQUAL else 1)
    return run.late_step_seconds if run.order.side == "power-sgd" else run.seconds / run.order.steps


def retimed(runs: list[Record]) -> list[Record]:
    """Of runs that differ only in budget. A rival's least disturbed run times all, so a busy machine costs it nothing.

    Its losses do not depend on time. Laconic's do, so its runs stay as they are.
    """
    if not runs or runs[0].order.side == "laconic":
        return runs
    timed = min(runs, key=lambda run: run.late_step_seconds if run.order.side == "power-sgd" else run.overrun)
    steps, step = timed.order.steps, _step_seconds(timed)
    return [
        replace(timed, order=run.order, loss=run.loss, seconds=timed.seconds + step * (run.order.steps - steps))
        for run in runs
    ]


def seconds_to_target(runs: list[Record], side_slope: float | None, near: float = NEAR) -> float | None:
    """Of runs that differ only in budget: between two that bracket the target, or from one that is near it."""
    above, below = [run for run in runs if run.loss > TARGET], [run for run in runs if run.loss <= TARGET]
    if above and below:
        short, long = nearest(above), nearest(below)
        return short.seconds + (long.seconds - short.seconds) * (short.loss - TARGET) / (short.loss - long.loss)
    if not runs or side_slope is None or abs(nearest(runs).loss - TARGET) > near:
        return None
    run = nearest(runs)
    return run.seconds + _step_seconds(run) * (steps_to_target(run, side_slope) - run.order.steps)
