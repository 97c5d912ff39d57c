"""Makes a Hugging Face trainer's `average_tokens_across_devices` cover all workers. `TokenWeights` has the rule."""

from __future__ import annotations

import base64
import inspect
import linecache
import math
import re
import sys
from collections.abc import Iterable
from importlib import import_module
from typing import Any

import numpy as np
import torch

from laconic._exchange import gradient_sketch, sharded
from laconic._exchange.model_file import unwrapped
from laconic._script import source
from laconic._trainers.trainer_loop import Method, TrainerLoop, wrap

OPTION = "average_tokens_across_devices"

MENTION = re.compile(rf"""(no_)?{OPTION}["']?\s*[=:]?\s*(false)?""", re.IGNORECASE)

WITHOUT_COUNT = re.compile("Classification|QuestionAnswering|MultipleChoice")
"""Such a model of the library is given the count, but its loss is a plain mean."""


class TargetTokens:
    def __init__(self, owner: TrainerLoop) -> None:
        self._owner, self._trainer = owner, owner.trainer
        self._is_on = False
        self._weight: torch.Tensor | None = None  # this worker's in the present step; None unless it is weighed
        self._last_loss: torch.Tensor | None = None
        wrap(self._trainer, "get_batch_samples", self._batches_of_step)

    def begin(self, saved: dict[str, Any] | None) -> None:
        """The training begins. A dealt step is a whole step of the script, and needs no weight."""
        trainer, loop = self._trainer, self._owner.loop
        has_equal_steps = bool(loop.peers.others) and not loop.sharing.dealt_to
        self._is_on = has_equal_steps and _is_wanted(trainer.args) and _divides_by_count(trainer)
        if self._is_on:
            wrap(trainer.accelerator, "clip_grad_norm_", self._clip)
            if saved:
                loop.parts.tokens.restore(saved)

    def saved(self) -> dict[str, Any]:
        return {"targets": self._owner.loop.parts.tokens.saved()} if self._is_on else {}

    def _batches_of_step(self, get: Method, *arguments: Any, **named: Any) -> tuple[Any, Any]:
        """The trainer has counted the target tokens of all of this worker's processes."""
        batches, count = get(*arguments, **named)
        self._weight = None
        if not self._is_on or count is None or self._owner.loop.ended:
            return batches, count
        counts = torch.as_tensor(count).float()  # With DataParallel it is repeated for each GPU.
        own = counts.flatten()[0]
        divisor = self._owner.loop.parts.tokens.divisor(own)
        self._weight = own / divisor
        return batches, torch.zeros_like(counts) + divisor

    def own_loss(self, loss: torch.Tensor) -> torch.Tensor:
        """For the logs, the loss without this worker's weight. Without target tokens, the last one stands in."""
        if self._weight is None:
            return loss
        weight = self._weight.to(loss.device)
        self._last_loss = torch.where(weight > 0, loss / weight, loss if self._last_loss is None else self._last_loss)
        return self._last_loss

    def _clip(self, clip: Method, parameters: Iterable[torch.Tensor], max_norm: float, norm_type: float = 2) -> Any:
        """Clips all workers' mean gradient if they take this step together. Else it clips this worker's gradient as it
        is without the weight, so that the weight remains."""
        if self._weight is None or max_norm == math.inf:
            return clip(parameters, max_norm, norm_type)
        trained = [each for each in parameters if each.requires_grad]
        norm = sharded.whole(clip(trained, math.inf, norm_type))  # It also undoes a GradScaler's factor.
        if self._owner.loop.parts.tokens.is_in_lockstep and norm_type == 2:
            norm = torch.where(norm.isfinite(), self._common_norm(trained), norm)
        else:
            weight = self._weight.to(norm.device)
            norm = torch.where(weight > 0, norm / weight, norm)
        torch.nn.utils.clip_grads_with_norm_(trained, max_norm, norm)
        return norm

    def _common_norm(self, trained: list[torch.Tensor]) -> float:
        """A gradient that is not finite counts as zero, because its step is skipped or undone."""
        own = gradient_sketch.of(trained)
        text = base64.b64encode(own.astype("<f4").tobytes()).decode()
        found = self._owner.loop.meetings.gather_in_step(text, "sketch")
        sketches = [np.frombuffer(base64.b64decode(each), "<f4") for each in found if each] or [own]
        total = np.sum([each for each in sketches if np.isfinite(each).all()], axis=0, dtype=np.float64)
        return float(np.linalg.norm(total)) / len(sketches)


def _is_wanted(args: Any) -> bool:
    """Old versions of transformers switch the option off in a single process. Then the script's words decide."""
    if getattr(args, OPTION) or args.world_size > 1:
        return bool(getattr(args, OPTION))
    if OPTION not in import_module("transformers").TrainingArguments.__post_init__.__code__.co_names:
        return False
    script = getattr(sys.modules["__main__"], "__file__", None) or ""
    lines = [line.partition("#")[0] for file in source.files_of(script) for line in linecache.getlines(file)]
    mentions = MENTION.findall(" ".join([*lines, *sys.argv]))
    return not any(mentions[-1]) if mentions else bool(getattr(type(args), OPTION))


def _divides_by_count(trainer: Any) -> bool:
    """Whether the loss is a sum that is divided by the trainer's `num_items_in_batch`."""
    if (declared := getattr(trainer, "loss_is_scaled_for_ga", None)) is not None:
        return bool(declared)
    if trainer.compute_loss_func or trainer.label_smoother:
        return True
    model: Any = unwrapped(trainer.model)
    plain = type(model.get_base_model() if hasattr(model, "get_base_model") else model)
    kind = next(each for each in plain.__mro__ if "forward" in vars(each))
    if not kind.__module__.startswith("transformers."):
        return True
    names = inspect.unwrap(vars(kind)["forward"]).__code__.co_names
    return not WITHOUT_COUNT.search(kind.__name__) and "CrossEntropyLoss" not in names
