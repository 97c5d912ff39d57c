"""Gives a file of `torch.save` a checksum, and finds out whether such a file is damaged.

The file is a zip archive, and the checksum is the archive's comment. So `torch.load` reads the file as before. A file
of an earlier release ends with the archive's last record, which announces no comment. Neither a cut nor a flipped bit
makes a new file end so.
"""

from __future__ import annotations

import os
import zlib
from collections.abc import Callable
from typing import BinaryIO

from laconic import _work

BLOCK_BYTES = 8 << 20

END_RECORD_BYTES, END_RECORD_BEGIN = 22, b"PK\x05\x06"
"""A zip archive's last record. Its last field is the length of the comment."""

NO_COMMENT = b"\0\0"


class Checksum:
    """Of one file. It reads the bytes from that file, because a tensor may change while it is written."""

    def __init__(self) -> None:
        self._crc = self._length = 0

    def follow(self, file: BinaryIO, on_read: Callable[[int], None] = lambda _: None) -> None:
        """Reads what has been written since the last call, up to the file's position."""
        file.flush()
        end = max(self._length, file.tell() - len(NO_COMMENT))
        self._crc, self._length = _crc(file, self._length, end, on_read, self._crc), end

    def add_to(self, path: str) -> None:
        """Call it when `torch.save` has closed the file."""
        with open(path, "r+b") as file:
            with _work.doing(_work.Name.CHECK_STATE, file.seek(0, os.SEEK_END) - self._length) as work:
                self.follow(file, work.add)
            file.seek(self._length)
            file.write(_comment(self._crc))


def is_damaged(path: str) -> bool:
    """A file that cannot be read counts as damaged. A missing one raises FileNotFoundError."""
    try:
        with open(path, "rb") as file:
            size = os.fstat(file.fileno()).st_size
            file.seek(max(0, size - END_RECORD_BYTES))
            end = file.read()
            if len(end) == END_RECORD_BYTES and end.startswith(END_RECORD_BEGIN) and end.endswith(NO_COMMENT):
                return False
            length = file.seek(max(0, size - len(_comment(0))))
            with _work.doing(_work.Name.CHECK_STATE, length) as work:
                return _comment(_crc(file, 0, length, work.add)) != file.read()
    except FileNotFoundError:
        raise
    except OSError:
        return True


def _crc(file: BinaryIO, start: int, end: int, on_read: Callable[[int], None], crc: int = 0) -> int:
    for at in range(start, end, BLOCK_BYTES):
        count = min(BLOCK_BYTES, end - at)
        crc = zlib.crc32(os.pread(file.fileno(), count, at), crc)
        on_read(count)
    return crc


def _comment(crc: int) -> bytes:
    """With its length."""
    text = b"laconic crc32 %08x" % crc
    return len(text).to_bytes(len(NO_COMMENT), "little") + text
