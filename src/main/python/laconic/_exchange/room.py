"""Finds memory for tensors that wait for a while, and may together be as large as the model.

The first choice is the tensor's own GPU, and the second is main memory. What fits neither goes to a temporary file.
"""

from __future__ import annotations

import math
import os
import re
import tempfile
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path

import torch

from laconic import _device
from laconic._channel import group
from laconic._exchange import blocks

HOST = torch.device("cpu")

SMALL_BYTES = 16 << 20
"""So much is taken on each device without a look at its memory."""

FILE_BYTES_MIN = 1 << 16
"""A smaller tensor is not worth a file."""

OF_GPU, OF_HOST = 0.25, 0.5
"""The shares of the spare memory that may be taken. A validation may need more of a GPU than any step so far."""

SYSTEM = Path("/")

CONTROL_GROUPS = {
    "": ("sys/fs/cgroup", "memory.max", "anon|shmem"),
    "memory": ("sys/fs/cgroup/memory", "memory.limit_in_bytes", "total_rss|total_shmem"),
}
"""For both versions of Linux's control groups: the folder, the file of the limit, and what the kernel cannot evict."""


class Room:
    """The memory for one purpose. A tensor gives its memory back when it is collected."""

    def __init__(self, gpus: Iterable[torch.device] = (), is_alone: bool = False) -> None:
        """gpus: those that may be used. is_alone: whether no other process of the worker takes as much meanwhile."""
        self._gpus = {each for each in gpus if _device.can_stage([each])}
        self._processes = 1 if is_alone else group.current.size
        self._taken: Counter[torch.device] = Counter()
        self._limits: dict[torch.device, float] = {}

    def empty(self, shape: Sequence[int], dtype: torch.dtype, near: torch.device = HOST) -> torch.Tensor:
        """Raises an OSError if not even the disk has room."""
        size = math.prod(shape) * dtype.itemsize
        if near in self._gpus and self._take(near, size):
            try:
                return torch.empty(shape, dtype=dtype, device=near)
            except RuntimeError as error:
                if not _device.is_out_of_memory(error):
                    raise
                self._gpus.remove(near)
        if size <= FILE_BYTES_MIN or self._take(HOST, size):
            return torch.empty(shape, dtype=dtype, device=HOST)
        return _in_file(size).view(dtype).view(tuple(shape))

    def copy(self, tensor: torch.Tensor) -> torch.Tensor:
        """The copy is contiguous."""
        return blocks.copy(self.empty(tensor.shape, tensor.dtype, tensor.device), tensor.detach())

    def _take(self, device: torch.device, size: int) -> bool:
        total = self._taken[device] + size
        if total > SMALL_BYTES:
            if device not in self._limits:
                self._limits[device] = self._limit(device)
            if total > self._limits[device]:
                return False
        self._taken[device] = total
        return True

    def _limit(self, device: torch.device) -> float:
        """A script may have reset its GPU's peak. PyTorch's cache then still has the memory of a step."""
        if device == HOST:
            return OF_HOST * min(spare_on_host(), default=math.inf) / self._processes
        free = sum(each["totalBytes"] - each["usedBytes"] for each in _device.gpu_memory([device]) or ())
        return OF_GPU * min(free, _device.spare_memory(device)) if free else 0


def spare_on_host() -> Iterator[int]:
    """The bytes that the machine has left, and each control group around this process. Only Linux tells them."""
    with suppress(OSError):
        yield from (int(each) << 10 for each in re.findall(r"MemAvailable: *(\d+)", _read("proc/meminfo")))
        for line in _read("proc/self/cgroup").splitlines():
            _, controllers, path = line.split(":", 2)
            if controllers in CONTROL_GROUPS:
                root, limit, held = CONTROL_GROUPS[controllers]
                own = Path(path.lstrip("/"))
                for folder in (Path(root, each) for each in (own, *own.parents)):
                    with suppress(OSError, ValueError):  # as for the limit "max"
                        used = re.findall(rf"^(?:{held}) (\d+)", _read(folder / "memory.stat"), re.MULTILINE)
                        yield int(_read(folder / limit)) - sum(map(int, used))


def _read(path: str | Path) -> str:
    return (SYSTEM / path).read_text()


def _in_file(size: int) -> torch.Tensor:
    try:
        with tempfile.NamedTemporaryFile(prefix="laconic-") as file:
            file.truncate(size)
            if hasattr(os, "posix_fallocate"):  # Without it a full disk would kill the process.
                os.posix_fallocate(file.fileno(), 0, size)
            return torch.from_file(file.name, shared=True, size=size, dtype=torch.uint8, device=HOST)
    except OSError as error:
        raise OSError(
            f"neither the main memory nor {tempfile.gettempdir()} has room for {size / 1e6:.0f} MB more "
            f"({error.strerror}), and TMPDIR can name another folder"
        ) from None
