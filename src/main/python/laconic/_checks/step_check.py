"""Notices weights that change without a step: by steps that Laconic cannot count, or because the script loads others at
its end."""

from __future__ import annotations

import torch

from laconic import _device
from laconic._exchange.trained_parameters import TrainedParameters, sample
from laconic.errors import UsageError

FIRST = 16
"""The weights are sampled after this many batches without a step, and then after twice as many each time."""

CHANGES = 3
"""This many samples in a row must differ. A script may load other weights between two passes, as to evaluate an EMA."""

REMEDY = "call optimizer.step() outside a CUDA graph; laconic.steps counts batches instead"


class StepCheck:
    def __init__(self, trained: TrainedParameters) -> None:
        self._trained = trained
        # whether the script has replaced the weights between two passes, as a part of its training
        self._replaces_often = False
        self.reset()

    def reset(self) -> None:
        """An optimizer has taken a step, or Laconic has changed the weights."""
        self._batches, self._due, self._changes = 0, FIRST, 0
        self._last: torch.Tensor | None = None
        self._after_pass: list[torch.Tensor] = []

    def begin_pass(self) -> None:
        self._replaces_often |= self.are_replaced()
        self._after_pass = []

    def end_pass(self) -> None:
        """Samples the weights.

        That happens here and not after the step, because a script may clip its weights after each step.
        """
        self._after_pass = [sample(tensor) for tensor in self._trained.tensors()]

    def are_replaced(self) -> bool:
        """Whether the script has changed most weights since its last pass. A cast to another type is no change."""
        pairs = [] if self._replaces_often else zip(self._after_pass, self._trained.tensors())
        same = [
            _device.to_host(old).to(now.dtype).float().isclose(_device.to_host(sample(now)), 0, 0, True)
            for old, now in pairs
        ]
        return bool(same) and bool(torch.cat(same).float().mean() < 0.5)

    def count_batch(self) -> None:
        """Raises a UsageError after many batches that have changed the weights without a step."""
        self._batches += 1
        if self._batches < self._due:
            return
        now = torch.cat([_device.to_host(sample(tensor)) for tensor in self._trained.tensors()]).nan_to_num()
        self._changes = self._changes + 1 if self._last is not None and not torch.equal(now, self._last) else 0
        self._last, self._due = now, 2 * self._due
        if self._changes == CHANGES:
            raise UsageError(
                f"the weights have changed for {self._batches} batches without a step that laconic.sync could count: "
                f"{REMEDY}"
            )
