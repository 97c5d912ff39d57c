"""Reads how much memory and disk a machine's processes use. It needs Linux."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path

BLOCK_BYTES = 512


def peak_resident_bytes(pid: int) -> int:
    """0 if the process is gone."""
    with suppress(OSError):
        if found := re.search(r"VmHWM:\s+(\d+) kB", Path(f"/proc/{pid}/status").read_text()):
            return int(found[1]) * 1024
    return 0


def disk_bytes(folder: Path, pids: Iterable[int]) -> int:
    """The files below a folder, and the deleted ones that these processes still hold. Links count once."""
    sizes = {}
    for path in [*_named(folder), *_deleted(folder, pids)]:
        with suppress(OSError):
            stat = os.stat(path)
            sizes[stat.st_ino] = stat.st_blocks * BLOCK_BYTES
    return sum(sizes.values())


def _named(folder: Path) -> Iterator[str]:
    return (os.path.join(parent, name) for parent, _, names in os.walk(folder) for name in names)


def _deleted(folder: Path, pids: Iterable[int]) -> Iterator[str]:
    for handles in (f"/proc/{pid}/{kind}" for pid in pids for kind in ("fd", "map_files")):
        with suppress(OSError):
            for handle in os.scandir(handles):
                with suppress(OSError):
                    target = os.readlink(handle)
                    if target.startswith(f"{folder}/") and target.endswith(" (deleted)"):
                        yield handle.path
