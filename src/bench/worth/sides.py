"""Trains the task once, on one of the benchmark's sides."""

from __future__ import annotations

import shutil
import time
from collections.abc import Sequence
from pathlib import Path

from letters.model import BATCH, Trainer
from letters.terms import STEP_SECONDS
from rig import switch
from rig.job import Job, JobFailed, again

from worth.curves import Point

RATE = 0.5
"""The script's learning rate, as a multiple of the race's. That one is too high for one machine."""


def in_one_process(text: Path, seed: int, steps: int, rate: int, speeds: Sequence[float]) -> Point:
    """One machine, or all-reduce on a link that costs no time.

    Each machine adds rows to the batch in proportion to its speed.
    """
    trainer = Trainer(text, seed, steps, rank=0, batch=round(BATCH * sum(speeds)), rate_factor=RATE * rate)
    for step in range(steps):
        trainer.seek(step)
        trainer.backward(trainer.loss())
        trainer.update()
    return Point(steps * STEP_SECONDS, trainer.test_loss())


def by_token(
    text: Path, seed: int, steps: int, speeds: Sequence[float], mbit: float, options: Sequence[str], folder: Path
) -> tuple[Point, list[int]]:
    """The clock runs from the first step until all machines have the final model.

    Also returns the bytes that each machine has sent.
    """
    shutil.rmtree(folder, ignore_errors=True)
    words = [str(text.resolve()), str(seed), str(round(steps * sum(speeds))), str(RATE)]
    with Job(folder, len(speeds), [Path(__file__).with_name("train.py")], words, options=options) as job:
        switch.limit(len(speeds), round(1e6 * mbit))
        for machine, speed in zip(job.machines, speeds):
            machine.pad(STEP_SECONDS / speed)
        job.inject([again(*range(len(speeds)))])
        job.await_end(job.machines)
        result = job.finish()
        sent = switch.lift_limit(len(speeds))
    if any(result.exit_codes) or len(set(result.models)) != 1 or result.loss is None:
        raise JobFailed(f"{result}; see the logs in {folder}")
    began = (
        min(step.time for machine in job.machines for step in machine.steps())
        - STEP_SECONDS
        + time.time()
        - time.monotonic()
    )
    return Point(max((machine.folder / "ended").stat().st_mtime for machine in job.machines) - began, result.loss), sent
