"""Measures for how long the loss of the leader stops a script's exchange. It needs Linux, root and nft.

Three machines may lead, and the others are behind routers. A pause is the longest time between two rounds of any
survivor, among those from a fault until `--every` seconds later. With --compare, a run's figure is the mean of its
pauses.
"""

from __future__ import annotations

import argparse
import shlex
import signal
import statistics
import sys
import time
from pathlib import Path

from rig import pairs
from rig.elected import ElectedJob, hand_over, lose_leader
from rig.job import Job, Machine, again, steps
from rig.paths import LACONIC

STEP_SECONDS = 0.1
SPARE_SECONDS = 10
"""The default script has steps for this long beyond the last measured time."""


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser("takeover", description=__doc__)
    parser.add_argument("--machines", type=int, default=5)
    parser.add_argument("--idle", type=int, default=0, help="so many of the first machines train nothing")
    parser.add_argument("--mbit", type=float, default=2, help="the rate of each link")
    parser.add_argument("--losses", type=pairs.count, default=1, help="so many leaders lose their power and their disk")
    parser.add_argument("--sigterm", action="store_true", help="the leaders hand over instead")
    parser.add_argument("--every", type=float, default=40, help="the seconds of training before each fault")
    parser.add_argument("--options", default="", help="for laconic join")
    parser.add_argument("--compare", nargs=2, type=pairs.launcher_of, metavar=("OLD", "NEW"), help="two checkouts")
    parser.add_argument("--pairs", type=pairs.count, default=3, help="of runs, with --compare (default: 3)")
    parser.add_argument("folder", type=Path, help="a new folder for the machines")
    parser.add_argument("script", type=Path, nargs="?", help="its modules must be on PYTHONPATH (default: loop.py)")
    parser.add_argument("words", nargs=argparse.REMAINDER)
    given = parser.parse_args()
    if given.folder.exists() and (not given.folder.is_dir() or any(given.folder.iterdir())):
        parser.error(f"{given.folder} is no empty folder; give a new one")
    if not given.script:
        seconds = given.every * (given.losses + 1) + SPARE_SECONDS
        total = round((given.machines - given.idle) * seconds / STEP_SECONDS)
        given.script, given.words = Path(__file__).with_name("loop.py"), [str(total), str(STEP_SECONDS)]
    return given


def pause(machines: list[Machine], since: float, until: float) -> float:
    gaps = [pair for machine in machines for pair in zip(machine.steps(), machine.steps()[1:])]
    return max(after.time - before.time for before, after in gaps if after.time > since and before.time < until)


def measure(given: argparse.Namespace, launcher: str, folder: Path) -> list[float]:
    """The pause after each fault."""
    files = [Path(__file__).with_name("watched.py"), given.script]
    words, options = [given.script.name, *given.words], shlex.split(given.options)
    faults = []
    with ElectedJob(
        folder, given.machines, files, words, padding=0, options=options, idle=range(given.idle), launcher=launcher
    ) as job:
        job.inject([again(*range(given.machines))])
        for _ in range(given.losses):
            job.inject([steps(3)])
            time.sleep(given.every)
            faults.append(time.monotonic())
            job.inject([hand_over if given.sigterm else lose_leader])
        result = job.finish()
    survivors = [each for each, code in zip(job.machines, result.exit_codes) if code == 0 and each.trains]
    if not given.compare or not survivors:
        print(*job.first.printed().splitlines()[-20:], sep="\n")
    print("exit codes:", result.exit_codes)
    if not survivors:
        sys.exit(f"takeover: no machine has finished the run; the logs are in {folder}")
    print("processes of each surviving script:", [len({step.process for step in each.steps()}) for each in survivors])
    pauses = [pause(survivors, since, since + given.every) for since in faults]
    print("pauses:", [f"{each:.1f} s" for each in pauses])
    return pauses


def main() -> None:
    given = arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the hosts are removed
    Job.bits_a_second = round(given.mbit * 1e6)
    for launcher in given.compare or [LACONIC]:
        pairs.prepare(launcher)
    if not given.compare:
        measure(given, LACONIC, given.folder)
        return

    def figures(launcher: str, name: str) -> pairs.Figures:
        return {"pause_s": statistics.mean(measure(given, launcher, given.folder / name))}

    old, new = given.compare
    pairs.compare(old, new, given.pairs, figures)


if __name__ == "__main__":
    main()
