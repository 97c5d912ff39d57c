"""Warns at the end of a run if much of a worker's training is still in its residual, and so missing from the final model."""

from __future__ import annotations

from typing import TYPE_CHECKING

import numpy as np

if TYPE_CHECKING:
    import torch

    from laconic.ranges import Ranges

SAMPLE = 4096

SHARE_MAX = 0.5
"""The run warns if the residual exceeds this share of the distance that the worker's model has moved."""


class ResidualCheck:
    """Compares a sample of coordinates of the initial model, the worker's last report and the final model."""

    def __init__(self, size: int, ranges: Ranges) -> None:
        """`ranges` must give the initial model now."""
        self._ranges = ranges
        self._stride = size // SAMPLE | 1  # odd, so that the sample is not one column
        self._first = self._own = self._common()

    def _common(self) -> np.ndarray:
        parts = []

        def take(start: int, numbers: torch.Tensor) -> None:
            parts.append(numbers.numpy()[-start % self._stride :: self._stride].astype(np.float64))

        self._ranges.each(take)
        return np.concatenate(parts)

    def reported(self, model: np.ndarray) -> None:
        self._own = model[:: self._stride].astype(np.float64)

    def warning(self, worker: int) -> str | None:
        """The warning, or None. `ranges` must give the final model now."""
        moved, unsent = np.linalg.norm(self._own - self._first), np.linalg.norm(self._own - self._common())
        if not moved or unsent <= SHARE_MAX * moved:
            return None
        return (
            f"Worker {worker} ends with about {min(1.0, float(unsent / moved)):.0%} of its training unsent, which the final model"
            " lacks. Train for more rounds, or compress less, as with --set method.type=sgd."
        )
