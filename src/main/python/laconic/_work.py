"""Tells the JVM of work that grows with the model, such as a save. The machine's terminal shows it if it lasts.

A line goes only when the work has moved, so a script that hangs stays silent. Small, quick work sends nothing.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

EVERY_SECONDS = 1.0

LARGE_BYTES = 100_000_000
"""Work of this size is told at its begin, because its first piece may take long."""


class Name(StrEnum):
    WRITE_MODEL = "writing the model file"
    WRITE_STATE = "saving the script's state"
    CHECK_STATE = "checking the script's state"
    READ_STATE = "reading the script's state"
    OFFER_STATE = "copying the script's state for another worker"
    FETCH_STATE = "fetching another worker's state"
    BARRIER = "sending this worker's steps for a barrier"
    LAST_STEPS = "sending this worker's last steps"


@dataclass(eq=False)
class Work:
    name: Name
    total: int  # 0 if it is unknown
    counts_bytes: bool
    done: int = 0

    def add(self, count: int) -> None:
        self.done += count
        if _teller and threading.get_ident() == _teller.thread:
            _teller.tell(_teller.thread)


class _Teller:
    """Only the thread that trains sends lines. The JVM reads none between two requests, so they could fill the
    socket."""

    def __init__(self, send: Callable[[dict[str, Any]], None]) -> None:
        self.thread, self._send = threading.get_ident(), send
        self.told: dict[str, Any] | None = None  # the last line, until the JVM knows of the work's end
        self.due = 0.0

    def tell(self, thread: int | None, is_urgent: bool = False) -> None:
        """Sends the newest work of a thread, or that this thread has none."""
        if not is_urgent and time.monotonic() < self.due:
            return
        line: dict[str, Any] | None = None
        if works := [work for owner, work in _open.copy() if owner == thread]:
            work = works[-1]
            line = {"work": work.name.value, "done": work.done, "total": work.total}
            line |= {} if work.counts_bytes else {"parts": 1}
        if line != self.told:
            self.told, self.due = line, time.monotonic() + EVERY_SECONDS
            self._send(line or {"work": ""})


_open: list[tuple[int, Work]] = []
"""With the number of its thread, the oldest first."""

_teller: _Teller | None = None


def connect(send: Callable[[dict[str, Any]], None]) -> None:
    """Call it on the thread that trains."""
    global _teller
    _teller = _Teller(send)


@contextmanager
def doing(name: Name, total: int = 0, counts_bytes: bool = True, is_long: bool = False) -> Iterator[Work]:
    """The work of another thread runs beside the training. It is told only while `join` waits for it.

    is_long: whether it may take long, although it counts nothing.
    """
    thread, work = threading.get_ident(), Work(name, total, counts_bytes)
    teller = _teller if _teller and _teller.thread == thread else None
    if teller and not any(owner == thread for owner, _ in _open.copy()):
        teller.due = time.monotonic() + EVERY_SECONDS
    _open.append((thread, work))
    try:
        if teller and (is_long or counts_bytes and total >= LARGE_BYTES):
            teller.tell(thread, is_urgent=True)
        yield work
    finally:
        _open.remove((thread, work))
        if teller and teller.told:
            teller.tell(thread, is_urgent=True)


def join(thread: threading.Thread) -> None:
    """Waits for a thread, and tells its work meanwhile."""
    teller = _teller if _teller and _teller.thread == threading.get_ident() else None
    thread.join(EVERY_SECONDS if teller else None)
    while teller and thread.is_alive():
        teller.tell(thread.ident, is_urgent=True)
        thread.join(EVERY_SECONDS)
    if teller and teller.told:
        teller.tell(teller.thread, is_urgent=True)
