"""Folds a gradient into a short vector of the same norm.

The sum of several workers' sketches is the sketch of their summed gradient. So the workers learn that gradient's norm,
and need not exchange it.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import accumulate

import numpy as np
import torch

from laconic import _device
from laconic._exchange import blocks, sharded
from laconic._exchange.trained_parameters import as_real

LENGTH = 1 << 16
"""The norm is exact up to so many numbers. Beyond that its standard error is about 1 / √(2 · LENGTH), or 0.3 %."""


@torch.no_grad()
def of(parameters: Sequence[torch.Tensor]) -> np.ndarray:
    """Adds the gradient's pieces of `LENGTH` numbers, each number with a random sign. A whole group must call it."""
    sizes = [p.numel() * (2 if p.is_complex() else 1) for p in parameters]
    # Unlike a Generator, a RandomState draws the same numbers in all versions of NumPy.
    drawn = torch.from_numpy(
        np.random.RandomState(0).choice(np.array([-1, 1], "f4"), LENGTH + sum(sizes) // LENGTH + 1)
    )
    # Piece k takes the signs from number k on, so the signs need little memory.
    signs = {each: _device.upload(drawn, each).unfold(0, LENGTH, 1) for each in {p.device for p in parameters}}
    sums = {each: torch.zeros(LENGTH, dtype=torch.float32, device=each) for each in signs}
    for p, size, end in zip(parameters, sizes, accumulate(sizes)):
        if p.grad is not None:
            at = end - size
            for (block,) in blocks.of(as_real(sharded.whole(p.grad).to_dense())):
                (first, before), at = divmod(at, LENGTH), at + block.numel()
                pieces = torch.nn.functional.pad(block.float().flatten(), (before, -at % LENGTH)).view(-1, LENGTH)
                sums[p.device] += (pieces * signs[p.device][first : first + len(pieces)]).sum(0)
    total: np.ndarray = np.sum([_device.to_host(each).numpy() for each in sums.values()], axis=0)
    return total[: sum(sizes)]
