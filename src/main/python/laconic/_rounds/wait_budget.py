"""Limits how long a training loop with `delay = auto` waits for a late answer from the server.

The workers' steps do not end together. A worker that just misses the answer makes the round one step longer for all.
One short wait aligns it with the others. Overlapping rounds need no such wait, because the exchange sets their pace.
"""

from __future__ import annotations

import time
from collections.abc import Callable

SHARE = 0.06
"""The share of its training time that a loop may spend on such waits."""

STEPS_SAVED = 3
"""The budget holds up to this many steps.

A stall uses one in vain, and the workers then need another to align again.
"""


class WaitBudget:
    """The seconds that the loop may wait. They accumulate with each step. A single wait takes at most one step."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._since = clock()
        self._seconds = self._step = 0.0
        self._refilling = False  # after a wait that timed out, until the budget is a whole step again

    def begin_step(self) -> None:
        self._since = self._clock()

    def end_step(self) -> None:
        self._step = self._clock() - self._since
        self._seconds = min(STEPS_SAVED * self._step, self._seconds + SHARE * self._step)
        self._refilling &= self._seconds < self._step
        self.begin_step()

    def wait(self, arrives_within: Callable[[float], bool]) -> None:
        if not self._refilling:
            began = self._clock()
            self._refilling = not arrives_within(min(self._step, self._seconds))
            self._seconds = max(0.0, self._seconds - (self._clock() - began))
