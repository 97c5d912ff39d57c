"""Holds the gradient that a loop with a closure reports in place of the way that its steps have gone."""

from __future__ import annotations

import math
from functools import partial

import torch

from laconic import _device
from laconic._exchange import blocks, sharded
from laconic._exchange.trained_parameters import TrainedParameters, as_real


class Gradients:
    """A report without a gradient is zero, as in a round in which this worker waits for the others."""

    def __init__(self, trained: TrainedParameters) -> None:
        self._trained = trained
        self.held: dict[int, torch.Tensor] = {}  # by the parameter's number, until the next report
        self._is_finite = True

    def report(self, vector: torch.Tensor, downloads: _device.Downloads) -> bool:
        """Writes the gradient to the vector, and returns whether it is finite."""
        trained, held, self.held, self._is_finite = self._trained, self.held, {}, True
        trained.await_holders()
        for piece in trained.pieces(trained.whole):
            if not trained.is_first_holder[piece.parameter]:
                continue
            if piece.parameter in held:
                values = blocks.entries(as_real(sharded.local(held[piece.parameter])), piece.inside)
                downloads.add(values, partial(self._write, vector[piece.window]))
            else:
                vector[piece.window].zero_()
        downloads.wait()
        trained.await_holders()
        return self._is_finite

    def _write(self, part: torch.Tensor, values: torch.Tensor) -> None:
        self._is_finite &= math.isfinite(part.copy_(values).sum())
