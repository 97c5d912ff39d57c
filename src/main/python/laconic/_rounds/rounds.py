"""Decides when a training loop reports its local steps, and when it merges the server's answer.

Without a delay the loop waits for the next model. With one it continues, and merges the answer some steps later.
With fragments a round reports one of them. A turn is as many rounds as there are fragments.

With the automatic settings a report from a GPU is **staged**: it is copied within the GPU, and the loop trains on. The
round stays open until that copy has **landed** in the window. The steps since the copy then belong to the next round.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass
from typing import Any, NamedTuple

from laconic import _device
from laconic._channel import group
from laconic._exchange.bits import Bits
from laconic._exchange.exchange import Exchange, OnPiece
from laconic._exchange.residual_check import ResidualCheck
from laconic._rounds.connection import LEFT, Connection, Request
from laconic._rounds.round_timer import RoundTimer
from laconic._rounds.wait_budget import WaitBudget
from laconic._rounds.worker_state import Phase

AUTO = -1
"""The value of `delay` for a loop that merges an answer as soon as it arrives."""

AHEAD_ROUNDS, AHEAD_STEPS = 4, 32
"""A loop waits for a late answer after this many rounds' steps plus this many steps."""

AHEAD_SECONDS = 60
"""With `pace="own"` a loop waits for a late answer only after this time.

A round lasts at least the slowest worker's step.
"""

WARM_UP_ROUNDS, WARM_UP_STEPS = 32, 2
"""A run's first rounds are slow, and carry little.

Sites with data of their own would drift apart, so they take only so many steps in each.
"""

WARM_UP_WAIT_SECONDS = 1
"""Such a site then takes another step, because the round may need a site that waits for this one's batches."""

Numbers = dict[str, float]


class Events(NamedTuple):
    """The callbacks for the other work of a round."""

    is_left_behind: Callable[[], bool]
    collect: Callable[[_device.Downloads], Callable[[], tuple[Numbers, Numbers]]]
    """Starts collecting a report's data.

    After the downloads, the returned function gives the logged numbers and the progress.
    """
    is_healthy: Callable[[], bool]
    """Returns whether the collected report is finite, and not far too large. It may come during a step."""
    heals: Callable[[], bool]
    """Follows a report that is not healthy. Returns whether the worker has a healthy state again."""
    reported: Callable[[], None]
    staged: Callable[[], Callable[[], None] | None]
    """Returns what takes the place of `reported` for a healthy report. None if the loop must wait for the report."""
    unanswered: Callable[[bool], None]
    """The loop has steps, and looks for the last report's answer. Gets whether the loop will wait for that answer."""
    merging: Callable[[], AbstractContextManager[None]]
    merged: Callable[[Request], None]
    exchanged: Callable[[], None]


@dataclass
class _Staged:
    """A report that has not left yet. All fields are as of its copy."""

    downloads: _device.StagedDownloads
    collected: Callable[[], tuple[Numbers, Numbers]]
    reported: Callable[[], None]
    steps: int
    times: Numbers
    is_bad: bool = False  # whether it has landed, and the worker must be healed between two steps


