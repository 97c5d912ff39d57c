"""Writes and reads model files in the safetensors format, without the `safetensors` package.

A large model is in shards with an index, under the names that Hugging Face gives them.
"""

from __future__ import annotations

import json
import math
import os
import threading
import zlib
from collections.abc import Iterable, Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from typing import Any, BinaryIO, Protocol

import numpy as np

from laconic import _work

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

SHARD_BYTES = 5 * 10**9
"""The most bytes of a file's tensors. A larger tensor has a shard to itself."""

BLOCK_BYTES = 16 << 20
"""So much of a file is read at a time, or passed on to the disk."""

SUFFIX, INDEX_SUFFIX = ".safetensors", ".index.json"


class Source(Protocol):
    """A tensor that need not be in this process's memory."""

    @property
    def shape(self) -> tuple[int, ...]: ...

    @property
    def dtype(self) -> np.dtype: ...

    def blocks(self) -> Iterable[np.ndarray]:
        """The values in row-major order. A block is valid until the next one."""


Tensors = Mapping[str, np.ndarray | Source]


def write(path: str, tensors: Tensors, types: Mapping[str, str], metadata: Mapping[str, str] | None = None) -> str:
    """Writes one file, or shards and then their index. Returns the path of that file or index.

    Each file appears atomically. Shards need a new name, because the call removes no earlier ones. The last bytes may
    not be on the disk yet: the JVM waits for that if the file stays.

    types: by tensor name, the format's name of a type that NumPy lacks, such as BF16. Such tensors are passed as
        integers. For F4 each integer is a pair of numbers.
    """
    shards, size = _shards(tensors), sum(map(_size, tensors.values()))
    stem, places = path.removesuffix(SUFFIX), {}
    with _work.doing(_work.Name.WRITE_MODEL, size) as work, ExitStack() as after_failure:
        if len(shards) == 1:
            _write_file(path, tensors, types, metadata or {}, work)
            return path
        for number, shard in enumerate(shards, 1):
            file = f"{stem}-{number:05}-of-{len(shards):05}{SUFFIX}"
            _write_file(file, shard, types, metadata or {}, work)
            after_failure.callback(os.remove, file)
            places.update(dict.fromkeys(shard, os.path.basename(file)))
        index = {"metadata": {"total_size": size}, "weight_map": places}
        with _replacing(path + INDEX_SUFFIX) as text:
            text.write(json.dumps(index, indent=2).encode() + b"\n")
        after_failure.pop_all()
    return path + INDEX_SUFFIX


def _size(tensor: np.ndarray | Source) -> int:
    return math.prod(tensor.shape) * tensor.dtype.itemsize


def _shards(tensors: Tensors) -> list[Tensors]:
    shards: list[dict[str, np.ndarray | Source]] = [{}]
    room = SHARD_BYTES
    for name, tensor in tensors.items():
        if shards[-1] and _size(tensor) > room:
            shards.append({})
            room = SHARD_BYTES
        shards[-1][name] = tensor
        room -= _size(tensor)
    return list(shards)


def _write_file(
    path: str, tensors: Tensors, types: Mapping[str, str], metadata: Mapping[str, str], work: _work.Work
) -> None:
    # Wide types first, as in the safetensors library, so that every tensor is aligned to its element size.
    ordered = sorted(tensors.items(), key=lambda item: -item[1].dtype.itemsize)
    header: dict[str, Any] = {"__metadata__": {CHECKSUM_KEY: _checksum(0).decode(), **metadata}}
    offset = 0
    for name, tensor in ordered:
        header[name] = {
            "dtype": types.get(name)
            or ("BOOL" if tensor.dtype.kind == "b" else f"{tensor.dtype.kind.upper()}{8 * tensor.dtype.itemsize}"),
            "shape": [*tensor.shape[:-1], 2 * tensor.shape[-1]] if types.get(name) == "F4" else tensor.shape,
            "data_offsets": [offset, offset + _size(tensor)],
        }
        offset += _size(tensor)
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    head = len(text).to_bytes(8, "little") + text
    with _replacing(path) as file, closing(_Flusher(file)) as flusher:
        file.write(head)
        crc = zlib.crc32(head)
        for _, tensor in ordered:
            for block in [tensor] if isinstance(tensor, (np.ndarray, np.generic)) else tensor.blocks():
                values = np.ascontiguousarray(block).data
                file.write(values)
                crc = zlib.crc32(values, crc)
                work.add(values.nbytes)
                del block, values  # before the next block is copied from its device
                flusher.on_block()
        file.seek(head.index(_checksum(0)))
        file.write(_checksum(crc))


