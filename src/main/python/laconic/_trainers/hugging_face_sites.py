"""Connects the `Trainer` of Hugging Face to a run with `data="own"`, where each site evaluates on rows of its own."""

from __future__ import annotations

import dataclasses
from importlib import import_module
from numbers import Real
from typing import Any

from laconic._channel import group
from laconic._script.object_states import merged
from laconic._trainers.hugging_face_pace import OwnPaceLoop
from laconic._trainers.trainer_loop import Method, weighted_means, wrap

OF_ONE_MACHINE = "_runtime", "_per_second", "_time", "epoch", "num_input_tokens_seen"
"""The ends of the names of figures that do not describe the model."""


PATIENCE = "early_stopping_patience_counter"


class SiteLoop(OwnPaceLoop):
    """During the training the trainer sees the mean of all sites' figures.

    So all sites choose one best checkpoint, and stop together.
    """

    def __init__(self, trainer: Any) -> None:
        super().__init__(trainer)
        self._own: dict[str, float] = {}  # this site's figures of the last evaluation
        self._rows, self._evaluations = 1, 0  # that evaluation's rows; the open calls of `evaluate`
        self._seen = 0  # the evaluations in which this process has taken part
        wrap(trainer, "evaluation_loop", self._evaluation_loop)
        wrap(trainer.callback_handler, "on_evaluate", self._on_evaluate)

    def _early_stops(self) -> dict[str, Any]:
        """The callbacks whose counters must be common, by the names under which the trainer saves their states."""
        kind = import_module("transformers").EarlyStoppingCallback
        return {type(each).__name__: each for each in self._stateful_callbacks() if isinstance(each, kind)}

    def _decisions(self) -> dict[str, Any]:
        """The callbacks' states and the best checkpoint's path stay at the site. A peer gets these numbers instead."""
        counters = {name: {PATIENCE: getattr(each, PATIENCE)} for name, each in self._early_stops().items()}
        step = (self.trainer.state.best_model_checkpoint or "").rpartition("-")[2]
        return {"decisions": counters, "best": int(step) if step.isdigit() else None}

    def trainer_state(self) -> dict[str, Any]:
        return {**super().trainer_state(), **self._decisions()}

    def load_state_dict(self, state: dict[str, Any]) -> None:
        """A site without a save of its own has only a peer's numbers, and takes all else from a new `TrainerState`."""
        callbacks = [*self._stateful_callbacks(), self.trainer.control]
        new = import_module("transformers").TrainerState(stateful_callbacks=callbacks)
        whole = {**dataclasses.asdict(new), **state["state"]}
        if state.get("best") is not None:
            whole["best_model_checkpoint"] = self._folder_of(state["best"])
        attributes = merged(state.get("callbacks", {}), state.get("decisions", {}))
        super().load_state_dict({**state, "state": whole, "callbacks": attributes})

    def _evaluate(self, evaluate: Method, *arguments: Any, **named: Any) -> Any:
        self._own, self._evaluations = {}, self._evaluations + 1
        try:
            return super()._evaluate(evaluate, *arguments, **named)
        finally:
            self._evaluations -= 1

    def _evaluation_loop(self, run: Method, *arguments: Any, **named: Any) -> Any:
        output = run(*arguments, **named)
        self._rows = output.num_samples or 0
        self._pool(output.metrics)
        return output

    def _on_evaluate(
        self, notify: Method, args: Any, state: Any, control: Any, metrics: dict[str, Any], **named: Any
    ) -> Any:
        """A subclass may have added figures since the loop, as for question answering."""
        self._pool(metrics)
        if self.training and self._evaluations:
            self._agree_on_decisions()
        return notify(args, state, control, metrics, **named)

    def _agree_on_decisions(self) -> None:
        """Takes the decisions of the site that has seen the most evaluations.

        A site that returns during an evaluation copies a peer's state from before that evaluation, and then skips it.
        """
        state = self.trainer.state
        best = {"best_metric": state.best_metric, "best_global_step": state.best_global_step}
        found = self.meeting_at("decisions", [self._seen, {"state": best, **self._decisions()}])
        seen, common = max(found, key=lambda each: each[0])
        if seen > self._seen:
            vars(state).update(common["state"])
            if common["best"] is not None:
                state.best_model_checkpoint = self._folder_of(common["best"])
            for name, callback in self._early_stops().items():
                vars(callback).update(common["decisions"].get(name, {}))
        self._seen += 1

    def _pool(self, metrics: dict[str, Any]) -> None:
        if not self.training or not self._evaluations:
            return
        new = {
            name: each for name, each in metrics.items() if name not in self._own and not name.endswith(OF_ONE_MACHINE)
        }
        own = {name: float(each) for name, each in new.items() if isinstance(each, Real)}
        self._own.update(own)
        metrics.update(weighted_means(self.meeting_at("figures", [0 if group.current.process else self._rows, own])))

    def report_validation(self, loss: Any, accuracy: Any = None) -> None:
        super().report_validation(self._own.get("eval_loss", loss), self._own.get("eval_accuracy", accuracy))
