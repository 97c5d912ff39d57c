"""Connects the `Trainer` of Lightning to a run with `pace="own"` or `data="own"`.

A worker trains only its own batches, but it **passes** every batch of the epoch in order. Passing a batch moves the
counters and the schedules, and validates or saves if that is due. So these happen in all workers, and at the same
places as on one GPU.
"""

from __future__ import annotations

import math
import warnings
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from functools import partial
from typing import Any

from laconic._data.sized_iterable import SizedIterable
from laconic._loop.settings import LoopSettings
from laconic._pace.longer_epochs import LongerEpochs
from laconic._pace.own_pace import Pass
from laconic._script import plateaus, schedulers
from laconic._script.source import awaits_global_step
from laconic._trainers.lightning_loop import LightningLoop, set_count
from laconic._trainers.lightning_schedules import ManualSchedules
from laconic._trainers.trainer_loop import Method, wrap

ENDLESS = 1 << 31
"""The steps of a training without `max_steps`."""

DECISIONS = "_run_early_stopping_check", "_save_topk_checkpoint"
"""The methods in which `EarlyStopping` and `ModelCheckpoint` compare their monitored figure."""


@dataclass
class Passed:
    """How far this worker has passed the batches. The fields are saved."""

    epoch: int = 0
    began: int = 0  # the steps before that epoch
    steps: int = 0
    total: int = 0  # the batches of all epochs
    batches: int = 0  # of that epoch
    is_last: bool = False  # whether the epoch has no further batch
    owes_events: bool = False  # whether the last batch's validation and checkpoints are still to come


