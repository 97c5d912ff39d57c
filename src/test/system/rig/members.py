"""A permanent cluster's members, which are started, killed and started again; and what their runs have left."""

from __future__ import annotations

import argparse
import csv
import math
import os
import pathlib
import shlex
import subprocess
import time
from collections.abc import Mapping, Sequence

from rig.paths import ROOT


class Member:
    """A member of the cluster, the server or a worker, and the processes that it has been, one after the other.

    settings: the environment's names without LACONIC_, such as PORT, and their values. prefix: words before the
        command.
    lives: of each process when it began, when it was found to have ended, and whether kill() ended it; in seconds since
        1970.
    """

    def __init__(
        self,
        name: str,
        role: str,
        settings: Mapping[str, object],
        options: argparse.Namespace,
        java: str,
        prefix: Sequence[str] = (),
    ) -> None:
        self.name = name
        self.environment = dict(os.environ, JDK_JAVA_OPTIONS=java)
        self.environment.update({f"LACONIC_{key}": str(value) for key, value in settings.items()})
        config = str(ROOT / "cluster-config" / f"{role}.conf")
        self.command = [*prefix, *shlex.split(options.laconic), "node", "--config", config]
        self.output = options.out / f"{name}.log"
        self.process: subprocess.Popen[bytes] | None = None
        self.lives: list[dict[str, float]] = []

    def start(self) -> None:
        with open(self.output, "ab") as out:
            self.process = subprocess.Popen(self.command, env=self.environment, stdout=out, stderr=out)
        self.lives.append({"began": time.time(), "ended": math.inf, "killed": False})

    def running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def kill(self) -> None:
        """kill -9; of a stopped process, too."""
        if self.process and self.running():
            self.process.kill()
            self.process.wait()
            self.lives[-1].update(ended=time.time(), killed=True)

    def ended(self) -> int | None:
        """The exit code of a process that has just been found to have ended by itself; else None."""
        if not self.process or self.running() or math.isfinite(self.lives[-1]["ended"]):
            return None
        self.lives[-1].update(ended=time.time())
        return self.process.returncode


def laconic(options: argparse.Namespace, *words: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [*shlex.split(options.laconic), *map(str, words)], capture_output=True, text=True, check=False
    )


def rows(path: pathlib.Path) -> list[dict[str, str]]:
    """The complete lines of a CSV file that may still be written."""
    if not path.exists():
        return []
    with open(path) as file:
        return list(csv.DictReader(line for line in file if line.endswith("\n")))
