"""Notices which files the script writes, and by which of its lines."""

from __future__ import annotations

import os
import sys
import threading
import zlib
from collections.abc import Callable
from contextlib import suppress
from importlib import import_module
from types import FrameType
from typing import Any

from laconic._script import source

PACKAGE = os.path.dirname(os.path.dirname(__file__)) + os.sep

NATIVE_WRITERS = ("torch.serialization", "_open_zipfile_writer", 0), ("safetensors.torch", "serialize_file", 1)
"""Functions that open a file without Python, with the position of its path."""


class FileWrites:
    """Watches one thread from `begin` to `end`. A file that is only appended to does not count."""

    def __init__(self) -> None:
        self._thread: int | None = None
        self._written: dict[str, str] = {}
        self._is_installed = False

    def begin(self) -> None:
        if not self._is_installed:  # Python cannot remove an audit hook.
            self._is_installed = True
            sys.addaudithook(self._on_event)
            for module, name, position in NATIVE_WRITERS:
                with suppress(ImportError, AttributeError):
                    owner = import_module(module)
                    setattr(owner, name, self._watching(getattr(owner, name), position))
        self._thread = threading.get_ident()

    def end(self) -> dict[str, str]:
        """The absolute paths, each with a name of the lines that have written it."""
        written, self._written, self._thread = self._written, {}, None
        return written

    def _watching(self, write: Callable[..., Any], position: int) -> Callable[..., Any]:
        def watched(*arguments: Any, **named: Any) -> Any:
            if len(arguments) > position:
                self._note(arguments[position])
            return write(*arguments, **named)

        return watched

    def _on_event(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event == "os.rename":
            self._note(arguments[1])
        elif event == "open" and arguments[2] & (os.O_WRONLY | os.O_RDWR) and not arguments[2] & os.O_APPEND:
            self._note(arguments[0])

    def _note(self, path: object) -> None:
        is_watched = self._thread == threading.get_ident() and isinstance(path, (str, os.PathLike))
        if is_watched and (lines := _lines_of_script(sys._getframe(2))):
            self._written[os.path.abspath(str(path))] = lines


def _lines_of_script(frame: FrameType | None) -> str:
    """Empty if Laconic itself writes."""
    lines = []
    while frame and not frame.f_code.co_filename.startswith(PACKAGE):
        if "-packages" not in frame.f_code.co_filename:
            lines.append(source.line_name(frame.f_code.co_filename, frame.f_lineno))
        if frame.f_globals.get("__name__") == "__main__" and frame.f_code.co_name == "<module>":
            break
        frame = frame.f_back
    return "" if frame and frame.f_code.co_filename.startswith(PACKAGE) else f"{zlib.crc32(str(lines).encode()):x}"
