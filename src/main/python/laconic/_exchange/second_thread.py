"""Shares some milliseconds of work between the script's thread and a second one."""

from __future__ import annotations

import ctypes
import os
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress

_c_library = ctypes.PyDLL(None) if sys.platform == "linux" else None  # A PyDLL keeps the GIL during a call.


class SecondThread:
    """The thread starts at its first work."""

    def __init__(self) -> None:
        self.executor = ThreadPoolExecutor(1, "laconic-pass", self._on_start)
        self._id: int | None = None

    def _on_start(self) -> None:
        self._id = threading.get_native_id()

    def share(self, work: Callable[[], bool]) -> bool:
        """Calls `work` in both threads, and returns whether all calls have returned true.

        One call must be able to do all the work, because the second thread may come too late.
        """
        try:
            other = self.executor.submit(work)
        except RuntimeError:  # Python is exiting, and a notebook's last rounds come only then.
            return work()
        with self._on_different_cores():
            try:
                own_result = work()
            finally:
                other_result = other.cancel() or other.result()
        return own_result and other_result

    @contextmanager
    def _on_different_cores(self) -> Iterator[None]:
        """The threads wake each other through the GIL. On a busy machine, Linux then often puts both on one core."""
        with ExitStack() as stack:
            if sys.platform == "linux" and _c_library and self._id:
                with suppress(OSError):  # A sandbox may forbid these calls, or the script may have only one core.
                    allowed, own = os.sched_getaffinity(0), {_c_library.sched_getcpu()}
                    os.sched_setaffinity(self._id, allowed - own)
                    os.sched_setaffinity(0, own & allowed)
                    stack.callback(os.sched_setaffinity, 0, allowed)
            yield
