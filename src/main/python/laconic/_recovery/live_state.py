"""Lets a thread save a state while the script trains on.

The thread gets a copy within the tensors' own devices, so the state is that of one step. If a device has no room for
that copy, the thread reads the optimizers' moments while they change. They are then of several steps, as those that a
returning worker copies. So that is only for runs that no one can repeat exactly.
"""

from __future__ import annotations

import io
import pickle
from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import Any

import torch

from laconic import _device, _torch_internals
from laconic._channel import group
from laconic._checksums import Checksum
from laconic._exchange import sharded
from laconic._recovery import state_bytes
from laconic._recovery.saved_state import SavedState
from laconic._recovery.shard_writes import Shards
from laconic._script.saved_numbers import Unread

MOMENTS = "exp_avg", "exp_avg_sq", "max_exp_avg_sq", "momentum_buffer"

COPIED_MAX = 64 << 20
"""A state of up to so many bytes is quickly written, and quickly copied."""

OF_FREE_MEMORY = 0.25
"""A larger copy may take this share of a GPU's free memory."""


class Detached:
    """A state that no longer needs the training's thread."""

    def __init__(
        self, state: SavedState, tensors: list[torch.Tensor], devices: list[torch.device], shards: Shards | None
    ) -> None:
        """tensors: those of the state. shards: None if no process has any."""
        self._state, self._tensors, self._devices, self._shards = state, tensors, devices, shards

    def offer_shards(self) -> None:
        """Each process that has this state calls it before `write`."""
        if self._shards:
            self._shards.offer()

    def write(self, path: str, checksum: Checksum) -> None:
        """For the leader's thread."""
        with _device.own_streams(self._devices), _device.unlocked_downloads(self._tensors):
            state_bytes.write(self._state, path, self._shards, checksum)


def write_now(saved: SavedState, path: str, is_sharded: bool) -> None:
    """Writes a state that cannot be detached. is_sharded: whether all processes make this call."""
    divided: dict[int, torch.Tensor] = {}
    if is_sharded:
        sharded.replaced(saved, lambda each: divided.setdefault(id(each), each))
    if not divided:
        if not group.current.process:
            state_bytes.write(saved, path)
        return
    own = {key: sharded.local(each) for key, each in divided.items()}
    _device.hand_over(_device.devices_of(own.values()))
    shards = Shards(divided, own)
    shards.offer()
    try:
        if not group.current.process:
            state_bytes.write(sharded.replaced(saved, lambda each: shards.wholes[id(each)]), path, shards)
    finally:
        group.current.barrier()


def detached(saved: SavedState, devices: Sequence[torch.device], may_mix: bool, is_sharded: bool) -> Detached | None:
    """None if the training must stand still for the save, or if that is quicker. It waits for no GPU.

    devices: the model's accelerators. may_mix: whether the moments may be of several steps. is_sharded: whether all
    processes make this call.
    """
    moments = _moments_of(saved)
    if not devices and not (may_mix and sum(map(_bytes, moments.values())) > COPIED_MAX):
        return None
    parts: dict[int, Any] = {}
    rest, own = io.BytesIO(), None

    class Writer(pickle.Pickler):
        def persistent_id(self, value: Any) -> int | None:
            if not isinstance(value, (torch.Tensor, Unread)):
                return None
            parts[id(value)] = value
            return id(value)

    with suppress(Exception):  # The direct save reports an object that cannot be pickled, and needs no GPU memory.
        Writer(rest).dump(saved)
        tensors = {key: sharded.local(each) for key, each in parts.items() if isinstance(each, torch.Tensor)}
        own = _kept(tensors, moments if may_mix else {})
    if is_sharded and not all(group.current.all_gather(own is not None)) or own is None:
        return None
    devices = list(dict.fromkeys([*devices, *_device.devices_of(own.values())]))
    _device.hand_over(devices)
    divided = {key: each for key, each in parts.items() if sharded.is_sharded(each)}
    shards = Shards(divided, own) if divided else None
    parts.update({**own, **(shards.wholes if shards else {})})

    class Reader(pickle.Unpickler):
        def persistent_load(self, key: int) -> Any:
            return parts[key]

    return Detached(Reader(io.BytesIO(rest.getvalue())).load(), list(own.values()), devices, shards)


def _kept(tensors: dict[int, torch.Tensor], may_change: dict[int, torch.Tensor]) -> dict[int, torch.Tensor] | None:
    """Copies of all tensors; or else of all but those that may change; or else None."""
    are_ordinary = all(
        type(each) in (torch.Tensor, torch.nn.Parameter) and not _torch_internals.is_paged(each)
        for each in tensors.values()
    )
    if not are_ordinary or not _device.allow_threads(_device.devices_of(tensors.values())):
        return None
    for copied in tensors, {key: each for key, each in tensors.items() if key not in may_change}:
        if _have_room(copied.values()):
            return {**tensors, **{key: _copy(each) for key, each in copied.items()}}
    return None


def _copy(tensor: torch.Tensor) -> torch.Tensor:
    copy = tensor.detach().clone().requires_grad_(tensor.requires_grad)
    return torch.nn.Parameter(copy, tensor.requires_grad) if isinstance(tensor, torch.nn.Parameter) else copy


def _have_room(tensors: Iterable[torch.Tensor]) -> bool:
    sizes: Counter[torch.device] = Counter()
    for each in tensors:
        sizes[each.device] += _bytes(each)
    return all(size <= COPIED_MAX or size <= OF_FREE_MEMORY * _free(device) for device, size in sizes.items())


def _free(device: torch.device) -> int:
    """0 for the host, where a copy would stop the training."""
    return sum(each["totalBytes"] - each["usedBytes"] for each in _device.gpu_memory([device]) or ())


def _moments_of(saved: SavedState) -> dict[int, torch.Tensor]:
    """By their ids."""
    states = [
        each for name in saved.get("groups", ()) for each in saved["states"].get(name, {}).get("state", {}).values()
    ]
    return {
        id(each[key]): each[key]
        for each in states
        for key in MOMENTS
        if isinstance(each, dict) and type(sharded.local(each.get(key))) is torch.Tensor
    }


def _bytes(tensor: torch.Tensor) -> int:
    return tensor.numel() * tensor.element_size()
