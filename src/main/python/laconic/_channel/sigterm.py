"""Keeps a script alive after SIGTERM or SIGINT.

A scheduler or a shutdown signals all processes, and the JVM still needs the script's last steps and its state.
"""

from __future__ import annotations

import os
import signal
import threading
import time

GRACE_SECONDS, NEEDED_SECONDS = 30, 600

SECONDS_PER_PARAMETER = 320e-9
"""As `Plan.nanosFor` in the Java sources."""

parameters = 0
"""Of the model. The JVM writes its checkpoint before it asks for the script's state, so both waits grow with it."""

received = False
is_needed = False
"""Whether the JVM has asked for the last steps or a checkpoint. A large model needs long for that."""


def postpone() -> None:
    """Call it before the script begins, so that the script's own handler replaces this one."""
    if os.environ.get("LACONIC_DEPARTS"):
        signal.signal(signal.SIGTERM, _on_signal)
        signal.signal(signal.SIGINT, signal.SIG_IGN)  # The JVM ends the script.
        os.register_at_fork(after_in_child=_restore_default)  # A pool of processes ends its members by SIGTERM.


def _on_signal(*_: object) -> None:
    global received
    received = True
    # Else torch raises an error in any line when a loader's process dies.
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    timer = threading.Timer(GRACE_SECONDS, _end)
    timer.daemon = True
    timer.start()


def _end() -> None:
    time.sleep(SECONDS_PER_PARAMETER * parameters)
    if is_needed:
        time.sleep(NEEDED_SECONDS + SECONDS_PER_PARAMETER * parameters)
    os._exit(128 + signal.SIGTERM)


def _restore_default() -> None:
    if signal.getsignal(signal.SIGTERM) is _on_signal:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
