"""Copies the optimizers' moments from a worker that trains to a worker that returns, piece by piece.

A thread of the training worker reads each piece from the live tensors, so the pieces may be of different steps.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterator, Mapping
from typing import Any

import torch
from torch.optim import Optimizer

from laconic import _device, _torch_internals
from laconic._channel import group
from laconic._exchange import blocks, sharded, transfer
from laconic._recovery import moment_codes
from laconic._script.optimizers import parameters

PIECE_BYTES = 4 << 20

FIRST_NEWS_SECONDS, NEWS_SECONDS = 5, 30
"""When a copy first tells its progress, and how often from then on."""

Moments = dict[str, dict[str, Any]]
"""By the name of an optimizer, a `state_dict` that has only its `state`."""

Part = tuple[str, int, str, str, int, int]
"""An optimizer's name, a parameter's index, a key of its state, a code, and the bounds of a range in that tensor."""

RECENT_ROUNDS, RECENT_TURNS = 50, 30


def are_recent(saved_round: int, round: int, fragments: int) -> bool:
    """Whether a worker keeps its own moments, and copies none.

    Moments change fastest early in a run, so turns count only in its later half.
    """
    return round - saved_round <= max(RECENT_ROUNDS, min(RECENT_TURNS * fragments, saved_round))


def answer(optimizers: Mapping[str, Optimizer], request: bytes) -> bytes:
    """The values of a list of parts, or the layout for an empty list.

    No bytes for a state that is not plain tensors and numbers.
    """
    parts: list[Part] = json.loads(request)
    if not parts:
        return _layout(optimizers)
    found = [_own_values(optimizers, parts)]
    if any(map(sharded.is_sharded, _tensors(optimizers, parts))):
        found += map(transfer.decode, group.current.ask_followers(parts))
    joined = (torch.cat([values for _, values in sorted(shards, key=lambda each: each[0])]) for shards in zip(*found))
    return b"".join(moment_codes.encode(part[3], values) for part, values in zip(parts, joined))


def answer_leader(optimizers: Mapping[str, Optimizer], parts: list[Part]) -> bytes:
    return transfer.encode(_own_values(optimizers, parts))


def _own_values(optimizers: Mapping[str, Optimizer], parts: list[Part]) -> list[tuple[int, torch.Tensor]]:
    """For each part, where this process's share begins in it, and the values."""
    tensors = _tensors(optimizers, parts)
    with _device.own_streams(_device.devices_of(tensors)):
        shares = [
            _share(each, start, stop if sharded.is_first_holder(each) else start)
            for each, (*_, start, stop) in zip(tensors, parts)
        ]
        return [(at, _device.to_host(values)) for at, values in shares]


def _tensors(optimizers: Mapping[str, Optimizer], parts: list[Part]) -> list[torch.Tensor]:
    held = {name: parameters(each) for name, each in optimizers.items()}
    return [optimizers[name].state.get(held[name][index], {})[key] for name, index, key, *_ in parts]


def _share(tensor: torch.Tensor, start: int, stop: int) -> tuple[int, torch.Tensor]:
    """What this process has of a range in a tensor, after its place in that range."""
    first, own = sharded.offset(tensor), sharded.local(tensor).detach()
    inside = slice(*(min(own.numel(), max(0, each - first)) for each in (start, stop)))
    return max(0, first - start), blocks.entries(own, inside)


def _layout(optimizers: Mapping[str, Optimizer]) -> bytes:
    """The scalars with their values, and a description of each other tensor."""
    scalars: Moments = {name: {"state": {}} for name in optimizers}
    tensors = []
    for name, optimizer in optimizers.items():
        if type(optimizer).state_dict is not Optimizer.state_dict:
            return b""
        for index, p in enumerate(parameters(optimizer)):
            state = dict(optimizer.state.get(p, {}))
            for key, value in state.items():
                own = scalars[name]["state"].setdefault(index, {})
                is_plain = type(sharded.local(value)) is torch.Tensor and value.layout == torch.strided
                if is_plain and (value.numel() > 1 or sharded.is_sharded(value)):
                    tensors.append(
                        [
                            name,
                            index,
                            key,
                            moment_codes.choose(state, key, p),
                            list(value.shape),
                            str(value.dtype).partition(".")[2],
                        ]
                    )
                elif is_plain or value is None or isinstance(value, (int, float, str)):
                    own[key] = value
                else:
                    return b""
    with _device.own_streams(_device.devices_of(p for each in optimizers.values() for p in parameters(each))):
        return transfer.encode({"scalars": scalars, "tensors": tensors})


