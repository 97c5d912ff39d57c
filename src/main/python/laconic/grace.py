"""How long a loop with `delay = auto` waits for an answer that is due.

The workers' steps do not end together. A worker that misses the answer by a moment makes the round a whole step longer for all.
One short wait brings it into line with the others.
"""

from __future__ import annotations

import time
from typing import Callable

SHARE = 0.04
"""Of the training time, which a loop may spend on such waits."""


class Grace:
    """Seconds that the loop has saved up, at most those of one step."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._since = clock()
        self._seconds = 0.0
        self._saving = False  # after a wait in vain, until there is a whole step again

    def begin_step(self) -> None:
        self._since = self._clock()

    def end_step(self) -> None:
        step = self._clock() - self._since
        self._seconds = min(step, self._seconds + SHARE * step)
        self._saving &= self._seconds < step
        self.begin_step()

    def wait(self, arrives_within: Callable[[float], bool]) -> None:
        if not self._saving:
            began = self._clock()
            self._saving = not arrives_within(self._seconds)
            self._seconds = max(0.0, self._seconds - (self._clock() - began))
