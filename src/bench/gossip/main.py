"""Trains the benchmark worth's task on a ring and with a server, and prints each side's loss and busiest link."""

from __future__ import annotations

import argparse
import signal
import sys
from pathlib import Path

from rig.job import PORT, JobFailed
from worth import sides

MACHINES, STEPS, MBIT, SEED = 4, 700, 2, 1
OPEN_PORT = "--listen", str(PORT)
SIDES = {
    "a server, four open ports": OPEN_PORT,
    "a ring, four open ports": (*OPEN_PORT, "--gossip", "ring"),
}


def main() -> None:
    parser = argparse.ArgumentParser(prog="gossip", description=__doc__)
    parser.add_argument("text", type=Path, metavar="TEXT", help="as for the benchmark worth")
    parser.add_argument("out", type=Path, metavar="OUT", help="a folder")
    options = parser.parse_args()
    if not options.text.is_file():
        parser.error(f"{options.text} is not a file")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the hosts are removed
    print(
        "| side | test loss | seconds | the busiest link sends | the quietest link sends |\n|---|---|---|---|---|",
        flush=True,
    )
    for number, (name, words) in enumerate(SIDES.items()):
        end, sent = sides.by_token(options.text, SEED, STEPS, MACHINES * [1.0], MBIT, words, options.out / str(number))
        print(
            f"| {name} | {end.loss:.3f} | {end.seconds:.0f} | {max(sent) / 1e6:.0f} MB | {min(sent) / 1e6:.0f} MB |",
            flush=True,
        )


if __name__ == "__main__":
    try:
        main()
    except JobFailed as failure:
        sys.exit(f"gossip: {failure}")
