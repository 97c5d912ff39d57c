"""Kills machines while four machines train the race's model, by token and with the automatic settings. It needs root
and PyTorch.

A machine that was killed gets the same command again at once.
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from letters.terms import HOSTS, LINKS, STEP_SECONDS
from rig import switch
from rig.job import Job, Result, again, kill, steps

LETTERS = Path(__file__).resolve().parents[1] / "letters"
VICTIMS = {"none": [], "worker": [2], "server": [0], "all": list(range(HOSTS))}


@contextmanager
def race_job(text: Path, out: Path, total: int, step_seconds: float, link: str) -> Iterator[Job]:
    """A job that has started, on links of the race. Its steps are padded to the end."""
    with Job(
        out,
        HOSTS,
        [LETTERS / "survivor.py"],
        [str(text.resolve()), str(total)],
        padding=step_seconds,
    ) as job:
        switch.limit(HOSTS, LINKS[link])
        job.inject([again(*range(HOSTS))])
        yield job


def finish(job: Job, total: int) -> Result:
    job.wait("the last step", lambda: any(step.number == total - 1 for each in job.machines for step in each.steps()))
    return job.finish()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("text", type=Path, help="as for the benchmark letters")
    parser.add_argument("out", type=Path, help="a new folder for the logs and the machines' disks")
    parser.add_argument("fault", choices=VICTIMS, help="who is killed after two fifths of the steps")
    parser.add_argument("--link", choices=LINKS, default="2", help="bits for each parameter and step (default: 2)")
    parser.add_argument("--steps", type=int, default=2400, help="of all machines together (default: 2400)")
    args = parser.parse_args()
    with race_job(args.text, args.out, args.steps, STEP_SECONDS, args.link) as job:
        job.inject([steps(2 * args.steps // 5 // HOSTS), kill(*VICTIMS[args.fault]), again(*VICTIMS[args.fault])])
        result = finish(job, args.steps)
    print(f"{args.fault}: {result}; {sum(len(each.steps()) for each in job.machines) - args.steps} steps were repeated")
    sys.exit(any(result.exit_codes))


if __name__ == "__main__":
    main()
