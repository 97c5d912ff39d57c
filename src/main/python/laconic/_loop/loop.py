"""The life of a script's training loop in a run: the core of `laconic.sync`, `steps` and `prepare`.

`Loop` takes the script's events: its start, its steps, its meetings and its end. `Parts` makes the parts that do the
work. `RoundEvents`, `OptimizerHooks` and `Answers` pass on the events of the rounds, the optimizers and the JVM.
"""

from __future__ import annotations

import atexit
import os
import sys
from collections.abc import Mapping
from contextlib import nullcontext, suppress
from functools import partial
from types import FrameType
from typing import Any, NoReturn

import torch

from laconic._channel import group, side_channel, sigterm
from laconic._channel.channel import Channel, SilentChannel, open_channel
from laconic._channel.deal_channel import DealChannel
from laconic._loop.answers import Answers
from laconic._loop.closure_steps import ClosureSteps
from laconic._loop.connected_script import ConnectedScript
from laconic._loop.evaluation_watch import EvaluationWatch
from laconic._loop.optimizer_hooks import OptimizerHooks
from laconic._loop.parts import Parts
from laconic._loop.round_events import RoundEvents
from laconic._loop.settings import LoopSettings, TrainerSettings
from laconic._loop.tally import Tally
from laconic._loop.tensors import Tensors
from laconic._pace.longer_epochs import LongerEpochs
from laconic._pace.own_pace import OwnPace
from laconic._rounds.common_model import Weights
from laconic._rounds.connection import Request
from laconic._rounds.logged_metrics import LoggedMetrics
from laconic._rounds.rounds import AUTO, Events
from laconic._script import libraries, optimizers
from laconic.errors import UsageError

current: Loop | None = None

_early = LoggedMetrics()
"""What the script logs before it has a loop."""

NO_TRAINER = TrainerSettings()


def connect(model: Any, objects: Mapping[str, Any] | None, settings: LoopSettings) -> Loop | None:
    """Connects to the JVM, and makes a new loop the `current` one. None if there is no run."""
    global current
    if refusal := libraries.torch_refusal(torch.__version__):
        raise UsageError(refusal)
    channel = SilentChannel() if group.current.process else open_channel()
    if channel is None:
        return None
    current = Loop(channel, model, objects, settings)
    if "laconic.launch" not in sys.modules:  # as in a notebook
        atexit.register(lambda: finish(getattr(sys, "last_value", None)))
    return current


def log(numbers: dict[str, Any]) -> None:
    """Takes the numbers of `laconic.log`, also before the training and after it."""
    if current and not current.ended:
        current.log(numbers)
    else:
        note(numbers)


def note(values: Mapping[str, Any]) -> None:
    """Takes values that only `logged.csv` gets, such as those of a trainer's loggers."""
    if current:
        current.logged.note(values, current.position.step)
    else:
        _early.note(values, 0)
    if not current or current.ended:  # No report will fetch them.
        (current.logged if current else _early).fetch()


def finish(error: BaseException | None) -> None:
    """Leaves the run after the script's last line, or reports the script's error."""
    if current and not current.ended and not current.channel.disconnected:
        with suppress(SystemExit):
            if error:
                current.fail(error)
            if current.left_by:
                current.warn(
                    f"{current.left_by} has left the block of {current.interface}, "
                    "so the script went on with its own model."
                )
            current.leave()
    if current and not current.channel.disconnected:
        current.flush_logged()