class Rounds:
    """The state of a loop's open round, and its exchanges."""

    def __init__(self, connection: Connection, exchange: Exchange, events: Events) -> None:
        self._connection, self._exchange, self._events = connection, exchange, events
        self.steps = self.taken = 0  # of the open round: the steps requested, and the steps taken
        self.reported_steps = 0  # of the last round
        self.delay = 0
        self.warm_up_rounds = 0
        self.turn = 1, 0  # its rounds, and the further ones that a report waits for if two rounds are in flight
        self.unsent = 0  # the fragments that still have to report the steps of earlier rounds
        self.ahead = False  # whether the loop has reported a round, and not merged its answer
        self.residual_check: ResidualCheck | None = None
        """None unless the model has the residual, and this process began with the run."""
        self._initial_sample = ResidualCheck(exchange.trained.size)
        self._request: Request = {}
        self._has_common = False  # whether `take_common` came after the last step
        self._logged: Numbers = {}
        self._staged: _Staged | None = None
        self._has_reported_steps = False
        self._reported_at = time.monotonic()
        self._timer, self._wait_budget = RoundTimer(), WaitBudget()

    def send_start(self, send: Callable[[OnPiece], None]) -> None:
        """Gives the JVM the initial model, as with `Ranges.send`."""
        send(self._initial_sample.see_initial)
        self._exchange.is_as_sent = True

    def begin(self, request: Request) -> None:
        """Opens this process's first round."""
        if request["residual"] and not request.get("gossip") and self._connection.round == self._connection.first_round:
            self.residual_check = group.current.on_leader(lambda: self._initial_sample)
        self.turn = _turn(request)
        # A returning worker may report a round before its first step. Its wait so far was no training.
        self.start_clock()
        self._open(request, merges=False, observer=self.residual_check.see_initial if self.residual_check else None)

    @property
    def fragments(self) -> int:
        """The reports after which a step is in the common model."""
        return sum(self.turn)

    @property
    def takes_gradients(self) -> bool:
        """Whether the loop reports its closure's gradients, so that its weights are always the common model."""
        return self._exchange.gradients is not None

    def describe(self, steps: str) -> str:
        """The exchange schedule as a phrase for the user. steps: what a round counts."""
        if self.takes_gradients:
            return "as the gradients of each step's closure"
        if self.delay == AUTO:
            return f"while the loop goes on; rounds count {steps}, and follow the link"
        part = f"1/{self.fragments} of the model " if self.fragments > 1 else ""
        count = (
            f"{self.steps} {steps}"
            if self.steps > 1
            else steps.replace("steps", "step", 1).replace("batches", "batch", 1)
        )
        return f"{part}after every {count}" + (f"; the answer is merged {self.delay} later" if self.delay else "")

    def start_clock(self) -> None:
        self._timer, self._wait_budget = RoundTimer(), WaitBudget()

    def waiting(self, whether: bool = True) -> AbstractContextManager[None]:
        """Counts the `with` block as waiting."""
        return self._timer.counting("waited") if whether else nullcontext()

    def training(self) -> AbstractContextManager[None]:
        """Counts the `with` block as training, also within an exchange."""
        return self._timer.counting("trained")

    def holding(self) -> AbstractContextManager[None]:
        """Counts the `with` block as waiting for a slower worker."""
        return self._timer.counting("held")

    def count_step(self) -> None:
        self.before_step()
        self._wait_budget.end_step()
        self.taken += 1

    def before_step(self) -> None:
        """Adds the residual back to the model after `take_common`."""
        self._exchange.restore_residual()
        self._has_common = False

    @property
    def screens(self) -> bool:
        """Whether the run's settings allow the screening of updates."""
        return bool(self._request.get("screen"))

    @property
    def due(self) -> bool:
        """Whether `exchange` has something to do."""
        return self.taken >= self.steps or self.ahead and self.taken >= self.delay

    @property
    def is_staged(self) -> bool:
        return self._staged is not None

    @property
    def owed(self) -> int:
        """The number of rounds until every coordinate has been reported with all steps so far."""
        return self.fragments if self.taken else self.unsent

    def exchange(self) -> None:
        """Merges the last answer if it is due, and reports the open round if it has all its steps."""
        with self.waiting(), self._exchange.motion.without_script():
            self.poll()
            if self._staged and (self._staged.is_bad or self._is_far_ahead()):
                self.finish_report()
            aligns = self.delay == AUTO and not self._connection.sharing.dealt_to
            if aligns and self.ahead and self.taken == self.steps and not self.turn[1]:
                self._wait_budget.wait(self._connection.channel.has_line)
            if self._warms_up and self.ahead and self.taken >= WARM_UP_STEPS:
                self._connection.channel.has_line(WARM_UP_WAIT_SECONDS)
            if not self._staged:
                self.merge(wait=self.delay != AUTO or self._is_far_ahead(), may_report=self.delay == AUTO)
            if not self._staged and not self.ahead and self.taken >= self.steps:
                self._report(self._may_stage())
                if not self.delay:
                    self.merge()
        self._events.exchanged()
        self._wait_budget.begin_step()

    @property
    def _warms_up(self) -> bool:
        return self.delay == AUTO and 0 <= self._connection.round < self.warm_up_rounds

    def _is_far_ahead(self) -> bool:
        if self.taken - (self._staged.steps if self._staged else 0) < AHEAD_ROUNDS * self.steps + AHEAD_STEPS:
            return False
        return not self._connection.sharing.dealt_to or group.current.from_leader(self._is_answer_late)

    def _is_answer_late(self) -> bool:
        return time.monotonic() - self._reported_at > AHEAD_SECONDS

    def idle(self) -> None:
        """Takes part in the rounds without waiting for them, while the loop has no step to take."""
        self.merge(wait=False)
        if not self.ahead:
            self._report()

    def exchange_now(self) -> None:
        """Reports the steps so far, and waits for the answer."""
        with self.waiting():
            self.merge()
            self._report()
            self.merge()

    def average_peers(self) -> None:
        """In gossip, takes a further round, after which all peers hold their mean. Call it only when `owed` is 0."""
        connection = self._connection
        if self._request.get("gossip") and connection.sharing.workers > 1 and connection.next_round():
            connection.call({"ask": "common model", "round": connection.round + 1})
            self.exchange_now()
            if not connection.ended and self._request.get("common") != connection.round:
                connection.warn(
                    f"Worker {connection.sharing.worker} keeps its own model at the barrier in round "
                    f"{connection.round}, because a failure has interrupted the peers' mean."
                )

    def take_common(self) -> None:
        """Gives the script the common parameters. Call it only when `owed` is 0."""
        if self._exchange.merges and not self._connection.ended:
            if self._request["residual"]:
                self._exchange.swap(may_round=self.delay == AUTO, has_stepped=self._has_reported_steps)
            else:
                self._exchange.restart()
        self._has_common = True

    def drop_steps(self) -> None:
        """Forgets the unreported steps, which the script has overwritten.

        Its parameters then count as a change of the common ones.
        """
        self.finish_report()
        self.taken, self.unsent, self._has_common = 0, 0, True
        self._exchange.motion.stop()

    def undo_changes(self) -> None:
        """Undoes what the script has done to the parameters since `take_common`."""
        if self._has_common:
            self._exchange.load()

    def is_changed(self) -> bool:
        """Whether the script has changed the common parameters since it got them.

        Copying master weights is no change.
        """
        return (
            (self._has_common or not self._exchange.merges)
            and not self._exchange.copies.masters
            and self._exchange.differs()
        )

    def withdraw(self, reports: bool) -> None:
        """Takes no further part, and returns when the run is over. reports: whether the steps of the open round
        count."""
        if self._connection.ended:
            return
        self._connection.state.on("leave")
        if reports:
            self._close()
        else:
            self._connection.reply(LEFT)
        self._connection.next_round()

    def _may_stage(self) -> bool:
        """A process's first steps show which buffers change, and how much memory a step needs. In a warm-up and before
        a stop, the loop takes no step after a report."""
        return (
            self.delay == AUTO
            and self._has_reported_steps
            and not (self.takes_gradients or self._warms_up or self._connection.round <= self._connection.stop_round)
            and group.current.from_leader(lambda: _device.can_stage(self._exchange.trained.devices()))
        )

    def _report(self, stages: bool = False) -> None:
        if self._connection.ended:
            return
        if self._events.is_left_behind():
            self.withdraw(reports=False)
        elif stages:
            self._stage()
        else:
            self._close()
            self._events.reported()

    def _close(self) -> None:
        """Reports the open round.

        The one wait for a GPU counts as training, because the GPU is still busy with the round's steps.
        """
        with self._copying():
            collected = self._write_report()
            if not self._events.is_healthy() and self._events.heals():
                collected, self.residual_check = self._write_report(), None
            numbers = self._read_report(collected)
        self._reply(self.taken, self._timer.take(), *numbers)

    @contextmanager
    def _copying(self) -> Iterator[None]:
        with self._timer.copying(self._exchange.trained.devices()), self._connection.reporting_errors():
            yield

    def _write_report(self) -> Callable[[], tuple[Numbers, Numbers]]:
        downloads = _device.Downloads(self._exchange.trained.devices(), self._timer.counting("trained"))
        collected = self._events.collect(downloads)
        self._exchange.report(self._request["report"], downloads)
        return collected

    def _read_report(self, collected: Callable[[], tuple[Numbers, Numbers]]) -> tuple[Numbers, Numbers]:
        if self.residual_check:
            self.residual_check.reported(self._exchange.vector, self._request["report"])
        return collected()

    def _reply(self, steps: int, times: Numbers, logged: Numbers, progress: Numbers) -> None:
        """steps: those that the report has. The further ones count for the next round."""
        connection = self._connection
        connection.round, self.unsent = connection.round + 1, max(0, self.owed - 1)
        connection.tell({"steps": steps, "turns": 1 / self.turn[0] if steps else 0, **times, **progress})
        # Such a round may be too short for the script to log anything, or have no steps at all.
        self._logged = {**(self._logged if self.delay == AUTO or self.fragments > 1 or not steps else {}), **logged}
        self.reported_steps, self._has_reported_steps = steps, self._has_reported_steps or steps > 0
        self.taken, self.ahead, self._reported_at = self.taken - steps, True, time.monotonic()
        connection.reply(self._logged)

    def _stage(self) -> None:
        downloads = _device.StagedDownloads()
        with self._copying():
            collected = self._events.collect(downloads)
            self._exchange.stage(self._request["report"], downloads)
        times, self._reported_at, reported = self._timer.take(), time.monotonic(), self._events.staged()
        self._staged = _Staged(downloads, collected, reported or self._events.reported, self.taken, times)
        if not reported:
            self.finish_report()

    def poll(self, waits: bool = False) -> None:
        """Sends a staged report if it has landed, and is healthy. The script may be in the middle of a step.

        waits: whether the loop has nothing else to do.
        """
        staged = self._staged
        if not staged or staged.is_bad or self._connection.ended:
            return
        if not waits and not all(group.current.all_gather(staged.downloads.has_landed())):
            return
        with self._copying():
            with self._timer.counting("trained"):
                staged.downloads.wait()
            self._exchange.trained.await_holders()
            staged.is_bad = not self._events.is_healthy()
            if staged.is_bad:
                return
            numbers = self._read_report(staged.collected)
        self._staged = None
        self._reply(staged.steps, staged.times, *numbers)
        staged.reported()

    def finish_report(self) -> None:
        """Waits for a staged report, and sends it. Call it between two steps.

        The steps after a bad report are spoiled, too. So the healed state is reported, with all steps so far.
        """
        self.poll(waits=True)
        staged, self._staged = self._staged, None
        if not staged or self._connection.ended:
            return
        with self._copying():
            if self._events.heals():
                self.residual_check = None
            numbers = self._read_report(self._write_report())
        times = {name: seconds + staged.times[name] for name, seconds in self._timer.take().items()}
        self._reply(self.taken, times, *numbers)
        self._events.reported()

    def merge(self, wait: bool = True, may_report: bool = False) -> None:
        """Opens the next round with the answer, unless the run is over. may_report: whether the caller then reports a
        complete round."""
        self.finish_report()
        if self.ahead and wait and self.taken and not self._connection.channel.has_line():
            with self._timer.counting("trained"):  # A GPU works on while this process waits for the link.
                _device.synchronize(self._exchange.trained.devices())
        if self.ahead and self.taken:
            self._events.unanswered(wait)
        if request := self._connection.next_round(wait) if self.ahead else None:
            with self._events.merging():
                self._open(request, request["merge"], may_report=may_report)
            self._events.merged(request)

    def _open(self, request: Request, merges: bool, observer: OnPiece | None = None, may_report: bool = False) -> None:
        self._request, self.ahead = request, False
        self.steps, self.delay = request["count"], request["delay"]
        if self._warms_up:
            self.steps = min(self.steps, WARM_UP_STEPS)
        if self.turn != _turn(request):  # The new fragments need a whole turn.
            self.turn = _turn(request)
            self.unsent = self.unsent and self.fragments
        with self._timer.copying(self._exchange.trained.devices()):
            if merges:
                changed, bits = request["changed"], Bits(request.get("bits"))
                if self.residual_check:
                    self.residual_check.merged(self._exchange.vector, changed, bits)
                self._exchange.merge(
                    changed, request["report"] if may_report and self.taken >= self.steps else (), bits
                )
            elif not (request.get("at_start") and self._exchange.begin_as_sent()):
                self._exchange.restart(observer=observer)

    def preserving_own_model(self) -> AbstractContextManager[None]:
        """A `with` block that may load the common model into the script's model.

        It restores the worker's own if that is still needed.
        """
        goes_on = self._exchange.merges and not self._connection.state.is_in(Phase.LEFT, Phase.FAILED)
        return self._exchange.preserving() if goes_on or self._exchange.copies else nullcontext()

    def saved(self) -> dict[str, Any] | None:
        """The checkpoint state of a loop that has not merged the answer yet; None if there is nothing to merge."""
        return self._exchange.saved() if self._exchange.merges and self.ahead else None

    def restore(self, saved: dict[str, Any]) -> bool:
        """Resumes from `saved`, just before the merge of this process's first round.

        Returns whether that round has a merge.
        """
        if self._request["merge"]:
            self._exchange.restore(saved)
            self.ahead = True
        return self.ahead


def _turn(request: Request) -> tuple[int, int]:
    return request["fragments"], request.get("lead", 0)
