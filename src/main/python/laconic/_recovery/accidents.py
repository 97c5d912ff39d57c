"""Decides what becomes of a worker that has had an accident, of its lost steps, and of the batch that has caused it.
In an accident the worker's state is not finite, or the `Screen` finds its update far too large.

A report finds an accident some steps late, so the dealer gives all unsent batches to another worker as **suspects**.
That worker looks at its whole state before and after each of them. A suspect that spoils it, too, is left out, and
neither accident counts against its worker.

A worker whose accidents recur is **set aside**. It then takes a `Rest` after each accident.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from typing import NamedTuple

from laconic import _device
from laconic._pace.lanes import PASS, STEPS, Dealt, Lanes
from laconic._recovery.health import Health
from laconic._recovery.rest import Rest
from laconic._recovery.saved_state import SavedState
from laconic._recovery.screen import Screen
from laconic._rounds.connection import Connection
from laconic._rounds.rounds import AUTO, Rounds
from laconic._script.position import Position

ACCIDENTS_MAX, FORGOTTEN_AFTER = 3, 1000
"""A worker is set aside at its third accident, unless it has taken so many healthy steps between two of them."""

READMITTED_AFTER = 100
"""A worker is no longer set aside after so many healthy steps in a row."""

BLAMES_MAX, STEPS_FOR_BLAME = 8, 10
"""A worker may blame so many accidents on batches, and one more for so many healthy steps.

