#!/usr/bin/env python3
"""Trains a model of GPT-2's size with the automatic settings, while the links take one rate after the other.

For each rate it prints the run's choice, the true turn, the share of time that a worker trains, and what its host sends. These are measured in the
last 15 s of the first minute. The hosts are network namespaces on this machine (network.sh; root). A step takes 0.25 s and little of
the processor, as on a GPU. It needs Linux, PyTorch, and 6 GB of memory for each host at the default size.

With --kill the last host is then killed, and gets its command again. It prints the longest time for which the others stood still, from that
command until half a minute after the returned worker's first step.
"""

from __future__ import annotations

import argparse
import csv
import os
import re
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from typing import Callable

from members import LACONIC, NETWORK, inside

STEP_SECONDS = 0.25
SETTLE_SECONDS, MEASURE_SECONDS, START_SECONDS = 45, 15, 300
AWAY_SECONDS, RETURNED_SECONDS = 30, 30
PROGRESS_SECONDS = 5
SHAPE = 1000, 2500
MOVED_EVERY = 8


def worker(layers: int, moments: bool, folder: Path) -> None:
    """Writes the time of each step."""
    import laconic
    import torch

    torch.manual_seed(1)
    model = torch.nn.ParameterList(torch.nn.Parameter(torch.randn(SHAPE).mul_(0.02)) for _ in range(layers))
    optimizer = torch.optim.AdamW(model.parameters(), 0)  # Without gradients its step does nothing.
    with laconic.sync(model, optimizer) as run, torch.no_grad(), open(folder / f"steps-{run.rank}", "a", buffering=1) as steps:
        noise = torch.randn(SHAPE[0] + 100, SHAPE[1]) * 1e-3
        for p in model if moments and not optimizer.state else ():
            optimizer.state[p] = {"step": torch.ones(()), "exp_avg": torch.ones_like(p), "exp_avg_sq": torch.ones_like(p)}
        for step in run.steps(10**6):
            began = time.monotonic()
            for k in range(step % MOVED_EVERY, layers, MOVED_EVERY):
                model[k].sub_(noise[(7 * k + 13 * step) % 100 :][: SHAPE[0]])
            time.sleep(max(0, began + STEP_SECONDS - time.monotonic()))
            optimizer.step()
            print(time.monotonic(), file=steps)


def output(*command: str) -> str:
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def resident(host: int) -> int:
    """The bytes of all processes of a host. A page that several processes map counts once."""
    total = 0
    for pid in output("ip", "netns", "pids", f"laconic-{host}").split():
        with suppress(OSError, IndexError):  # It has just ended.
            total += 1024 * int(Path(f"/proc/{pid}/smaps_rollup").read_text().split("Pss:")[1].split()[0])
    return total


def step_times(folder: Path, worker: int) -> list[float]:
    return [float(line) for line in (folder / f"steps-{worker}").read_text().split()]


def counters(folder: Path) -> tuple[float, int, int]:
    """The time, and the steps and sent bytes of host 1."""
    sent = int(output(*inside(1), "cat", "/sys/class/net/eth0/statistics/tx_bytes"))
    return time.monotonic(), len(step_times(folder, 1)), sent


