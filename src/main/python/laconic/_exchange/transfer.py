"""Serializes a loop's state, with its tensors, for another worker. Unlike a pickle, these bytes cannot make their reader run code."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Mapping, Sequence
from mmap import mmap
from typing import Any

import numpy as np
import torch

from laconic import _device

SEQUENCES = {"list": list, "tuple": tuple, "set": set}

COPIED_MAX = 1 << 16
"""Smaller tensors are copied first. NumPy makes a tensor's memory fixed in size, and an observer resizes its buffers."""


def encode(value: Any) -> bytes:
    return b"".join(parts(value))


def parts(value: Any) -> list[Any]:
    """A line of JSON, followed by the bytes of all tensors. A dict entry of an unsupported type, such as a function, is left out."""
    arrays: list[Any] = []
    return [json.dumps(_described(value, arrays)).encode(), b"\n", *arrays]


def decode(data: bytes | mmap, devices: Sequence[torch.device] = ()) -> Any:
    """devices: the accelerators of this process's model. The first gets the tensors that were on an accelerator."""
    end = data.find(b"\n")
    return _Reader(data, end + 1, devices).value(json.loads(data[:end]))


def _described(value: Any, arrays: list[Any]) -> Any:
    if isinstance(value, np.generic):
        value = value.item()
    if value is None or isinstance(value, (bool, int, float, str)):
        return value
    if isinstance(value, np.ndarray):
        return {"array": _described(torch.from_numpy(value.copy()), arrays)}
    if isinstance(value, torch.Tensor) and value.layout == torch.strided:
        flat = _device.to_host(value, copy=value.numel() <= COPIED_MAX).resolve_conj().contiguous().reshape(-1)
        arrays.append(flat.as_strided(flat.shape, (1,)).view(torch.uint8).numpy().data)  # A tensor of one element may have any stride.
        return {"tensor": [str(value.dtype).partition(".")[2], list(value.shape), arrays[-1].nbytes, not _device.is_on_host(value)]}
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
    def __init__(self, data: bytes | mmap, at: int, devices: Sequence[torch.device]) -> None:
        self._data, self._at, self._devices = data, at, devices

    def value(self, described: Any) -> Any:
        if not isinstance(described, dict):
            return described
        ((kind, content),) = described.items()
        if kind == "tensor":
            return self._tensor(*content)
        if kind == "array":
            return self.value(content).numpy()
        if kind in SEQUENCES:
            return SEQUENCES[kind](map(self.value, content))
        items = {self.value(key): self.value(each) for key, each in content}
        return Counter(items) if kind == "counter" else items

    def _tensor(self, dtype: str, shape: list[int], size: int, on_device: bool) -> torch.Tensor:
        tensor = torch.empty(shape, dtype=getattr(torch, dtype), device="cpu")
        if size:
            tensor.reshape(-1).view(torch.uint8).numpy()[:] = np.frombuffer(self._data, np.uint8, size, self._at)
        self._at += size
        return _device.upload(tensor, self._devices[0]) if on_device and self._devices else tensor
