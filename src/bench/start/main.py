"""Measures the seconds from the first command of a run until all its machines have taken a step.

The machines are processes on the loopback. With --invite, the other commands are typed as soon as the first has printed
its token. An invitation is made before the clock starts, and then all commands are typed at once.
"""

from __future__ import annotations

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from pathlib import Path

from rig import pairs, witness
from rig.launcher import token_in
from rig.loopback import free_ports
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
        printed = self.folders[0] / "printed"
        self._wait(lambda: token_in(printed.read_text()))
        return token_in(printed.read_text())

    def seconds_to_first_steps(self) -> float:
        self._wait(lambda: all((folder / witness.STEPS).exists() for folder in self.folders))
        return time.monotonic() - self._began

    def _wait(self, has_come: Callable[[], object]) -> None:
        while not has_come():
            if time.monotonic() > self._began + TIMEOUT_SECONDS:
                sys.exit(f"no step after {TIMEOUT_SECONDS} s:\n" + (self.folders[0] / "printed").read_text())
            time.sleep(POLL_SECONDS)


def by_token(launcher: str, machines: int) -> float:
    address = f"127.0.0.1:{free_ports(1)[0]}"
    with ExitStack() as cleanup:
        start = Start(machines, cleanup)
        start.type(start.folders[0], [launcher, "join", "--invite", address, "--members", str(machines)])
        for folder in start.folders[1:]:
            start.type(folder, [launcher, "join", "--token", start.token()])
        return start.seconds_to_first_steps()


def with_invitation(launcher: str, machines: int) -> float:
    ports = free_ports(machines)
    with ExitStack() as cleanup:
        invitation = f"{cleanup.enter_context(tempfile.TemporaryDirectory())}/invitation"
        addresses = [f"127.0.0.1:{port}" for port in ports]
        subprocess.run([launcher, "invite", "--out", invitation, *addresses], check=True, stdout=subprocess.DEVNULL)
        start = Start(machines, cleanup)
        for folder, port in zip(start.folders, ports):
            options = ["--invitation", invitation, "--members", str(machines), "--listen", str(port)]
            start.type(folder, [launcher, "join", *options])
        return start.seconds_to_first_steps()


def alone(machines: int) -> float:
    """As many scripts start at once, without Laconic's program."""
    with ExitStack() as cleanup:
        start = Start(machines, cleanup)
        for folder in start.folders:
            start.type(folder, ["env", f"PYTHONPATH={PACKAGE}", sys.executable])
        return start.seconds_to_first_steps()


def both_ways(launcher: str, machines: int) -> pairs.Figures:
    return {"invite_s": by_token(launcher, machines), "invitation_s": with_invitation(launcher, machines)}


def main() -> None:
    parser = argparse.ArgumentParser("start", description=__doc__)
    parser.add_argument("--compare", nargs=2, type=pairs.launcher_of, metavar=("OLD", "NEW"), help="two checkouts")
    parser.add_argument("--runs", "--pairs", type=pairs.count, default=3, help="of each checkout (default: 3)")
    parser.add_argument("--machines", type=pairs.count, default=3, help="(default: 3)")
    given = parser.parse_args()
    for launcher in given.compare or [LACONIC]:
        pairs.prepare(launcher)
    if given.compare:
        old, new = given.compare
        pairs.compare(old, new, given.runs, lambda launcher, _: both_ways(launcher, given.machines))
        return
    runs: list[pairs.Figures] = []
    for run in range(1, given.runs + 1):
        runs.append({"alone_s": alone(given.machines), **both_ways(LACONIC, given.machines)})
        pairs.show(f"run {run}", runs[-1])
    pairs.show("median", pairs.medians(runs))


if __name__ == "__main__":
    main()
