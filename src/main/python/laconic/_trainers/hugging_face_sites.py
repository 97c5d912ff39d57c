"""Connects the `Trainer` of Hugging Face to a run with `data="own"`, where each site evaluates on rows of its own."""

from __future__ import annotations

from numbers import Real
from typing import Any

from laconic._channel import group
from laconic._trainers.hugging_face_pace import OwnPaceLoop
from laconic._trainers.trainer_loop import Method, weighted_means, wrap

OF_ONE_MACHINE = "_runtime", "_per_second", "_time", "epoch", "num_input_tokens_seen"
"""The ends of the names of figures that do not describe the model."""


class SiteLoop(OwnPaceLoop):
    """During the training the trainer sees the mean of all sites' figures.

    So all sites choose one best checkpoint, and stop together.
    """

    def __init__(self, trainer: Any) -> None:
        super().__init__(trainer)
        self._own: dict[str, float] = {}  # this site's figures of the last evaluation
        self._rows, self._evaluations = 1, 0  # that evaluation's rows; the open calls of `evaluate`
        wrap(trainer, "evaluation_loop", self._evaluation_loop)
        wrap(trainer.callback_handler, "on_evaluate", self._on_evaluate)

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
        return notify(args, state, control, metrics, **named)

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
