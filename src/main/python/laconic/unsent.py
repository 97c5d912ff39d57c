"""How much of a worker's training is still in its residual when the run ends."""

from __future__ import annotations

from typing import TYPE_CHECKING

import numpy as np

if TYPE_CHECKING:
    import torch

    from laconic.ranges import Ranges

SAMPLE = 4096

SHARE_MAX = 0.5
"""Of the distance that the worker's model has moved. Above it the run warns."""


class Unsent:
    """Compares the same few coordinates of the first model, the worker's last report and the final model."""

    def __init__(self, size: int, ranges: Ranges) -> None:
        """The ranges have the first model now."""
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
        """The ranges have the final model now."""
        moved, unsent = np.linalg.norm(self._own - self._first), np.linalg.norm(self._own - self._common())
        if not moved or unsent <= SHARE_MAX * moved:
            return None
        return (
            f"Worker {worker} ends with about {min(1.0, float(unsent / moved)):.0%} of its training unsent, which the final model"
            " lacks. Train for more rounds, or compress less, as with --set method.type=sgd."
        )
