"""Copies the optimizers' moments from a worker that trains to a worker that returns, piece by piece.

A thread of the training worker reads each piece from the live tensors, so the pieces may be of different steps.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any, Callable

import numpy as np
import torch
from torch.optim import Optimizer

from laconic import _device
from laconic._exchange import transfer
from laconic._loop.optimizers import parameters

PIECE_BYTES = 4 << 20

Moments = dict[str, dict[str, Any]]
"""By the name of an optimizer, a `state_dict` that has only its `state`."""

Part = tuple[str, int, str, int, int]
"""An optimizer's name, a parameter's index, a key of its state, and the bounds of a range in that tensor."""


def answer(optimizers: Mapping[str, Optimizer], request: bytes) -> bytes:
    """The values of a list of parts, or the layout for an empty list. No bytes for a state that is not plain tensors and numbers."""
    held = {name: parameters(each) for name, each in optimizers.items()}
    parts: list[Part] = json.loads(request)
    if not parts:
        return _layout(optimizers, held)
    values = []
    for name, index, key, start, stop in parts:
        p = held[name][index]
        tensor = optimizers[name].state.get(p, {})[key].detach()
        values.append(_device.to_host(tensor.reshape(-1)[start:stop].to(_sent_type(tensor, p))).view(torch.uint8).numpy().data)
    return b"".join(values)


def _sent_type(tensor: torch.Tensor, p: torch.Tensor) -> torch.dtype:
    is_moment = tensor.is_floating_point() and tensor.element_size() > 2 and tensor.shape == p.shape
    return torch.bfloat16 if is_moment else tensor.dtype


def _layout(optimizers: Mapping[str, Optimizer], held: Mapping[str, list[torch.Tensor]]) -> bytes:
    """The scalars with their values, and a description of each other tensor."""
    scalars: Moments = {name: {"state": {}} for name in optimizers}
    tensors = []
    for name, optimizer in optimizers.items():
        if type(optimizer).state_dict is not Optimizer.state_dict:
            return b""
        for index, p in enumerate(held[name]):
            for key, value in list(optimizer.state.get(p, {}).items()):
                own = scalars[name]["state"].setdefault(index, {})
                is_plain = type(value) is torch.Tensor and value.layout == torch.strided
                if is_plain and value.numel() > 1:
                    types = [str(each).partition(".")[2] for each in (value.dtype, _sent_type(value, p))]
                    tensors.append([name, index, key, list(value.shape), *types, not _device.is_on_host(value)])
                elif is_plain or value is None or isinstance(value, (int, float, str)):
                    own[key] = value
                else:
                    return b""
    return transfer.encode({"scalars": scalars, "tensors": tensors})


def copy(call: Callable[[bytes], bytes]) -> Moments | None:
    """Fetches another worker's moments to the host. None if that worker has none to give, or is lost meanwhile. call: reaches its `answer`."""
    reply = call(b"[]")
    if not reply:
        return None
    layout = transfer.decode(reply)
    moments: Moments = layout["scalars"]
    sent: dict[tuple[str, int, str], tuple[int, torch.dtype]] = {}
    for name, index, key, shape, kind, sent_kind, _ in layout["tensors"]:
        tensor = torch.empty(shape, dtype=getattr(torch, kind), device="cpu")
        moments[name]["state"][index][key] = tensor
        sent[name, index, key] = tensor.numel(), getattr(torch, sent_kind)
    for parts, size in _pieces(sent):
        data, at = call(json.dumps(parts).encode()), 0
        if len(data) != size:
            return None
        for name, index, key, start, stop in parts:
            values = torch.empty(stop - start, dtype=sent[name, index, key][1], device="cpu")
            raw = values.view(torch.uint8).numpy()
            raw[:] = np.frombuffer(data, np.uint8, len(raw), at)
            at += len(raw)
            moments[name]["state"][index][key].view(-1)[start:stop].copy_(values)
    return moments


def _pieces(sent: Mapping[tuple[str, int, str], tuple[int, torch.dtype]]) -> Iterator[tuple[list[Part], int]]:
    """The parts of each piece, and its bytes. sent: each tensor's length, and its type on the link."""
    parts: list[Part] = []
    size = 0
    for (name, index, key), (length, kind) in sent.items():
        start, width = 0, torch.empty(0, dtype=kind).element_size()
        while start < length:
            stop = min(length, start + max(1, (PIECE_BYTES - size) // width))
            parts.append((name, index, key, start, stop))
            size, start = size + (stop - start) * width, stop
            if size >= PIECE_BYTES:
                yield parts, size
                parts, size = [], 0
    if parts:
        yield parts, size
