"""Gives a file of `torch.save` a checksum, and finds out whether such a file is damaged.

The file is a zip archive, and the checksum is the archive's comment. So `torch.load` reads the file as before. A file
of an earlier release ends with the archive's last record, which announces no comment. Neither a cut nor a flipped bit
makes a new file end so.
"""

from __future__ import annotations

import os
import zlib
from typing import BinaryIO

BLOCK_BYTES = 1 << 20

END_RECORD_BYTES, END_RECORD_BEGIN = 22, b"PK\x05\x06"
"""A zip archive's last record. Its last field is the length of the comment."""

NO_COMMENT = b"\0\0"


def add(path: str) -> None:
    """Call it when `torch.save` has closed the file. It reads the bytes back in blocks, as a rule from the system's
    cache."""
    with open(path, "r+b") as file:
        file.write(_comment(_crc(file, os.fstat(file.fileno()).st_size - len(NO_COMMENT))))


def is_damaged(path: str) -> bool:
    """A file that cannot be read counts as damaged. A missing one raises FileNotFoundError."""
    try:
        with open(path, "rb") as file:
            size = os.fstat(file.fileno()).st_size
            file.seek(max(0, size - END_RECORD_BYTES))
            end = file.read()
            if len(end) == END_RECORD_BYTES and end.startswith(END_RECORD_BEGIN) and end.endswith(NO_COMMENT):
                return False
            file.seek(0)
            return _comment(_crc(file, size - len(_comment(0)))) != file.read()
    except FileNotFoundError:
        raise
    except OSError:
        return True


def _crc(file: BinaryIO, length: int) -> int:
    crc = 0
    for done in range(0, length, BLOCK_BYTES):
        crc = zlib.crc32(file.read(min(BLOCK_BYTES, length - done)), crc)
    return crc


def _comment(crc: int) -> bytes:
    """With its length."""
    text = b"laconic crc32 %08x" % crc
    return len(text).to_bytes(len(NO_COMMENT), "little") + text
