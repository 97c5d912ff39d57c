"""Writes and reads model files in the safetensors format, without the `safetensors` package."""

from __future__ import annotations

import json
import math
import os
import zlib
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Protocol

import numpy as np

TYPES = {
    **{f"{kind}{8 * size}": f"<{kind.lower()}{size}" for kind in "IU" for size in (1, 2, 4, 8)},
    "F16": "<f2",
    "F32": "<f4",
    "F64": "<f8",
    "C64": "<c8",
    "BOOL": "?",
}

CHECKSUM_KEY, CHECKSUM_BEGIN = "laconic_checksum", "laconic crc32 "
"""The entry of the metadata with the CRC-32 of the whole file. The sum takes the entry's own eight digits as zeros."""


class Array(Protocol):
    """A NumPy array, or an object that NumPy converts to one."""

    @property
    def shape(self) -> tuple[int, ...]: ...

    @property
    def dtype(self) -> np.dtype: ...

    def __array__(self) -> np.ndarray: ...


def write(
    path: str, tensors: Mapping[str, Array], types: Mapping[str, str], metadata: Mapping[str, str] | None = None
) -> None:
    """Writes a file atomically. Only one tensor at a time is converted to an array.

    The call does not wait for the disk: the JVM copies the file into the run directory, and syncs that copy.

    types: by tensor name, the format's name of a type that NumPy lacks, such as BF16. Such tensors are passed as
        integers. For F4 each integer is a pair of numbers.
    """
    # Wide types first, as in the safetensors library, so that every tensor is aligned to its element size.
    ordered = sorted(tensors.items(), key=lambda item: -item[1].dtype.itemsize)
    header: dict[str, Any] = {"__metadata__": {CHECKSUM_KEY: _checksum(0).decode(), **(metadata or {})}}
    offset = 0
    for name, tensor in ordered:
        size = math.prod(tensor.shape) * tensor.dtype.itemsize
        header[name] = {
            "dtype": types.get(name)
            or ("BOOL" if tensor.dtype.kind == "b" else f"{tensor.dtype.kind.upper()}{8 * tensor.dtype.itemsize}"),
            "shape": [*tensor.shape[:-1], 2 * tensor.shape[-1]] if types.get(name) == "F4" else tensor.shape,
            "data_offsets": [offset, offset + size],
        }
        offset += size
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    head = len(text).to_bytes(8, "little") + text
    temporary = f"{path}.{os.urandom(4).hex()}"  # Machines with one disk may have equal process numbers.
    try:
        with open(temporary, "wb") as file:
            file.write(head)
            crc = zlib.crc32(head)
            for _, tensor in ordered:
                values = np.ascontiguousarray(tensor).data
                file.write(values)
                crc = zlib.crc32(values, crc)
                del values  # before the next tensor is copied from its device
            file.seek(head.index(_checksum(0)))
            file.write(_checksum(crc))
        os.replace(temporary, path)
    except BaseException:
        if os.path.exists(temporary):
            os.remove(temporary)
        raise


def read(path: str | Path) -> dict[str, np.ndarray]:
    """The arrays of a file. Bfloat16 comes as float32, and other types that NumPy lacks come as bytes.

    A byte of F4 has two numbers, so its last dimension is half as long.

    Raises ValueError if the file is damaged. A file without a checksum, as of another program, may have flipped bits.
    """
    content = memoryview(Path(path).read_bytes())
    try:
        return _arrays(content)
    except ValueError:
        raise ValueError(f"{path} is damaged: it is cut short, or its checksum is wrong") from None


def _checksum(crc: int) -> bytes:
    return f"{CHECKSUM_BEGIN}{crc:08x}".encode()


def _arrays(content: memoryview) -> dict[str, np.ndarray]:
    head_bytes = 8 + int.from_bytes(content[:8], "little")
    head, data = bytes(content[:head_bytes]), content[head_bytes:]
    if CHECKSUM_KEY.encode() in head or CHECKSUM_BEGIN.encode() in head:  # One flipped bit cannot hide both.
        at = head.index(CHECKSUM_BEGIN.encode())
        stored = head[at : at + len(_checksum(0))]
        if stored != _checksum(zlib.crc32(data, zlib.crc32(head.replace(stored, _checksum(0), 1)))):
            raise ValueError
    header = json.loads(head[8:])
    header.pop("__metadata__", None)
    arrays = {}
    for name, about in header.items():
        start, end = about["data_offsets"]
        if about["dtype"] == "BF16":  # the upper half of a float32
            array = (np.frombuffer(data[start:end], "<u2").astype("<u4") << 16).view("<f4")
        else:
            array = np.frombuffer(data[start:end], TYPES.get(about["dtype"], "u1")).copy()
        shape = about["shape"]
        arrays[name] = array.reshape([*shape[:-1], shape[-1] // 2] if about["dtype"] == "F4" else shape)
    return arrays
