"""Connects the `Accelerator` of Hugging Face's Accelerate to a run, for `laconic.prepare`.

Accelerate counts the processes of all workers, so it splits loaders and steps schedules as under `accelerate launch`. A
loader trains if an optimizer steps during one of its passes. The workers meet after each such pass, and wherever the
script evaluates or saves.
"""

from __future__ import annotations

import os
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module
from typing import Any

import torch
from torch.utils.data import DataLoader

from laconic._channel import group
from laconic._loop.settings import LoopSettings
from laconic._script import source
from laconic._script.script_model import SHARDED
from laconic._trainers.accelerate_collectives import Collectives
from laconic._trainers.accelerate_loaders import Loaders
from laconic._trainers.accelerate_meetings import PREPARE_FIRST, AccelerateMeetings
from laconic._trainers.trainer_loop import INTERFACE, Method, in_turn, weights_of, wrap
from laconic.errors import UsageError

WITHIN_WORKER = "gather", "gather_object", "reduce", "pad_across_processes", "broadcast", "broadcast_object_list"
"""These functions of `accelerate.utils` do not pass the accelerator, so they would reach no other worker."""


class AccelerateLoop(AccelerateMeetings):
    """Hooks into an accelerator.

    The run begins at the first batch, and ends at `end_training` or after the script's last line.
    """

    def __init__(self, accelerator: Any, settings: LoopSettings) -> None:
        super().__init__(accelerator, settings)
        _check(accelerator)
        self._loaded = self._in_turn = self._has_warned = False
        self._in_training_mode: list[torch.nn.Module] = []  # the modules that were in training mode at the last step
        self._count_all_processes()
        self.loaders = Loaders(self)
        Collectives(self, self.loaders)
        wrap(accelerator, "prepare_optimizer", self._prepare_optimizer)
        wrap(accelerator, "backward", self._backward)
        wrap(accelerator, "log", self.with_noting)
        wrap(accelerator, "unwrap_model", self._unwrap_model)
        wrap(accelerator, "load_state", self._load_state)
        wrap(accelerator, "end_training", self._end_training)
        for name in "save_state", "save_model", "get_state_dict":
            wrap(accelerator, name, self._save)

    def _count_all_processes(self) -> None:
        """All of Accelerate reads one shared state. A worker's process group stays as it is."""
        own, shared = group.current, import_module("accelerate").PartialState()
        workers, worker = int(os.environ["LACONIC_WORKERS"]), int(os.environ["LACONIC_RANK"])
        for state in shared, self.trainer.state:
            state.num_processes, state.process_index = workers * own.size, worker * own.size + own.process
        kind = type(shared)
        kind.use_distributed = workers * own.size > 1
        kind.is_local_main_process = os.environ["LACONIC_LOCAL_RANK"] == "0" and not own.process
        wrap(shared, "wait_for_everyone", self._wait_for_everyone)
        for name in "main_process_first", "local_main_process_first":
            wrap(shared, name, self._first_process_first)

    def after_begin(self) -> None:
        wrap(self.loop, "leave", self._leave)  # `launch` calls `leave` after the script's last line.
        self._watch_unprepared_loaders()
        for model in self._models:
            if hasattr(model, "save_pretrained"):
                self._meet_before_save_pretrained(model)

    def _watch_unprepared_loaders(self) -> None:
        """Warns of an evaluation of this worker's own model.

        A meeting could hang, because one process may evaluate alone.
        """
        kind: Any = DataLoader
        iterate, thread = kind.__iter__, threading.current_thread()

        def watched(loader: Any) -> Any:
            evaluates = threading.current_thread() is thread and any(
                not model.training for model in self._in_training_mode
            )
            if evaluates and not self.is_common and not self._has_warned:
                self._has_warned = True
                self.loop.warn(
                    "The script evaluates a worker's own model, not the common one. "
                    "Give accelerator.prepare a loader for the evaluation, or call accelerator.wait_for_everyone() "
                    "in all processes first."
                )
            return iterate(loader)

        kind.__iter__ = watched

    def _meet_before_save_pretrained(self, model: torch.nn.Module) -> None:
        """The class gets the hook, because the model's attributes would go into its copies and pickles."""
        kind: Any = type(model)
        save = kind.save_pretrained

        def save_pretrained(owner: Any, *arguments: Any, **named: Any) -> Any:
            if owner is model:
                self.meet("save_pretrained")
            return save(owner, *arguments, **named)

        kind.save_pretrained = save_pretrained

    def _prepare_optimizer(self, prepare: Method, *arguments: Any, **named: Any) -> Any:
        optimizer = prepare(*arguments, **named)
        if self.training and self._trained_models() != self._models:
            self.refuse(f"a script trains one set of models: {PREPARE_FIRST}")
        if "step" not in vars(optimizer):
            step = optimizer.step
            # A scheduler takes `__func__` of this method.
            optimizer.step = (lambda _, *given, **more: self._step(optimizer, step, *given, **more)).__get__(optimizer)
        return optimizer

    def _step(self, optimizer: Any, step: Method, *arguments: Any, **named: Any) -> Any:
        """The last optimizer counts the steps, also those that a gradient scaler skips."""
        self.begin()
        if not self.training:
            raise UsageError("a script trains once: the optimizer steps after accelerator.end_training()")
        if self._loaded:
            self.refuse("the script trains on after accelerator.load_state: load a checkpoint only after the training")
        self.loaders.mark_training()
        self._in_training_mode = [model for model in self._models if model.training]
        steps, counts = self.trainer.sync_gradients, optimizer is self.trainer._optimizers[-1]
        if steps and counts:
            self.count_step()
        if self.loop.ended:
            return None
        if steps:
            self.before_step()
        result = step(*arguments, **named)
        self.in_step &= not counts
        if steps and counts:
            self.steps += 1
            self._uncounted = True
            if not self.loaders.open:
                self.count_step()
        return result

    def description(self) -> tuple[str, str]:
        optimizer = type(self.trainer._optimizers[-1].optimizer).__name__
        return f"steps of {optimizer}", f"{self.loaders.describe()}; the script's end or end_training ends the run"

    def _backward(self, backward: Method, loss: torch.Tensor, **named: Any) -> Any:
        if self.training:
            self.loop.logged.add({"loss": loss.detach().mean()})
        return backward(loss, **named)

    def _wait_for_everyone(self, wait: Method) -> None:
        if self.training:
            self.gather("wait_for_everyone", None)
        elif torch.distributed.is_initialized():
            wait()

    @contextmanager
    def _first_process_first(self, first: Method) -> Iterator[None]:
        """Before the first batch the workers cannot reach each other. Those of one machine take turns."""
        if self.training or self._in_turn:
            with first():
                yield
            return
        shared, self._in_turn = import_module("accelerate").PartialState(), True
        self._turn.enter_context(in_turn())
        with self._turn, contextmanager(shared._goes_first)(not group.current.process):
            yield
        self._in_turn = False

    def _unwrap_model(self, unwrap: Method, *arguments: Any, **named: Any) -> Any:
        if not self.in_step:  # During a step the script only computes with the model.
            self.meet("unwrap_model")
        return unwrap(*arguments, **named)

    def _save(self, save: Method, *arguments: Any, **named: Any) -> Any:
        self.meet(save.__name__)
        return save(*arguments, **named)

    def _load_state(self, load: Method, *arguments: Any, **named: Any) -> Any:
        if not self.steps:
            self.refuse(
                "the script resumes with accelerator.load_state, which Laconic cannot do: to begin with that model, "
                "load its weights before accelerator.prepare"
            )
        self.meet("load_state")
        self._loaded = True
        return load(*arguments, **named)

    def _end_training(self, end: Method) -> None:
        if self.training:
            self.meet("end_training")
        self.leave()
        end()

    def _leave(self, leave: Method, *early: str) -> None:
        """The run ends with the model that the script has, and may have saved.

        With a delay the last rounds would still move it.
        """
        loop = self.loop
        loop.peers.offer_under("script ended", lambda: {"ended": True})
        self.count_step()
        if not self.is_common:
            loop.warn(
                "After its last step the script had a worker's own model. Call accelerator.wait_for_everyone() there."
            )
        elif not loop.ended and (loop.rounds.delay or loop.rounds.is_changed()):
            weights = weights_of(loop.model)
            loop.end_with(lambda: weights)
        leave(*early)


def _check(accelerator: Any) -> None:
    sharded = getattr(accelerator, "parallelism_config", None)
    if (
        accelerator.distributed_type in ("DEEPSPEED", "FSDP", "MEGATRON_LM")
        or sharded
        and sharded.total_size > sharded.dp_replicate_size
    ):
        raise UsageError(SHARDED)
    if accelerator._models or accelerator._optimizers or accelerator._dataloaders:
        raise UsageError(f"{INTERFACE}(accelerator) comes after accelerator.prepare: put it right after Accelerator(…)")
    if accelerator.num_processes != group.current.size:
        raise UsageError(
            f"the accelerator counts {accelerator.num_processes} processes, and a worker has {group.current.size}: "
            "without a GPU give it cpu=True"
        )
    used = source.names_used(getattr(sys.modules["__main__"], "__file__", None) or "")
    for name in WITHIN_WORKER:
        if used & {f"accelerate.utils.{name}", f"accelerate.utils.operations.{name}"}:
            raise UsageError(
                f"the script imports {name} of accelerate.utils, which reaches no other worker: "
                "use the accelerator's gather, gather_for_metrics or reduce"
            )
