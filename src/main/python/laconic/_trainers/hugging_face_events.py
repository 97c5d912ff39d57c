"""Makes up for the evaluation and the checkpoint of a step at which a Hugging Face trainer was stopped.

The workers meet before they evaluate, and a meeting takes several rounds. So a state is often saved there. The trainer
would resume behind that evaluation, and early stopping would come one evaluation late.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Container, Mapping
from importlib import import_module
from typing import Any

from laconic._trainers.trainer_loop import Method, TrainerLoop, wrap

FLAGS = "should_evaluate", "should_save"


class OwedEvents:
    def __init__(self, owner: TrainerLoop, meet_again: Callable[[], None]) -> None:
        """meet_again: has the workers meet at the restored step."""
        self._owner, self._trainer, self._meet_again = owner, owner.trainer, meet_again
        self._transformers = import_module("transformers")
        self._owed: dict[str, bool] = {}
        self._done: Container[str] = ()  # the restored step's events that an empty epoch must not repeat
        self._has_met = False  # whether the restored model is already that of the meeting
        self._restored_step = self._epoch_step = 0  # the latter: at which the events of an epoch have last come
        self._ignored_keys: list[str] | None = None
        wrap(self._trainer, "train", self._train)
        wrap(self._trainer.callback_handler, "on_train_begin", self._on_train_begin)

    def _train(self, train: Method, *arguments: Any, **named: Any) -> Any:
        self._ignored_keys = arguments[2] if len(arguments) > 2 else named.get("ignore_keys_for_eval")
        return train(*arguments, **named)

    def saved(self, steps_per_epoch: int, has_met: bool) -> dict[str, bool]:
        """`global_step` reaches an epoch's end before the trainer flags that epoch's events."""
        of_epoch = self._due(steps_per_epoch if self._owner.place != self._epoch_step else 0, with_step=False)
        return {"has_met": has_met, **{each: getattr(self._trainer.control, each) or of_epoch[each] for each in FLAGS}}

    def _due(self, steps_per_epoch: int, with_step: bool) -> dict[str, bool]:
        trainer = self._trainer
        flow, control = self._transformers.DefaultFlowCallback(), self._transformers.TrainerControl()
        if with_step:
            flow.on_step_end(trainer.args, trainer.state, control)
        if steps_per_epoch and not self._owner.place % steps_per_epoch:
            flow.on_epoch_end(trainer.args, trainer.state, control)
        return {each: getattr(control, each) for each in FLAGS}

    def restore(self, loaded: Mapping[str, Any], steps_per_epoch: int) -> None:
        """loaded: the loop's whole state. A worker that copies a peer's state cannot hold up that peer's meeting.

        So it takes part only if that meeting has begun.
        """
        owner = self._owner
        self._restored_step = self._epoch_step = owner.place
        if not owner.restored or not owner.place:
            return
        is_own, saved = loaded.get("worker") == owner.loop.sharing.worker, owner.restored.get("owed")
        if saved is None:  # Earlier releases lack the flags. The log shows whether the evaluation has come.
            due = self._due(steps_per_epoch, with_step=True)
            logged = (key for each in self._trainer.state.log_history if each["step"] == owner.place for key in each)
            saved = due if due["should_evaluate"] and not any(key.startswith("eval_") for key in logged) else {}
        if is_own or saved.get("has_met"):
            self._owed = {each: True for each in FLAGS if saved.get(each)}
            self._has_met = saved.get("has_met", False) and not (is_own and loaded.get("averaging"))
        self._done = FLAGS if steps_per_epoch and not owner.place % steps_per_epoch else self._owed

    def _on_train_begin(self, begin: Method, *arguments: Any, **named: Any) -> Any:
        owner, trainer = self._owner, self._trainer
        trainer.control = begin(*arguments, **named)
        if self._owed and not owner.loop.ended:
            vars(trainer.control).update(self._owed, should_log=False)
            if self._has_met:
                owner.after_average()
            else:
                self._meet_again()
            type(trainer)._maybe_log_save_evaluate(
                trainer, None, None, trainer.model_wrapped, None, 0, self._ignored_keys, time.time()
            )
            owner._report_early_stop()
        return trainer.control

    def of_epoch(self, flagged: Mapping[str, bool]) -> dict[str, bool]:
        """An epoch ends. If the trainer has stopped at the restored step, that epoch is empty."""
        self._epoch_step = self._owner.place
        done = self._done if self._epoch_step == self._restored_step and self._owner.should_stop else ()
        return {name: flag and name not in done for name, flag in flagged.items()}
