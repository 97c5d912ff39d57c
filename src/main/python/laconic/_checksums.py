"""Gives a file of `torch.save` a checksum, and finds out whether such a file is damaged.

The file is a zip archive, and the checksum is the archive's comment. So `torch.load` reads the file as before. A file
of an earlier release ends with the archive's last record, which announces no comment. Neither a cut nor a flipped bit
makes a new file end so.
"""

from __future__ import annotations

import os
import zlib
from typing import BinaryIO

BLOCK_BYTES = 8 << 20

END_RECORD_BYTES, END_RECORD_BEGIN = 22, b"PK\x05\x06"
"""A zip archive's last record. Its last field is the length of the comment."""

NO_COMMENT = b"\0\0"


class Checksum:
    """Of one file. It reads the bytes from that file, because a tensor may change while it is written."""

    def __init__(self) -> None:
        self._crc = self._length = 0

    def follow(self, file: BinaryIO) -> None:
        """Reads what has been written since the last call, up to the file's position."""
        file.flush()
        end = max(self._length, file.tell() - len(NO_COMMENT))
        self._crc, self._length = _crc(file, self._length, end, self._crc), end

    def add_to(self, path: str) -> None:
        """Call it when `torch.save` has closed the file."""
        with open(path, "r+b") as file:
            file.seek(0, os.SEEK_END)
            self.follow(file)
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
            return _comment(_crc(file, 0, length)) != file.read()
    except FileNotFoundError:
        raise
    except OSError:
        return True


def _crc(file: BinaryIO, start: int, end: int, crc: int = 0) -> int:
    for at in range(start, end, BLOCK_BYTES):
        crc = zlib.crc32(os.pread(file.fileno(), min(BLOCK_BYTES, end - at), at), crc)
    return crc


def _comment(crc: int) -> bytes:
    """With its length."""
    text = b"laconic crc32 %08x" % crc
    return len(text).to_bytes(len(NO_COMMENT), "little") + text
