"""Serializes a loop's state, with its tensors, for another worker.

Unlike a pickle, these bytes cannot make their reader run code.
"""

from __future__ import annotations

import io
import json
from collections import Counter, deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

import numpy as np
import torch

from laconic import _device, _work
from laconic._exchange.room import Room

SEQUENCES = {"list": list, "tuple": tuple, "set": set}

COPIED_MAX = 1 << 16
"""Smaller tensors are copied first.

NumPy makes a tensor's memory fixed in size, and an observer resizes its buffers.
"""


def encode(value: Any) -> bytes:
    return Encoding(value).joined()


class Encoding:
    """A line of JSON, followed by the bytes of all tensors.

    A dict entry of an unsupported type, such as a function, is left out.
    """

    def __init__(self, value: Any) -> None:
        """Reads no tensor."""
        self._tensors: list[torch.Tensor] = []
        self._line = json.dumps(_described(value, self._tensors)).encode() + b"\n"
        self.size = len(self._line) + sum(map(_size, self._tensors))

    def joined(self) -> bytes:
        return b"".join([self._line, *(bytes_of(_plain(each)) for each in self._tensors)])

    def chunks(self, size: int) -> Iterator[bytes]:
        """Copies the tensors now, so that the script may train on. Each copy is freed with its last chunk."""
        room, parts = Room(is_alone=True), deque([memoryview(self._line)])
        with _work.doing(_work.Name.OFFER_STATE, self.size) as work:
            for each in self._tensors:
                parts.append(bytes_of(room.copy(_plain(each))))
                work.add(len(parts[-1]))
        return _cut(parts, size)


def _cut(parts: deque[memoryview], size: int) -> Iterator[bytes]:
    while parts:
        taken, left = [], size
        while parts and left:
            part = parts.popleft()
            taken.append(part[:left])
            if len(part) > left:
                parts.appendleft(part[left:])
            left -= len(taken[-1])
        yield b"".join(taken)


def decode(data: bytes, devices: Sequence[torch.device] = ()) -> Any:
    """devices: the accelerators of this process's model.

    The first gets the tensors that were on an accelerator, except moments and an optimizer's copies of the weights.
    """
    return decode_chunks([data], devices)


def decode_chunks(chunks: Iterable[bytes], devices: Sequence[torch.device] = ()) -> Any:
    """As `decode`, and holds one chunk at a time. Raises an EOFError if a chunk is empty or missing."""
    stream = io.BufferedReader(_Chunks(iter(chunks)))
    if not (line := stream.readline()).endswith(b"\n"):
        raise EOFError
    # Only a tensor on its way to an accelerator may wait in a file. Any other may become the script's own.
    return _Reader(stream, Room() if devices else None).value(json.loads(line), devices)


class _Chunks(io.RawIOBase):
    def __init__(self, chunks: Iterator[bytes]) -> None:
        self._chunks, self._rest = chunks, memoryview(b"")

    def readable(self) -> bool:
        return True

    def readinto(self, place: Any) -> int:
        self._rest = self._rest or memoryview(next(self._chunks, b""))
        count = min(len(place), len(self._rest))
        place[:count], self._rest = self._rest[:count], self._rest[count:]
        return count


def outline(data: bytes) -> tuple[Any, int]:
    """The value with tensors that have only their shapes, and the size of its encoding. Reads only the line of JSON."""
    end = data.index(b"\n")
    reader = _Outliner(end + 1)
    return reader.value(json.loads(data[:end])), reader.at


def bytes_of(tensor: torch.Tensor) -> memoryview:
    flat = _device.to_host(tensor, copy=tensor.numel() <= COPIED_MAX).resolve_conj().contiguous().reshape(-1)
    # A tensor of one element may have any stride.
    return flat.as_strided(flat.shape, (1,)).view(torch.uint8).numpy().data


def _plain(tensor: torch.Tensor) -> torch.Tensor:
    is_coded = type(tensor).__module__.startswith("torchao")
    return _device.to_host(tensor).dequantize().to(tensor.dtype) if is_coded else tensor


def _size(tensor: torch.Tensor) -> int:
    return tensor.numel() * tensor.dtype.itemsize


def _described(value: Any, arrays: list[torch.Tensor]) -> Any:
    if isinstance(value, np.generic):
        value = value.item()
    if value is None or isinstance(value, (bool, int, float, str)):
        return value
    if isinstance(value, np.ndarray):
        return {"array": _described(torch.from_numpy(value.copy()), arrays)}
    if isinstance(value, torch.Tensor) and value.layout == torch.strided:
        arrays.append(value)
        dtype = str(value.dtype).partition(".")[2]
        return {"tensor": [dtype, list(value.shape), _size(value), not _device.is_on_host(value)]}
    if isinstance(value, Mapping):
        items = []
        for key, each in value.items():
            before = len(arrays)
            try:
                items.append([_described(key, arrays), _described(each, arrays)])
            except TypeError:
                del arrays[before:]
        return {"counter" if isinstance(value, Counter) else "dict": items}
    for name, kind in SEQUENCES.items():
        if isinstance(value, kind):
            return {name: [_described(each, arrays) for each in value]}
    raise TypeError(f"a {type(value).__name__} cannot be sent")


class _Reader:
    def __init__(self, stream: io.BufferedIOBase, room: Room | None) -> None:
        self._stream, self._room = stream, room

    def value(self, described: Any, devices: Sequence[torch.device] = ()) -> Any:
        if not isinstance(described, dict):
            return described
        ((kind, content),) = described.items()
        if kind == "tensor":
            return self._tensor(devices, *content)
        if kind == "array":
            return self._array(self.value(content))
        if kind in SEQUENCES:
            return SEQUENCES[kind](self.value(each, devices) for each in content)
        # A GPU may have no room for a second set of moments.
        keys = [key for key, _ in content]
        waiting = ["state"] if "param_groups" in keys else keys if "masters" in keys and "weights" in keys else []
        items = {self.value(key): self.value(each, () if key in waiting else devices) for key, each in content}
        return Counter(items) if kind == "counter" else items

    def _array(self, tensor: torch.Tensor) -> Any:
        return tensor.numpy()

    def _tensor(
        self, devices: Sequence[torch.device], dtype: str, shape: list[int], size: int, on_device: bool
    ) -> torch.Tensor:
        kind, moves = getattr(torch, dtype), on_device and bool(devices)
        waits = on_device and not moves
        tensor = self._room.empty(shape, kind) if self._room and waits else torch.empty(shape, dtype=kind, device="cpu")
        if size and self._stream.readinto(tensor.reshape(-1).view(torch.uint8).numpy().data) != size:
            raise EOFError
        return _device.upload(tensor, devices[0]) if moves else tensor


class _Outliner(_Reader):
    def __init__(self, at: int) -> None:
        self.at = at

    def _array(self, tensor: torch.Tensor) -> Any:
        return tensor

    def _tensor(
        self, devices: Sequence[torch.device], dtype: str, shape: list[int], size: int, on_device: bool
    ) -> torch.Tensor:
        tensor = torch.empty(shape, dtype=getattr(torch, dtype), device="meta")
        self.at += tensor.numel() * tensor.element_size()
        return tensor