def measure(rate: str, folder: Path) -> str:
    subprocess.run([NETWORK, "limit", rate, "50ms"], check=True)
    time.sleep(SETTLE_SECONDS)
    before = counters(folder)
    time.sleep(MEASURE_SECONDS)
    seconds, steps, sent = (after - first for first, after in zip(before, counters(folder)))
    choice = (folder / "run" / "experiment.conf").read_text().partition("# Laconic has chosen ")[2].partition("\n")[0]
    with (folder / "run" / "progress.csv").open() as file:
        turns = [float(row["turn_steps"]) for row in csv.DictReader(file) if row["worker"] == "1" and row["turn_steps"]]
    turn = statistics.harmonic_mean(turns[-MEASURE_SECONDS // PROGRESS_SECONDS :])
    return f"{rate}: a turn of {turn:.0f} steps, trains {steps * STEP_SECONDS / seconds:.0%}, sends {sent * 8e-6 / seconds:.1f} Mbit/s; {choice or 'no choice yet'}"


def kill_and_return(host: int, start: Callable[[int], None], folder: Path) -> str:
    for pid in output("ip", "netns", "pids", f"laconic-{host}").split():
        os.kill(int(pid), signal.SIGKILL)
    time.sleep(AWAY_SECONDS)
    began = time.monotonic()
    start(host)
    while step_times(folder, host)[-1] < began:
        if time.monotonic() > began + START_SECONDS:
            sys.exit("the worker has not returned")
        time.sleep(1)
    back = min(at for at in step_times(folder, host) if at > began)
    time.sleep(RETURNED_SECONDS)
    others = [[*step_times(folder, worker), time.monotonic()] for worker in range(host)]
    pauses = [[later - at - STEP_SECONDS for at, later in zip(times, times[1:]) if later > began] for times in others]
    return (
        f"host {host} steps again {back - began:.0f} s after its command; the others stood still for at most {max(map(max, pauses)):.1f} s,"
        f" and trained {min(map(len, pauses)) * STEP_SECONDS / (time.monotonic() - began):.0%} of that time"
    )


def token(folder: Path) -> str:
    """Waits until the first host has printed it."""
    deadline = time.monotonic() + START_SECONDS
    while not (found := re.search(r"--token (\S+) ", (folder / "printed-0").read_text())):
        if time.monotonic() > deadline:
            sys.exit("the first host has printed no token")
        time.sleep(0.1)
    return found[1]


def train(hosts: int, layers: int, args: argparse.Namespace, folder: Path) -> None:
    for name in "busy.py", "members.py":
        shutil.copy(Path(__file__).with_name(name), folder)
    parameters = layers * SHAPE[0] * SHAPE[1]
    script = ["busy.py", "worker", str(layers), str(int(args.moments)), str(folder)]
    servers = hosts if args.server else 1
    heap = f"-Xmx{500 + (16 + (1 + args.kill) * 32 // servers) * parameters // 10**6}m"  # Members on one machine do not know of each other.
    environment = {"JDK_JAVA_OPTIONS": heap, **os.environ, "OMP_NUM_THREADS": "1", "LACONIC_PYTHON": sys.executable}
    members: list[subprocess.Popen[bytes]] = []

    def start(host: int) -> None:
        first = ["10.99.0.10:2551", "--members", str(hosts), "--out", "run"]
        options = ["--plaintext", "--server", *first] if args.server else ["--token", token(folder)] if host else ["--invite", *first]
        variables = {**environment, "LACONIC_STATE": str(folder / f"state-{host}")}
        with (folder / f"printed-{host}").open("a") as printed:
            members.append(subprocess.Popen([*inside(host), LACONIC, "join", *options, *script], cwd=folder, env=variables, stdout=printed))

    try:
        for host in range(hosts):
            start(host)
        deadline = time.monotonic() + START_SECONDS
        while not (folder / "steps-1").exists():
            if time.monotonic() > deadline or members[0].poll() is not None:
                sys.exit("the run has not begun")
            time.sleep(0.1)
        for rate in args.rates:
            print(measure(rate, folder), flush=True)
        for host in 0, 1:
            print(f"host {host} has {resident(host) / parameters - 4:.1f} bytes a parameter beside the script's model")
        if args.kill:
            print(kill_and_return(hosts - 1, start, folder))
    finally:
        for member in members:
            member.kill()
            member.wait()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rates", nargs="*", default=["100mbit"], help="of all links, one after the other (default: 100mbit)")
    parser.add_argument("--millions", type=float, default=125, help="of parameters (default: 125)")
    parser.add_argument("--hosts", type=int, default=2, choices=range(2, 9), help="(default: 2)")
    parser.add_argument("--server", action="store_true", help="joins the hosts by address, not by token; each then serves a slice")
    parser.add_argument("--kill", action="store_true", help="kills the last host at the end, and lets it return")
    parser.add_argument("--moments", action="store_true", help="gives the optimizer Adam's moments, which a returning worker must copy")
    args = parser.parse_args()
    subprocess.run([LACONIC, "--version"], check=True)  # compiles if needed, which the hosts cannot
    subprocess.run([NETWORK, "up", str(args.hosts - 1)], check=True)
    try:
        subprocess.run([NETWORK, "limit", args.rates[0], "50ms"], check=True)
        with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name:
            train(args.hosts, max(1, round(args.millions * 1e6 / (SHAPE[0] * SHAPE[1]))), args, Path(name))
    finally:
        subprocess.run([NETWORK, "down"], check=True)


if __name__ == "__main__":
    if sys.argv[1:2] == ["worker"]:
        worker(int(sys.argv[2]), sys.argv[3] == "1", Path(sys.argv[4]))
    else:
        main()
