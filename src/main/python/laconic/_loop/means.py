"""Implements `run.mean` in a worker, and refuses a script whose result a NaN of that call has spoiled.

A script decides by its own lines, such as `if loss < best: … else: patience -= 1`. A NaN beats no best figure, but it
uses up the patience. So the sites wait a while for an absent site, which then misses only one evaluation.
"""

from __future__ import annotations

import math
import sys
import time
from collections import Counter, deque
from collections.abc import Callable, Iterator
from itertools import accumulate
from types import ModuleType
from typing import Any

from laconic._channel import group
from laconic._loop.loop import Loop
from laconic._pace.figures import Report, listed, mean_of
from laconic._rounds.rounds import AUTO
from laconic._script.optimizers import variables
from laconic.errors import UsageError

NAME = "run.mean"

WAIT_SECONDS = 120
"""For an absent site, once in each absence. That is enough for a restart."""

PAUSE_SECONDS = 0.5
"""Between two rounds of that wait."""

RECENT = 5
"""So many evaluations may have led to an early stop."""

REMEDY = "skip such an evaluation with `if math.isnan(mean): continue`"


class Means:
    """An **evaluation** is all calls of `run.mean` at one position."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._position: object = None  # of the open evaluation
        self._calls: Counter[str] = Counter()  # of that evaluation, by line
        self._have_figures: deque[bool] = deque(maxlen=RECENT)  # for each of the last evaluations
        self._deadline: float | None = None  # of the wait, while a site is absent
        # by place, the NaNs that the script has got before any figure; None once it has got one
        self._first_nans: dict[str, list[float] | None] = {}
        self._outdated: list[float] = []  # those NaNs after which a figure has come

    def mean(self, number: float, line: str, average: Callable[[], None]) -> float:
        """A script that has the common model does not meet again, because that would change its validated model."""
        loop, has_met = self._loop, self._loop.meetings.has_met
        if not has_met:
            average()
        numbers = group.current.all_gather(number)
        own = loop.figures.report({NAME: (loop.sites.weight if loop.sites else 1, sum(numbers) / len(numbers))})
        reports = self._gather(own)
        if has_met and len(reports) < loop.sharing.workers and len(reports) < loop.meetings.attendance():
            average()  # Another worker may have taken a step since, and wait at a meeting.
            reports = self._gather(own)
        if not loop.peers.others or loop.ended:
            return own[1][NAME][1]
        if loop.state.target or loop.sites and not loop.sites.shares:
            return self._outside_the_series(reports)
        place = self._place(line)
        mean = loop.figures.pool(reports, place)[NAME]
        if lacking := loop.figures.lacking(reports):
            self._wait_for(lacking)
        else:
            self._deadline = None
        # The script may now keep its best weights in `state=`, which no other site could give back.
        loop.recovery.saves.is_hurried |= bool(loop.gate and loop.gate.shared.kept) and not math.isnan(mean)
        return self._noted(mean, place)

    def _gather(self, own: Report) -> list[Report]:
        return [each for each in self._loop.meetings.gather(own, "figures") if each] or [own]

    def _outside_the_series(self, reports: list[Report]) -> float:
        """Before the sites know each other's rows, and on a restarted script's way to its position."""
        loop, figures = self._loop, [each[NAME] for _, each in reports]
        if loop.sites and len(figures) < loop.sharing.workers:
            return math.nan
        return mean_of([each for each in figures if math.isfinite(each[1])] or figures)

    def _wait_for(self, sites: list[str]) -> None:
        """Takes part in rounds without steps, until all workers do so again. All waiting sites give up together."""
        loop = self._loop
        if loop.rounds.delay != AUTO:
            return
        if self._deadline is None:
            self._deadline = time.monotonic() + WAIT_SECONDS
            if not loop.meetings.are_all_in_run():
                loop.connection.tell({"remark": f"{NAME} waits up to {WAIT_SECONDS} s for {listed(sites)}."})
        while not loop.ended and not loop.meetings.are_all_in_run():
            if any(loop.meetings.gather(time.monotonic() >= self._deadline, "gives up")):
                return
            with loop.rounds.waiting():
                time.sleep(PAUSE_SECONDS)
            loop.average()

    def _place(self, line: str) -> str:
        """Tells the script's figures apart, also if a line asks for several."""
        position = self._loop.position
        if self._position != (here := (position.step, position.epoch, position.passes)):
            self._position = here
            self._calls.clear()
            self._have_figures.append(False)
            self._check_kept_nan()
        self._calls[line] += 1
        return f"{line} {self._calls[line]}"

    def _noted(self, mean: float, place: str) -> float:
        nans = self._first_nans.setdefault(place, [])
        if math.isnan(mean):
            mean = float("nan")  # an object of its own, which `_check_kept_nan` can find
            if nans is not None:
                nans.append(mean)
        else:
            self._have_figures[-1], self._first_nans[place] = True, None
            self._outdated += nans or ()
        return mean

    def _check_kept_nan(self) -> None:
        """`if best is None or loss < best` takes a first NaN for the best figure, and no later figure beats that."""
        outdated, self._outdated = self._outdated, []
        for name, value in _named_values(self._loop.objects.named) if outdated else ():
            if any(value is each for each in outdated):
                self._loop.fail(
                    UsageError(f"the script keeps a NaN of {NAME} in {name}, and no figure can beat a NaN: {REMEDY}")
                )

    def check_end(self, early: str) -> None:
        """The script leaves its block. early: where it has left its loop, if it has done so too soon."""
        loop = self._loop
        self._check_kept_nan()
        if loop.sites and loop.sites.absent and loop.sites.options.all_sites:
            return  # The hub fails such a run, which can then be continued.
        lead_of_nans = accumulate(-1 if each else 1 for each in reversed(self._have_figures))
        if early and max(lead_of_nans, default=0) > 0:
            loop.fail(
                UsageError(
                    f"the script has left its loop {early} after {NAME} gave NaN, so the model may be unfinished: "
                    f"{REMEDY}"
                )
            )


def _named_values(state: dict[str, Any]) -> Iterator[tuple[str, Any]]:
    """The script's variables and `state=`, and their entries and attributes."""
    for name, value in variables(sys._getframe(), state):
        yield name, value
        if not issubclass(type(value), (ModuleType, type)):
            parts = value if issubclass(type(value), dict) else getattr(value, "__dict__", {})
            yield from ((f"{key} of {name}", each) for key, each in parts.items() if isinstance(key, str))
