"""Trains the task once, on one of the benchmark's sides."""

from __future__ import annotations

import shutil
import time
from collections.abc import Sequence
from pathlib import Path
from statistics import fmean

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


def _ticks() -> tuple[int, int]:
    """The idle time and the whole time of this computer's cores."""
    ticks = [int(each) for each in Path("/proc/stat").read_text().split()[1:9]]
    return ticks[3] + ticks[4], sum(ticks)


def _await_training(job: Job, paddings: Sequence[float]) -> None:
    """Waits for the training's end, and prints whether the cores have sufficed."""
    job.wait("the first step", lambda: any(machine.steps() for machine in job.machines))
    before = _ticks()
    job.wait("the training's end", lambda: any((machine.folder / "ended").exists() for machine in job.machines))
    idle, whole = (after - first for first, after in zip(before, _ticks()))
    lengths = [
        (later.time - step.time) / padding
        for machine, padding in zip(job.machines, paddings)
        for step, later in zip(machine.steps(), machine.steps()[1:])
    ]
    if whole and lengths:
        print(f"the cores were {1 - idle / whole:.0%} busy; the steps overran by {fmean(lengths) - 1:.1%}", flush=True)


def by_token(
    text: Path,
    seed: int,
    steps: int,
    speeds: Sequence[float],
    mbit: float,
    options: Sequence[str],
    folder: Path,
    step_seconds: float = STEP_SECONDS,
) -> tuple[Point, list[int]]:
    """The clock runs from the first step until all machines have the final model.

    Also returns the bytes that each machine has sent.
    """
    shutil.rmtree(folder, ignore_errors=True)
    words = [str(text.resolve()), str(seed), str(round(steps * sum(speeds))), str(RATE)]
    with Job(folder, len(speeds), [Path(__file__).with_name("train.py")], words, options=options) as job:
        switch.limit(len(speeds), round(1e6 * mbit))
        paddings = [step_seconds / speed for speed in speeds]
        for machine, padding in zip(job.machines, paddings):
            machine.pad(padding)
        job.inject([again(*range(len(speeds)))])
        _await_training(job, paddings)
        job.await_end(job.machines)
        result = job.finish()
        sent = switch.lift_limit(len(speeds))
    if any(result.exit_codes) or len(set(result.models)) != 1 or result.loss is None:
        raise JobFailed(f"{result}; see the logs in {folder}")
    began = (
        min(step.time for machine in job.machines for step in machine.steps())
        - step_seconds
        + time.time()
        - time.monotonic()
    )
    return Point(max((machine.folder / "ended").stat().st_mtime for machine in job.machines) - began, result.loss), sent
