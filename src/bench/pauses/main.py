"""Compares the script's pause of two checkouts, in pairs of runs of the benchmark busy on two hosts at 100 Mbit/s.

The checkout that runs first alternates. Each run is measured over its whole rounds from 35 to 75 s after the first
step. The pause is the time in a turn that the loop counts for copying, merging and screening. The share of training is
that of the steps' 0.25 s, so it also shows every other delay. These figures are means of both hosts.
The last two figures are the peak resident memory of each host's JVM, from its start to the end of the run.

It needs root, PyTorch, an idle machine, and 12 GB of memory at the default size.
"""

from __future__ import annotations

import argparse
import json
import shutil
import statistics
import sys
import time
from pathlib import Path
from typing import NamedTuple

from busy import main as busy
from rig import pairs

FROM_SECONDS, TO_SECONDS = 35, 75
LOGS = "rounds-*", "steps-*", "printed-*", "run/*.csv", "run/*.txt", "state-*/logs/*"


class Figures(NamedTuple):
    pause_s: float
    turn_s: float
    training: float
    mbit_per_s: float
    fragments: float


def of_host(file: Path, began: float) -> Figures:
    told = [json.loads(line) for line in file.read_text().split("\n")[:-1]]
    measured = [each for each in told if FROM_SECONDS <= each["time"] - began <= TO_SECONDS]
    turns, steps, copied = (sum(each[key] for each in measured[1:]) for key in ("turns", "steps", "copied"))
    if not turns:
        sys.exit(f"the run has had no whole round in {TO_SECONDS - FROM_SECONDS} s")
    seconds, sent = (measured[-1][key] - measured[0][key] for key in ("time", "sent"))
    training = steps * busy.STEP_SECONDS / seconds
    return Figures(copied / turns, seconds / turns, training, sent * 8e-6 / seconds, (len(measured) - 1) / turns)


def measure(launcher: str, run: argparse.Namespace, out: Path | None) -> pairs.Figures:
    with busy.network(run.hosts, run.rates[0]) as folder:
        with busy.running(launcher, run, folder):
            busy.wait("the first step", lambda: busy.step_times(folder, 1))
            time.sleep(TO_SECONDS)
            peaks = {f"jvm_{host}_mb": busy.jvm_peak(host) / 1e6 for host in range(run.hosts)}
        if out:
            out.mkdir(parents=True, exist_ok=True)
            for file in [each for pattern in LOGS for each in folder.glob(pattern)]:
                shutil.copy(file, out)
        began = busy.step_times(folder, 1)[0]
        hosts = [of_host(folder / f"rounds-{host}", began) for host in range(run.hosts)]
    for host, figures in enumerate(hosts):
        pairs.show(f"  host {host}", figures._asdict())
    return {**Figures(*map(statistics.mean, zip(*hosts)))._asdict(), **peaks}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=pairs.launcher_of, help="a checkout")
    parser.add_argument("new", type=pairs.launcher_of, help="another one")
    parser.add_argument("--pairs", type=pairs.count, default=5, help="(default: 5)")
    parser.add_argument("--millions", default="300", help="of parameters (default: 300)")
    parser.add_argument("--threads", default="1", help="of PyTorch in each script (default: 1)")
    parser.add_argument("--out", type=Path, help="a folder for the logs of the runs")
    args = parser.parse_args()
    run = busy.parse(["100mbit", "--millions", args.millions, "--threads", args.threads])
    for launcher in args.old, args.new:
        pairs.prepare(launcher)
    pairs.compare(
        args.old,
        args.new,
        args.pairs,
        lambda launcher, name: measure(launcher, run, args.out and args.out / name),
    )


if __name__ == "__main__":
    main()
