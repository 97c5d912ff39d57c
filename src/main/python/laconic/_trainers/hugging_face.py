"""Connects the `Trainer` of Hugging Face's `transformers` to a run, for `laconic.prepare`."""

from __future__ import annotations

import dataclasses
import json
import math
import os
import tempfile
from collections.abc import Mapping, Sequence
from importlib import import_module
from typing import Any

import torch
from torch.optim.lr_scheduler import LRScheduler, ReduceLROnPlateau

from laconic._channel import group
from laconic._data.loaders import length
from laconic._exchange import sharded
from laconic._exchange.model_file import unwrapped
from laconic._loop.settings import LoopSettings
from laconic._pace.longer_epochs import LongerEpochs
from laconic._script.saved_numbers import number
from laconic._script.script_model import SHARDED
from laconic._trainers import versions
from laconic._trainers.best_checkpoint import BestCheckpoint
from laconic._trainers.final_saves import NOTE
from laconic._trainers.run_loss import RunLoss
from laconic._trainers.target_tokens import TargetTokens
from laconic._trainers.trainer_loop import Method, TrainerLoop, override, rows_of, weights_of, wrap
from laconic.errors import UsageError


class HuggingFaceLoop(TrainerLoop):
    """Hooks into a Hugging Face trainer.

    After a restart the trainer resumes from a temporary folder with only its `TrainerState`.
    """

    def __init__(self, trainer: Any, settings: LoopSettings) -> None:
        super().__init__(trainer, settings)
        self._loss: torch.Tensor | None = None
        self._epoch = self._steps_per_epoch = self._first_step = 0
        self._epoch_began = 0  # the step; only a stream's epochs need it
        self._state_file = ""  # from which a restarted trainer resumes
        self._tokens = 0  # the trainer's count after the last step
        self._noted: dict[str, int] = {}  # for each logged name, the `global_step` of its last value
        self._targets, self._run_loss = TargetTokens(self), RunLoss()
        events = {
            "on_train_begin": self._on_train_begin,
            "on_epoch_end": self._on_epoch_end,
            "on_step_begin": self.before_step,
            "on_step_end": self._on_step_end,
            "on_train_end": self.leave,
        }
        hooks = {name: lambda *_, event=event, **__: event() for name, event in events.items()}
        trainer.add_callback(type("Laconic", (import_module("transformers").TrainerCallback,), hooks))
        wrap(trainer, "train", self._train)
        wrap(trainer, "get_train_dataloader", self._loader)
        wrap(trainer, "training_step", self._training_step)
        wrap(trainer, "evaluate", self._evaluate)
        wrap(trainer, "save_model", self._save_model)
        wrap(trainer, "_save", self.if_saving)
        wrap(trainer, "_load_best_model", self._load_best_model)
        wrap(trainer, "log", self._log)
        wrap(trainer.callback_handler, "on_log", self._on_log)
        wrap(trainer, "floating_point_ops", lambda count, inputs: count(inputs) * self._counted_workers)
        if not self.always_writes_files:
            silent = {} if self.writes_files else {"should_log": False}
            override(trainer.args, should_save=self.true_if_saving(trainer.args, "should_save"), **silent)
            for name in "is_world_process_zero", "_save_checkpoint":
                wrap(trainer, name, self.if_writing)
        if not self.writes_files:  # Loggers and progress bars cannot begin in the middle of a run.
            trainer.state.is_world_process_zero = False
            # TRL logs there in the accelerator's main process, which each worker needs for vLLM.
            trainer.args.report_to = []
        wrap(trainer, "_save_checkpoint", self._save_checkpoint)

    @property
    def _counted_workers(self) -> int:
        """For how many workers this one counts its tokens and operations, until they meet."""
        return self.loop.sharing.workers

    def model(self) -> torch.nn.Module:
        model: torch.nn.Module = self.trainer.model
        return model

    def trainer_state(self) -> dict[str, Any]:
        callbacks = {type(each).__name__: each.state()["attributes"] for each in self._stateful_callbacks()}
        own = {
            "stream": [self._epoch, self._epoch_began],
            "loss": [number(self._run_loss.total), number(self._run_loss.steps)],
            **self._targets.saved(),
        }
        return {"state": dataclasses.asdict(self.trainer.state), "callbacks": callbacks, **own}

    def _stateful_callbacks(self) -> list[Any]:
        kind = import_module("transformers.trainer_callback").ExportableState
        return [each for each in self.trainer.callback_handler.callbacks if isinstance(each, kind)]

    def planned(self) -> tuple[float, str]:
        args = self.trainer.args
        return (args.max_steps, "steps") if args.max_steps > 0 else (args.num_train_epochs, "epochs")

    def first_batch(self) -> tuple[int, int] | None:
        state = self.trainer.state
        in_epoch = (
            state.global_step % self._steps_per_epoch
            if self._steps_per_epoch
            else state.global_step - self._epoch_began
        )
        done = in_epoch if self.restored else 0
        accumulation = self.trainer.args.gradient_accumulation_steps
        return (self._epoch, done * accumulation) if state.global_step < state.max_steps else None

    def skip_epoch(self) -> bool:
        if self._steps_per_epoch:
            return False
        self._next_epoch()
        return True

    def length_of_epoch(self, batches: int | None) -> int | None:
        """Up to transformers 5.0, an epoch's last accumulation ends by a count of the batches since the restart."""
        first = self.first_batch() if self._first_step else None
        return batches - first[1] if batches and first else batches

    @property
    def _reached(self) -> int:
        """The step at which an epoch has ended."""
        step: int = self.trainer.state.global_step
        return step

    def _next_epoch(self) -> None:
        self._epoch, self._epoch_began, self.restored = self._epoch + 1, self.trainer.state.global_step, None

    def stops_early(self) -> bool:
        state = self.trainer.state
        return bool(self.trainer.control.should_training_stop and state.global_step < state.max_steps)

    def _train(self, train: Method, resume_from_checkpoint: Any = None, *more: Any, **named: Any) -> Any:
        trainer = self.trainer
        self._check()
        sharded.reshard(trainer.model)
        if (trainer.args.fp16_full_eval or trainer.args.bf16_full_eval) and not (
            trainer.is_model_parallel or trainer.is_fsdp_enabled
        ):
            # The trainer would do that when the run has begun.
            trainer._move_model_to_device(trainer.model, trainer.args.device)
        trainer.create_optimizer()
        if trainer.is_fsdp_enabled:
            self._shard_model()
        scaler = {"scaler": trainer.accelerator.scaler} if trainer.accelerator.scaler else {}
        self.loop.admission.accumulation = trainer.args.gradient_accumulation_steps
        self._best = BestCheckpoint(self, "best")
        if trainer.args.load_best_model_at_end:
            self.loop.end_with(lambda: self._best.read() if self._best.is_kept() else None)
        output = self._train_in_run(train, resume_from_checkpoint, scaler, *more, **named)
        return (
            output._replace(training_loss=output.metrics["train_loss"]) if hasattr(output, "training_loss") else output
        )

    def _shard_model(self) -> None:
        """The trainer would replace the parameters by shards when the run has begun.

        So that happens now, and not again.
        """
        trainer, accelerator = self.trainer, self.trainer.accelerator
        model, optimizer = accelerator.prepare(trainer.model, trainer.optimizer)
        sharded.wrappers[id(trainer.model)] = model

        def prepare_once(prepare: Method, *objects: Any, **named: Any) -> Any:
            if len(objects) != 2 or objects[0] is not trainer.model:
                return prepare(*objects, **named)
            # The trainer has cleared them meanwhile.
            accelerator._models, accelerator._optimizers = [model], [optimizer]
            return model, optimizer

        wrap(accelerator, "prepare", prepare_once)

    def _train_in_run(self, train: Method, checkpoint: Any, objects: dict[str, Any], *more: Any, **named: Any) -> Any:
        trainer = self.trainer
        with self.in_run(checkpoint, objects), tempfile.TemporaryDirectory() as folder:
            if not self.restored or not self.restored["state"]["global_step"]:
                return train(None, *more, **named)
            self._state_file = os.path.join(folder, "trainer_state.json")
            self._write_state(self.restored["state"])
            trainer._load_from_checkpoint = lambda *_, **__: None
            trainer.args.ignore_data_skip = True  # The shard skips these batches.
            return train(folder, *more, **named)

    def _write_state(self, state: dict[str, Any]) -> None:
        with open(self._state_file, "w") as file:
            json.dump(state, file)

    def has_fixed_steps(self) -> bool:
        return bool(self.trainer.args.max_steps > 0)

    def follow_longer_epochs(self, epochs: LongerEpochs) -> None:
        """The trainer reads its state after it has asked for the loader."""
        if self.restored and self._state_file:
            step = epochs.step(self.restored["state"]["global_step"])
            self._write_state({**self.restored["state"], "global_step": step, "epoch": step / epochs.length})

    def _check(self) -> None:
        trainer = self.trainer
        if (
            trainer.is_fsdp_enabled
            and not getattr(trainer.accelerator, "is_fsdp2", False)
            or trainer.is_deepspeed_enabled
        ):
            self.refuse(SHARDED)
        if trainer.model_init or trainer.args.auto_find_batch_size:
            self.refuse(
                "model_init and auto_find_batch_size begin the training anew: give the trainer a model and a batch size"
            )
        if trainer.args.world_size != group.current.size:
            self.refuse(
                f"the trainer counts {trainer.args.world_size} processes, and a worker has {group.current.size}: "
                "without a GPU give it use_cpu=True"
            )

    def _loader(self, get: Method) -> Any:
        if not self.training:
            return get()
        shard = self.shard(get())
        self._steps_per_epoch = math.ceil((length(shard) or 0) / self.trainer.args.gradient_accumulation_steps)
        return shard

    def _on_train_begin(self) -> None:
        state = self.trainer.state
        schedule = getattr(self.trainer.lr_scheduler, "scheduler", self.trainer.lr_scheduler)
        # No search finds GreedyLR.
        if hasattr(schedule, "state_dict") and not isinstance(schedule, (LRScheduler, ReduceLROnPlateau)):
            self.loop.objects.named["lr_scheduler"] = schedule
        self.on_ready()
        self._targets.begin((self.restored or {}).get("targets"))
        if (
            getattr(self.trainer.args, "use_vllm", False)
            and hasattr(self.model(), "peft_config")
            and versions.is_older("trl", "1.21")
        ):
            self.loop.warn(
                "This TRL may change the frozen base for each update of vLLM, so that the base must travel: "
                'pip install "trl>=1.21"'
            )
        if self.restored:  # The trainer forgets a best checkpoint that is not on this worker's disk.
            vars(state).update({key: value for key, value in self.restored["state"].items() if key.startswith("best_")})
        saved = self.restored["callbacks"] if self.restored else {}
        for callback in self._stateful_callbacks():
            vars(callback).update(saved.get(type(callback).__name__, {}))
        if self._steps_per_epoch:
            self._epoch = state.global_step // self._steps_per_epoch
        elif self.restored:
            self._epoch, self._epoch_began = self.restored.get("stream", (0, 0))
        self.loop.status.steps = state.max_steps
        # TRL's GRPO and RLOO count the batches, to know when to generate.
        if hasattr(self.trainer, "_buffered_inputs"):
            self.trainer._step = (self.first_batch() or (0, 0))[1]
        self._first_step, self._tokens = state.global_step, state.num_input_tokens_seen
        total, steps = (self.restored or {}).get("loss", (0.0, 0))
        self._run_loss = RunLoss(total, steps, state.global_step)

    def _on_epoch_end(self) -> None:
        state = self.trainer.state
        is_empty = state.global_step == max(self._epoch_began, self._first_step) < state.max_steps
        self.has_run_dry = is_empty and self.trainer.control.should_training_stop and not self.should_stop
        if self._reached < state.max_steps:  # Else a longer training goes on in this epoch.
            self._next_epoch()
        self.trainer.control.should_training_stop |= self.should_stop

    def _training_step(self, step: Method, model: Any, inputs: Any, *more: Any, **named: Any) -> Any:
        tokens = {"tokens": inputs["input_ids"].numel()} if "input_ids" in inputs else {}
        self.loop.logged.add({"samples": rows_of(inputs), **tokens})
        loss = self._targets.own_loss(step(model, inputs, *more, **named))
        self._loss = loss if self._loss is None else self._loss + loss  # It is already divided by the accumulation.
        return loss

    def _on_step_end(self) -> None:
        state = self.trainer.state
        if self._steps_per_epoch:
            self.loop.status.epoch = state.global_step / self._steps_per_epoch
            if self.restored:  # The trainer counts this epoch's batches from the restart.
                state.epoch = self.loop.status.epoch
        self.loop.logged.add({"loss": self._loss})
        if self._loss is not None:
            self._run_loss.add(self._loss, self._reached)
        self._loss = None
        self._tokens = state.num_input_tokens_seen = (
            self._tokens + (state.num_input_tokens_seen - self._tokens) * self._counted_workers
        )
        self.after_step()
        self.trainer.control.should_training_stop |= self.should_stop

    def _evaluate(self, evaluate: Method, *arguments: Any, **named: Any) -> Any:
        metrics = self.with_common_model(evaluate, *arguments, **named)
        if not self.site:  # A subclass or a callback may have added scores. A site sends only those that it logs.
            self._note_rest(metrics)
        # After the training the script may evaluate other data, or the best checkpoint.
        if self.training or not (arguments or named or self.trainer.args.load_best_model_at_end):
            self.report_validation(metrics.get("eval_loss"), metrics.get("eval_accuracy"))
        if self.training:
            self.trainer.control.should_training_stop |= self.should_stop
        return metrics

    def after_average(self) -> None:
        state = self.trainer.state
        self.trainer.store_flos()
        tokens, operations = zip(*self.meeting_at("counts", [state.num_input_tokens_seen, state.total_flos]))
        self._tokens, state.total_flos = self._totals(tokens, operations)
        state.num_input_tokens_seen = self._tokens

    def _totals(self, tokens: Sequence[int], operations: Sequence[float]) -> tuple[int, float]:
        """Each worker counts its own tokens and operations once for each worker.

        So the mean of the counts is the true total.
        """
        return sum(tokens) // len(tokens), sum(operations) / len(operations)

    def _steps_taken(self) -> int:
        steps: int = self.trainer.state.global_step - self._first_step
        return steps

    def _log(self, log: Method, logs: dict[str, Any], *more: Any, **named: Any) -> None:
        """The trainer logs its final metrics, and then returns the same dict."""
        if self.training and "train_loss" in logs:
            state = self.trainer.state
            has_all_steps = not self._first_step and not group.current.process
            own = [logs["train_loss"], self._run_loss.mean(), self._steps_taken(), has_all_steps]
            exact, estimated, steps, complete = zip(*self.meeting_at("end", own))
            losses = exact if sum(complete) == self.loop.sharing.workers else estimated
            logs["train_loss"] = sum(loss * count for loss, count in zip(losses, steps)) / max(1, sum(steps))
            logs["total_flos"] = state.total_flos
        log(logs, *more, **named)
        self._note_rest(logs)  # A subclass may have loggers of its own, and never call the callbacks.

    def _on_log(self, notify: Method, args: Any, state: Any, control: Any, logs: dict[str, Any], **named: Any) -> Any:
        """A subclass has added its numbers by now. A callback may add or remove some."""
        given = dict(logs)
        control = notify(args, state, control, logs, **named)
        self._note({**given, **logs})
        return control

    def _note(self, numbers: Mapping[str, Any]) -> None:
        self._noted.update(dict.fromkeys(numbers, self.trainer.state.global_step))
        self.note_logged({name: each for name, each in numbers.items() if name != "epoch"})

    def _note_rest(self, numbers: Mapping[str, Any]) -> None:
        step = self.trainer.state.global_step
        self._note({name: each for name, each in numbers.items() if self._noted.get(name) != step})

    def _save_model(self, save: Method, *arguments: Any, **named: Any) -> None:
        """The trainer's own calls, for a checkpoint or for the Hub, stay with the worker that writes the files."""
        given = dict(zip(("output_dir", "_internal_call"), arguments), **named)
        self.average()
        if given.get("_internal_call"):
            with self.only_by_writer():
                save(*arguments, **named)
        else:
            folder = os.fspath(given.get("output_dir") or self.trainer.args.output_dir)
            self.save_result(folder, os.path.join(folder, NOTE), lambda: save(*arguments, **named))

    def _save_checkpoint(self, save: Method, *arguments: Any, **named: Any) -> None:
        trainer, state = self.trainer, self.trainer.state
        self.with_common_model(save, *arguments, **named)
        if trainer.args.load_best_model_at_end and state.best_global_step == state.global_step:
            state.best_model_checkpoint = (
                state.best_model_checkpoint if self.writes_files else self._folder_of(state.global_step)
            )
            weights = (
                weights_of(self.model()) if self.loop.tensors.trained.is_sharded or not group.current.process else None
            )
            self._best.keep(state.global_step, lambda: weights)

    def _folder_of(self, step: int | None) -> str:
        return os.path.join(self.trainer.args.output_dir, f"checkpoint-{step}")

    def _load_best_model(self, load: Method) -> None:
        """Loads this worker's copy, which also becomes the run's model."""
        trainer, state, model = self.trainer, self.trainer.state, unwrapped(self.model())

        def from_disk() -> dict[str, torch.Tensor]:
            load()
            return weights_of(model)

        step = int(state.best_model_checkpoint.rpartition("-")[2])
        state.best_model_checkpoint = self._folder_of(step)
        self.average()
        on_disk = group.current.from_leader(lambda: self.writes_files and os.path.isdir(state.best_model_checkpoint))
        if not self._best.agree(step, from_disk if on_disk else None, lambda fetched: fetched):
            raise UsageError(
                f"load_best_model_at_end needs the checkpoint of step {step}, which this worker has lost in a restart"
            )
        sharded.load_state(model, self._best.read(), strict=False)
        state.best_model_checkpoint = self._folder_of(self._best.step)
        if self.writes_files and (not on_disk or step != self._best.step):  # This worker was away at that step.
            trainer.save_model(state.best_model_checkpoint, _internal_call=True)
