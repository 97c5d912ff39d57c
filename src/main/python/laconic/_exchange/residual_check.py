"""Warns at the end of a run if much of a worker's training is still in its residual, and so missing from the final model."""

from __future__ import annotations

import numpy as np
import torch

from laconic._exchange.exchange import Common
from laconic._exchange.trained_parameters import Spans

SAMPLE = 4096

SHARE_MAX = 0.5
"""The run warns if the residual exceeds this share of the distance that the worker's model has moved."""


class ResidualCheck:
    """Compares a sample of coordinates of the initial model, the worker's own model and the final model."""

    def __init__(self, size: int, common: Common) -> None:
        """`common` must give the initial model now."""
        self._model = common
        self._stride = size // SAMPLE | 1  # odd, so that the sample is not one column
        self._first = self._common()
        self._own = self._first.copy()

    def _common(self) -> np.ndarray:
        return np.concatenate([self._sample(piece.place.start, values) for piece, values in self._model()])

    def _sample(self, start: int, values: torch.Tensor) -> np.ndarray:
        return values.numpy()[-start % self._stride :: self._stride].astype(np.float64)

    def reported(self, vector: torch.Tensor, spans: Spans) -> None:
        for start, stop in spans:
            self._own[self._sampled(start, stop)] = self._sample(start, vector[start:stop])

    def merged(self, vector: torch.Tensor, spans: Spans) -> None:
        for start, stop in spans:
            self._own[self._sampled(start, stop)] += self._sample(start, vector[start:stop])

    def _sampled(self, start: int, stop: int) -> slice:
        return slice(-(-start // self._stride), -(-stop // self._stride))

    def warning(self, worker: int) -> str | None:
        """The warning, or None. `common` must give the final model now."""
        moved, unsent = np.linalg.norm(self._own - self._first), np.linalg.norm(self._own - self._common())
        if not moved or unsent <= SHARE_MAX * moved:
            return None
        return (
            f"Worker {worker} ends with about {min(1.0, float(unsent / moved)):.0%} of its training unsent, which the final model"
            " lacks. Train for more rounds, or compress less, as with --set method.type=sgd."
        )
