"""The process that provides an environment. Its arguments: the project, the environments' folder, a file, and extras.

With the exit code 0 that file has the path of the environment's Python, and with 2 a sentence for the user.
The output is for the user too. When the standard input closes, the process ends with all that it has started.
"""

from __future__ import annotations

import fcntl
import json
import os
import secrets
import shutil
import signal
import sys
import threading
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from . import Refusal
from .inputs import Inputs
from .installation import install
from .installers import site_of
from .project import Project
from .settings import Settings

BAD_INPUT = 2
MARK = "complete"


def main() -> None:
    project, environments, answer = map(Path, sys.argv[1:4])
    with suppress(PermissionError):  # It leads a process group already.
        os.setsid()
    threading.Thread(target=_end_with_input, daemon=True).start()
    signal.signal(signal.SIGTERM, lambda *_: _end_group())
    try:
        answer.write_text(str(provide(project.resolve(), environments, sys.argv[4:])), encoding="utf-8")
    except BrokenPipeError:  # The JVM has ended.
        _end_group()
    except (Refusal, OSError) as e:
        sentence = str(e) if isinstance(e, Refusal) else f"the environment of {project} cannot be built: {e}"
        answer.write_text(sentence, encoding="utf-8", errors="replace")
        sys.exit(BAD_INPUT)


def provide(project_folder: Path, environments: Path, extras: Sequence[str] = ()) -> Path:
    """Other inputs get another folder, because a script may still run in the former one."""
    project, settings = Project(project_folder, extras), Settings()
    inputs = Inputs(project, settings)
    folder = _find(environments, inputs)
    if not folder:
        environments.mkdir(parents=True, exist_ok=True)
        with (environments / f"{inputs.key}.lock").open("a") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                print(f"another process installs the same packages into {environments}; waiting for it")
                fcntl.flock(lock, fcntl.LOCK_EX)  # The JVM limits the time.
            folder = _find(environments, inputs) or _build(project, settings, inputs, environments)
    print(f"scripts run in {folder}, which has the packages of {project.files()}")
    if notice := _mark_of(folder)["notice"]:
        print(notice)
    return folder / "bin" / "python"


def _find(environments: Path, inputs: Inputs) -> Path | None:
    for folder in sorted(environments.glob(f"{inputs.key}-*")):
        mark = _mark_of(folder)
        if mark and (folder / "bin" / "python").exists() and mark["digest"] == inputs.digest(site_of(folder)):
            return folder
    return None


def _build(project: Project, settings: Settings, inputs: Inputs, environments: Path) -> Path:
    """Removes what crashes have left. The folder is new, because a killed process's installer may still write."""
    for each in environments.glob(f"{inputs.key}-*"):
        if not (each / MARK).exists():
            shutil.rmtree(each, ignore_errors=True)
    folder, start = environments / f"{inputs.key}-{secrets.token_hex(4)}", time.time()
    try:
        notice = install(project, settings, inputs, folder)
        digest = inputs.digest(site_of(folder))
        if inputs.changed_since(start, site_of(folder)) or Inputs(project.read_again(), settings).key != inputs.key:
            digest = "none, because an input has changed meanwhile"
        (folder / "unfinished").write_text(json.dumps({"digest": digest, "notice": notice}))
        (folder / "unfinished").rename(folder / MARK)
    except BaseException:
        shutil.rmtree(folder, ignore_errors=True)
        raise
    return folder


def _mark_of(folder: Path) -> dict[str, str]:
    try:
        return dict(json.loads((folder / MARK).read_text()))
    except (OSError, ValueError):
        return {}


def _end_with_input() -> None:
    while os.read(0, 1):
        pass
    _end_group()


def _end_group() -> None:
    os.killpg(os.getpid(), signal.SIGKILL)
