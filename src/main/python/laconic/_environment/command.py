"""The process that provides an environment. Its arguments are the project, the environments' folder and a file.

With the exit code 0 that file has the path of the environment's Python, and with 2 a sentence for the user.
The output is for the user too. When the standard input closes, the process ends with all that it has started.
"""

from __future__ import annotations

import fcntl
import hashlib
import os
import platform
import signal
import sys
import threading
from contextlib import suppress
from pathlib import Path

from . import Refusal
from .installation import Installation
from .requirements import Requirements

BAD_INPUT = 2


def main() -> None:
    project, environments, answer = map(Path, sys.argv[1:])
    with suppress(PermissionError):  # It leads a process group already.
        os.setsid()
    threading.Thread(target=_end_with_input, daemon=True).start()
    signal.signal(signal.SIGTERM, lambda *_: _end_group())
    try:
        answer.write_text(str(provide(project.resolve(), environments)), encoding="utf-8")
    except BrokenPipeError:  # The JVM has ended.
        _end_group()
    except (Refusal, OSError) as e:
        sentence = str(e) if isinstance(e, Refusal) else f"the environment of {project} cannot be built: {e}"
        answer.write_text(sentence, encoding="utf-8", errors="replace")
        sys.exit(BAD_INPUT)


def provide(project: Path, environments: Path) -> Path:
    """Other requirements get another folder, because a script may still run in the former one."""
    requirements = Requirements(project)
    for notice in requirements.notices:
        print(notice)
    identity = ascii((requirements.digest(), os.path.realpath(sys.executable), sys.version, platform.machine()))
    folder = environments / hashlib.sha256(identity.encode()).hexdigest()[:16]
    python, mark = folder / "bin" / "python", folder / "complete"

    def is_complete() -> bool:
        return python.exists() and mark.is_file() and mark.read_bytes() == identity.encode()

    if not is_complete():
        environments.mkdir(parents=True, exist_ok=True)
        with folder.with_suffix(".lock").open("a") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                print(f"another process installs the same packages into {folder}; waiting for it")
                fcntl.flock(lock, fcntl.LOCK_EX)  # The JVM limits the time.
            if not is_complete():
                mark.unlink(missing_ok=True)
                Installation(requirements, folder).run()
                mark.write_bytes(identity.encode())
    return python


def _end_with_input() -> None:
    while os.read(0, 1):
        pass
    _end_group()


def _end_group() -> None:
    os.killpg(os.getpid(), signal.SIGKILL)
