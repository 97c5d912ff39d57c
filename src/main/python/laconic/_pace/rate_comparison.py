"""Compares the workers' optimizers under `pace="own"`: their settings at the first step, and their learning rates
throughout.

A worker notes its rate at **marks**, which are positions in a geometric series. So it also sees a rate that the script
sets itself.
"""

from __future__ import annotations

import math
import os
import sys
from collections import deque
from collections.abc import Container
from functools import partial
from typing import Any, SupportsFloat

import torch

from laconic._exchange.readings import Readings
from laconic._pace.site_schedules import REMEDY, TOLERANCE, exchanged_groups, highest_rate
from laconic._pace.sites import Sites
from laconic._rounds.connection import Connection
from laconic._rounds.peers import Peers
from laconic._script.saved_objects import SavedObjects
from laconic.errors import UsageError

MARKS_IN_OCTAVE, FIRST_COMPARISON = 16, 32

DRIFTED = (
    "The workers have had different learning rates at one time. Compute the rate from run.step, "
    "and give a schedule such as ReduceLROnPlateau the same number in all workers: run.mean(loss), "
    "or a validation loss of the common model."
)
DIFFERENT = (
    "The sites have had different learning rates at one time, so some weigh more than others. "
    "Give all sites the same rate, and compute it from run.step and len(run.shard(loader)), "
    "not from a site's own loader or loss."
)
SPENT = f"The learning rate has fallen to zero long before the end of the training. To span the run, {REMEDY}."


class RateComparison:
    def __init__(
        self,
        connection: Connection,
        peers: Peers,
        sites: Sites | None,
        objects: SavedObjects,
        exchanged: Container[int],
    ) -> None:
        self._connection, self._peers, self._sites, self._objects, self._exchanged = (
            connection,
            peers,
            sites,
            objects,
            exchanged,
        )
        self._recent: deque[tuple[int, float]] = deque(maxlen=4)  # this worker's last steps, with their rates
        # the lowest and the highest rate of the two steps on each side
        self._marks: dict[str, tuple[float, float]] = {}
        self._peak, self._last_moved, self._due = 0.0, 0, FIRST_COMPARISON
        self._readings = Readings()
        self._is_admitted = "LACONIC_MAY_DIFFER" in os.environ  # with --allow-different

    def admit(self, settings: dict[str, Any]) -> None:
        """Refuses other settings than those of the workers that have taken a step already."""
        was_admitted, self._is_admitted, worker = self._is_admitted, True, self._connection.sharing.worker
        for other, theirs in () if was_admitted else self._peers.of_others("settings", [worker, settings], wait=False):
            if name := next((name for name in settings if settings[name] != theirs.get(name, settings[name])), None):
                self._peers.publish("settings", None)
                found = f"{name} is {settings[name]} in worker {worker}, but {theirs[name]} in worker {other}"
                # The error goes to the first machine, but this one may need the edit.
                print(f"laconic: {found}", file=sys.stderr, flush=True)
                self._connection.fail(
                    UsageError(f"{found}: give all machines the same settings, also in the files that the script reads")
                )

    def count_step(self, position: int) -> None:
        groups = [
            group for each in self._objects.optimizers.values() for group in exchanged_groups(each, self._exchanged)
        ]
        rate = highest_rate([each for each in groups if not torch.is_tensor(each.get("lr"))])
        tensors = [each["lr"].detach() for each in groups if self._sites and torch.is_tensor(each.get("lr"))]
        if tensors:  # They may be on a GPU.
            self._readings.poll()
            highest = torch.stack([each.to(tensors[0].device).reshape(()) for each in tensors]).max().clamp(min=rate)
            self._readings.ask(highest, partial(self._note, position))
        else:
            self._note(position, rate)

    def _note(self, position: int, highest: SupportsFloat) -> None:
        rate = float(highest)
        self._recent.append((position, rate))
        self._peak, self._last_moved = max(self._peak, rate), position if rate else self._last_moved
        (steps, rates), shares = zip(*self._recent), self._sites and self._sites.shares
        if len(steps) < 4:
            return
        if shares and self._peak and not any(rates) and position > 1.25 * self._last_moved:
            self._connection.warn_once(SPENT)
        marks = range(_mark(steps[1]), _mark(steps[2]))
        # An absent site, or a slow worker, may have missed a peak between two of its steps.
        if marks and (
            shares.before(steps[-1]) - shares.before(steps[0]) <= len(steps) if shares else len(set(rates)) == 1
        ):
            self._marks.update(dict.fromkeys(map(str, marks), (min(rates), max(rates))))
            self._peers.publish("rates", self._marks)

    def compare(self, position: int, is_last: bool = False) -> None:
        if position < self._due and not is_last:
            return
        self._due = 2 * position
        for other in self._peers.of_others("rates", self._marks, wait=False):
            for mark in other.keys() & self._marks.keys():
                lows, highs = zip(other[mark], self._marks[mark])
                if max(lows) - min(highs) > TOLERANCE * (self._peak if self._sites else max(lows)):
                    self._connection.warn_once(DIFFERENT if self._sites else DRIFTED)


def _mark(position: int) -> int:
    return int(MARKS_IN_OCTAVE * math.log2(max(1, position)))
