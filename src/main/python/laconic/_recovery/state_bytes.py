"""Writes a state's bytes with `torch.save`, together with a group's shards and the checksum."""

from __future__ import annotations

import os
from contextlib import AbstractContextManager, nullcontext
from importlib import import_module
from typing import Any, BinaryIO

import torch

from laconic import _work
from laconic._checksums import Checksum
from laconic._recovery.saved_state import SavedState
from laconic._recovery.shard_writes import Shards

FOLLOWED_BYTES = 1 << 16
"""The checksum catches up after each tensor of this size."""


def write(saved: SavedState, path: str, shards: Shards | None = None, checksum: Checksum | None = None) -> None:
    """checksum: follows the bytes while the system's cache has them. Else it must read them all later."""
    with shards.writing() if shards else nullcontext(), _work.doing(_work.Name.WRITE_STATE, _size(saved)) as work:
        os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
        with open(path, "w+b") as file, _without_zip_checksums():
            sink: Any = _Sink(file, shards, checksum, work)
            torch.save(saved, sink)


def _size(value: Any, depth: int = 8) -> int:
    """The bytes of the tensors in nested dictionaries, which are nearly all of a large state."""
    if isinstance(value, torch.Tensor):
        return value.numel() * value.element_size()
    return sum(_size(each, depth - 1) for each in value.values()) if isinstance(value, dict) and depth else 0


class _Sink:
    """Stands for the file."""

    def __init__(self, file: BinaryIO, shards: Shards | None, checksum: Checksum | None, work: _work.Work) -> None:
        self._work = work
        self._file, self._shards, self._checksum, self.flush = file, shards, checksum, file.flush

    def write(self, data: memoryview) -> None:
        if not (self._shards and self._shards.fill(data, self._file)):
            self._file.write(data)
        if self._checksum and len(data) >= FOLLOWED_BYTES:
            self._checksum.follow(self._file)
        self._work.add(len(data))


def _without_zip_checksums() -> AbstractContextManager[Any]:
    """`torch.load` never reads them."""
    config: Any = import_module("torch.utils.serialization.config")
    patch: AbstractContextManager[Any] = config.patch("save.compute_crc32", False)
    return patch
