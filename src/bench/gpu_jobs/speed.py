"""The part `speed`: what Laconic costs one GPU.

Two workers on one GPU would hide each other's pauses. So the first machine trains, and the second is light: it has the
whole model, takes tiny batches, and mostly sleeps. The rows "alone" have the same pair of scripts without Laconic.
"""

from __future__ import annotations

import re
import shutil
import time
from contextlib import suppress
from pathlib import Path
from statistics import fmean, median
from typing import NamedTuple

from gpu_jobs import corpus, sizes
from gpu_jobs.jobs import Job, limited_links
from gpu_jobs.part import Part
from gpu_jobs.scripts import record
from gpu_jobs.table import Table, require

WARM_UP_STEPS = 5
ALONE_SECONDS = 6
SAMPLE_SECONDS = 0.5


class Model(NamedTuple):
    size: sizes.Size
    step_seconds: float  # of the first machine: 0, or what stands for a GPU's work
    light_seconds: float  # the second machine's step
    training_seconds: float
    job_seconds: float  # the limit


MODELS = {"124M": Model(sizes.GPT_124M, 0, 0.1, 30, 120), "1B": Model(sizes.GPT_1B, 0, 0.25, 50, 220)}
TINY = Model(sizes.TINY, 0.05, 0.1, 15, 120)
MBITS = {"100Mbit": 100, "1Gbit": 1000}
ROWS = [f"{model}-{link}" for model in MODELS for link in MBITS]
COLUMNS = ["tokens/s", "of alone", "sync interval", "link's use", "GPU GB", "host GB", "disk GB", "before s", "after s"]


class Peaks:
    """Samples each machine's resident memory, and what all machines have put on the disk."""

    def __init__(self, job: Job) -> None:
        self._job, self._sampled = job, 0.0
        self._used_before = shutil.disk_usage(job.folder).used
        self.memory, self.disk = [0] * len(job.folders), 0

    def sample(self) -> None:
        if time.monotonic() < self._sampled + SAMPLE_SECONDS:
            return
        self._sampled = time.monotonic()
        self.disk = max(self.disk, shutil.disk_usage(self._job.folder).used - self._used_before)
        for number, command in self._job.commands.items():
            self.memory[number] = max(self.memory[number], sum(map(_own_bytes, command.family())))


def _own_bytes(pid: int) -> int:
    """A process's resident memory, without the files that it has mapped."""
    with suppress(OSError):
        status = Path(f"/proc/{pid}/status").read_text()
        return 1024 * sum(map(int, re.findall(r"Rss(?:Anon|Shmem):\s+(\d+)", status)))
    return 0


def _step_seconds(times: list[float]) -> float:
    require(len(times) > WARM_UP_STEPS + 1, "the first machine has taken too few steps")
    return (times[-1] - times[WARM_UP_STEPS]) / (len(times) - WARM_UP_STEPS - 1)


class Speed:
    """The rows of one model."""

    def __init__(self, part: Part, model: Model, options: list[str]) -> None:
        self._part, self._model = part, model
        paddings = f"--step-seconds={model.step_seconds}", f"--light-seconds={model.light_seconds}"
        self._script = ["loop.py", *options, *model.size.options(), *paddings, "--no-loss"]
        self._alone_seconds: float | None = None

    def _job(self, name: str, steps: int) -> Job:
        job = Job(self._part, name, 2, [*self._script, f"--steps={steps}"], self._model.job_seconds)
        (job.folders[1] / record.LIGHT).touch()
        return job

    def alone(self, name: str, cells: dict[str, str]) -> None:
        with self._job(name, steps=100_000) as job:
            peaks, began = Peaks(job), time.monotonic()
            job.on_poll = peaks.sample
            job.start_alone()
            job.wait("the first steps", lambda: min(len(job.steps(0)), len(job.steps(1))) > WARM_UP_STEPS)
            both_step = time.monotonic()
            job.wait("the measurement's end", lambda: time.monotonic() > both_step + ALONE_SECONDS)
            for folder in job.folders:
                (folder / record.ENOUGH).touch()
            job.await_end()
            self._alone_seconds = _step_seconds([each for each in job.steps(0) if each > both_step])
            self._show_training(job, cells, peaks, began, self._alone_seconds)
            _show_end(job, cells)

    def by_token(self, name: str, cells: dict[str, str], mbit: int) -> None:
        require(self._alone_seconds, "the script alone has failed")
        assert self._alone_seconds
        steps = round(self._model.training_seconds * (1 / self._alone_seconds + 1 / self._model.light_seconds))
        with self._job(name, steps) as job:
            peaks, began = Peaks(job), time.monotonic()
            job.on_poll = peaks.sample
            job.start_by_token(limited_links(range(1, 2), mbit))
            try:
                job.await_end()
                _show_end(job, cells)
            finally:  # A job that fails at its end has these figures, too.
                if len(job.steps(0)) > WARM_UP_STEPS + 1:
                    seconds = _step_seconds(job.steps(0))
                    cells["of alone"] = f"{self._alone_seconds / seconds:.1%}"
                    self._show_training(job, cells, peaks, began, seconds)
                    _show_exchange(job, cells, mbit, seconds)

    def _show_training(self, job: Job, cells: dict[str, str], peaks: Peaks, began: float, step_seconds: float) -> None:
        cells["tokens/s"] = f"{self._model.size.rows * self._model.size.length / step_seconds:.0f}"
        cells["host GB"] = " + ".join(f"{each / 1e9:.1f}" for each in peaks.memory)
        cells["disk GB"] = f"{peaks.disk / 1e9:.1f}"
        cells["before s"] = f"{job.steps(0)[0] - began:.0f}"


def _show_end(job: Job, cells: dict[str, str]) -> None:
    cells["after s"] = f"{time.monotonic() - max(*job.steps(0), *job.steps(1)):.0f}"
    cells["GPU GB"] = f"{job.result(0).gpu_bytes / 1e9:.1f}"


def _show_exchange(job: Job, cells: dict[str, str], mbit: int, step_seconds: float) -> None:
    """The link's use is that of the second machine's uplink."""
    first, second = job.progress(0), job.progress(1)
    if first and second:
        steps = median(float(row["turn_steps"]) for row in first)
        cells["sync interval"] = f"{steps:.0f} steps, {steps * step_seconds:.1f} s"
        windows = [float(row["window_s"]) for row in second]
        cells["link's use"] = f"{fmean([float(row['sent_mbit_per_s']) for row in second], windows) / mbit:.0%}"


def run(part: Part, rows: list[str]) -> Table:
    links = {model: [link for link in MBITS if f"{model}-{link}" in rows] for model in MODELS}
    names = [f"{model}-{side}" for model in MODELS if links[model] for side in ("alone", *links[model])]
    table, options = Table(part, names, COLUMNS), corpus.make(part, megabytes=10)
    speeds = {name: Speed(part, TINY if part.is_tiny else model, options) for name, model in MODELS.items()}
    for name in names:
        model, side = name.split("-")
        with table.row(name) as cells:
            if side == "alone":
                speeds[model].alone(name, cells)
            else:
                speeds[model].by_token(name, cells, MBITS[side])
    return table
