"""Refuses a script whose weights change without a step that Laconic can count, because such a script would never exchange."""

from __future__ import annotations

import torch

from laconic import _device
from laconic._exchange.trained_parameters import TrainedParameters, sample
from laconic.errors import UsageError

FIRST = 16
"""The weights are sampled after so many batches without a step, and then after twice as many each time."""

CHANGES = 3
"""So many samples in a row must differ. A script may load other weights between two passes, as to evaluate an EMA."""

REMEDY = "call optimizer.step() outside a CUDA graph, and outside torch.compile before PyTorch 2.3; laconic.steps counts batches instead"


class StepCheck:
    def __init__(self, trained: TrainedParameters) -> None:
        self._trained = trained
        self.reset()

    def reset(self) -> None:
        """An optimizer has taken a step, or Laconic has changed the weights."""
        self._batches, self._due, self._changes = 0, FIRST, 0
        self._last: torch.Tensor | None = None

    def count_batch(self) -> None:
        """Raises a UsageError after many batches that have changed the weights without a step."""
        self._batches += 1
        if self._batches < self._due:
            return
        now = torch.cat([_device.to_host(sample(tensor)) for tensor in self._trained.tensors()]).nan_to_num()
        self._changes = self._changes + 1 if self._last is not None and not torch.equal(now, self._last) else 0
        self._last, self._due = now, 2 * self._due
        if self._changes == CHANGES:
            raise UsageError(f"the weights have changed for {self._batches} batches without a step that laconic.sync could count: {REMEDY}")
