"""Makes `ckpt_path="best"` and a `ModelCheckpoint`'s `best_model_path` work in every worker after the training."""

from __future__ import annotations

import os
import shutil
from collections.abc import Mapping
from typing import Any

import torch

from laconic._channel import group
from laconic._script.object_states import merged
from laconic._trainers.best_checkpoint import BestCheckpoint
from laconic._trainers.trainer_loop import Method, TrainerLoop, wrap


class LightningCheckpoints:
    """The best checkpoint of each callback. A worker's copy lacks the optimizers' moments."""

    def __init__(self, owner: TrainerLoop) -> None:
        self._owner, self._trainer = owner, owner.trainer
        self._callbacks = [each for each in owner.trainer.checkpoint_callbacks if hasattr(each, "best_model_path")]
        self._copies = [BestCheckpoint(owner, f"best {index}") for index in range(len(self._callbacks))]
        self.steps: list[int | None] = [None] * len(self._callbacks)  # of the best checkpoints, also before a restart
        wrap(owner.trainer.strategy, "save_checkpoint", self._save)

    def _save(self, save: Method, checkpoint: Mapping[str, Any], filepath: Any, *more: Any, **named: Any) -> None:
        save(checkpoint, filepath, *more, **named)
        for index, callback in enumerate(self._callbacks):
            if self._owner.training and str(filepath) == callback.best_model_path:
                self.steps[index] = self._trainer.global_step
                self._copies[index].keep(self._trainer.global_step, lambda: self._slim(checkpoint))

    def agree(self) -> None:
        """Points each callback at a file that this worker has.

        Rank 0 keeps the callback's own file if that is the best one.
        """
        for callback, copy, step in zip(self._callbacks, self._copies, self.steps):
            path, kept = callback.best_model_path, copy.step
            on_disk = group.current.from_leader(lambda: self._owner.writes_files and os.path.isfile(path))  # noqa: B023 (called at once)
            from_disk = (lambda path=path: self._slim(torch.load(path, "cpu", weights_only=False))) if on_disk else None
            if not copy.agree(step, from_disk, self._completed):
                continue
            if not self._owner.writes_files:
                callback.best_model_path = copy.path
            elif (
                (kept != copy.step or not on_disk)
                and "://" not in path
                and not (on_disk and torch.load(path, "cpu", weights_only=False).get("global_step") == copy.step)
            ):
                callback.best_model_path = path = os.path.join(callback.dirpath, f"best-step={copy.step}.ckpt")
                os.makedirs(callback.dirpath, exist_ok=True)
                group.current.from_leader(lambda: shutil.copyfile(copy.path, path))  # noqa: B023 (called at once)
        if not self._owner.writes_files:
            wrap(self._trainer._checkpoint_connector, "_select_ckpt_path", self._select)

    def _slim(self, checkpoint: Mapping[str, Any]) -> dict[str, Any]:
        """A loaded state of ModelCheckpoint would point `best_model_path` at rank 0's file again."""
        keys = [each.state_key for each in self._callbacks]
        callbacks = {key: state for key, state in checkpoint.get("callbacks", {}).items() if key not in keys}
        return {
            **{key: value for key, value in checkpoint.items() if key != "optimizer_states"},
            "callbacks": callbacks,
        }

    def _completed(self, fetched: dict[str, Any]) -> Any:
        """Another site sends only the shared tensors and the step. All else comes from this site's trainer."""
        if self._owner.site:
            return merged(self._slim(self._trainer._checkpoint_connector.dump_checkpoint(False)), fetched)
        return {**fetched, **self._hyperparameters()}

    def _hyperparameters(self) -> dict[str, Any]:
        """This worker's own hyperparameters. A peer's could name a function that `load_from_checkpoint` would call."""
        module = self._trainer.lightning_module
        # with its former names
        return {module.CHECKPOINT_HYPER_PARAMS_KEY: dict(module.hparams), "hparams": {}, "module_arguments": {}}

    def _select(self, select: Method, *arguments: Any, **named: Any) -> Any:
        """This worker has no other checkpoint than the best ones, so it tests the run's model in place of any other."""
        path = select(*arguments, **named)
        return path if str(path) in [copy.path for copy in self._copies] else None
