"""Serializes a loop's state, with its tensors, for another worker.

Unlike a pickle, these bytes cannot make their reader run code.
"""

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
"""Smaller tensors are copied first.

NumPy makes a tensor's memory fixed in size, and an observer resizes its buffers.
"""


def encode(value: Any) -> bytes:
    return b"".join(parts(value))


def parts(value: Any) -> list[Any]:
    """A line of JSON, followed by the bytes of all tensors.

    A dict entry of an unsupported type, such as a function, is left out.
    """
    arrays: list[Any] = []
    return [json.dumps(_described(value, arrays)).encode(), b"\n", *arrays]


def decode(data: bytes | mmap, devices: Sequence[torch.device] = ()) -> Any:
    """devices: the accelerators of this process's model.

    The first gets the tensors that were on an accelerator, except moments.
    """
    end = data.find(b"\n")
    return _Reader(data, end + 1).value(json.loads(data[:end]), devices)


def outline(data: bytes) -> tuple[Any, int]:
    """The value with tensors that have only their shapes, and the size of its encoding. Reads only the line of JSON."""
    end = data.index(b"\n")
    reader = _Outliner(data, end + 1)
    return reader.value(json.loads(data[:end])), reader.at


def bytes_of(tensor: torch.Tensor) -> memoryview:
    flat = _device.to_host(tensor, copy=tensor.numel() <= COPIED_MAX).resolve_conj().contiguous().reshape(-1)
    # A tensor of one element may have any stride.
    return flat.as_strided(flat.shape, (1,)).view(torch.uint8).numpy().data


def _described(value: Any, arrays: list[Any]) -> Any:
    if isinstance(value, np.generic):
        value = value.item()
    if value is None or isinstance(value, (bool, int, float, str)):
        return value
    if isinstance(value, np.ndarray):
        return {"array": _described(torch.from_numpy(value.copy()), arrays)}
    if isinstance(value, torch.Tensor) and value.layout == torch.strided:
        arrays.append(
            bytes_of(
                _device.to_host(value).dequantize().to(value.dtype)
                if type(value).__module__.startswith("torchao")
                else value
            )
        )
        return {
            "tensor": [
                str(value.dtype).partition(".")[2],
                list(value.shape),
                arrays[-1].nbytes,
                not _device.is_on_host(value),
            ]
        }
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
    def __init__(self, data: bytes | mmap, at: int) -> None:
        self._data, self.at = data, at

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
        is_optimizer = any(key == "param_groups" for key, _ in content)
        items = {
            self.value(key): self.value(each, () if is_optimizer and key == "state" else devices)
            for key, each in content
        }
        return Counter(items) if kind == "counter" else items

    def _array(self, tensor: torch.Tensor) -> Any:
        return tensor.numpy()

    def _tensor(
        self, devices: Sequence[torch.device], dtype: str, shape: list[int], size: int, on_device: bool
    ) -> torch.Tensor:
        tensor = torch.empty(shape, dtype=getattr(torch, dtype), device="cpu")
        if size:
            tensor.reshape(-1).view(torch.uint8).numpy()[:] = np.frombuffer(self._data, np.uint8, size, self.at)
        self.at += size
        return _device.upload(tensor, devices[0]) if on_device and devices else tensor


class _Outliner(_Reader):
    def _array(self, tensor: torch.Tensor) -> Any:
        return tensor

    def _tensor(
        self, devices: Sequence[torch.device], dtype: str, shape: list[int], size: int, on_device: bool
    ) -> torch.Tensor:
        tensor = torch.empty(shape, dtype=getattr(torch, dtype), device="meta")
        self.at += tensor.numel() * tensor.element_size()
        return tensor
