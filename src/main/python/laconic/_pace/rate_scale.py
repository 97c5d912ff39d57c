"""Multiplies the learning rate during each optimizer step, so that schedules and saved states never see it.

That serves `scale_lr=True`, the weights of `TokenWeights`, and the injected fault `spoil`.
"""

from __future__ import annotations

import math
from collections.abc import Iterable
from typing import Any

import torch
from torch.optim import Optimizer

from laconic._rounds.connection import Connection
from laconic.errors import UsageError

FACTOR_MAX = 2

NEWS, NEWS_STEPS = 0.15, 20
"""The run prints another factor once it has differed by so much from the printed one, for so many steps in a row."""


def follows_gradient(optimizer: Optimizer) -> bool:
    """Whether a gradient's weight reaches the update through the gradient.

    Adam and its like divide by the usual size of the gradients, so their rate must have that weight. An optimizer
    without a rate can take none.
    """
    inner = getattr(optimizer, "optim", optimizer)  # as of a ZeroRedundancyOptimizer
    return "SGD" in type(inner).__name__ or any(each.get("lr") is None for each in optimizer.param_groups)


class RateScale:
    def __init__(self, connection: Connection, trained: Iterable[torch.Tensor]) -> None:
        """trained: only the optimizers of these tensors are scaled."""
        self._connection, self._trained = connection, set(map(id, trained))
        self._stepping: Optimizer | None = None
        # each group of that optimizer, its own rate, and the scaled one
        self._rates: list[tuple[dict[str, Any], Any, Any]] = []
        self._printed, self._unlike_steps = 0.0, 0

    def apply(self, optimizer: Optimizer, step: int, follows_workers: bool, weight: float = 1) -> None:
        """Call it last before a step. An optimizer that steps inside another one has its rate from that one.

        follows_workers: the script's `scale_lr`. weight: this worker's.
        """
        groups = optimizer.param_groups
        if self._stepping or not any(id(p) in self._trained for each in groups for p in each["params"]):
            return
        if any(each.get("lr") is None for each in groups):
            cause = "scale_lr=True" if follows_workers else "faults.spoil"
            self._connection.fail(
                UsageError(f"{cause} needs a learning rate, and {type(optimizer).__name__} has none: leave it out")
            )
        factor = min(FACTOR_MAX, math.sqrt(self._connection.effective_workers)) if follows_workers else 1
        total = factor * min(FACTOR_MAX, weight) * self._connection.spoiling
        self._stepping, self._rates = optimizer, [(each, each["lr"], each["lr"] * total) for each in groups]
        for each, _, scaled in self._rates:
            each["lr"] = scaled
        if follows_workers:
            self._tell(factor, step)

    def restore(self, optimizer: Optimizer) -> None:
        """Call it first after a step.

        Call it first before a step, too, because the last step may have raised an error.
        """
        if optimizer is self._stepping:
            for each, own, scaled in self._rates:
                each["lr"] = own if each["lr"] is scaled else each["lr"]
            self._stepping = None

    def _tell(self, factor: float, step: int) -> None:
        self._unlike_steps = self._unlike_steps + 1 if abs(factor - self._printed) >= NEWS else 0
        if self._connection.sharing.worker == 0 and (not self._printed or self._unlike_steps >= NEWS_STEPS):
            self._printed, workers = factor, self._connection.effective_workers
            reason = f"the run has {workers:.2g} effective worker{'s' * (workers >= 1.05)}"
            self._connection.tell(
                {"remark": f"scale_lr multiplies the learning rate by {factor:.3g} at step {step}: {reason}."}
            )
