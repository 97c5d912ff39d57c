"""Laconic's side: the script that `laconic join` starts on each host. Its argument is the run's folder."""

import os
import sys
from pathlib import Path

import laconic

from letters.host import Host

host = Host(Path(sys.argv[1]), int(os.environ["LACONIC_RANK"]))
with laconic.sync(host.trainer.model, host.trainer.optimizer, pace="own") as run:
    host.start()
    for _ in run.steps(host.trainer.budget):
        host.step()
host.finish()
