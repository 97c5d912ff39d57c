"""Encodes an optimizer's state for a returning worker: Adam's two moments in 1.03 bytes a parameter.

A code is `ZERO`, `LOGARITHM`, or the name of a type of torch.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

import numpy as np
import torch

ZERO = "zero"
"""For Adam's first moment.

It forgets in about ten steps, so a copy would be stale on arrival. Zero only shortens the first steps.
"""

LOGARITHM = "logarithm"
"""For Adam's second moment.

Each block has its lowest logarithm and a step in float32, and a byte for each value. Only zero gets the byte 0.
"""

BLOCK = 256

OCTAVES = 48
"""A value further below its block's largest is rounded up to there. All others are within 7 %."""


def choose(state: Mapping[str, Any], key: str, p: torch.Tensor) -> str:
    """The code for a tensor of a parameter's state."""
    tensor = state[key]
    is_moment = tensor.is_floating_point() and tensor.shape == p.shape
    if is_moment and key == "exp_avg" and "exp_avg_sq" in state:
        return ZERO
    if is_moment and key in ("exp_avg_sq", "max_exp_avg_sq"):
        return LOGARITHM
    return "bfloat16" if is_moment and tensor.element_size() > 2 else str(tensor.dtype).partition(".")[2]


def size(code: str, count: int) -> int:
    """The bytes of so many values."""
    if code == LOGARITHM:
        return count + 8 * math.ceil(count / BLOCK)
    return 0 if code == ZERO else count * torch.empty(0, dtype=getattr(torch, code)).element_size()


def encode(code: str, values: torch.Tensor) -> bytes:
    """values: a vector on the host. Raises a ValueError for a second moment that is negative or not finite."""
    if code != LOGARITHM:
        return values.to(getattr(torch, code)).view(torch.uint8).numpy().tobytes()
    logarithms = _blocks(values.to(torch.promote_types(values.dtype, torch.float32))).log2_().float()
    is_zero, high = logarithms.isneginf(), logarithms.amax(1, keepdim=True)
    if not (high < math.inf).all():
        raise ValueError("a second moment is negative or not finite")
    high.nan_to_num_(neginf=0)
    low = logarithms.masked_fill_(is_zero, math.inf).amin(1, keepdim=True).clamp_(high - OCTAVES, high)
    step = ((high - low) / 254).clamp_(min=1e-9)
    levels = logarithms.sub_(low).div_(step).round_().clamp_(0, 254).add_(1).masked_fill_(is_zero, 0).to(torch.uint8)
    return b"".join(each.numpy().tobytes() for each in (low, step, levels.view(-1)[: len(values)]))


def decode(code: str, data: bytes, count: int) -> torch.Tensor:
    raw = torch.from_numpy(np.frombuffer(data, np.uint8).copy())
    if code != LOGARITHM:
        return raw.view(getattr(torch, code))
    (low, step), levels = raw[:-count].view(torch.float32).view(2, -1, 1), _blocks(raw[-count:])
    values = levels.float().sub_(1).mul_(step).add_(low).exp2_().clamp_(min=torch.finfo(torch.float32).tiny)
    return values.masked_fill_(levels == 0, 0).view(-1)[:count]


def _blocks(values: torch.Tensor) -> torch.Tensor:
    """A copy with a row for each block, filled up with zeros."""
    return torch.cat([values, values.new_zeros(-len(values) % BLOCK)]).view(-1, BLOCK)
