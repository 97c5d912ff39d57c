"""The part `large`: the largest GPT that this computer holds twice trains, loses a machine, and gets it back."""

from __future__ import annotations

import math
import os
import shutil
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

import torch

from gpu_jobs import corpus, results, sizes
from gpu_jobs.jobs import Job
from gpu_jobs.part import Part
from gpu_jobs.scripts import record
from gpu_jobs.table import Table, require
from gpu_jobs.watch import Watch

ROWS = ["killed-machine"]
COLUMNS = [
    "billions",
    "first loss",
    "loss",
    "before s",
    "return s",
    "after s",
    "GPU GB",
    "host GB",
    "JVM GB",
    "disk GB",
]

GPT = sizes.Size(width=3072, layers=0, rows=4, length=1024, rate=3e-4)
LEAST_PARAMETERS = 1 << 31
LOSS_SHARE = 0.9
"""The held-out loss must fall to this share of the first one."""

USABLE = 0.9
"""The share of each free space that the job may fill."""

GPU_BYTES, GPU_FIXED = 2 * 14, 2 * 12e9
"""Of both machines, for each parameter and besides. Weights, gradients, moments and rounding errors take 10 bytes."""

HOST_BYTES, HOST_FIXED = 24, 2 * 6e9
DISK_BYTES, STATE_BYTES, WINDOW_BYTES = 20, 2 * 16, 4
"""The disk has the initial model, old answers and the result. The state adds two checkpoints and two saves."""

WINDOWS = "/dev/shm"
MEMORY_LIMITS = "/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"


class Training(NamedTuple):
    """The steps are padded, so that they outlast the job. The job then ends the loops."""

    steps: int
    step_seconds: float
    seconds: float  # before the kill, and again after the return


LARGE, TINY = Training(2000, 0.5, 25), Training(4000, 0.05, 6)


class Room(NamedTuple):
    """Free bytes."""

    gpu: float
    host: float
    disk: float
    windows: float

    def __str__(self) -> str:
        gpu, host, disk, windows = (f"{each / 1e9:.0f} GB" for each in self)
        return f"the GPU has {gpu}, the main memory {host}, the disk {disk}, and {WINDOWS} {windows}"

    def parameters(self, keeps_state: bool) -> float:
        """The most that two machines can train."""
        in_memory = min((USABLE * self.gpu - GPU_FIXED) / GPU_BYTES, (USABLE * self.host - HOST_FIXED) / HOST_BYTES)
        disk_bytes = DISK_BYTES + STATE_BYTES * keeps_state
        most = min(in_memory, USABLE * self.disk / disk_bytes)
        if 2 * WINDOW_BYTES * most <= self.windows:
            return most
        return min(in_memory, USABLE * self.disk / (disk_bytes + WINDOW_BYTES))


def _room(folder: Path) -> Room:
    host = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES")
    for file in MEMORY_LIMITS:
        with suppress(OSError, ValueError):
            host = min(host, int(Path(file).read_text()))
    gpu = torch.cuda.get_device_properties(0).total_memory if record.DEVICE == "cuda" else 0
    return Room(gpu, host, shutil.disk_usage(folder).free, shutil.disk_usage(WINDOWS).free)


def gpt_within(parameters: float) -> sizes.Size:
    embeddings = (corpus.WORDS + GPT.length) * GPT.width
    return GPT._replace(layers=max(1, int((parameters - embeddings) / (12 * GPT.width**2))))


def _choose(part: Part) -> tuple[sizes.Size, bool]:
    """The model, and whether the machines store their state. They do if that leaves room for a large enough model."""
    room = _room(part.folder)
    part.say(str(room))
    if part.is_tiny:
        return sizes.TINY, False
    least = part.billions * 1e9 if part.billions else LEAST_PARAMETERS + 12 * GPT.width**2
    keeps_state = room.parameters(keeps_state=True) >= least
    most = room.parameters(keeps_state)
    part.say(f"that is room for {max(0, most) / 1e9:.2f} billion parameters")
    require(part.billions or most >= least, "that is too little; --billions names a size all the same")
    return gpt_within(least if part.billions else most), keeps_state


def _train(job: Job, seconds: float) -> None:
    until = time.monotonic() + seconds
    job.wait("the training's end", lambda: time.monotonic() > until)


def _check(job: Job, cells: dict[str, str]) -> None:
    first, second = job.result(0), job.result(1)
    cells["billions"], cells["GPU GB"] = f"{first.parameters / 1e9:.2f}", f"{first.gpu_bytes / 1e9:.1f}"
    cells["first loss"], cells["loss"] = f"{first.first_loss:.3f}", f"{first.loss:.3f}"
    results.require_equal([first, second], job.folders)
    require(first.loss < LOSS_SHARE * first.first_loss, "the loss has hardly fallen")


def _run_job(job: Job, watch: Watch, training: Training, cells: dict[str, str]) -> None:
    with watch.phase("the start"):
        job.start_by_token()
        job.await_steps()
    cells["before s"] = f"{watch.seconds['the start']:.0f}"
    with watch.phase("the training"):
        _train(job, training.seconds)
    with watch.phase("the return"):
        job.commands[1].kill()
        job.join(1)
        job.await_steps()
    cells["return s"] = f"{watch.seconds['the return']:.0f}"
    with watch.phase("the further training"):
        _train(job, training.seconds)
    with watch.phase("the end"):
        for folder in job.folders:
            (folder / record.ENOUGH).touch()
        job.await_end()
    cells["after s"] = f"{time.monotonic() - max(job.steps(0)[-1], job.steps(1)[-1]):.0f}"
    with watch.phase("the check"):
        _check(job, cells)


def run(part: Part, rows: list[str]) -> Table:
    table, training = Table(part, rows, COLUMNS), TINY if part.is_tiny else LARGE
    with table.row(rows[0]) as cells:
        size, keeps_state = _choose(part)
        state = "with checkpoints" if keeps_state else "without checkpoints and saved states"
        part.say(f"the GPT has {size.layers} layers of width {size.width}, and trains in bfloat16, {state}")
        script = ["loop.py", *corpus.make(part, megabytes=10), *size.options(), "--precision=bfloat16"]
        script += [f"--steps={training.steps}", f"--step-seconds={training.step_seconds}"]
        with Job(part, rows[0], 2, script, math.inf, keeps_state) as job:
            watch = Watch(part, job)
            try:
                _run_job(job, watch, training, cells)
            finally:
                cells.update(watch.peaks.cells())
    return table
