"""Lets a group's processes meet in their exit handlers, and limits the time for that.

Lightning destroys a process group of NCCL in such a handler, and all processes must do so at once. So the leader waits
for its followers only after its own handlers. A process that is ended here does not change the exit code.
"""

from __future__ import annotations

import atexit
import os
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import NoReturn

FOLLOWERS_SECONDS = 60.0
"""For the followers' handlers, when the leader's have returned."""

HANDLERS_SECONDS = 600.0
"""For all handlers. The leader's may upload a run's files."""

REMINDERS = 10
"""So often the leader says that it waits. The JVM would take a silent process for hung."""


class GroupExit:
    """The leader's part. Make it before the script begins, so that its own handler runs after the script's."""

    def __init__(self, size: int, kill_followers: Callable[[], object]) -> None:
        self._size, self._kill_followers, self._pid = size, kill_followers, os.getpid()
        self._changed = threading.Condition()
        self._codes: dict[int, int] = {}  # of the processes whose scripts have ended
        self._running = size - 1  # followers
        atexit.register(self._await_followers)

    def on_script_end(self, code: int) -> None:
        """Of the leader's script. After a failure the followers have been killed."""
        threading.Thread(target=self._limit_handlers, daemon=True).start()
        atexit.register(self.on_handlers_begin, 0, code)

    def on_handlers_begin(self, process: int, code: int) -> None:
        """The script's own last lines and threads may take any time. The limits begin after them."""
        with self._changed:
            self._codes[process] = self._codes.get(process) or code
            self._changed.notify_all()

    def on_exit(self, process: int, code: int) -> None:
        """code: 0 if the leader has killed this follower."""
        with self._changed:
            self._running -= 1
            self.on_handlers_begin(process, code)

    def _wait(self, has_come: Callable[[], bool], seconds: float | None = None) -> bool:
        with self._changed:
            return self._changed.wait_for(has_come, seconds)

    def _await_scripts(self) -> None:
        self._wait(lambda: len(self._codes) == self._size)

    def _await_followers(self) -> None:
        if os.getpid() != self._pid or 0 not in self._codes:  # in a fork, or before the script
            return
        self._await_scripts()
        if not self._wait(lambda: not self._running, FOLLOWERS_SECONDS):
            self._kill(f"{FOLLOWERS_SECONDS:g} s after the first process's")
        if self._code() != self._codes[0]:
            self._exit()

    def _limit_handlers(self) -> None:
        self._await_scripts()
        for _ in range(REMINDERS - 1):
            time.sleep(HANDLERS_SECONDS / REMINDERS)
            _say(f"the script has ended, and this worker waits up to {HANDLERS_SECONDS:g} s for its exit handlers")
        time.sleep(HANDLERS_SECONDS / REMINDERS)
        self._kill(f"{HANDLERS_SECONDS:g} s after the script's end")
        self._exit()

    def _kill(self, when: str) -> None:
        _say(f"exit handlers of this worker's processes still run {when}, and are ended")
        self._kill_followers()

    def _code(self) -> int:
        return next(filter(None, map(self._codes.get, range(self._size))), 0)

    def _exit(self) -> NoReturn:
        """A handler has no other way to set the exit code."""
        with suppress(OSError, ValueError):
            sys.stdout.flush()
        os._exit(self._code())


def _say(text: str) -> None:
    # A handler may have closed or replaced `sys.stderr`.
    with suppress(OSError), open(2, "w", closefd=False) as stream:
        print(f"laconic: {text}", file=stream)
