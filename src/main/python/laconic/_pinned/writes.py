"""Notes which of the project's code and settings the script writes, for `WrittenFiles` in the Java sources.

A note has three lines: "created" or "replaced", a stamp of the content, and the file's path. If the stamp no longer
fits, the user has edited the file. The pinned content of a replaced file lies beside its note.
"""

from __future__ import annotations

import io
import os
import threading
import zlib
from collections import Counter
from contextlib import suppress
from typing import Any

from laconic._pinned.copies import SUFFIXES, Copies, in_real_folder, short_name

WRITING = os.O_WRONLY | os.O_RDWR

OPEN = "open"
"""In place of a stamp, until the script has closed the file."""

STAMPED_BYTES = 1 << 20

IN_FOLDER_MAX, FILES_MAX = 100, 1000
"""A script that creates more files writes data."""


class Writes:
    def __init__(self, copies: Copies, project: str, notes: str) -> None:
        """notes: their folder; empty for none."""
        self._copies, self._project, self._notes = copies, os.path.join(project, ""), notes
        self._noted: set[str] = set()
        self._counts: Counter[str] = Counter()  # of the created files, by folder

    def on_event(self, event: str, arguments: tuple[Any, ...]) -> None:
        """An audit hook. An error here would become the script's."""
        if event == "open":
            if arguments[2] & WRITING and not isinstance(arguments[0], int):
                with suppress(Exception):
                    self._on_write(os.fsdecode(arguments[0]), None)
        elif event == "os.rename" or event == "os.remove":
            with suppress(Exception):
                source = os.fsdecode(arguments[0])
                if arguments[-1] == -1:  # Otherwise the names are relative to an open folder.
                    self._on_change(source)
                    if event == "os.rename":
                        self._on_write(os.fsdecode(arguments[1]), source)
        elif event == "shutil.rmtree":  # It removes its files by their names in open folders.
            with suppress(Exception):
                folder = os.path.join(os.path.realpath(os.fsdecode(arguments[0])), "")
                for file in self._copies.files:
                    if file.startswith(folder):
                        self._copies.on_change(file)

    def watched[T](self, path: str, opened: T) -> T:
        """A file that was just opened for writing. Its note gets a stamp when it is closed."""
        if self._noted and (file := self._file_of(path)) in self._noted:
            buffer = getattr(opened, "buffer", opened)
            raw: Any = getattr(buffer, "raw", buffer)

            def close() -> None:
                vars(raw).pop("close", None)
                raw.close()
                with suppress(Exception):
                    self._stamp(file)

            raw.close = close
        return opened

    def _file_of(self, path: str) -> str:
        """Empty unless the path is pinned, or is named as code or settings."""
        return self._copies.find(path) or (in_real_folder(path) if path.lower().endswith(SUFFIXES) else "")

    def _on_change(self, path: str) -> None:
        if file := self._copies.find(path):
            self._copies.on_change(file)

    def _on_write(self, path: str, source: str | None) -> None:
        """source: the file that is renamed to this path, if any."""
        self._on_change(path)
        file = self._file_of(path) if self._notes else ""
        if file and (file in self._noted or self._admit(file)):
            self._note(file, _stamp_of(source) if source else OPEN)

    def _admit(self, file: str) -> bool:
        """Decides whether a file gets a note, and keeps a pinned file's content."""
        is_pinned, folder = file in self._copies.files, os.path.dirname(file)
        if not is_pinned:
            is_own = file.startswith(self._project) and f"{os.sep}." not in file[len(self._project) - 1 :]
            if not is_own or len(self._noted) >= FILES_MAX or self._counts[folder] >= IN_FOLDER_MAX:
                return False
            self._counts[folder] += 1
        os.makedirs(self._notes, 0o700, exist_ok=True)
        if is_pinned:
            with io.FileIO(self._copies.root + file) as copy:
                self._store(f"{short_name(file)}.original", copy.readall(), force=True)
        self._noted.add(file)
        return True

    def _stamp(self, file: str) -> None:
        """Another worker may write the same file meanwhile, and its stamp must not be overwritten by an older one."""
        noted = None
        for _ in range(3):
            if (stamp := _stamp_of(file)) == noted:
                return
            self._note(file, noted := stamp)

    def _note(self, file: str, stamp: str) -> None:
        kind = "replaced" if file in self._copies.files else "created"
        self._store(f"{short_name(file)}.note", os.fsencode(f"{kind}\n{stamp}\n{file}"), force=False)

    def _store(self, name: str, content: bytes, force: bool) -> None:
        aside = os.path.join(self._notes, f"{os.getpid()}-{threading.get_ident()}.aside")
        with io.BufferedWriter(io.FileIO(aside, "w")) as file:
            file.write(content)
            if force:
                file.flush()
                os.fsync(file.fileno())
        os.replace(aside, os.path.join(self._notes, name))


def _stamp_of(path: str) -> str:
    """The size, and a checksum of the first bytes."""
    if not os.path.isfile(path):  # A pipe would make the script wait.
        return "none"
    descriptor = os.open(path, os.O_RDONLY)
    try:
        size = os.fstat(descriptor).st_size
        return f"{size} {zlib.crc32(os.read(descriptor, min(size, STAMPED_BYTES)))}"
    finally:
        os.close(descriptor)
