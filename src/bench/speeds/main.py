"""Measures what machines of unequal speed add with `pace="own"`: the run's time against the work divided by the sum of
the speeds.

It needs Linux and root. The steps are padded, so that two cores can play four machines.
"""

from __future__ import annotations

import argparse
import tempfile
from pathlib import Path

from rig.job import Job, again
from rig.paths import SCRIPTS

EPOCHS, BATCHES, SECONDS = 5, 600, 0.1


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("speeds", type=float, nargs="+", help=f"of each machine; at speed 1 a step takes {SECONDS} s")
    parser.add_argument("--swap", action="store_true", help="the first and the last machine swap their speeds halfway")
    options = parser.parse_args()
    speeds, files = options.speeds, [SCRIPTS / "own_loop.py", SCRIPTS / "task.py"]
    with tempfile.TemporaryDirectory() as folder, Job(Path(folder), len(speeds), files, [str(EPOCHS), "own"]) as job:
        for machine, speed in zip(job.machines, speeds):
            machine.pad(SECONDS / speed)
        job.inject([again(*range(len(speeds)))])
        job.wait("half of the steps", lambda: 2 * sum(len(each.steps()) for each in job.machines) >= EPOCHS * BATCHES)
        if options.swap:
            job.machines[0].pad(SECONDS / speeds[-1])
            job.machines[-1].pad(SECONDS / speeds[0])
        job.await_end(job.machines)
        result, ideal = job.finish(), EPOCHS * BATCHES * SECONDS / sum(speeds)
        print(*job.first.printed().splitlines()[-6:], result, sep="\n")
        print(f"{result.seconds / ideal:.3f} times the work divided by the sum of the speeds, which is {ideal:.0f} s")


if __name__ == "__main__":
    main()
