"""Trains the race's model on four machines for an hour, by token, with a failure every three minutes. It needs root and
PyTorch.

The failures are drawn from kill, SIGTERM, a cut of 30 s, and a reset of all connections. Each kind hits the server's
host and another one. A host whose command has ended gets it again. With --calm nothing fails, which gives the loss to
compare with.

Host 1 is never killed, and the server gets SIGTERM only in the first half. So host 1 lives through the second half, and
a leak shows in its memory, files or disk. They are printed before each failure.
"""

from __future__ import annotations

import argparse
import random
import sys
import time
from pathlib import Path

from failures.main import finish, race_job
from letters.terms import HOSTS
from rig.job import Fault, again, cut, heal, kill, reset, sigterm, steps

KINDS = "kill", "sigterm", "cut", "reset"
CUT_SECONDS = 30
STEP_SECONDS = 1


def draw(count: int, seed: int) -> list[tuple[str, int]]:
    """The kind and the host of each failure."""
    chance = random.Random(seed)

    def victim(kind: str) -> int:
        return chance.randrange(2 if kind in ("kill", "sigterm") else 1, HOSTS)

    failures = [(kind, host) for kind in KINDS for host in (0, victim(kind))]
    failures += [(kind, victim(kind)) for kind in chance.choices(KINDS, k=count - len(failures))]
    chance.shuffle(failures)
    failures.remove(("sigterm", 0))
    failures.insert(chance.randrange(count // 3), ("sigterm", 0))
    return failures


def faults(kind: str, host: int) -> list[Fault]:
    return {
        "kill": [kill(host), again(host)],
        "sigterm": [sigterm(host), again(*range(HOSTS)) if host == 0 else again(host)],
        "cut": [cut(host), lambda _: time.sleep(CUT_SECONDS), heal(host)],
        "reset": [reset(host)],
    }[kind]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("text", type=Path, help="as for the benchmark letters")
    parser.add_argument("out", type=Path, help="a new folder for the logs and the hosts' disks")
    parser.add_argument("--calm", action="store_true", help="nothing fails")
    parser.add_argument(
        "--failures", type=int, default=20, choices=range(8, 1000), metavar="N", help="at least 8 (default: 20)"
    )
    parser.add_argument("--every", type=float, default=180, help="seconds between two failures (default: 180)")
    parser.add_argument(
        "--steps", type=int, default=14000, help="of all hosts together, of a second each (default: 14000)"
    )
    parser.add_argument("--seed", type=int, default=1, help="of the failures (default: 1)")
    args = parser.parse_args()
    with race_job(args.text, args.out, args.steps, STEP_SECONDS, "2") as job:
        job.inject([steps(1)])
        began = time.monotonic()
        for k, (kind, host) in enumerate([] if args.calm else draw(args.failures, args.seed)):
            time.sleep(max(0, began + (k + 0.2) * args.every - time.monotonic()))
            if not all(machine.is_running for machine in job.machines):
                break
            usage = " | ".join(machine.usage() for machine in job.machines)
            print(
                f"{time.monotonic() - began:4.0f} s, step {job.first.steps()[-1].number:4}: "
                f"{usage} | {kind} of host {host}",
                flush=True,
            )
            job.inject(faults(kind, host))
        result = finish(job, args.steps)
    print(result)
    sys.exit(any(result.exit_codes))


if __name__ == "__main__":
    main()
