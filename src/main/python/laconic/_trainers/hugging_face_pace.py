"""Connects the `Trainer` of Hugging Face to a run with `pace="own"`, where `global_step` is the run's position."""

from __future__ import annotations

import copy
from collections.abc import Iterator, Sequence
from importlib import import_module
from typing import Any

import torch

from laconic._data.deal import END
from laconic._data.sized_iterable import SizedIterable
from laconic._loop.settings import LoopSettings
from laconic._pace.own_pace import Pass
from laconic._script.source import awaits_global_step
from laconic._trainers.hugging_face import HuggingFaceLoop
from laconic._trainers.hugging_face_events import OwedEvents
from laconic._trainers.trainer_loop import Method, wrap

EVENTS = "should_log", "should_evaluate", "should_save"


class OwnPaceLoop(HuggingFaceLoop):
    """After a step, `global_step` moves to this worker's next step.

    It stops at each multiple at which the trainer has something to do.
    """

    def __init__(self, trainer: Any, settings: LoopSettings) -> None:
        super().__init__(trainer, settings)
        self._pass: Pass | None = None
        self._at = self._goal = 0  # `global_step`, and where it is moving to
        self._has_moved = self._is_epoch_over = False
        # the sums and counts of this worker's steps since the last log, and of all
        self._losses: dict[str, tuple[Any, int]] = {}
        self._own_steps = 0  # of the last logged loss
        self._periodic: list[Any] = []  # the callbacks that get `on_step_end` for the other workers' steps, too
        self._counted = 0, 0.0  # the tokens and operations at the last meeting
        self._owed = OwedEvents(self, self._meet_again)
        transformers = import_module("transformers")
        self._flow = transformers.DefaultFlowCallback()
        hooks = {
            "on_step_end": lambda *_, **__: self._after_own_step(),
            "on_epoch_end": lambda *_, **__: self._after_epoch(),
        }
        trainer.callback_handler.callbacks.insert(0, type("LaconicPosition", (transformers.TrainerCallback,), hooks)())
        wrap(trainer, "_maybe_log_save_evaluate", self._raise_events)
        if hasattr(trainer, "_run_epoch"):
            wrap(trainer, "_run_epoch", _with_room_for_repeats)

    @property
    def _counted_workers(self) -> int:
        return 1

    def trainer_state(self) -> dict[str, Any]:
        owed = self._owed.saved(self._steps_per_epoch, has_met=self._averaged_at == self.place)
        return {**super().trainer_state(), "counted": self._counted, "owed": owed}

    def description(self) -> tuple[str, str]:
        names = ", ".join(type(each).__name__ for each in self._periodic)
        return super().description()[0], names and f"on_step_end is called for all workers' steps: {names}"

    def first_batch(self) -> tuple[int, int] | None:
        first = super().first_batch()
        return first and (first[0], 0)

    def shard(self, loader: Any) -> SizedIterable[Any]:
        def batches() -> Iterator[Any]:
            if not self.training or self.should_stop or not self.first_batch():
                return
            steps = range(
                self._epoch * self._steps_per_epoch if self._steps_per_epoch else self._epoch_began,
                self.trainer.state.max_steps,
            )
            self._pass = dealt = self.open_epoch(
                loader, self._epoch, steps, self.trainer.args.gradient_accumulation_steps
            )
            while (batch := self.pace.load(dealt)) is not END:
                self.pace.receive(dealt)
                yield batch

        return SizedIterable(loader, batches, lambda: self.passes.shard(loader).count())

    def _on_train_begin(self) -> None:
        self._counted = tuple(self.restored["counted"]) if self.restored else self._counted
        loaded = self.loop.resumption.restored
        super()._on_train_begin()
        self._owed.restore(loaded, self._steps_per_epoch)
        self._at = self._goal = self.trainer.state.global_step
        callbacks = self.trainer.callback_handler.callbacks
        self._periodic = [each for each in callbacks if awaits_global_step(type(each).on_step_end)]
        for callback in self._periodic:  # A repeated step does not move `global_step`.
            wrap(callback, "on_step_end", lambda end, *more, **named: end(*more, **named) if self._has_moved else None)
        self.loop.tensors.averages.find(each for each in callbacks if each not in self._periodic)

    def _meet_again(self) -> None:
        self._averaged_at, self.loop.meetings.restored_step = -1, None

    def _after_own_step(self) -> None:
        """Runs before the trainer's other callbacks."""
        self.trainer.state.global_step = self._at  # A state may be saved while this worker waits for its next number.
        self._losses = {
            each: _added(self._losses.get(each), self._loss, self.trainer.args.logging_nan_inf_filter)
            for each in ("loss", "train_loss")
        }
        if not self.loop.ended:
            self.loop.count_step()
            self._goal = max(self._goal, self._next_step())
        self._has_moved = self._move()

    def _next_step(self) -> int:
        """The trainer stops at `max_steps`, but a slow or lost worker's batches may come after the last batch."""
        step = self.pace.upcoming()
        return min(step, self.trainer.state.max_steps - 1) if self._pass and self._pass.deal.has_batch else step

    def add_step(self) -> None:
        """`_after_own_step` has done that."""

    def _move(self) -> bool:
        """Goes to the next stop on the way to the goal. Returns whether there was one."""
        state, before = self.trainer.state, self._at
        intervals = [
            int(each)
            for each in (state.logging_steps, state.eval_steps, state.save_steps, bool(self._periodic))
            if each and each >= 1
        ]
        self._at = state.global_step = min([self._goal, *(before - before % each + each for each in intervals)])
        self.loop.position.step = max(self.loop.position.step, self._at)
        if self._steps_per_epoch:
            state.epoch = self._at / self._steps_per_epoch
        elif self._at > self._epoch_began:  # The trainer takes a stream's epoch to last for `max_steps`.
            state.epoch = self._epoch + (self._at - self._epoch_began) / state.max_steps
        return self._at > before

    def _after_epoch(self) -> None:
        """The trainer stops after an epoch without a batch. That is right only if no worker had one."""
        dealt, self._pass, self._is_epoch_over = self._pass, None, True
        state, control = self.trainer.state, self.trainer.control
        if dealt and not self.should_stop and not (dealt.batches and control.should_training_stop):
            self._goal = max(self._goal, self.pace.upcoming())
            control.should_training_stop &= not dealt.deal.end
            state.epoch = self._goal / self._steps_per_epoch if self._steps_per_epoch else state.epoch
        if dealt:
            self.pace.close(dealt)

    @property
    def _reached(self) -> int:
        return self._goal

    def _next_epoch(self) -> None:
        super()._next_epoch()
        self._epoch_began = self._goal

    def _raise_events(self, handle: Method, *arguments: Any, **named: Any) -> None:
        """Logs, evaluates and saves at each stop. The events of an epoch's end come last."""
        trainer, is_epoch_over, self._is_epoch_over = self.trainer, self._is_epoch_over, False
        flagged = {each: getattr(trainer.control, each) for each in EVENTS}
        if not is_epoch_over and self._has_moved:
            handle(*arguments, **named)
        vars(trainer.control).update(dict.fromkeys(EVENTS, False))
        while not self.should_stop and not self.stops_early() and self._move():
            handler = copy.copy(trainer.callback_handler)
            self._has_moved, handler.callbacks = True, [self._flow, *self._periodic]
            trainer.control = handler.on_step_end(trainer.args, trainer.state, trainer.control)
            handle(*arguments, **named)
        if is_epoch_over:
            vars(trainer.control).update(self._owed.of_epoch(flagged))
            handle(*arguments, **named)

    def take_common_model(self) -> None:
        """A worker that has been away may be behind the others by a stop. It would stay so, and wait at every step."""
        self._at = max(self._at, self.loop.average(mark=self._at))
        self._goal = max(self._goal, self._at)

    @property
    def place(self) -> int:
        step: int = self.trainer.state.global_step
        return step

    def _totals(self, tokens: Sequence[int], operations: Sequence[float]) -> tuple[int, float]:
        """Each worker has added its own counts to the totals of the last meeting."""
        before = self._counted
        self._counted = (
            before[0] + sum(each - before[0] for each in tokens),
            before[1] + sum(each - before[1] for each in operations),
        )
        return self._counted

    def _log(self, log: Method, logs: dict[str, Any], *more: Any, **named: Any) -> None:
        """The trainer divides its loss by the growth of `global_step`, which includes the other workers' steps."""
        if name := next((each for each in ("loss", "train_loss") if each in logs and self.training), None):
            total, self._own_steps = self._losses.pop(name, (0.0, 0))
            logs[name] = float(total) / max(1, self._own_steps)
        if name != "loss" or self._own_steps:
            super()._log(log, logs, *more, **named)
        else:
            self.trainer.control.should_log = False

    def _steps_taken(self) -> int:
        return self._own_steps


def _with_room_for_repeats(run_epoch: Method, *arguments: Any, **named: Any) -> Any:
    """The trainer would end an epoch after its number of steps. A worker gets more if batches come back."""
    if "num_update_steps_per_epoch" in named:
        named["num_update_steps_per_epoch"] *= 2
    return run_epoch(*arguments, **named)


def _added(so_far: tuple[Any, int] | None, loss: Any, filters: bool) -> tuple[Any, int]:
    """filters: whether the mean so far stands in for a loss that is not finite, as in the trainer."""
    total, count = so_far or (torch.zeros_like(loss), 0)
    return total + (torch.where(loss.isfinite(), loss, total / max(1, count)) if filters else loss), count + 1
