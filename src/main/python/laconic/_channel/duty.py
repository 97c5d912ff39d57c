"""Which worker writes the files of which a run has only one.

That is worker 0, unless the run has an invitation. There the duty moves with the lead, and the JVM keeps a file up to
date: see `FileDuty.java`.
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import NamedTuple

VARIABLE = "LACONIC_DUTY"


class Duty(NamedTuple):
    writer: int = 0  # -1 for a worker of another machine
    stand_in: int = 0  # counts as rank 0 after the training


def may_move() -> bool:
    return VARIABLE in os.environ


def copies() -> Path | None:
    """The folder of `FileCopies.java`. Only a machine with the invitation has one."""
    folder = Path(os.environ[VARIABLE]).with_name("files") if may_move() else None
    return folder if folder and folder.is_dir() else None


def current() -> Duty:
    try:
        return Duty(*map(int, Path(os.environ[VARIABLE]).read_text().split()))
    except (KeyError, FileNotFoundError):
        return Duty()
