"""Lets the files that a script saves under `run.writes_files` move with that duty, such as its best weights.

The writer lists what it saves between a true `run.writes_files` and its next step or meeting. The standbys get copies.
A new writer puts these copies in place before its script can read them.
"""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from pathlib import Path

from laconic._channel import duty
from laconic._loop.file_list import Entry, FileList, may_travel, stamp
from laconic._script.file_writes import FileWrites

WRITER_SECONDS = 30
"""A standby waits so long for the writer's list. That is longer than a takeover."""

COPY_SECONDS = 2
"""It then waits so long for the copies. Larger files arrive while it trains on."""

POLL_SECONDS = 0.02
MISSES_MAX = 2


class SavedFiles:
    def __init__(self, has_duty: Callable[[], bool], warn: Callable[[str], None]) -> None:
        self._has_duty, self._warn = has_duty, warn
        self._folder: Path | None = None  # while nothing is copied
        self._may_warn_of_no_copies = False
        self._home = Path()  # the script's folder
        self._writes = FileWrites()
        self._guard = ""  # the line at which the script has learnt that it writes, since the last step or meeting
        self._meeting = [0, 0]  # the last one's round, and how many meetings have come since the last step
        self._has_met = False  # since the last step
        self._passed = [0, 0]  # the last meeting after which this script has left a file to another writer
        self._guards: set[str] = set()
        self._installed: set[Entry] = set()
        self._misses = 0

    def start(self) -> None:
        self._folder, self._home = duty.copies(), Path.cwd()
        self._may_warn_of_no_copies = duty.may_move()

    def _watches_writes(self) -> bool:
        return bool(self._folder) or self._may_warn_of_no_copies

    def writes_at(self, guard: str, is_training: bool) -> bool:
        """Answers `run.writes_files` at a line of the script."""
        if self._folder and is_training and self._has_met and not self._has_duty():
            self._await_writer(self._folder, guard)
        if not self._has_duty():
            return False
        if self._folder and not self._guard:
            self.install()
        if self._watches_writes() and is_training:
            self._guard = self._guard or guard
            self._writes.begin()
        return True

    def _await_writer(self, folder: Path, guard: str) -> None:
        """A writer that is lost now has not saved what this script is about to skip. This script may then get the duty.

        A line that has guarded no file, such as one that prints, waits only once.
        """
        is_new = guard not in self._guards
        self._guards.add(guard)
        if not is_new and all(each.guard != guard for each in FileList(folder).entries):
            return
        if self._misses < MISSES_MAX and self._is_standby():
            if self._await(lambda: FileList(folder).meeting >= self._meeting, WRITER_SECONDS):
                self._misses = 0
                self._await(lambda: FileList(folder).has_copies(), COPY_SECONDS)
            else:
                self._misses += 1
        if not self._has_duty():
            self._passed = self._meeting

    def _is_standby(self) -> bool:
        """Whether this machine has an address of the invitation. Only such machines copy from each other."""
        return bool(self._folder and (self._folder / "standby").exists())

    def _await(self, has_come: Callable[[], bool], seconds: float) -> bool:
        until = time.monotonic() + seconds
        while not has_come() and not self._has_duty():
            if time.monotonic() > until:
                return False
            time.sleep(POLL_SECONDS)
        return True

    def install(self) -> None:
        """Gives the writer the files of earlier writers, and warns of those that are missing or old."""
        if not self._folder or not self._has_duty():
            return
        listed = FileList(self._folder)
        others = [each for each in listed.entries if not each.path and each not in self._installed]
        self._installed.update(others)
        lacking = [each.name for each in others if not self._is_installed(listed, each)]
        if lacking:
            self._warn(
                f"This machine now has run.writes_files, but lacks the newest {', '.join(lacking)}. "
                "That stays on the machine that has saved it."
            )
        elif others and listed.meeting < self._passed:
            self._warn(
                f"This machine now has run.writes_files. Its {', '.join(each.name for each in others)} may be older "
                "than what the last machine with that duty has saved."
            )

    def _is_installed(self, listed: FileList, entry: Entry) -> bool:
        try:
            return listed.install(entry, self._home / entry.name)
        except OSError:
            return False

    def on_met(self, round: int) -> None:
        self._meeting, self._has_met = [round, self._meeting[1] + 1 if self._has_met else 0], True

    def before_step(self) -> None:
        self.settle()
        self._has_met = False

    def settle(self) -> None:
        """The script has gone on, so its files are complete. Each line keeps only the files of its last save."""
        if not self._watches_writes() or not (self._guard or self._has_met):
            return
        written, guard, self._guard = self._writes.end(), self._guard, ""
        new = [self._entry(path, lines, guard) for path, lines in written.items() if os.path.isfile(path)]
        new = [each for each in new if may_travel(each.name) and each.path.isprintable()]
        if new and self._may_warn_of_no_copies and not self._is_standby():
            self._may_warn_of_no_copies = False
            self._warn(
                f"No other machine gets a copy of {new[0].name}, because the machine with run.writes_files is no "
                "standby. Keep the best weights in state=, so that they outlive that machine."
            )
        if not self._folder or not new and not (self._has_met and self._has_duty()):
            return
        listed = FileList(self._folder)
        replaced = {each.name for each in new} | {each.lines for each in new}
        kept = [each for each in listed.entries if each.name not in replaced and each.lines not in replaced]
        kept = [self._entry(each.path, each.lines, each.guard) if each.path else each for each in kept]
        listed.meeting, listed.entries = self._meeting, [each for each in kept + new if each.size >= 0]
        try:
            listed.write()
        except OSError as error:
            self._folder, self._may_warn_of_no_copies = None, False
            self._warn(f"The files that the script saves are no longer copied to the standbys: {error}.")

    def _entry(self, path: str, lines: str, guard: str) -> Entry:
        millis, size = stamp(path)
        name = os.path.relpath(path, self._home) if Path(path).is_relative_to(self._home) else path
        return Entry(name, size, millis, path, lines, guard)
