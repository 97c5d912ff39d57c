"""Notes which small settings files the script reads in its folder before its first step."""

from __future__ import annotations

import linecache
import os
import re
import sys
from collections import Counter
from collections.abc import Iterable
from contextlib import suppress
from typing import Any

from laconic._pinned import pin
from laconic._pinned.copies import SUFFIXES
from laconic._pinned.writes import WRITING
from laconic._script import source
from laconic._script.settings_file import SettingsFile

BYTES_MAX = 64 << 10
FILES_MAX, WRITTEN_MAX = 32, 200

IN_FOLDER_MAX, FOLDERS_MAX = 16, 64
"""A folder of which the script reads more files has data."""

OF_MACHINE = re.compile(
    r"(?<![a-z])(local|machine|secret|credential|password|token|key|auth|account|kaggle|rclone"
    r"|cache|checkpoint|log|result|history|progress|state|dataset_info)s?(?![a-z])"
    r"|(^|/)(\.|(runs|out|outputs?|wandb|mlruns)/)"
)
"""A path with one of these words, or a hidden one, is a machine's own: a secret, a cache, or an earlier output."""


WRITE = re.compile(r"""open\(\s*["']([^"']+)["']\s*,\s*(?:mode\s*=\s*)?["'][wax]|["']([^"']+)["']\)\.write_""")
"""Such as `open("scores.json", "w")`, and `Path("scores.json").write_text`."""


class OpenedFiles:
    def __init__(self, folders: Iterable[str] = ()) -> None:
        """folders: a file's name is relative to the first of these that contains the file."""
        self._folders = [os.path.join(each, "") for each in dict.fromkeys(folders)]
        self._read: dict[str, bytes | None] = {}  # by name; None for a large or missing file
        self._paths: dict[str, str] = {}  # of those files
        self.written: set[str] = set()  # the script's own outputs, also those of its earlier processes
        self._counts: Counter[str] = Counter()  # of the files that were read, by folder
        self._settings: dict[str, SettingsFile] | None = None  # from `close` on

    def on_event(self, event: str, arguments: tuple[Any, ...]) -> None:
        """An audit hook. An error here would become the script's."""
        if event == "open" or event == "os.rename":
            with suppress(Exception):
                if event == "open":
                    self._on_open(arguments[0], writes=bool(arguments[2] & WRITING))
                else:
                    self._on_open(arguments[1], writes=True)

    def _on_open(self, file: Any, writes: bool) -> None:
        if isinstance(file, int) or not (writes or self._settings is None):
            return
        path = os.fsdecode(file)
        if not path.lower().endswith(SUFFIXES):
            return
        path = os.path.abspath(path)
        name = next((path[len(each) :] for each in self._folders if path.startswith(each)), None)
        if not name or OF_MACHINE.search(name.lower()) or source.is_library(path) or pin.is_copy(path):
            return
        if writes:
            if len(self.written) < WRITTEN_MAX or name in self._read:
                self.written.add(name)
        elif name not in self._read and not _is_reading_source():
            folder = os.path.dirname(name)
            if folder in self._counts or len(self._counts) < FOLDERS_MAX:
                self._counts[folder] += 1
                if self._counts[folder] <= IN_FOLDER_MAX:
                    self._paths[name] = path
                    self._read[name] = None  # The next line comes here again.
                    self._read[name] = _small_content(pin.readable(path))

    def settings(self) -> dict[str, SettingsFile]:
        """The files as they were when the script opened them, without those that the script has written."""
        files = self._settings
        if files is None:
            names = sorted(self._read, key=lambda name: (name.count("/"), name))
            kept = [name for name in names if "/" not in name or self._counts[os.path.dirname(name)] <= IN_FOLDER_MAX]
            contents = [(name, content) for name in kept if (content := self._read[name]) is not None]
            files = {name: SettingsFile.of(name, content) for name, content in contents[:FILES_MAX]}
        return {name: each for name, each in files.items() if name not in self.written}

    def outputs(self, names: Iterable[str]) -> list[str]:
        """Those of these files that an earlier run or another process may have written."""
        script = getattr(sys.modules["__main__"], "__file__", None) or ""
        text = "".join(line for file in source.files_of(script) for line in linecache.getlines(file))
        named = {os.path.normpath("".join(each)) for each in WRITE.findall(text)}
        return [name for name in names if name in named or pin.is_output(self._paths[name])]

    def close(self) -> None:
        """The training begins. What the script reads from now on is data."""
        pin.on_training()
        self._settings = self.settings()
        self._read = dict.fromkeys(self._settings)


def _is_reading_source() -> bool:
    """Whether an import, a traceback or `inspect` opens the file. The machines compare their modules anyway."""
    frame = sys._getframe(3)
    while (caller := frame.f_globals.get("__name__", "")).startswith("laconic._pinned") and frame.f_back:
        frame = frame.f_back
    return bool(caller in ("tokenize", "linecache") or "importlib._bootstrap" in caller or "frozen_importlib" in caller)


def _small_content(path: str) -> bytes | None:
    if not os.path.isfile(path) or os.path.getsize(path) > BYTES_MAX:
        return None
    with open(path, "rb") as file:
        return file.read(BYTES_MAX)


current = OpenedFiles()
"""Sees no file unless `watch` was called."""


def watch(script: str) -> None:
    """Call it before the script's first line."""
    global current
    folders = source.folder_of(os.path.abspath(script)), os.path.dirname(os.path.realpath(script)), os.getcwd()
    current = OpenedFiles(each for each in folders if each != os.sep)
    sys.addaudithook(current.on_event)
