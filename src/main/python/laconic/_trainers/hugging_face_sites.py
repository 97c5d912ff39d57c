"""Connects the `Trainer` of Hugging Face to a run with `data="own"`, where each site evaluates on rows of its own."""

from __future__ import annotations

import dataclasses
import math
from importlib import import_module
from numbers import Real
from typing import Any

from laconic._channel import group
from laconic._loop.settings import LoopSettings
from laconic._script import plateaus
from laconic._script.object_states import merged
from laconic._trainers.hugging_face_pace import OwnPaceLoop
from laconic._trainers.trainer_loop import Method, wrap

OF_ONE_MACHINE = "_runtime", "_per_second", "_time", "epoch", "num_input_tokens_seen"
"""The ends of the names of figures that do not describe the model."""


PATIENCE = "early_stopping_patience_counter"


class SiteLoop(OwnPaceLoop):
    """During the training the trainer sees the mean of all sites' figures.

    So all sites choose one best checkpoint, and stop together. A mean that is NaN takes no part in these decisions.
    """

    def __init__(self, trainer: Any, settings: LoopSettings) -> None:
        super().__init__(trainer, settings)
        self._own: dict[str, float] = {}  # this site's figures of the last evaluation
        self._rows, self._evaluations = 1, 0  # that evaluation's rows; the open calls of `evaluate`
        self._seen = 0  # the evaluations in which this process has taken part
        self._scores: dict[str, dict[str, float]] = {}  # by step, this site's line in the table of sites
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
        return {**super().trainer_state(), **self._decisions(), "scores": self._scores}

    def load_state_dict(self, state: dict[str, Any]) -> None:
        """A site without a save of its own has only a peer's numbers, and takes all else from a new `TrainerState`."""
        callbacks = [*self._stateful_callbacks(), self.trainer.control]
        new = import_module("transformers").TrainerState(stateful_callbacks=callbacks)
        whole = {**dataclasses.asdict(new), **state["state"]}
        if state.get("best") is not None:
            whole["best_model_checkpoint"] = self._folder_of(state["best"])
        self._scores = state.get("scores", {})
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
        if not self.training or not self._evaluations:
            return notify(args, state, control, metrics, **named)
        self._agree_on_decisions()
        name, handler = args.metric_for_best_model or "", self.trainer.callback_handler
        callbacks, early_stops = handler.callbacks, self._early_stops().values()
        name = name if name.startswith("eval_") else f"eval_{name}"
        if name in self.loop.figures.take_renewed():
            state.best_metric = None
            plateaus.forget_best(getattr(self.trainer.lr_scheduler, "scheduler", self.trainer.lr_scheduler))
        if math.isnan(metrics.get(name, 0)):
            handler.callbacks = [each for each in callbacks if each not in early_stops]
        try:
            return notify(args, state, control, metrics, **named)
        finally:
            handler.callbacks = callbacks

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
        if not self._evaluations:
            return
        new = {
            name: each for name, each in metrics.items() if name not in self._own and not name.endswith(OF_ONE_MACHINE)
        }
        own = {name: float(each) for name, each in new.items() if isinstance(each, Real)}
        self._own.update(own)
        if not self.training:
            return
        figures, rows = self.loop.figures, 0 if group.current.process else self._rows
        report = figures.report({name: (rows, each) for name, each in own.items()})
        metrics.update(figures.pool(self.meeting_at("figures", report), "trainer"))

    def report_validation(self, loss: Any, accuracy: Any = None, own: dict[str, float] | None = None) -> None:
        """An evaluation after the training has only this site's rows. So it must not compete with pooled ones."""
        own = {name.removeprefix("eval_"): each for name, each in self._own.items()}
        if self.training or not self._scores:
            super().report_validation(loss, accuracy, own if self.training else None)
        if self.training:
            self._scores = {**self._scores, str(self.place): own}
        if own and self._loop and self._loop.sites:
            self._loop.sites.tell(own)

    def _load_best_model(self, load: Method) -> None:
        """The table of sites then scores that model. A site that has missed its evaluation has no figure."""
        super()._load_best_model(load)
        assert self.loop.sites
        self.loop.sites.tell(self._scores.get(str(self._best.step), {"loss": math.nan}))
