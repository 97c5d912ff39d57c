"""Packs tensors for the JVM, which combines those of all workers. `BufferMean` in the Java sources is the other end.

An entry is a name, a count, and that many float32. The JVM averages the entries of a plain name. Other tensors travel
as 16-bit pieces, one in each float32, and their names have a prefix.
"""

from __future__ import annotations

import json
import struct
from collections.abc import Iterator
from typing import NamedTuple

import numpy as np
import torch

WIDE = "=~"
"""The name prefix of float64 values, which the JVM averages."""

COPY = "=:"
"""The name prefix of a copy: a line of JSON with worker, type and shape, then the tensor's bytes.

The JVM takes the first worker's.
"""

POOLED = "*"
"""After `WIDE`, the name prefix of a site's statistics: its weight, and that weight times the values, and for a mean
times their squares."""

MEAN, VARIANCE = STATISTICS = "running_mean", "running_var"

MARK = "?"
"""The name prefix of an entry without numbers.

The entry says which request needs tensors that are not in the message.
"""


class Entry(NamedTuple):
    values: torch.Tensor
    worker: int | None = None  # the sender of a copy, which also has its own shape


def mean(name: str, values: torch.Tensor) -> bytes:
    """An entry to average. Empty if a value is not finite, so that it cannot spoil the other workers' values."""
    is_wide = values.dtype == torch.float64
    numbers = values.detach().to(torch.float64 if is_wide else torch.float32, copy=True).numpy()
    if not np.isfinite(numbers).all():  # NumPy's calls are several times cheaper, and a model may have hundreds.
        return b""
    return _pieces(WIDE + name, numbers.tobytes()) if is_wide else _entry(name, numbers)


def pooled(name: str, values: torch.Tensor, weight: float) -> bytes:
    """An entry of batch norm's statistics.

    `unpacked` gives those of all sites' rows: the variance includes the spread of the means.
    """
    wide = values.reshape(-1).double()
    return mean(POOLED + name, weight * torch.cat([wide.new_ones(1), wide, *[wide.square()] * name.endswith(MEAN)]))


def copy(name: str, values: torch.Tensor, worker: int) -> bytes:
    """An entry to copy.

    Empty if a value is NaN, so that the next worker's is taken. Infinity is valid in an observer's range.
    """
    if values.is_floating_point() and values.element_size() > 1 and values.isnan().any():
        return b""
    head = json.dumps([worker, str(values.dtype).partition(".")[2], list(values.shape)]).encode()
    return _pieces(COPY + name, head + b"\n" + _bytes(values))


def mark(request: str) -> bytes:
    return _entry(MARK + request, np.empty(0))


def _entries(packed: bytes) -> Iterator[tuple[str, np.ndarray]]:
    at = 0
    while at < len(packed):
        (size,) = struct.unpack_from("<I", packed, at)
        (count,) = struct.unpack_from("<I", packed, at + 4 + size)
        yield packed[at + 4 : at + 4 + size].decode(), np.frombuffer(packed, "<f4", count, at + 8 + size)
        at += 8 + size + 4 * count


def outline(packed: bytes) -> dict[str, np.ndarray]:
    """The undecoded numbers of each tensor, under the tensor's name. Copies nothing."""
    return {
        name.removeprefix(COPY).removeprefix(WIDE).removeprefix(POOLED): numbers
        for name, numbers in _entries(packed)
        if numbers.size or not name.startswith(MARK)
    }


def unpacked(packed: bytes) -> dict[str, Entry]:
    found = {}
    for name, numbers in _entries(packed):
        if name.startswith(COPY):
            found[name[len(COPY) :]] = _copy_of(numbers.astype("<u2").tobytes())
        elif name.startswith(WIDE):
            found[name[len(WIDE) :]] = Entry(torch.from_numpy(numbers.astype("<u2").view("<f8")))
        elif not name.startswith(MARK):
            found[name] = Entry(torch.from_numpy(numbers.copy()))
    sums = {name[len(POOLED) :]: found.pop(name).values for name in list(found) if name.startswith(POOLED)}
    return {**_statistics(sums), **found}  # A copy of frozen statistics wins.


def _statistics(sums: dict[str, torch.Tensor]) -> dict[str, Entry]:
    means = {name: each[1:] / each[0] for name, each in sums.items()}
    for name in [name for name in means if name.endswith(MEAN)]:
        means[name], squares = means[name].chunk(2)
        if (variance := name.removesuffix(MEAN) + VARIANCE) in means:
            means[variance] += (squares - means[name].square()).clamp(min=0)
    return {name: Entry(each) for name, each in means.items()}


def _copy_of(data: bytes) -> Entry:
    end = data.index(b"\n")
    worker, dtype, shape = json.loads(data[:end])
    values = torch.empty(shape, dtype=getattr(torch, dtype), device="cpu")
    size = values.numel() * values.element_size()
    if size:
        values.view(-1).view(torch.uint8).copy_(torch.from_numpy(np.frombuffer(data, np.uint8, size, end + 1).copy()))
    return Entry(values, worker)


def _bytes(values: torch.Tensor) -> bytes:
    """Copies first: `numpy` makes a tensor's memory fixed in size, and an observer resizes its buffers."""
    flat = values.detach().resolve_conj().reshape(-1).clone(memory_format=torch.contiguous_format)
    return flat.view(torch.uint8).numpy().tobytes() if flat.numel() else b""


def _pieces(name: str, data: bytes) -> bytes:
    return _entry(name, np.frombuffer(data + bytes(-len(data) % 2), "<u2"))


def _entry(name: str, numbers: np.ndarray) -> bytes:
    text = name.encode()
    return b"".join(
        [struct.pack("<I", len(text)), text, struct.pack("<I", numbers.size), numbers.astype("<f4").tobytes()]
    )