In a diverged run every batch looks bad.
"""


class _Report(NamedTuple):
    """What is known of a report when it is copied."""

    steps: int
    culprits: set[Dealt] | None
    is_finite: bool


class Accidents:
    def __init__(
        self,
        connection: Connection,
        rounds: Rounds,
        health: Health,
        screen: Screen,
        last_saved: Callable[[], SavedState],
        position: Position,
    ) -> None:
        self._connection, self._rounds, self._health, self._screen = connection, rounds, health, screen
        self._last_saved, self._position = last_saved, position
        self.lanes: Lanes | None = None  # with `pace="own"`
        self.lost_steps = 0  # those that nobody takes again
        self._turn: deque[int] = deque()  # the steps of each round in the last turn
        self._accidents: list[set[Dealt]] = []  # the suspects of each recent one
        self._culprits: set[Dealt] | None = None  # the batches of a step that has spoiled the state, until the report
        self._healthy_steps, self._blames = FORGOTTEN_AFTER, float(BLAMES_MAX)
        # the look before the open step, whose downloads end with those of the look after it
        self._before: tuple[_device.Downloads, Callable[[], bool]] | None = None
        self._is_finite = True  # as of the looks at the whole state since the last report
        self._report = _Report(0, None, True)
        self._excess: str | None = None  # the screen's words for the last report
        self._is_repeated = False  # whether the screen has found the report before that one bad, too
        self._is_set_aside, self._step = False, 0
        self._rest: Rest | None = None
        self.needs_rest = False

    @property
    def _dealer(self) -> Lanes | None:
        return self.lanes if self._rounds.delay == AUTO else None

    @property
    def is_retired(self) -> bool:
        """Whether this worker is set aside, and has taken no healthy step since its last accident.

        Without a dealer, the server leaves out its reports instead.
        """
        return self._dealer is not None and self._is_set_aside and not self._healthy_steps

    @property
    def is_set_aside(self) -> bool:
        return self._is_set_aside

    def rest(self) -> bool:
        """Call it if `needs_rest`. Returns whether the worker is tried again."""
        assert self.lanes
        self._rest, self.needs_rest = self._rest or Rest(self._connection, self._rounds, self.lanes), False
        return self._rest.take()

    def before_suspect(self) -> None:
        """A suspect is not to blame for a state that an earlier step has spoiled."""
        downloads = _device.Downloads()
        self._before = downloads, self._look(downloads)

    def _look(self, downloads: _device.Downloads) -> Callable[[], bool]:
        """Returns a function to call after `downloads.wait`. It says whether the whole state was healthy."""
        is_finite, is_usual = self._health.look_at_all(downloads), self._screen.look_at_steps(downloads)

        def is_healthy() -> bool:
            is_own_finite = is_finite()
            self._is_finite &= is_own_finite
            return is_own_finite and is_usual()

        return is_healthy

    def has_step_spoiled(self) -> bool:
        """Call it after each step.

        It waits once for a GPU, and so looks only after a suspect or a recent accident. If true, report at once.
        """
        if lanes := self._dealer:
            batches, before, self._before = lanes.take_step(), self._before, None
            downloads, was_healthy = before or (_device.Downloads(), lambda: True)
            looks = self._healthy_steps < FORGOTTEN_AFTER or batches & lanes.suspects
            is_healthy = self._look(downloads) if looks else lambda: True
            downloads.wait()
            if not is_healthy():
                self._culprits = batches if was_healthy() else set()
            elif self._position.step > self._step:  # Each accident has the same healthy steps dealt again.
                self._blames = min(BLAMES_MAX, self._blames + 1 / STEPS_FOR_BLAME)
        self._step = self._position.step
        return self._culprits is not None

    def collect(self) -> None:
        """Call it when a report is copied."""
        self._report = _Report(self._rounds.taken, self._culprits, self._is_finite)
        self._culprits, self._is_finite = None, True
        if self._keeps_statistics:
            self._health.copy_statistics()

    @property
    def _keeps_statistics(self) -> bool:
        return self._screen.is_on and self._connection.round % self._rounds.fragments == 0

    def is_report_healthy(self) -> bool:
        """As `Events.is_healthy`."""
        self._turn.append(self._report.steps)
        while len(self._turn) > self._rounds.fragments:
            self._turn.popleft()
        is_finite = self._report.is_finite and self._health.is_report_healthy()
        self._is_repeated = self._screen.is_in_accident
        self._excess = self._screen.judge() if is_finite else None
        if not is_finite or self._excess:
            return False
        self._count_healthy(self._report.steps)
        if self._keeps_statistics:
            self._health.keep_statistics()
        return True

    def heals(self) -> bool:
        """As `Events.heals`. The steps since the report's copy are lost, too."""
        lanes, culprits, excess, is_repeated = self._dealer, self._report.culprits, self._excess, self._is_repeated
        self._turn.append(self._rounds.taken - self._report.steps)
        if self._healthy_steps >= FORGOTTEN_AFTER:
            self._accidents.clear()
        is_in_series = is_repeated or not self._healthy_steps
        steps, self._healthy_steps, worker = sum(self._turn), 0, self._connection.sharing.worker
        self._turn.clear()
        if not lanes:
            self.lost_steps += steps
            lost = "its last step is lost" if steps == 1 else f"its last {steps} steps are lost"
            self._count(set(), excess, lost, is_in_series)
        elif culprits and (bad := culprits & lanes.suspects) and self._blames >= 1:
            self._blames -= 1
            lanes.give_back_all(set(), left_out=bad)
            self._connection.warn(
                f"The run leaves out {', '.join(map(_name, sorted(bad)))}, which has twice given "
                + (f"far too large a change, last in worker {worker}." if excess else "a NaN or an infinity.")
            )
        else:
            suspects = culprits or lanes.unsent()
            lanes.give_back_all(suspects, left_out=set())
            self._count(suspects, excess, "its last steps are dealt again", is_in_series)
        self._connection.tell({"accident": True, "is_set_aside": self._is_set_aside})
        self.needs_rest = self.is_retired
        if lanes:
            lanes.tell_set_aside(self._is_set_aside)
        if excess:  # A save between two reports may have spoiled moments, too.
            self._health.heal(self._last_saved(), is_finite=True, trusts_saved=not is_repeated)
        elif lanes is not None or not self._is_set_aside:
            self._health.heal(self._last_saved())
        else:
            return False
        return True

    def _count_healthy(self, steps: int) -> None:
        self._healthy_steps += steps
        if self._is_set_aside and self._healthy_steps >= READMITTED_AFTER:
            self._is_set_aside = False
            if lanes := self._dealer:
                lanes.tell_set_aside(False)
                worker = self._connection.sharing.worker
                # As a warning, it stands in the summary beside the one that has set this worker aside.
                self._connection.warn(
                    f"Worker {worker} is no longer set aside at step {self._position.step}: "
                    f"its last {READMITTED_AFTER} steps were healthy."
                )

    def _count(self, suspects: set[Dealt], excess: str | None, fate: str, is_in_series: bool) -> None:
        """An earlier accident counts once its suspects are settled, and none of them is left out.

        excess: the words of `Screen.judge`; None for a state that is not finite.
        is_in_series: whether no healthy step has followed the last accident. A series needs only one warning.
        """
        lanes = self.lanes
        earlier = [each for each in self._accidents[-BLAMES_MAX:] if not (lanes and each & lanes.left_out)]
        counted = 1 + sum(not lanes or all(number < lanes[lane].settled for lane, number in each) for each in earlier)
        self._accidents = [*earlier, suspects]
        if self._is_set_aside:
            return
        self._is_set_aside = counted >= ACCIDENTS_MAX or len(earlier) >= BLAMES_MAX
        what = excess or "a NaN or an infinity in its weights or moments"
        found = f"Worker {self._connection.sharing.worker} has {what} at step {self._position.step}"
        if not self._is_set_aside and not is_in_series and self._rounds.takes_gradients:
            self._connection.warn(f"{found}. That step is left out. If the run diverges, lower the learning rate.")
        elif not self._is_set_aside and not is_in_series:
            self._connection.warn(f"{found}. It has returned to the common model and to healthy moments, and {fate}.")
        elif self._is_set_aside:
            left_out = "Such updates are" if excess else "Its updates are"
            fate = "It is set aside, and is tried again later" if self._dealer else f"{left_out} left out from now on"
            advice = (
                "If your script means such a change, write screen=False."
                if excess
                else "Look at its data, its GPU, and the learning rate."
            )
            self._connection.warn(f"{found}, after {len(earlier)} such bad updates. {fate}. {advice}")


def _name(batch: Dealt) -> str:
    lane, number = batch
    return (
        f"the batch of step {number}"
        if lane == STEPS
        else f"batch {number % PASS} of pass {number // PASS} (both count from 0)"
    )
