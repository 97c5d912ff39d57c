"""Warns at the end of a run if much of a worker's training is still in its residual, and so missing from the final
model."""

from __future__ import annotations

import numpy as np
import torch

from laconic._exchange.bits import Bits
from laconic._exchange.trained_parameters import Piece, Spans, in_window

SAMPLE = 4096

SHARE_MAX = 0.5
"""The run warns if the residual exceeds this share of the distance that the worker's model has moved."""


class ResidualCheck:
    """Compares a sample of coordinates of the initial model, the worker's own model and the final model."""

    def __init__(self, size: int) -> None:
        self._stride = size // SAMPLE | 1  # odd, so that the sample is not one column
        self._first, self._own, self._final = np.zeros((3, self._sampled(0, size).stop))

    def see_initial(self, piece: Piece, values: torch.Tensor) -> None:
        sampled = self._sampled(piece.place.start, piece.place.stop)
        self._first[sampled] = self._own[sampled] = self._sample(piece.place.start, values.numpy())

    def see_final(self, piece: Piece, values: torch.Tensor) -> None:
        self._final[self._sampled(piece.place.start, piece.place.stop)] = self._sample(
            piece.place.start, values.numpy()
        )

    def _sample(self, start: int, values: np.ndarray) -> np.ndarray:
        return values[-start % self._stride :: self._stride]

    def reported(self, vector: torch.Tensor, spans: Spans) -> None:
        for span in spans:
            self._own[self._sampled(*span[:2])] = self._sample(span[0], vector.numpy()[in_window(span)])

    def merged(self, vector: torch.Tensor, spans: Spans, bits: Bits) -> None:
        for batch in bits:
            for coordinates, terms in batch.sample(self._stride):
                self._own[coordinates // self._stride] += terms
        for span in spans:
            self._own[self._sampled(*span[:2])] += self._sample(span[0], vector.numpy()[in_window(span)])

    def _sampled(self, start: int, stop: int) -> slice:
        return slice(-(-start // self._stride), -(-stop // self._stride))

    def warning(self, worker: int) -> str | None:
        """The warning, or None. Call it after `see_final`."""
        moved, unsent = np.linalg.norm(self._own - self._first), np.linalg.norm(self._own - self._final)
        if not (moved and unsent > SHARE_MAX * moved):  # NaN has another cause, and another warning.
            return None
        return (
            f"Worker {worker} ends with about {min(1.0, float(unsent / moved)):.0%} of its training unsent, "
            "which the final model lacks. Train for more rounds, or compress less, as with --set method.type=sgd."
        )
