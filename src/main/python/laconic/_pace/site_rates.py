"""Warns if the sites train with different learning rates, or on with a rate of zero. It also sees a rate that a script sets itself.

A site notes its rate at **marks**, which are positions in steps of about a fifth. It compares them whenever the position has doubled.
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Container

from laconic._pace.site_schedules import REMEDY, TOLERANCE, exchanged_groups, highest_rate
from laconic._pace.sites import Sites
from laconic._rounds.connection import Connection
from laconic._rounds.peers import Peers
from laconic._script.saved_objects import SavedObjects

MARKS_IN_OCTAVE, FIRST_COMPARISON = 4, 32

DIFFERENT = (
    "The sites have had different learning rates at one time, so some weigh more than others. Give all sites the same rate, and compute it"
    " from run.step and len(run.shard(loader)), not from a site's own loader or loss."
)
SPENT = f"The learning rate has fallen to zero long before the end of the training. To span the run, {REMEDY}."


class SiteRates:
    def __init__(self, connection: Connection, peers: Peers, sites: Sites, objects: SavedObjects, exchanged: Container[int]) -> None:
        self._connection, self._peers, self._sites, self._objects, self._exchanged = connection, peers, sites, objects, exchanged
        self._recent: deque[tuple[int, float]] = deque(maxlen=4)  # this site's last steps, with their rates
        self._marks: dict[str, tuple[float, float]] = {}  # the lowest and the highest rate of the two steps on each side
        self._peak, self._last_moved, self._due = 0.0, 0, FIRST_COMPARISON

    def count_step(self, position: int) -> None:
        rate = highest_rate([group for each in self._objects.optimizers.values() for group in exchanged_groups(each, self._exchanged)])
        self._recent.append((position, rate))
        self._peak, self._last_moved = max(self._peak, rate), position if rate else self._last_moved
        (steps, rates), shares = zip(*self._recent), self._sites.shares
        if len(steps) < 4 or not shares:
            return
        if self._peak and not any(rates) and position > 1.25 * self._last_moved:
            self._connection.warn_once(SPENT)
        marks = range(_mark(steps[1]), _mark(steps[2]))
        if marks and shares.before(steps[-1]) - shares.before(steps[0]) <= len(steps):  # Else the site has been absent.
            self._marks.update(dict.fromkeys(map(str, marks), (min(rates), max(rates))))
            self._peers.publish("rates", self._marks)

    def compare(self, position: int, is_last: bool = False) -> None:
        if position < self._due and not is_last:
            return
        self._due = 2 * position
        for other in self._peers.of_others("rates", self._marks, wait=False):
            for mark in other.keys() & self._marks.keys():
                lows, highs = zip(other[mark], self._marks[mark])
                if max(lows) - min(highs) > TOLERANCE * self._peak:
                    self._connection.warn_once(DIFFERENT)


def _mark(position: int) -> int:
    return int(MARKS_IN_OCTAVE * math.log2(max(1, position)))
