"""Measures for how long the loss of the leader stops a script's exchange. It needs Linux, root and nft.

Three machines may lead, and the others are behind routers. A pause is the longest time between two rounds of any
survivor, among those from a fault until `--every` seconds later.
"""

from __future__ import annotations

import argparse
import shlex
import time
from pathlib import Path

from rig.elected import ElectedJob, hand_over, lose_leader
from rig.job import Job, Machine, again, steps


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--machines", type=int, default=5)
    parser.add_argument("--idle", type=int, default=0, help="so many of the first machines train nothing")
    parser.add_argument("--mbit", type=float, default=2, help="the rate of each link")
    parser.add_argument("--losses", type=int, default=1, help="so many leaders lose their power and their disk")
    parser.add_argument("--sigterm", action="store_true", help="the leaders hand over instead")
    parser.add_argument("--every", type=float, default=40, help="the seconds of training before each fault")
    parser.add_argument("--options", default="", help="for laconic join")
    parser.add_argument("folder", type=Path, help="a new folder for the machines")
    parser.add_argument("script", type=Path, help="its modules must be on PYTHONPATH")
    parser.add_argument("words", nargs=argparse.REMAINDER)
    return parser.parse_args()


def pause(machines: list[Machine], since: float, until: float) -> float:
    pairs = [pair for machine in machines for pair in zip(machine.steps(), machine.steps()[1:])]
    return max(after.time - before.time for before, after in pairs if after.time > since and before.time < until)


def main() -> None:
    given = arguments()
    Job.bits_a_second = round(given.mbit * 1e6)
    files = [Path(__file__).with_name("watched.py"), given.script]
    words, options = [given.script.name, *given.words], shlex.split(given.options)
    faults = []
    with ElectedJob(
        given.folder, given.machines, files, words, padding=0, options=options, idle=range(given.idle)
    ) as job:
        job.inject([again(*range(given.machines))])
        for _ in range(given.losses):
            job.inject([steps(3)])
            time.sleep(given.every)
            faults.append(time.monotonic())
            job.inject([hand_over if given.sigterm else lose_leader])
        result = job.finish()
    survivors = [each for each, code in zip(job.machines, result.exit_codes) if code == 0 and each.trains]
    print(*job.first.printed().splitlines()[-20:], sep="\n")
    print("exit codes:", result.exit_codes)
    print("processes of each surviving script:", [len({step.process for step in each.steps()}) for each in survivors])
    print("pauses:", [f"{pause(survivors, since, since + given.every):.1f} s" for since in faults])


if __name__ == "__main__":
    main()
