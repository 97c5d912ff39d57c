"""Estimates the mean training loss of a whole run from one worker's steps, for a run in which another's sum is lost."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import torch


@dataclass
class RunLoss:
    """The sums are saved, so a returning worker goes on with another one's."""

    total: Any = 0.0
    steps: Any = 0
    position: int = 0

    def add(self, loss: torch.Tensor, position: int) -> None:
        """The loss stands for all steps up to the position, unless it is not finite."""
        steps, self.position = loss.isfinite() * (position - self.position), position
        self.total, self.steps = self.total + steps * loss.detach().float().nan_to_num(), self.steps + steps

    def mean(self) -> float:
        return float(self.total) / max(1, int(self.steps))
