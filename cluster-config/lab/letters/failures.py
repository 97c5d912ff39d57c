#!/usr/bin/env python3
"""Kills machines while four hosts train the race's model with `laconic join` and its automatic settings. It needs root and PyTorch.

A host that was killed gets the same command again at once. Each host has a disk of its own.
"""

from __future__ import annotations

import argparse
import os
import re
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

import network
from terms import HOSTS, LINKS, STEP_SECONDS

HERE = Path(__file__).resolve().parent
LACONIC = os.environ.get("LACONIC", str(HERE.parents[2] / "laconic"))
VICTIMS = {"none": [], "worker": [2], "server": [0], "all": list(range(HOSTS))}
TIME_LIMIT_SECONDS = 2 * 3600


class Hosts:
    def __init__(self, text: Path, out: Path, steps: int, step_seconds: float) -> None:
        out.mkdir(parents=True)
        subprocess.run([LACONIC, "--version"], check=True, stdout=subprocess.DEVNULL)  # compiles if needed, which the hosts cannot
        self._out, self._times, self._seconds = out.resolve(), out.resolve() / "steps.txt", steps * step_seconds
        self._command = [LACONIC, "join", "--server", f"{network.address(0)}:2551", "--members", str(HOSTS), "--plaintext"]
        self._command += [str(HERE / "survivor.py"), str(text.resolve()), str(steps), str(self._times), str(step_seconds)]
        self._began = time.monotonic()
        self._deadline = self._began + TIME_LIMIT_SECONDS
        self.processes = [self._start(rank) for rank in range(HOSTS)]

    def _start(self, rank: int) -> subprocess.Popen[bytes]:
        disk = self._out / f"host-{rank}"
        disk.mkdir(exist_ok=True)
        variables = {**os.environ, "OMP_NUM_THREADS": "1", "LACONIC_PYTHON": sys.executable, "LACONIC_STATE": str(disk / "state")}
        with (self._out / f"host-{rank}.log").open("a") as log:
            command = ["ip", "netns", "exec", network.namespace(rank), *self._command]
            return subprocess.Popen(command, cwd=disk, env=variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def kill_and_start(self, ranks: list[int]) -> None:
        for rank in ranks:
            network.kill(network.namespace(rank))
        self.start_again(ranks)

    def start_again(self, ranks: list[int]) -> None:
        """When the commands of these hosts have ended."""
        for rank in ranks:
            self.processes[rank].wait(max(1, self._deadline - time.monotonic()))
        for rank in ranks:
            self.processes[rank] = self._start(rank)

    def steps(self) -> list[tuple[int, float]]:
        """Rank 0's steps so far, each with the moment of its end."""
        lines = self._times.read_text().splitlines() if self._times.exists() else []
        return [(int(line.split()[0]), float(line.split()[1])) for line in lines]

    def await_step(self, step: int) -> None:
        while max(self.steps(), default=(-1, 0))[0] < step:
            if self.processes[0].poll() is not None or time.monotonic() > self._deadline:
                sys.exit(f"the run has not come to step {step}; see the logs in {self._out}")
            time.sleep(0.5)

    def exit_codes(self) -> list[int]:
        return [process.wait(max(1, self._deadline - time.monotonic())) for process in self.processes]

    def usage(self, rank: int) -> str:
        """Of all processes of a host, and its disk."""
        memory = files = 0
        for pid in network.processes(network.namespace(rank)):
            with suppress(OSError, IndexError):  # It has just ended.
                memory += int(Path(f"/proc/{pid}/smaps_rollup").read_text().split("Pss_Anon:")[1].split()[0])
                files += len(os.listdir(f"/proc/{pid}/fd"))
        disk = 0
        for file in (self._out / f"host-{rank}").rglob("*"):
            with suppress(OSError):  # It has just been replaced.
                disk += file.stat().st_size
        return f"{memory / 1e3:4.0f} MB, {files:3} files, {disk / 1e6:4.1f} MB on disk"

    def result(self, codes: list[int]) -> str:
        taken = self.steps()
        seconds = taken[-1][1] - taken[0][1]
        losses = re.findall(r"test loss \S+", (self._out / "host-0.log").read_text())
        return (
            f"exit codes {codes}, {losses[-1] if losses else 'no test loss'}; first step after {taken[0][1] - self._began:.0f} s,"
            f" then {seconds:.0f} s, of which {seconds - self._seconds:.0f} s were no progress"
        )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("text", type=Path, help="as for letters.sh")
    parser.add_argument("out", type=Path, help="a new folder for the logs and the hosts' disks")
    parser.add_argument("fault", choices=VICTIMS, help="who is killed after two fifths of the steps")
    parser.add_argument("--link", choices=LINKS, default="2", help="bits for each parameter and step (default: 2)")
    parser.add_argument("--steps", type=int, default=1000, help="(default: 1000)")
    args = parser.parse_args()
    with network.hosts():
        network.limit(LINKS[args.link])
        hosts = Hosts(args.text, args.out, args.steps, STEP_SECONDS)
        hosts.await_step(2 * args.steps // 5)
        hosts.kill_and_start(VICTIMS[args.fault])
        codes = hosts.exit_codes()
    print(f"{args.fault}: {hosts.result(codes)}")
    sys.exit(any(codes))


if __name__ == "__main__":
    main()
