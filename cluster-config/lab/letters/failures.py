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
SOAK_EVERY_SECONDS, CUT_SECONDS, SOAK_FAULTS = 120, 30, 10
TIME_LIMIT_SECONDS = 3600


class Hosts:
    def __init__(self, text: Path, out: Path, steps: int) -> None:
        self._out, self._times = out, out / "steps.txt"
        self._command = [LACONIC, "join", "--server", f"{network.address(0)}:2551", "--members", str(HOSTS), "--plaintext"]
        self._command += [str(HERE / "survivor.py"), str(text), str(steps), str(self._times)]
        self._deadline = time.monotonic() + TIME_LIMIT_SECONDS
        self.began = time.monotonic()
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
        for rank in ranks:
            self.processes[rank].wait()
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


def soak(hosts: Hosts) -> None:
    """Host 1 is cut off, and hosts 2 and 3 are killed, in turn. So the processes of hosts 0 and 1 live through the whole run."""
    began = time.monotonic()
    for fault in range(SOAK_FAULTS + 1):
        time.sleep(max(0, began + (fault + 0.3) * SOAK_EVERY_SECONDS - time.monotonic()))
        print(f"{time.monotonic() - began:4.0f} s:", " | ".join(map(hosts.usage, (0, 1))), flush=True)
        if fault == SOAK_FAULTS or hosts.processes[0].poll() is not None:
            return
        if fault % 2:
            network.plug(1, connected=False)
            time.sleep(CUT_SECONDS)
            network.plug(1, connected=True)
        else:
            hosts.kill_and_start([2 + fault // 2 % 2])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("text", type=Path, help="as for letters.sh")
    parser.add_argument("out", type=Path, help="a new folder for the logs and the hosts' disks")
    parser.add_argument("fault", choices=[*VICTIMS, "soak"], help="who is killed after two fifths of the steps; soak: somebody every two minutes")
    parser.add_argument("--link", choices=LINKS, default="2", help="bits for each parameter and step (default: 2)")
    parser.add_argument("--steps", type=int, help="by default 1000, and 7000 for soak")
    args = parser.parse_args()
    steps = args.steps or (7000 if args.fault == "soak" else 1000)
    args.out.mkdir(parents=True)
    subprocess.run([LACONIC, "--version"], check=True, stdout=subprocess.DEVNULL)  # compiles if needed, which the hosts cannot
    with network.hosts():
        network.limit(LINKS[args.link])
        hosts = Hosts(args.text.resolve(), args.out.resolve(), steps)
        hosts.await_step(0)
        if args.fault == "soak":
            soak(hosts)
        else:
            hosts.await_step(2 * steps // 5)
            hosts.kill_and_start(VICTIMS[args.fault])
        codes = hosts.exit_codes()
    taken = hosts.steps()
    seconds = taken[-1][1] - taken[0][1]
    losses = re.findall(r"test loss \S+", (args.out / "host-0.log").read_text())
    print(
        f"{args.fault}: exit codes {codes}, {losses[-1] if losses else 'no test loss'}; first step after {taken[0][1] - hosts.began:.0f} s,"
        f" then {seconds:.0f} s, of which {seconds - steps * STEP_SECONDS:.0f} s were no progress"
    )
    sys.exit(any(codes))


if __name__ == "__main__":
    main()
