"""Ends all processes of a script that is killed or fails, such as those of its loaders.

They would else stay for good: a fork server and its children wait for each other. So the script leads a process
group, which its processes inherit. A **guard** in that group waits for the script's end, and then signals the group.
The guard needs neither the script nor the JVM for that. It is a shell, because a second Python would take 10 MB.

A process that begins a session or a group of its own means to outlive the script, and does.
"""

from __future__ import annotations

import atexit
import fcntl
import os
import subprocess
import termios
from contextlib import suppress
from typing import BinaryIO

GUARD = """
trap '' HUP INT TERM
exec 3<&0
(
    read -r spared <&3 && exit
    while [ -e "/proc/$1/root" ]; do sleep 0.1; done
    kill -TERM 0
    sleep 1
    kill -KILL 0
) &
"""
"""Its input is a pipe that only the script holds. The pipe also closes at an `exec`, which the script survives.

The resource tracker of `multiprocessing` ignores SIGTERM, and so has a second to remove the script's shared memory.
"""

_pipe: BinaryIO | None = None
_has_begun = False


def begin() -> None:
    """Call it in a process that the JVM has started, before that starts any other. A second call does nothing."""
    global _pipe, _has_begun
    if _has_begun:
        return
    _has_begun = True
    _lead_group()
    watched, held = os.pipe()
    _pipe = os.fdopen(held, "wb", buffering=0)
    os.register_at_fork(after_in_child=_close)
    atexit.register(_spare)  # The first handler runs last.
    command, nowhere = ["/bin/sh", "-c", GUARD, "laconic-guard", str(os.getpid())], subprocess.DEVNULL
    try:
        subprocess.run(command, stdin=watched, stdout=nowhere, stderr=nowhere, cwd="/", check=False)
    finally:
        os.close(watched)


def _lead_group() -> None:
    """A session of its own would have the same effects, and one more: Linux shares the cores equally among sessions.

    The script would then take as much as all of Laconic's threads together, and escape the command's `nice`.
    """
    if os.getpgrp() == os.getpid():
        return
    os.setpgid(0, 0)
    # A group in the background would be stopped when it asks the terminal for a password.
    with suppress(OSError), open("/dev/tty", "rb", buffering=0) as terminal:
        fcntl.ioctl(terminal, termios.TIOCNOTTY)


def on_failure() -> None:
    """The script is about to exit with an error. Its next start must not meet this one's processes."""
    atexit.unregister(_spare)


def _spare() -> None:
    """A script that ends well may leave a process running, as under plain Python."""
    if _pipe and not _pipe.closed:
        with suppress(OSError):
            _pipe.write(b"\n")


def _close() -> None:
    if _pipe:
        with suppress(OSError):
            _pipe.close()
