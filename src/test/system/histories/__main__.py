"""Checks the histories of some seeds, after `mvn package`:

PYTHONPATH=src/test/system:src/test/python:src/main/python python3 -m histories 0 2000
"""

from __future__ import annotations

import argparse
import sys
import tempfile
import time
from contextlib import nullcontext
from pathlib import Path

from histories import standins
from histories.by_token import ByToken
from histories.promises import Violation
from histories.user import COMMANDS, User


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("start", type=int, help="the first seed")
    parser.add_argument("stop", type=int, help="the seed after the last one")
    parser.add_argument(
        "--by-token", action="store_true", help="types the real commands, which takes minutes for a seed"
    )
    parser.add_argument("--commands", type=int, default=COMMANDS, help="of a history")
    parser.add_argument("--first", action="store_true", help="ends at the first violation")
    parser.add_argument("--show", action="store_true", help="also prints the histories without a violation")
    given = parser.parse_args()
    seeds, violations, began = 0, 0, time.monotonic()
    with nullcontext(ByToken) if given.by_token else standins.started() as machines:
        for seed in range(given.start, given.stop):
            seeds += 1
            with tempfile.TemporaryDirectory() as folder:
                user = User(seed, machines(Path(folder)))
                try:
                    user.act(given.commands)
                    if given.show:
                        print(f"seed {seed}", *user.history, sep="\n  ", flush=True)
                except Violation as violation:
                    print(violation, flush=True)
                    violations += 1
            if violations and given.first:
                break
    print(f"{seeds} seeds, {violations} violations, {time.monotonic() - began:.0f} s")
    return min(1, violations)


sys.exit(main())
