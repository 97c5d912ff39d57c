"""Notices weights that change without a step: by steps that Laconic cannot count, or because the script loads others at
its end."""

from __future__ import annotations

from functools import partial

import torch

from laconic import _device
from laconic._exchange.readings import Readings
from laconic._exchange.trained_parameters import TrainedParameters, samples_of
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
        self._readings = Readings()
        self._resets = 0
        self.reset()

    def reset(self) -> None:
        """An optimizer has taken a step, or Laconic has changed the weights."""
        self._batches, self._due, self._changes = 0, FIRST, 0
        self._resets += 1
        self._last: torch.Tensor | None = None
        self._after_pass: list[torch.Tensor] = []

    def begin_pass(self) -> None:
        if (is_replaced := self._compared()) is not None:
            self._readings.ask(is_replaced, self._note_replaced)
        self._after_pass = []

    def _note_replaced(self, whether: torch.Tensor) -> None:
        self._replaces_often |= bool(whether)

    def end_pass(self) -> None:
        """Samples the weights.

        That happens here and not after the step, because a script may clip its weights after each step.
        """
        self._after_pass = samples_of(self._trained.tensors())

    def are_replaced(self) -> bool:
        """Whether the script has changed most weights since its last pass. It waits for a GPU."""
        is_replaced = self._compared()
        if is_replaced is None or not _device.to_host(is_replaced):
            return False
        self._resets += 1  # The training is over, so it is too late for a refusal.
        self._readings.wait()
        return not self._replaces_often

    def _compared(self) -> torch.Tensor | None:
        """As `are_replaced`, on the device. None without a sample to compare. A cast to another type is no change."""
        if self._replaces_often or not self._after_pass:
            return None
        tensors = self._trained.tensors()
        same = [
            old.to(now.device, tensor.dtype).float().isclose(now, 0, 0, True)
            for old, now, tensor in zip(self._after_pass, samples_of(tensors), tensors)
        ]
        return torch.cat(same).float().mean() < 0.5

    def count_batch(self) -> None:
        """Raises a UsageError after many batches that have changed the weights without a step."""
        self._readings.poll()
        self._batches += 1
        if self._batches < self._due:
            return
        before, now = self._last, torch.cat(samples_of(self._trained.tensors())).nan_to_num()
        self._last, self._due = now, 2 * self._due
        if before is not None:
            # A script may have moved its model, or given a parameter another size.
            is_alike = (now.shape, now.device) == (before.shape, before.device)
            has_changed = (now != before).any() if is_alike else now.new_ones(())
            self._readings.ask(has_changed, partial(self._count_change, self._resets, self._batches))

    def _count_change(self, resets: int, batches: int, has_changed: torch.Tensor) -> None:
        if resets != self._resets:
            return
        self._changes = self._changes + 1 if has_changed else 0
        if self._changes == CHANGES:
            raise UsageError(
                f"the weights have changed for {batches} batches without a step that laconic.sync could count: {REMEDY}"
            )