def copy(
    call: Callable[[bytes], bytes],
    optimizers: Mapping[str, Optimizer],
    old: Mapping[str, Any],
    tell: Callable[[str], None],
) -> Moments | None:
    """Fetches another worker's moments. None if that worker has none to give, or is lost meanwhile.

    call: reaches its `answer`. old: this worker's stale moments, which are overwritten to save memory. tell: gets the
        progress.
    """
    reply = call(b"[]")
    if not reply:
        return None
    layout = transfer.decode(reply)
    moments: Moments = layout["scalars"]
    wanted: list[Part] = []
    held = {name: parameters(each) for name, each in optimizers.items()}
    for name, index, key, code, shape, kind in layout["tensors"]:
        stale = old.get(name, {}).get("state", {}).get(index, {}).get(key)
        p = held[name][index] if index < len(held.get(name, ())) else None
        takes_place = (
            p is not None and not optimizers[name].state.get(p) and not _torch_internals.is_paged(optimizers[name])
        )
        tensor = _room(stale, p, torch.Size(shape), getattr(torch, kind), takes_place)
        moments[name]["state"][index][key] = tensor
        if code == moment_codes.ZERO:
            tensor.zero_()
        else:
            wanted.append((name, index, key, code, 0, tensor.numel()))
    for parts, size in _with_progress(list(_pieces(wanted)), tell):
        data, end = call(json.dumps(parts).encode()), 0
        if len(data) != size:
            return None
        for name, index, key, code, start, stop in parts:
            at, end = end, end + moment_codes.size(code, stop - start)
            first, own = _share(moments[name]["state"][index][key], start, stop)
            if len(own):
                own.copy_(moment_codes.decode(code, data[at:end], stop - start)[first : first + len(own)])
    return moments


def _room(stale: Any, p: Any, shape: torch.Size, dtype: torch.dtype, takes_place: bool) -> torch.Tensor:
    """takes_place: whether the optimizer will take this very tensor, so that it need not wait on the host."""
    fits = p is not None and shape == p.shape
    if fits and sharded.is_sharded(p) and not sharded.is_sharded(stale):
        return sharded.empty(p, dtype)
    if fits and takes_place and not sharded.is_sharded(p) and not _device.is_on_host(p) and p.is_contiguous():
        return torch.empty(shape, dtype=dtype, device=p.device)
    if isinstance(stale, torch.Tensor) and (stale.shape, stale.dtype) == (shape, dtype) and stale.is_contiguous():
        return stale
    return torch.empty(shape, dtype=dtype, device="cpu")


def _pieces(tensors: list[Part]) -> Iterator[tuple[list[Part], int]]:
    """The parts of each piece, and its bytes."""
    parts: list[Part] = []
    size = 0
    for name, index, key, code, start, length in tensors:
        width = moment_codes.size(code, moment_codes.BLOCK) / moment_codes.BLOCK
        while start < length:
            stop = min(length, start + max(1, int((PIECE_BYTES - size) / width)))
            parts.append((name, index, key, code, start, stop))
            size, start = size + moment_codes.size(code, stop - start), stop
            if size >= PIECE_BYTES:
                yield parts, size
                parts, size = [], 0
    if parts:
        yield parts, size


def _with_progress(
    pieces: list[tuple[list[Part], int]], tell: Callable[[str], None]
) -> Iterator[tuple[list[Part], int]]:
    began, done, total = time.monotonic(), 0, sum(size for _, size in pieces)
    due: float = FIRST_NEWS_SECONDS
    for parts, size in pieces:
        yield parts, size
        done, seconds = done + size, time.monotonic() - began
        if seconds >= due and done < total:
            due = seconds + NEWS_SECONDS
            tell(f"{done / total:.0%} of {total / 1e6:.0f} MB, about {seconds * (total - done) / done:.0f} s left")
