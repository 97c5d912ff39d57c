"""Spaces the empty rounds of a loop that waits for a number, while no other loop trains either."""

from __future__ import annotations

import time
from collections.abc import Callable

TURNS = 2
"""After so many turns without a step, all earlier steps are in the common model."""

PAUSE_SECONDS = 1
"""Between two empty rounds. A stop needs two further rounds for its checkpoint, and waits a few seconds for them."""


class Standstill:
    """A round needs every loop's report. So a pause would slow the rounds of a worker that trains."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._dealing: object = None
        self._since = 0  # the round in which the dealing has last moved
        self._round, self._round_began = 0, clock()

    def allows_round(self, dealing: object, round: int, fragments: int) -> bool:
        """dealing: any value that changes when a worker draws or finishes a number."""
        if dealing != self._dealing:
            self._dealing, self._since = dealing, round
        if round != self._round:
            self._round, self._round_began = round, self._clock()
        return round - self._since <= TURNS * fragments or self._clock() - self._round_began >= PAUSE_SECONDS
