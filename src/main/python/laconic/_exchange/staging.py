"""Copies a report within its GPUs, so that the loop can train on while the report travels to the window.

The copy has the window's type. It is made in batches, and a batch takes a few kernels however many tensors it has.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial

import torch

from laconic import _device
from laconic._exchange.trained_parameters import Piece, TrainedParameters

BATCH = 1 << 24
"""The most entries of a batch. PyTorch rounds pinned memory up to a power of two, so a full batch wastes none."""

BYTES_MAX = 2 << 30
"""A larger report is not staged. It would pin as much of the host's memory, and PyTorch keeps that."""

SMALL_BYTES = 16 << 20
"""So much is tried without a question to the driver."""


class Staging:
    def __init__(self, trained: TrainedParameters) -> None:
        self._trained = trained
        self._largest: Counter[torch.device] = Counter()  # the bytes of the largest copy so far

    def stage(
        self,
        pieces: Iterable[Piece],
        errors: Mapping[int, torch.Tensor],
        window: torch.Tensor,
        downloads: _device.StagedDownloads,
        on_not_finite: Callable[[], None],
    ) -> bool:
        """Has the pieces in the window by the end of `downloads.wait`. Returns False if the memory is short, and has
        then done nothing.

        errors: by parameter, the rounding errors to add.
        """
        kinds: dict[tuple[torch.device, torch.dtype, bool], list[Piece]] = {}
        sizes: Counter[torch.device] = Counter()
        for piece in pieces:
            p = self._trained.parameters[piece.parameter]
            kinds.setdefault((p.device, p.dtype, piece.parameter in errors), []).append(piece)
            sizes[p.device] += _length(piece) * window.element_size()
        if sizes.total() > BYTES_MAX or not all(self._fits(*each) for each in sizes.items()):
            return False
        batches = [batch for alike in kinds.values() for batch in _batches(alike)]
        try:
            copies = [self._copy(batch, errors, window.dtype) for batch in batches]
            bounds = [bound for each in copies for bound in torch.aminmax(each)]  # Either has a NaN, too.
        except RuntimeError as error:
            if _device.is_out_of_memory(error):
                return False
            raise
        self._largest |= sizes
        downloads.pour([(copy, partial(_write, window, _runs(batch))) for copy, batch in zip(copies, batches)])
        for bound in bounds:
            downloads.add(bound, lambda value: None if math.isfinite(value) else on_not_finite())
        return True

    def _fits(self, device: torch.device, size: int) -> bool:
        """The copy lives during the next step, and must not take that step's memory. The peak so far may include an
        earlier copy."""
        return size <= SMALL_BYTES or size <= _device.spare_memory(device) + self._largest[device]

    def _copy(self, batch: list[Piece], errors: Mapping[int, torch.Tensor], dtype: torch.dtype) -> torch.Tensor:
        values = [self._trained.values(piece) for piece in batch]
        copy = values[0].new_empty(sum(map(_length, batch)), dtype=dtype)
        torch._foreach_copy_(list(torch.split(copy, list(map(_length, batch)))), values)
        if batch[0].parameter in errors:
            lost = copy.new_empty(len(copy), dtype=errors[batch[0].parameter].dtype)
            # Autocast leaves a call with `out` alone. For float16 it would refuse these tensors.
            copy += torch.cat([errors[piece.parameter][piece.inside] for piece in batch], out=lost)
        return copy


def _length(piece: Piece) -> int:
    return int(piece.inside.stop - piece.inside.start)


def _batches(pieces: list[Piece]) -> Iterator[list[Piece]]:
    """Cuts a piece where a batch is full."""
    batch, room = [], BATCH
    for piece in pieces:
        done = 0
        while count := min(room, _length(piece) - done):
            places = (slice(each.start + done, each.start + done + count) for each in piece[1:])
            batch.append(Piece(piece.parameter, *places))
            done, room = done + count, room - count
            if not room:
                yield batch
                batch, room = [], BATCH
    if batch:
        yield batch


def _runs(batch: list[Piece]) -> list[slice]:
    """The batch's places in the window. Neighbours become one place."""
    runs: list[slice] = []
    for piece in batch:
        start = runs.pop().start if runs and runs[-1].stop == piece.window.start else piece.window.start
        runs.append(slice(start, piece.window.stop))
    return runs


def _write(window: torch.Tensor, runs: list[slice], values: torch.Tensor) -> None:
    for run, part in zip(runs, torch.split(values, [run.stop - run.start for run in runs])):
        window[run].copy_(part)
