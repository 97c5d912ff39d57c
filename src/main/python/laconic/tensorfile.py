"""Writes and reads model files in the safetensors format, without the `safetensors` package."""

from __future__ import annotations

import json
import math
import os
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
        integers.
    """
    # Wide types first, as in the safetensors library, so that every tensor is aligned to its element size.
    ordered = sorted(tensors.items(), key=lambda item: -item[1].dtype.itemsize)
    header: dict[str, Any] = {"__metadata__": dict(metadata)} if metadata else {}
    offset = 0
    for name, tensor in ordered:
        size = math.prod(tensor.shape) * tensor.dtype.itemsize
        header[name] = {
            "dtype": types.get(name)
            or ("BOOL" if tensor.dtype.kind == "b" else f"{tensor.dtype.kind.upper()}{8 * tensor.dtype.itemsize}"),
            "shape": tensor.shape,
            "data_offsets": [offset, offset + size],
        }
        offset += size
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    temporary = f"{path}.{os.getpid()}"
    try:
        with open(temporary, "wb") as file:
            file.write(len(text).to_bytes(8, "little") + text)
            for _, tensor in ordered:
                file.write(np.ascontiguousarray(tensor).data)
        os.replace(temporary, path)
    except BaseException:
        if os.path.exists(temporary):
            os.remove(temporary)
        raise


def read(path: str | Path) -> dict[str, np.ndarray]:
    """The arrays of a file. Bfloat16 comes as float32, and other types that NumPy lacks come as bytes."""
    with open(path, "rb") as file:
        header = json.loads(file.read(int.from_bytes(file.read(8), "little")))
        data = file.read()
    header.pop("__metadata__", None)
    arrays = {}
    for name, about in header.items():
        start, end = about["data_offsets"]
        if about["dtype"] == "BF16":  # the upper half of a float32
            array = (np.frombuffer(data[start:end], "<u2").astype("<u4") << 16).view("<f4")
        else:
            array = np.frombuffer(data[start:end], TYPES.get(about["dtype"], "u1")).copy()
        arrays[name] = array.reshape(about["shape"])
    return arrays