class Loop(ConnectedScript):
    """A connected script that trains. The attributes that `start` sets do not exist before that call."""

    def __init__(self, channel: Channel, model: Any, objects: Mapping[str, Any] | None, settings: LoopSettings) -> None:
        super().__init__(channel, model, objects, settings)
        self.logged.numbers, _early.numbers = _early.numbers, self.logged.numbers
        self.log = optimizers.untraced(lambda numbers: self.logged.add(numbers, self.position.step))
        self.left_by: str | None = None  # the exception that has left the block of laconic.sync
        self.pace: OwnPace | None = None  # None unless steps are dealt to this worker, from `start` on
        self.closure: ClosureSteps | None = None  # None unless the method takes gradients, from `start` on
        self.evaluations = EvaluationWatch(self.model, self.connection)
        self._tally = Tally(self)
        self._final_weights: Weights = lambda: None
        self._is_returning = False
        self._may_refuse_absent = False  # until the first step of a new run, or of one that goes on after a stop
        self._stepped_to: int | None = None  # the position after this worker's last dealt step of `run.steps`

    def start(
        self,
        ends: bool,
        caller: FrameType | None,
        trainer: TrainerSettings = NO_TRAINER,
        closure_rate: float | None = None,
    ) -> None:
        """Describes the model to the JVM, and opens the first round.

        ends: whether the script ends the run. caller: the frame with the script's variables.
        closure_rate: the learning rate of a script that calls `optimizer.step(closure)`; None for other scripts.
        """
        with self.reporting_errors():
            self.check_start()
            self.tensors = tensors = Tensors(self, caller, trainer.mirrors)
            self.parts = parts = Parts(self, tensors, self._events_of, lambda: self._final_weights())
            self.rounds, self.meetings = parts.rounds, parts.meetings
            self.recovery, self.resumption = parts.recovery, parts.recovery.resumption
            self.hooks = OptimizerHooks(self, tensors, parts)
            answers = Answers(self, tensors, parts)
            self.connection.handlers = answers.handlers()
            parts.reservation.check_start()
        sigterm.parameters = tensors.trained.size
        if self.sites:
            self.sites.on_longer_epochs = partial(self._lengthen_epochs, trainer)
        self.state.on("start")
        deals = self._open_channels()
        parts.begin_pace(deals)
        self.pace = parts.pace
        self.channel.send(answers.description(ends, closure_rate))
        if request := self.connection.next_round():
            with self.reporting_errors():
                if deals:
                    deals.accept()
                self._join(request)
                connection = self.connection
                goes_on = connection.is_continued or self.recovery.follows_stop
                self._may_refuse_absent = goes_on or connection.round <= connection.first_round
                if self.pace:
                    self.refuse_absent()
            self.rounds.start_clock()
            if self.channel.is_child and not group.current.process:
                self.evaluations.start()
            self._is_returning = self.state.target is not None

    def refuse_absent(self) -> None:
        """Raises a `UsageError` if the run begins without a worker whose batches nobody else would take."""
        connection, workers = self.connection, self.sharing.workers
        here, is_dealt = self.parts.start_comparison.present, self.pace and self.rounds.delay == AUTO
        if not self._may_refuse_absent or max(here, connection.workers_min) == workers:
            return
        if is_dealt or self.sharing.split == "own":
            return
        without = "with fixed settings" if self.pace else 'without pace="own"'
        if connection.is_continued:
            remedy = f"type --members {workers}, and if a machine is gone, run a further laconic join on another one"
        elif self.recovery.follows_stop:
            remedy = "start all machines together, and if one is gone, run a further laconic join on another one"
        else:
            other = "take the automatic settings" if self.pace else 'add pace="own" to the script'
            remedy = f"{other}, or give --members a single number"
        connection.tell({"refuses_run": True})
        raise UsageError(
            f"only {here} of {workers} workers are here, and {without} nobody would train the others' rows: {remedy}"
        )

    def _events_of(self, parts: Parts) -> Events:
        return RoundEvents(self, self.tensors, parts, self._tally, self.depart, self.leave).callbacks()

    def _open_channels(self) -> DealChannel | None:
        """Serves the peers' requests for moments. Returns the dealer's channel, if this process has one."""
        folder, gate = os.path.dirname(self.connection.begin["vectors"]), self.channel.gate
        is_leader = not group.current.process
        if self.channel.is_child and is_leader:
            side_channel.serve(os.path.join(folder, "side"), gate, self.recovery.peer_states.moments_for_peer)
        group.current.answer_leader(self.recovery.answer_leader)
        return DealChannel(os.path.join(folder, "deals"), gate) if self.sharing.workers > 1 and is_leader else None

    def _join(self, request: Request) -> None:
        """request: this process's first one for steps."""
        merges = request["residual"] or request["delay"] != 0
        self.tensors.exchange.open(request["vector"], merges, self.tensors.ranges.dtype)
        if request.get("gradients"):
            self.closure = ClosureSteps(self.connection, self.rounds, self.tensors.exchange, request.get("rate"))
        self.rounds.begin(request)
        self.tensors.averages.is_repeatable = self.rounds.delay != AUTO
        self.plan.begin(is_on_cluster=request.get("folder") is not None)
        if request.get("keep"):
            self.recovery.saves.keep(request)
        self.recovery.join(request, self.parts.start_comparison.compare)

    def _lengthen_epochs(self, trainer: TrainerSettings, before: list[int], now: list[int]) -> str:
        assert self.pace
        step, epochs = self.position.step, LongerEpochs(before, now, trainer.has_fixed_steps)
        epochs.move(self.pace)
        self.multiples.leap(step, self.position.step)
        if trainer.on_longer_epochs:
            trainer.on_longer_epochs(epochs)
        return f"An epoch now has {epochs.length} steps, not {epochs.former_length}." + (
            f" So step {step} becomes step {self.position.step}, at the same place of its epoch."
            if step < self.position.step
            else ""
        )

    def count_step(self) -> None:
        if self.channel.disconnected:
            self.connection.interrupted()
        self.plan.on_step()
        self._may_refuse_absent = False
        self.evaluations.on_step()
        # The way to a later step, and the libraries that a first step loads, would look like a slow machine.
        if self._is_returning:
            self._is_returning = False
            self.rounds.start_clock()
        self.rounds.count_step()
        self.parts.reservation.on_step(self.objects.optimizers.values())
        if self.sites:
            self.sites.steps += 1
            self.statistics.has_stepped = True
        if self.pace:
            with self.reporting_errors():
                self.pace.count_step()
            self.parts.rate_comparison.count_step(self.position.step)
            self._stepped_to = None if self.pace.timeline.first is None else self.position.step
        else:
            self.position.step += 1
        if self.parts.moments:
            self.parts.moments.count_step()
        self.parts.screen.count_step()
        self.position.unfinished, self.admission.is_returning = None, False
        self.channel.progress()
        if self.parts.accidents.has_step_spoiled():
            self.position.unfinished = "iteration"
            self.rounds.exchange_now()
            self.parts.events.exchanged()

    def average(self, waits: bool = True, leaves: bool = False, mark: int = 0) -> int:
        """Gives the script the common model now, buffers included.

        See `Meetings.average`. Takes and returns `Meetings.mark`.
        """
        self.rounds.finish_report()
        self.parts.merge_check.cancel()
        self.parts.step_check.reset()
        self.meetings.mark = mark
        self.tensors.averages.complete()
        with self.pace.lanes.meeting() if self.pace else nullcontext():
            self.meetings.average(waits, leaves)
        highest, self.meetings.mark = self.meetings.mark, 0
        return highest

    def end_with(self, weights: Weights) -> None:
        """Gives the workers and the model file these weights in place of the common ones.

        The function sees the averaged mirrors.
        """
        self._final_weights = weights

    def depart(self) -> NoReturn:
        """Reports all steps so far, and then answers rounds without steps until the JVM ends the script."""
        connection, rounds = self.connection, self.rounds
        self.state.on("depart")
        if self.pace:
            self.pace.lanes.leave(has_finished=False)
        rounds.merge()
        self.meetings.depart()
        while rounds.owed and not self.ended:
            rounds.exchange_now()
        self.recovery.saves.save_if_quick()
        while not self.ended:
            connection.tell({"departed": True})
            rounds.exchange_now()
        connection.interrupted(has_departed=True)

    def leave(self, early: str = "") -> None:
        """The script has no more steps.

        Returns when the run is over, with the run's model. early: where and why it ends too soon.
        """
        if not self.started:
            self.fail(UsageError(f"the script ended before it began to train with {self.interface}"))
        self.rounds.finish_report()
        if sigterm.received and not self.ended:  # Lightning stops its training at that signal.
            self.depart()
        if not self.ended:
            if early:
                self.connection.tell({"early": early})
                self.status.last_step = self._stepped_to if self.interface == "laconic.sync" else None
            if self.pace:
                self.pace.timeline.finish()
                self.pace.lanes.leave(has_finished=not self.parts.accidents.is_retired)
            else:
                self.parts.script_checks.check_schedules(self.position.step)
            self.position.unfinished = "nothing"
            self.flush_logged()
            self._tally.close(is_early=bool(early))
            self._tally.tell(self.pace, self.parts.accidents)
            self.recovery.snapshots.skips.tell()  # The run may have got another leader.
            if self.pace:
                self.parts.rate_comparison.compare(self.position.step, is_last=True)
            self.meetings.leave(needs_report=self._final_weights() is not None)
        self.parts.gauge.release()
        self.parts.common.restore_final()
        self.tensors.exchange.release()
        self.first_steps.close()
        self.hooks.remove()
        if self.tensors.late.wrong_at_end:  # The script's last lines would save that model.
            raise SystemExit(f"laconic: {self.tensors.late.wrong_at_end}")
