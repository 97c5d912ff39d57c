"""Puts the pin into force in this process, and in the Python processes that it starts."""

from __future__ import annotations

import os
import sys

from laconic._pinned import finders, reading
from laconic._pinned.copies import Copies, in_real_folder, short_name
from laconic._pinned.packages import OwnPackages
from laconic._pinned.writes import Writes

START = "LACONIC_PIN_START"
"""Names one start of the script, with all its processes."""

_copies: Copies | None = None


def begin() -> None:
    """Call it before the script's first line. It does nothing without a pin, or for a second time."""
    global _copies
    folder = os.environ.get("LACONIC_PIN")
    if _copies or not folder:
        return
    if START not in os.environ:
        if not os.path.isdir(folder):
            raise SystemExit(f"laconic: the copy of the run's code in {folder} was deleted; type the command again")
        os.environ[START] = os.urandom(8).hex()
        startup = os.path.join(os.path.dirname(__file__), "startup")
        os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, [startup, os.environ.get("PYTHONPATH")]))
    project = os.environ["LACONIC_PIN_PROJECT"]
    _copies = Copies(folder, os.environ[START], float(os.environ["LACONIC_PIN_TIME"]))
    writes = Writes(_copies, project, os.environ.get("LACONIC_PIN_NOTES", ""))
    sys.addaudithook(writes.on_event)
    os.register_at_fork(after_in_child=_copies.on_fork)
    reading.redirect(_copies, writes)
    finders.install(_copies)
    sys.meta_path.insert(0, OwnPackages(_copies, project))


def on_training() -> None:
    """From now on, a settings file that this process has not read yet is data."""
    if _copies:
        _copies.on_training()


def readable(path: str) -> str:
    """The file that has this path's content."""
    return _copies and _copies.to_read(path) or path


def is_module(path: str) -> bool:
    """Whether the run's code has this Python file."""
    if _copies is None:
        return os.path.isfile(path)
    return _copies.find(path) is not None or os.path.isfile(path) and not _copies.is_new(path)


def is_output(path: str) -> bool:
    """Whether a script has written this file and the user has not edited it since, or it has come after the pin."""
    notes = os.environ.get("LACONIC_PIN_NOTES")
    if notes and os.path.exists(os.path.join(notes, f"{short_name(in_real_folder(path))}.note")):
        return True
    return _copies is not None and _copies.is_new(path)


def is_copy(path: str) -> bool:
    """path: an absolute one."""
    return _copies is not None and path.startswith(_copies.root)
