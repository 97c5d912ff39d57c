"""Lets every machine of `laconic join` make a trainer's saves after the training. Each has the final model by then.

Workers may share a folder, on one machine or on a cluster's disk. So they take turns by a lock on a small file there.
The first one saves, and notes that in the file. The others then find the save complete.
"""

from __future__ import annotations

import fcntl
import os
import time
from collections import Counter
from collections.abc import Callable
from contextlib import ExitStack, suppress
from typing import BinaryIO

from laconic._channel import group
from laconic._loop.loop import Loop

NOTE = ".laconic-saved"


class FinalSaves:
    def __init__(self) -> None:
        self.writes: bool | None = None  # whether this process makes the save that is under way; None between saves
        self._began = time.time()
        self._counts = Counter[str]()  # by the path of a note, this script's saves

    def save(self, loop: Loop, target: str, note: str, has_duty: bool, save: Callable[[], None]) -> None:
        """Calls `save` in every worker, because a library may wait for all processes there. It must obey `writes`.

        note: the path of the file to lock. has_duty: whether this is the run's own save, whose error ends the script.
        """
        connection, note = loop.connection, os.path.abspath(note)
        self._counts[note] += 1
        with ExitStack() as stack:
            file = None
            try:
                file = None if group.current.process else _locked(note, stack)
            except OSError as error:  # Without the lock, only the worker with the duty can save safely.
                if not has_duty:
                    connection.report_unsaved(target, error)
            # The run's own save is repeated at a site, for its local tensors, and in a group, whose processes may meet.
            insists = has_duty and (not file or bool(loop.sites) or group.current.size > 1)
            writes = insists or file is not None and not self._is_done(file, connection.result, self._counts[note])
            # Without shards a script may save in one process alone.
            self.writes = group.current.from_leader(lambda: writes) if loop.tensors.trained.is_sharded else writes
            try:
                save()
            except Exception as error:
                if has_duty:
                    raise
                connection.report_unsaved(target, error)
            else:
                if file and writes:
                    with suppress(OSError):
                        file.truncate(0)
                        file.write(f"{connection.result} {self._counts[note]} {time.time()}\n".encode())
            finally:
                self.writes = None

    def _is_done(self, note: BinaryIO, result: str | None, count: int) -> bool:
        """A corrected script may end the same run again, so a note from before this script does not count."""
        try:
            note.seek(0)
            its_result, its_count, written = note.read().decode().split()
            return its_result == result and int(its_count) >= count and float(written) > self._began
        except (OSError, ValueError):
            return False


def _locked(path: str, until: ExitStack) -> BinaryIO:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    file = until.enter_context(open(path, "a+b", buffering=0))  # noqa: SIM115 (the stack closes it)
    fcntl.flock(file, fcntl.LOCK_EX)
    until.callback(fcntl.flock, file, fcntl.LOCK_UN)  # A process that was forked meanwhile would keep the lock.
    return file
