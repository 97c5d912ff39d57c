"""usage: watched.py SCRIPT [ARGUMENT...]

Runs a script in its place, and tells the job each round as a step. So main.py sees when the exchange stands still.
"""

from __future__ import annotations

import runpy
import sys
import threading
import time

from laconic._loop import loop
from rig import witness

POLL_SECONDS = 0.05


def watch() -> None:
    told = 0
    while True:
        if loop.current and loop.current.connection.round != told:
            told = loop.current.connection.round
            witness.step(told)
        time.sleep(POLL_SECONDS)


threading.Thread(target=watch, daemon=True).start()
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name="__main__")
