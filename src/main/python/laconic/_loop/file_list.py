"""The list of the files that a script has saved under `run.writes_files`.

The JVMs copy the list and its files to the standbys: see `FileCopies.java`, which has the format.
"""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import time
from pathlib import Path
from typing import NamedTuple

WEIGHTS = ".pt", ".pth", ".ckpt", ".safetensors", ".bin"
CODE = ".py", ".pyc", ".so", ".sh"


class Entry(NamedTuple):
    name: str  # relative within the script's folder, and else absolute
    size: int
    millis: int
    path: str  # empty for another machine's file
    lines: str  # that have written it
    guard: str  # the line with `run.writes_files`

    @property
    def key(self) -> str:
        return hashlib.sha256(os.fsencode(self.name)).hexdigest()[:32]


def stamp(file: str | Path) -> tuple[int, int]:
    """The time and the size of a file; -1 for none."""
    try:
        status = os.stat(file)
    except OSError:
        return -1, -1
    return status.st_mtime_ns // 1_000_000, status.st_size


def may_travel(name: str) -> bool:
    """Another machine names the file, and must not replace this machine's programs or settings."""
    parts = Path(name).parts
    if not name.isprintable() or any(each.startswith(".") or each.endswith("-packages") for each in parts):
        return False
    return name.endswith(WEIGHTS) if os.path.isabs(name) else not name.endswith(CODE)


class FileList:
    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._edition = 0  # the version, by which the JVMs tell the newer list
        self.meeting = [0, 0]  # the last one after which the writer has saved all its files
        self.entries: list[Entry] = []
        try:
            head, *lines = (folder / "list").read_text("utf-8").splitlines()
            self._edition, *self.meeting = map(int, head.split())
            for line in lines:
                _, size, millis, path, rest = line.split("\t")
                name, written_by, guard = json.loads(rest)
                if may_travel(name):
                    self.entries.append(Entry(name, int(size), int(millis), path, written_by, guard))
        except (OSError, ValueError):
            self.meeting, self.entries = [0, 0], []

    def write(self) -> None:
        self._edition = max(self._edition + 1, time.time_ns() // 1_000_000)
        lines = [" ".join(map(str, [self._edition, *self.meeting]))] + [
            f"{each.key}\t{each.size}\t{each.millis}\t{each.path}\t{json.dumps([each.name, each.lines, each.guard])}"
            for each in self.entries
        ]
        aside = self._folder / "list.new"
        aside.write_text("\n".join(lines), "utf-8")
        aside.replace(self._folder / "list")

    def has_copies(self) -> bool:
        return all(each.path or stamp(self._folder / each.key) == (each.millis, each.size) for each in self.entries)

    def install(self, entry: Entry, file: Path) -> bool:
        """Replaces a missing or older file by the copy. Returns whether the file is then as new as the entry."""
        copy = self._folder / entry.key
        if stamp(copy)[0] > stamp(file)[0]:
            file.parent.mkdir(parents=True, exist_ok=True)
            os.replace(shutil.copy2(copy, f"{file}.laconic"), file)
        return stamp(file)[0] >= entry.millis
