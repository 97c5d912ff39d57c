"""Measures the seconds from the first command of a run by token until all its machines have taken a step.

The machines are processes on the loopback. The other commands are typed as soon as the first has printed its token.
"""

from __future__ import annotations

import argparse
import os
import re
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from pathlib import Path

from rig import witness
from rig.paths import LACONIC, PACKAGE, SCRIPTS

FILES = SCRIPTS / "own_loop.py", SCRIPTS / "task.py", Path(witness.__file__)
SCRIPT = "own_loop.py", "1", "own"
TIMEOUT_SECONDS = 300
POLL_SECONDS = 0.02


class Start:
    """The folders and processes of one measurement."""

    def __init__(self, machines: int, cleanup: ExitStack) -> None:
        self.folders = [Path(cleanup.enter_context(tempfile.TemporaryDirectory())) for _ in range(machines)]
        self._cleanup = cleanup
        self._began = time.monotonic()

    def type(self, folder: Path, command: Sequence[str]) -> None:
        for file in FILES:
            shutil.copy(file, folder)
        variables = {
            "LACONIC_PYTHON": sys.executable,
            **os.environ,
            "LACONIC_STATE": str(folder / "state"),
            "OMP_NUM_THREADS": "1",
        }
        with (folder / "printed").open("w") as log:
            process = subprocess.Popen([*command, *SCRIPT], cwd=folder, env=variables, stdout=log, stderr=log)
        self._cleanup.callback(process.kill)
        self._cleanup.callback(process.wait, TIMEOUT_SECONDS)

    def token(self) -> str:
        def tokens() -> list[str]:
            return re.findall(r"--token (\S+) ", (self.folders[0] / "printed").read_text())

        self._wait(tokens)
        return tokens()[0]

    def seconds_to_first_steps(self) -> float:
        self._wait(lambda: all((folder / witness.STEPS).exists() for folder in self.folders))
        return time.monotonic() - self._began

    def _wait(self, has_come: Callable[[], object]) -> None:
        while not has_come():
            if time.monotonic() > self._began + TIMEOUT_SECONDS:
                sys.exit(f"no step after {TIMEOUT_SECONDS} s:\n" + (self.folders[0] / "printed").read_text())
            time.sleep(POLL_SECONDS)


def by_token(launcher: str, machines: int) -> float:
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    with ExitStack() as cleanup:
        start = Start(machines, cleanup)
        start.type(start.folders[0], [launcher, "join", "--invite", address, "--members", str(machines)])
        for folder in start.folders[1:]:
            start.type(folder, [launcher, "join", "--token", start.token()])
        return start.seconds_to_first_steps()


def alone(machines: int) -> float:
    """As many scripts start at once, without Laconic's program."""
    with ExitStack() as cleanup:
        start = Start(machines, cleanup)
        for folder in start.folders:
            start.type(folder, ["env", f"PYTHONPATH={PACKAGE}", sys.executable])
        return start.seconds_to_first_steps()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("launchers", nargs="*", default=[LACONIC], help="they take turns")
    parser.add_argument("--machines", type=int, default=3)
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    seconds: dict[str, list[float]] = {name: [] for name in ["the scripts alone", *options.launchers]}
    for _ in range(options.runs):
        for name, measured in seconds.items():
            is_launcher = name in options.launchers
            measured.append(
                by_token(os.path.abspath(name), options.machines) if is_launcher else alone(options.machines)
            )
            print(f"{measured[-1]:5.1f} s  {name}", flush=True)
    for name, measured in seconds.items():
        print(f"median {statistics.median(measured):5.1f} s  {name}")


if __name__ == "__main__":
    main()
