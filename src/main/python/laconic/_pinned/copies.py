"""Knows which files have a pinned copy, and when a script gets the disk's file instead."""

from __future__ import annotations

import hashlib
import os

SUFFIXES = ".yaml", ".yml", ".json", ".json5", ".jsonnet", ".toml", ".ini", ".cfg", ".conf", ".gin", ".py"
"""The endings of code and settings. `ProjectScan` in the Java sources has the same."""


def in_real_folder(path: str) -> str:
    """The one name by which a file is known here. The file itself may be a link."""
    folder, name = os.path.split(path)
    return os.path.join(os.path.realpath(folder), name)


def short_name(file: str) -> str:
    return hashlib.sha256(os.fsencode(file)).hexdigest()[:32]


class Copies:
    """The copy of `/home/ada/train.py` is `PIN/copies/home/ada/train.py`."""

    def __init__(self, pin: str, start: str, time: float) -> None:
        """start: names this start of the script. time: when the copies were made."""
        self.root = os.path.join(pin, "copies")
        self._changed = os.path.join(pin, "changed", start)  # has an empty file for each that this start has changed
        self._time = time
        self.files = {
            os.path.join(folder[len(self.root) :] or os.sep, name)
            for folder, _, names in os.walk(self.root)
            for name in names
        }
        self._names = set(map(os.path.basename, self.files))
        self.code_folders: set[str] = set()  # with a pinned Python file at any depth
        for file in self.files:
            folder = os.path.dirname(file)
            while file.endswith(".py") and folder not in self.code_folders:
                self.code_folders.add(folder)
                folder = os.path.dirname(folder)
        self._settings: set[str] = set()  # that were read before the training
        self._is_training = False

    def find(self, path: str) -> str | None:
        """The pinned file that a path means."""
        if path.rpartition(os.sep)[2] not in self._names:
            return None
        try:
            file = in_real_folder(path)
            if file not in self.files:
                file = os.path.realpath(file)
        except (OSError, ValueError):  # The working folder is gone, or this is no path.
            return None
        return file if file in self.files else None

    def to_read(self, path: str) -> str | None:
        """The copy that is read in place of a path; None for the disk's file."""
        file = self.find(path)
        if file is None or os.path.exists(os.path.join(self._changed, short_name(file))):
            return None
        if not file.endswith(".py") and file not in self._settings:
            if self._is_training:
                return None
            self._settings.add(file)
        return self.root + file

    def lost(self) -> set[str]:
        """The pinned files that are no longer on the disk, although no start of the script has deleted them."""
        changed = {name for _, _, names in os.walk(os.path.dirname(self._changed)) for name in names}
        return {each for each in self.files if not os.path.lexists(each) and short_name(each) not in changed}

    def is_new(self, path: str) -> bool:
        """Whether a file on the disk has come after the copies."""
        try:
            return self.find(path) is None and os.stat(path).st_ctime > self._time
        except OSError:
            return True

    def on_change(self, file: str) -> None:
        """The script writes or deletes a pinned file. All processes of this start then read the disk's."""
        os.makedirs(self._changed, exist_ok=True)
        os.close(os.open(os.path.join(self._changed, short_name(file)), os.O_CREAT, 0o600))

    def on_training(self) -> None:
        self._is_training = True

    def on_fork(self) -> None:
        """A loader's process may read its settings at any time, whether it is forked or spawned."""
        self._is_training = False
