"""Computes a classifier's accuracy on a batch, over the targets that its loss does not ignore."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

import torch
from torch.nn import functional
from torch.overrides import TorchFunctionMode

IGNORED = -100
"""The default `ignore_index` of torch's losses."""


class AccuracyCounts(NamedTuple):
    """How many targets the loss counts, and how many of them the model predicts."""

    counted: int
    correct: int | None  # None if it is not known which outputs belong to which targets


def accuracy_counts(loss: Callable[[Any, Any], Any], outputs: Any, targets: Any) -> AccuracyCounts | None:
    """The counts of a batch; None unless the loss is a classification loss.

    Intercepts calls of torch's losses, because only their arguments give the ignored class and the dimension of the
    classes.
    """
    with _LossRecorder() as recorder:
        loss(outputs, targets)
    if len(recorder.calls) == 1:
        outputs, targets, ignored = recorder.calls[0]
        return _count(outputs, targets, 1 if outputs.dim() > 1 else 0, targets != ignored)
    if not torch.is_tensor(targets):
        return None
    if torch.is_tensor(getattr(outputs, "logits", None)):  # a model that computes its own loss, as Hugging Face's do
        outputs = outputs.logits
        if outputs.dim() > 2 and not targets.is_floating_point():  # A language model's labels are shifted by one.
            return AccuracyCounts(int((targets != IGNORED).sum()), None)
    if not torch.is_tensor(outputs):
        return None
    shape = outputs.shape
    fitting = {
        at for at in (1, len(shape) - 1) if 0 < at < len(shape) and shape[:at] + shape[at + 1 :] == targets.shape
    }
    if len(fitting) != 1 or shape[min(fitting)] < 2:
        return None
    at = min(fitting)
    return _count(outputs, targets, at, (targets >= 0) & (targets < shape[at]))


def _count(outputs: torch.Tensor, targets: torch.Tensor, at: int, counts: torch.Tensor) -> AccuracyCounts | None:
    if targets.is_floating_point() or targets.is_complex():
        return None
    return AccuracyCounts(int(counts.sum()), int(((outputs.argmax(at) == targets) & counts).sum()))


class _LossRecorder(TorchFunctionMode):
    """Records the outputs, targets and `ignore_index` that `cross_entropy` and `nll_loss` are called with."""

    def __init__(self) -> None:
        super().__init__()
        self.calls: list[tuple[torch.Tensor, torch.Tensor, int]] = []

    def __torch_function__(
        self, function: Any, types: Any, args: tuple[Any, ...] = (), kwargs: Mapping[str, Any] | None = None
    ) -> Any:
        named = kwargs or {}
        if function in (functional.cross_entropy, functional.nll_loss):
            self.calls.append((args[0], args[1], named["ignore_index"]))
        return function(*args, **named)