class LightningPaceLoop(LightningLoop):
    def __init__(self, trainer: Any, settings: LoopSettings, package: str) -> None:
        super().__init__(trainer, settings, package)
        self._passed = Passed()
        self._in_hand: list[Any] = []  # the batch that Lightning is about to fetch
        self._last: tuple[Any, Any] | None = None  # the outputs of this worker's last batch, and that batch
        self._periodic: list[Any] = []  # the callbacks that get `on_train_batch_end` for the other workers' steps, too
        self._met = self._logged = 0  # the steps at the last meeting, and after this worker's last step
        self._steps_schedules = self._is_stopped = False
        # Another worker may have the first step.
        warnings.filterwarnings("ignore", r"Detected call of `lr_scheduler.step\(\)` before")
        self._update_schedules = self._epoch_loop.update_lr_schedulers
        wrap(self._epoch_loop, "update_lr_schedulers", self._update_other_schedules)
        wrap(self._epoch_loop, "run", self._run_epoch)
        wrap(self._epoch_loop.val_loop, "_on_evaluation_end", self._end_validation)

    def trainer_state(self) -> dict[str, Any]:
        passed = self._passed
        return {
            **super().trainer_state(),
            "next": (passed.epoch, passed.batches),
            "passed": asdict(passed),
            "monitored": self._metrics.monitored(),
        }

    def _restore(self, state: Mapping[str, Any]) -> None:
        super()._restore(state)
        self._passed, self._logged = Passed(**state["passed"]), state["passed"]["steps"]
        self._metrics.set_monitored(state["monitored"])
        self._set_counters(self._passed.batches)

    def has_fixed_steps(self) -> bool:
        return bool(self.trainer.max_steps >= 0)

    def follow_longer_epochs(self, epochs: LongerEpochs) -> None:
        trainer, passed, accumulation = self.trainer, self._passed, self.trainer.accumulate_grad_batches
        if trainer.limit_train_batches != 1 or isinstance(trainer.limit_train_batches, int):
            self.refuse("with limit_train_batches the sites cannot change: set them back, or begin a new run")
        before, (epoch, number) = passed.steps, epochs.place(passed.epoch, passed.steps - passed.began)
        passed.epoch, passed.began, passed.batches = epoch, epoch * epochs.length, number * accumulation
        passed.steps = self._logged = passed.began + number
        passed.total, passed.is_last = passed.steps * accumulation, passed.is_last and number == epochs.length
        for progress in trainer.fit_loop.epoch_progress.total, trainer.fit_loop.epoch_progress.current:
            set_count(progress, epoch)
        self._next = epoch, passed.batches
        self._set_counters(passed.batches)
        for each in trainer.lr_scheduler_configs:
            counter = self.pace.timeline.schedules.counter_of(each.scheduler)
            if counter and counter.is_placed and each.interval == "step":  # The timeline moves the other schedules.
                schedulers.advance(each.scheduler, schedulers.count(each.scheduler) * passed.steps // max(1, before))

    def description(self) -> tuple[str, str]:
        names = ", ".join(type(each).__name__ for each in self._periodic)
        return super().description()[0], names and f"on_train_batch_end is called for all workers' steps: {names}"

    def shard(self, loader: Any) -> SizedIterable[Any]:
        self._training_loader = loader
        return SizedIterable(loader, lambda: iter(self._in_hand), lambda: self.passes.shard(loader).count())

    @property
    def _optimizers(self) -> int:
        """By how much a step moves `global_step`."""
        return max(1, len(self.trainer.optimizers))

    @property
    def _steps_max(self) -> int:
        return ENDLESS if self.trainer.max_steps < 0 else math.ceil(self.trainer.max_steps / self._optimizers)

    def _set_up_data(self) -> None:
        trainer, callbacks = self.trainer, self._package.callbacks
        self.loop.admission.accumulation = trainer.accumulate_grad_batches
        if self.site:  # Before the run began, the loader had only this site's length.
            trainer.fit_loop._combined_loader = None
            plateaus.ignore_nan()  # A returning site may get a NaN with a peer's monitored figures.
        super()._set_up_data()
        self._manual_schedules = ManualSchedules(self)
        self.loop.status.steps = self.loop.status.steps and min(self.loop.status.steps, self._steps_max)
        for each in trainer.callbacks:
            if (
                getattr(each, "_model_contains_batch_norm", False)
                or self.site
                and isinstance(each, callbacks.GradientAccumulationScheduler)
            ):
                self.refuse(
                    f"{type(each).__name__} would change the accumulation while Laconic deals the batches: "
                    "leave that callback out"
                )
            if isinstance(
                each, (callbacks.ModelCheckpoint, getattr(callbacks, "WeightAveraging", ()))
            ) or awaits_global_step(each.on_train_batch_end):
                self._periodic.append(each)
                each.on_train_batch_end = lambda *_, **__: None
            for name in DECISIONS if self.site else ():
                if hasattr(each, name):
                    wrap(each, name, partial(self._metrics.if_comparable, each))
        for name in "training_step", "on_train_batch_start", "on_train_batch_end":
            if awaits_global_step(getattr(self.model(), name)):
                self.loop.warn(
                    f"{name} tests global_step, but only one worker gets each step. "
                    "Move the test to a callback's on_train_batch_end."
                )

    def _run_epoch(self, _: Method, fetcher: Any) -> None:
        if len(fetcher.combined_loader.flattened) > 1 or not hasattr(fetcher, "prefetch_batches"):
            self.refuse(
                "Laconic deals the batches of one training loader: join the data sets, "
                "and let training_step take a batch, not dataloader_iter"
            )
        self._epoch_loop.reset()
        self._set_counters(self._passed.batches)
        if self._passed.owes_events:
            self._raise_events()
        if not self._passed.is_last and not self._is_stopped:
            self._deal_epoch(fetcher)
        self._pass_stop_on()

    def _deal_epoch(self, fetcher: Any) -> None:
        trainer, passed, pace = self.trainer, self._passed, self.pace
        accumulation, limit = trainer.accumulate_grad_batches, trainer.num_training_batches
        steps = range(passed.began, math.ceil(min(self._steps_max, passed.began + limit / accumulation)))
        dealt = self.open_epoch(self._training_loader, passed.epoch, steps, accumulation)
        self._steps_schedules = trainer.lightning_module.automatic_optimization and pace.timeline.schedules.hand_over()

        def pass_to_next_step() -> int:
            """The last batch must wait until the workers have drawn all.

            Returns the number of batches before the next step.
            """
            goal, end = (pace.upcoming() - passed.began) * accumulation, min(limit, dealt.deal.end or 0)
            while passed.batches < min(goal, end - 1) and not self._is_stopped:
                self._pass_batch()
            return int(min(goal, end))

        pass_to_next_step()
        while not self._is_stopped and (index := dealt.deal.upcoming()) is not None:
            batch = pace.load(dealt)
            pace.receive(dealt)
            if index < limit and self._train(fetcher, dealt, batch, index):
                self.after_step()
                pass_to_next_step()
        end = 0 if self._is_stopped else pass_to_next_step()
        pace.close(dealt)
        self._set_counters(passed.batches)
        if not self._is_stopped and not self.loop.ended:
            passed.is_last = end in (limit, dealt.deal.length) or end < len(steps) * accumulation
            if passed.batches < end:
                self._pass_batch()
            elif end:  # A stream has ended at a batch that this worker has passed already.
                made = self._manual_schedules.calls(passed.batches - 1)
                self._set_counters(passed.batches)  # Now the trainer knows that this batch is the last.
                self._manual_schedules.pass_batch(passed.batches - 1, made)
                self._update_schedules("epoch", False)
                self._raise_events()

    def _train(self, fetcher: Any, dealt: Pass, batch: Any, index: int) -> bool:
        """Has Lightning train on one batch. Returns whether that batch ends a step."""
        trainer, step = self.trainer, self._passed.steps + 1
        ends_early = index in (dealt.deal.short_end, trainer.num_training_batches - 1)
        self._set_counters(index if trainer.lightning_module.automatic_optimization else dealt.batches - 1)
        # Another worker may have had the step to log.
        if (multiple := step - step % (trainer.log_every_n_steps or 1)) > self._logged:
            self._epoch_loop._batches_that_stepped = multiple - 1
        self._in_hand = [batch]
        vars(fetcher).update(
            iterator=iter(fetcher.combined_loader), done=False, fetched=0, length=1 if ends_early else None
        )
        try:
            with self._manual_schedules.muted():
                self._epoch_loop.advance(fetcher)
        except StopIteration:
            self.refuse(
                "on_train_batch_start would end the epoch in only one worker: "
                "give the trainer limit_train_batches instead"
            )
        self._in_hand = []
        if not ends_early and (index + 1) % dealt.accumulation:
            return False
        if trainer.global_step != step * self._optimizers and batch is not None:
            self.loop.connection.warn_once(
                "Not every optimizer steps once in every batch, but global_step, "
                "max_steps and schedules count as if each did."
            )
        self._logged = step
        return True

    def _on_batch_end(self, outputs: Any, batch: Any, index: int) -> None:
        self._last = outputs, batch
        self._log_batch(outputs, batch)

    def _update_other_schedules(self, update: Method, interval: str, update_plateau_schedulers: bool) -> None:
        """Leaves out the calls that `_pass_batch` makes."""
        if update_plateau_schedulers or interval == "step" and not self._steps_schedules:
            update(interval, update_plateau_schedulers)

    def _set_counters(self, batches: int) -> None:
        loop, passed = self._epoch_loop, self._passed
        automatic, manual = self._counters()
        set_count(
            automatic.optimizer.step.total if self.model().automatic_optimization else manual.total,
            passed.steps * self._optimizers,
        )
        set_count(loop.batch_progress.current, batches)
        set_count(loop.batch_progress.total, passed.total)
        loop.batch_progress.is_last_batch, loop._batches_that_stepped = passed.is_last, passed.steps

    @property
    def place(self) -> int:
        """A validation within an accumulation sees that whole step."""
        return self._passed.steps + (not self._has_passed_step)

    @property
    def _has_passed_step(self) -> bool:
        return self._passed.is_last or not self._passed.batches % self.trainer.accumulate_grad_batches

    def _pass_batch(self) -> None:
        passed, loop = self._passed, self.loop
        passed.batches, passed.total, passed.owes_events = passed.batches + 1, passed.total + 1, True
        passed.steps += self._has_passed_step
        loop.position.step = max(loop.position.step, self.place)
        loop.status.epoch = passed.epoch + (1 if passed.is_last else passed.batches / self.trainer.num_training_batches)
        self._set_counters(passed.batches)
        self._manual_schedules.pass_batch(passed.batches - 1)
        if self._steps_schedules:
            self._update_schedules("step", False)
        if passed.is_last:
            self._update_schedules("epoch", False)
        self._raise_events()

    def _raise_events(self) -> None:
        trainer = self.trainer
        self._set_counters(self._passed.batches)
        if self._has_passed_step:
            self._epoch_loop._batches_that_stepped -= 1  # `on_advance_end` counts this step.
            for each in self._periodic:
                if each in trainer.checkpoint_callbacks and self._may_save(each):
                    self.average()
                hook = type(each).on_train_batch_end
                # A script's own hook may need a batch.
                if self._last or hook.__module__.startswith(self._package.__name__):
                    hook(each, trainer, self.model(), *(self._last or (None, None)), self._passed.batches - 1)
        self._pass_stop_on()
        self._epoch_loop.on_advance_end(trainer.fit_loop._data_fetcher)
        self._passed.owes_events, self._is_stopped = False, self.stops_early()

    def take_common_model(self) -> None:
        """A worker that has been away may be behind the others by a meeting.

        It would stay so, and wait at every step.
        """
        if self.place > self._met:
            self._met = self.loop.average(mark=self.place)

    def _end_validation(self, end: Method) -> None:
        if self.training:
            own = self._metrics.own_scores() if self.site else None
            self._pool_monitored()
            self.report_validation(self.trainer.callback_metrics.get("val_loss"), own=own)
            if own and self.loop.sites:  # also without a `val_loss`
                self.loop.sites.tell(own)
        end()

    def _pool_monitored(self) -> None:
        self._metrics.pool_monitored()
        renewed = self.loop.figures.take_renewed()
        self._callbacks.forget_best(renewed)
        for each in self.trainer.lr_scheduler_configs:
            if each.monitor in renewed:
                plateaus.forget_best(each.scheduler)

    def _on_run_end(self, end: Method) -> None:
        self._manual_schedules.warn_of_missing_calls()
        super()._on_run_end(end)

    def _end_epoch(self, end: Method) -> None:
        self.trainer._logger_connector.epoch_end_reached()
        self._pool_monitored()
        super()._end_epoch(end)
        if (passed := self._passed).is_last:
            self._passed = Passed(passed.epoch + 1, passed.steps, passed.steps, passed.total)
