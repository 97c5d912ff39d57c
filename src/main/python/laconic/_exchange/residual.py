"""Holds a worker's residual, its own model minus the common model, while the script has the common model."""

from __future__ import annotations

from collections.abc import Iterator

import torch

from laconic import _device
from laconic._exchange.additions import Change
from laconic._exchange.room import Room
from laconic._exchange.trained_parameters import Piece, TrainedParameters

EXACT_BYTES_MAX = 1 << 30
"""With the automatic settings a larger residual is rounded to bfloat16.

That changes an entry by at most 0.4 %. The signs that will carry it miss far more.
"""


class Residual:
    """What this process has of it. The numbers do not depend on where they wait."""

    def __init__(self, trained: TrainedParameters, dtype: torch.dtype, room: Room, may_round: bool) -> None:
        """dtype: that of the common model."""
        self._trained, self._dtype, self._room = trained, dtype, room
        self.is_rounded = may_round and trained.size * dtype.itemsize > EXACT_BYTES_MAX
        self._flat: dict[int, torch.Tensor] = {}  # by parameter

    def put(self, piece: Piece, values: torch.Tensor) -> None:
        if piece.parameter not in self._flat:
            count = self._trained.tensor(piece.parameter).numel()
            dtype = torch.bfloat16 if self.is_rounded else self._dtype
            self._flat[piece.parameter] = self._room.empty([count], dtype, values.device)
        place = self._flat[piece.parameter][piece.inside]
        place.copy_(values if place.device == values.device else values.to(place.dtype))

    def changes(self) -> Iterator[Change]:
        """Zeros for a parameter without a `put`. Adding them moves its rounding errors into its values."""
        for piece in self._trained.pieces(self._trained.whole):
            device = self._trained.tensor(piece.parameter).device
            if piece.parameter in self._flat:
                yield piece, _device.upload(self._flat[piece.parameter][piece.inside], device).to(self._dtype)
            else:
                yield piece, torch.zeros(piece.inside.stop - piece.inside.start, dtype=self._dtype, device=device)