class _Flusher:
    """Passes a large file on to the disk while the next blocks are made. Linux then keeps little of it in its cache."""

    def __init__(self, file: BinaryIO) -> None:
        self._file = file
        self._passed = 0
        self._thread: threading.Thread | None = None
        self._error: OSError | None = None

    def on_block(self) -> None:
        if self._file.tell() - self._passed < BLOCK_BYTES:
            return
        self._passed = self._file.tell()
        if hasattr(os, "posix_fadvise"):
            os.posix_fadvise(self._file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        if self._thread is None or not self._thread.is_alive():
            thread = threading.Thread(target=self._sync, name="laconic-flush")
            with suppress(RuntimeError):  # Python is exiting, and starts no more threads.
                thread.start()
                self._thread = thread

    def _sync(self) -> None:
        try:
            os.fsync(self._file.fileno())
        except OSError as error:
            self._error = error

    def close(self) -> None:
        """Raises the disk's error, because the system reports that only once."""
        if self._thread is not None:
            self._thread.join()
        if self._error is not None:
            raise self._error


@contextmanager
def _replacing(path: str) -> Iterator[BinaryIO]:
    temporary = f"{path}.{os.urandom(4).hex()}"  # Machines with one disk may have equal process numbers.
    try:
        with open(temporary, "wb") as file:
            yield file
        os.replace(temporary, path)
    except BaseException:
        with suppress(OSError):
            os.remove(temporary)
        raise


def exists(path: str | Path) -> bool:
    """Whether there is this file, or an index in its place."""
    return os.path.exists(path) or os.path.exists(f"{path}{INDEX_SUFFIX}")


def read(path: str | Path) -> dict[str, np.ndarray]:
    """The arrays of a file, or of the shards in its place. The path may also be that of their index.

    Bfloat16 comes as float32, and other types that NumPy lacks come as bytes. A byte of F4 has two numbers, so its last
    dimension is half as long.

    Raises ValueError if a file is damaged. A file without a checksum, as of another program, may have flipped bits.
    """
    file = Path(path if os.path.exists(path) or not exists(path) else f"{path}{INDEX_SUFFIX}")
    if not file.name.endswith(INDEX_SUFFIX):
        return _read_file(file)
    shards = dict.fromkeys(json.loads(file.read_bytes())["weight_map"].values())
    return {name: array for shard in shards for name, array in _read_file(file.with_name(shard)).items()}


def _read_file(path: Path) -> dict[str, np.ndarray]:
    with path.open("rb") as file:
        try:
            head = _checked_head(file)
            header = json.loads(head[8:])
            header.pop("__metadata__", None)
            return {name: _array(file, len(head), about) for name, about in header.items()}
        except ValueError:
            raise ValueError(f"{path} is damaged: it is cut short, or its checksum is wrong") from None


def _checksum(crc: int) -> bytes:
    return f"{CHECKSUM_BEGIN}{crc:08x}".encode()


def _checked_head(file: BinaryIO) -> bytes:
    """The bytes before the tensors. Raises ValueError unless the whole file has its checksum, or none."""
    head = file.read(8)
    if (length := int.from_bytes(head, "little")) > os.fstat(file.fileno()).st_size:
        raise ValueError
    head += file.read(length)
    if CHECKSUM_KEY.encode() in head or CHECKSUM_BEGIN.encode() in head:  # One flipped bit cannot hide both.
        at = head.index(CHECKSUM_BEGIN.encode())
        stored = head[at : at + len(_checksum(0))]
        crc = zlib.crc32(head.replace(stored, _checksum(0), 1))
        while block := file.read(BLOCK_BYTES):
            crc = zlib.crc32(block, crc)
        if stored != _checksum(crc):
            raise ValueError
    return head


def _array(file: BinaryIO, head_bytes: int, about: Mapping[str, Any]) -> np.ndarray:
    (start, end), kind, shape = about["data_offsets"], about["dtype"], about["shape"]
    dtype = np.dtype("<u2" if kind == "BF16" else TYPES.get(kind, "u1"))
    file.seek(head_bytes + start)
    array = np.fromfile(file, dtype, (end - start) // dtype.itemsize)
    if kind == "BF16":  # the upper half of a float32
        array = np.left_shift(array, 16, dtype="<u4").view("<f4")
    return array.reshape([*shape[:-1], shape[-1] // 2] if kind == "F4" else shape)
