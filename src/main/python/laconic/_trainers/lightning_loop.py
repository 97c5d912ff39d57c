"""Connects the `Trainer` of PyTorch Lightning to a run, for `laconic.prepare`."""

from __future__ import annotations

import math
import os
from collections.abc import Mapping
from contextlib import nullcontext
from importlib import import_module
from typing import Any

import torch

from laconic._channel import group, sigterm
from laconic._loop.settings import LoopSettings
from laconic._script.script_model import SHARDED
from laconic._trainers.final_saves import NOTE
from laconic._trainers.lightning_averages import LightningAverages
from laconic._trainers.lightning_callbacks import LightningCallbacks
from laconic._trainers.lightning_checkpoints import LightningCheckpoints
from laconic._trainers.lightning_metrics import LightningMetrics
from laconic._trainers.trainer_loop import Method, TrainerLoop, in_turn, override, rows_of, wrap

STAGES = "ready", "started", "processed", "completed"
"""Lightning counts epochs and batches at each of these stages."""


class LightningLoop(TrainerLoop):
    """Hooks into a Lightning trainer.

    A step is a batch in which an optimizer has stepped. A restart sets the trainer's counters.
    """

    def __init__(self, trainer: Any, settings: LoopSettings, package: str) -> None:
        """package: `lightning.pytorch` or `pytorch_lightning`."""
        super().__init__(trainer, settings)
        self._package = import_module(package)
        self._checkpoint: Any = None
        self._first: tuple[int, int] | None = None
        self._next = 0, 0  # the epoch and the batch that come next
        self._global_step = 0
        self._is_fitting = False
        self._epoch_loop = epoch_loop = trainer.fit_loop.epoch_loop
        self._metrics = LightningMetrics(self, self._package.LightningModule)
        hooks = {
            "setup": lambda *_, **__: self._mute(),
            "on_train_batch_start": lambda *_: self._on_batch_start(),
            "on_validation_batch_start": lambda *arguments, **_: self._metrics.before_validation_batch(arguments[3]),
            "on_validation_batch_end": lambda *_, **__: self._metrics.after_validation_batch(),
            "on_train_batch_end": lambda *arguments: self._on_batch_end(*arguments[3:]),
            "on_exception": lambda *_: setattr(self, "training", False),
        }
        before_checkpoints = len(trainer.callbacks) - len(trainer.checkpoint_callbacks)
        trainer.callbacks.insert(before_checkpoints, type("Laconic", (self._package.Callback,), hooks)())
        wrap(trainer, "fit", self._fit)
        wrap(trainer, "save_checkpoint", self.with_common_model)
        wrap(trainer.strategy, "save_checkpoint", self._write_checkpoint)
        wrap(trainer._data_connector, "prepare_data", lambda prepare: in_turn()(prepare)())
        self._is_logging = False
        for each in trainer._logger_connector, *trainer.loggers:  # A callback may call a logger itself.
            wrap(each, "log_metrics", self._log_metrics)
        wrap(trainer.strategy, "process_dataloader", self._loader)
        wrap(trainer.fit_loop, "run", self._run)
        wrap(trainer.fit_loop, "on_advance_end", self._end_epoch)
        wrap(trainer.fit_loop, "on_run_end", self._on_run_end)
        wrap(epoch_loop, "on_run_start", self._begin_epoch)
        wrap(epoch_loop.val_loop, "run", self._validate)
        if not self.always_writes_files:
            override(trainer.strategy, is_global_zero=self.true_if_saving(trainer.strategy, "is_global_zero"))
            self._mute()

    def _log_metrics(self, log: Method, *arguments: Any, **named: Any) -> Any:
        """Notes the numbers once, although the trainer passes them on to each logger."""
        if self._is_logging:
            return log(*arguments, **named)
        self._is_logging = True
        try:
            return self.with_noting(log, *arguments, **named)
        finally:
            self._is_logging = False

    def _mute(self) -> None:
        """Silences the loggers of all workers but the first.

        A strategy resets this rank when it starts its process group.
        """
        if not self.writes_files:
            self._package.utilities.rank_zero_only.rank = 1

    def model(self) -> torch.nn.Module:
        model: torch.nn.Module = self.trainer.lightning_module
        return model

    def _counters(self) -> list[Any]:
        loop = self._epoch_loop
        return [loop.automatic_optimization.optim_progress, loop.manual_optimization.optim_step_progress]

    def trainer_state(self) -> dict[str, Any]:
        return {
            "next": self._next,
            "batches": self._epoch_loop.batch_progress.total.processed,
            "counters": [each.state_dict() for each in self._counters()],
            "callbacks": {each.state_key: each.state_dict() for each in self.trainer.callbacks},
            "decisions": self._callbacks.decisions() if self.site else {},
            "best": self._checkpoints.steps,
        }

    def planned(self) -> tuple[float, str]:
        """Lightning stops at the first of both limits. -1 is no limit."""
        steps, epochs = self.trainer.max_steps, self.trainer.max_epochs
        epochs = math.inf if epochs is None or epochs < 0 else epochs
        if steps < 0:
            return epochs, "epochs"
        return steps, "steps" if epochs == math.inf else f"steps in at most {epochs} epochs"

    def first_batch(self) -> tuple[int, int] | None:
        return self._first

    def stops_early(self) -> bool:
        return bool(self.trainer.should_stop and self.trainer.fit_loop._can_stop_early)

    def _pass_stop_on(self) -> None:
        """With a minimum of steps or epochs, Lightning would ignore the run's stop, and go on with empty epochs for
        ever."""
        if self.should_stop:
            self.trainer.should_stop, self.trainer.fit_loop.min_epochs, self._epoch_loop.min_steps = True, None, None

    def _fit(self, fit: Method, model: Any, *data: Any, ckpt_path: Any = None, **named: Any) -> None:
        trainer = self.trainer
        trainer.strategy.connect(model)
        if type(trainer.strategy).__name__.startswith(("FSDP", "DeepSpeed", "ModelParallel")):
            self.refuse(SHARDED)
        if trainer.world_size != group.current.size:
            self.refuse(
                f"the trainer has {trainer.world_size} devices, and a worker {group.current.size} processes: "
                "give devices= and --processes-per-worker the same number"
            )
        by_clock = [getattr(each, "_train_time_interval", None) for each in trainer.checkpoint_callbacks]
        if any([*by_clock, getattr(trainer, "_val_check_time_interval", None)]):
            self.refuse(
                "all workers must validate and save at the same step: give the intervals in steps or epochs, "
                "not in time"
            )
        self._checkpoint = ckpt_path or (data[3:] or [None])[0]
        self._is_fitting = True
        try:
            fit(model, *data[:3], **named)
        finally:
            self._is_fitting = False

    def _write_checkpoint(self, write: Method, checkpoint: Any, filepath: Any, *more: Any, **named: Any) -> None:
        """The callbacks' checkpoints stay with the worker that writes the files, also those after the last step."""
        if self._is_fitting:
            write(checkpoint, filepath, *more, **named)
            return
        folder, name = os.path.split(path := str(filepath))
        note = os.path.join(folder, f"{NOTE}-{name}")
        self.save_result(path, note, lambda: self.if_saving(write, checkpoint, filepath, *more, **named))

    def _loader(self, process: Method, loader: Any) -> Any:
        return self.shard(process(loader)) if self.trainer.training else process(loader)

    def _run(self, run: Method) -> None:
        self._averages, self._checkpoints = LightningAverages(self, self._package.callbacks), LightningCheckpoints(self)
        self._callbacks = LightningCallbacks(self.trainer.callbacks, self._package.callbacks)
        with self.in_run(self._checkpoint, {"precision": self.trainer.precision_plugin}):
            if self.restored:
                self._restore(self.restored)
            self.on_ready()
            self._pass_stop_on()
            self._set_up_data()
            try:
                run()
            except self._package.utilities.exceptions.SIGTERMException:
                if sigterm.received and not self.loop.ended:  # Lightning is about to move the model to the CPU.
                    self.loop.depart()
                raise

    def _set_up_data(self) -> None:
        self.trainer.fit_loop.setup_data()
        steps = self.trainer.estimated_stepping_batches
        self.loop.status.steps = steps if 0 < steps < float("inf") else None

    def _restore(self, state: Mapping[str, Any]) -> None:
        trainer = self.trainer
        self._next = state["next"]
        set_count(trainer.fit_loop.epoch_progress.total, self._next[0])
        set_count(trainer.fit_loop.epoch_progress.current, self._next[0])
        set_count(self._epoch_loop.batch_progress.total, state["batches"])
        for counter, counts in zip(self._counters(), state["counters"]):
            counter.load_state_dict(counts)
        self._epoch_loop._batches_that_stepped = self.loop.position.step
        self._global_step = trainer.global_step
        self._checkpoints.steps = list(state.get("best", self._checkpoints.steps))
        # A site's own state of a callback may have an older average than the one that the site has just copied.
        with self.loop.tensors.buffers.preserving_mirrors() if self.site else nullcontext():
            self._restore_callbacks(self._callbacks.completed(state.get("callbacks", {}), state.get("decisions", {})))

    def _restore_callbacks(self, states: Mapping[str, Any]) -> None:
        for callback in self.trainer.callbacks:
            if saved := states.get(callback.state_key):
                # A new process logs into a new folder, and ModelCheckpoint would then forget its best score.
                folder = (
                    {"dirpath": callback.dirpath}
                    if isinstance(callback, self._package.callbacks.ModelCheckpoint)
                    else {}
                )
                callback.load_state_dict({**saved, **folder})

    def _begin_epoch(self, begin: Method, fetcher: Any) -> None:
        epoch = self.trainer.current_epoch
        self._first = epoch, self._next[1] if self._next[0] == epoch else 0
        set_count(self._epoch_loop.batch_progress.current, self._first[1])
        if not epoch:  # Lightning has made the first iterator before the run began.
            iter(fetcher)
        begin(fetcher)

    def _on_batch_start(self) -> None:
        self._metrics.before_training_batch()
        if not self._averages.measures_statistics:
            self.before_step()

    def _on_batch_end(self, outputs: Any, batch: Any, index: int) -> None:
        trainer, epoch = self.trainer, self.trainer.current_epoch
        self._next = (epoch + 1, 0) if trainer.is_last_batch else (epoch, index + 1)
        self._first = None if trainer.is_last_batch else self._first
        self.loop.status.epoch = self._next[0] + self._next[1] / trainer.num_training_batches
        self._log_batch(outputs, batch)
        if trainer.global_step != self._global_step:
            self._global_step = trainer.global_step
            self.after_step()
        if trainer.is_last_batch and self._averages.measures_statistics:
            self._averaged_at = -1  # The statistics have changed, also without a step.
        if any(map(self._may_save, trainer.checkpoint_callbacks)):
            self.average()
        self._pass_stop_on()

    def _log_batch(self, outputs: Any, batch: Any) -> None:
        loss = outputs.get("loss") if isinstance(outputs, Mapping) else outputs
        logged = {} if loss is None else {"loss": loss * self.trainer.accumulate_grad_batches}
        self.loop.logged.add({"samples": rows_of(batch), **logged})
        self._metrics.rows["epoch"] += rows_of(batch) or 1

    def _may_save(self, checkpoint: Any) -> bool:
        """Whether the callback may save now.

        Its decision can depend on this worker's loss, but all workers must average together.
        """
        every = getattr(checkpoint, "_every_n_train_steps", 0)
        return bool(self.trainer.global_step % every == 0 if every else self.trainer.is_last_batch)

    def after_average(self) -> None:
        self._averages.after_meeting()

    def _end_epoch(self, end: Method) -> None:
        self._metrics.in_batch = False
        self.with_common_model(end)

    def _validate(self, run: Method) -> Any:
        self._metrics.in_batch = False
        outputs = self.with_common_model(run)
        if self.training:
            self.report_validation(self.trainer.callback_metrics.get("val_loss"))
            self._pass_stop_on()
        return outputs

    def _on_run_end(self, end: Method) -> None:
        self._checkpoints.agree()
        if self._averages.modules and not self.loop.ended:  # The callbacks' last hook chooses the model.
            self.with_common_model(end)
            self._averages.end_with_chosen()
            self.leave()
        else:
            self.leave()
            end()


def set_count(tracker: Any, count: int) -> None:
    vars(tracker).update(dict.fromkeys(STAGES, count))
