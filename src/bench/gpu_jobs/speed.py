"""The part `speed`: what Laconic costs one GPU.

Two workers on one GPU would hide each other's pauses. So the first machine trains, and the second is light: it has the
whole model, takes tiny batches, and mostly sleeps. The rows "alone" have the same pair of scripts without Laconic.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from statistics import fmean, median
from typing import NamedTuple

from gpu_jobs import corpus, sizes
from gpu_jobs.jobs import Job, limited_links
from gpu_jobs.part import Part
from gpu_jobs.scripts import record
from gpu_jobs.table import Table, require
from gpu_jobs.watch import Peaks

WARM_UP_STEPS = 5
ALONE_SECONDS = 6

WITHOUT_LAST_STATE = "--set", "keep.state=false"
"""That state takes 12 bytes a parameter on each machine. Without it the large GPT fits a disk of 64 GB."""


class Training(NamedTuple):
    script: tuple[str, ...]  # without `--steps`
    light_seconds: float  # the step of each machine but the first
    seconds: float
    job_seconds: float  # the limit
    tokens: int = 0  # of the first machine's step


class Model(NamedTuple):
    size: sizes.Size
    step_seconds: float  # of the first machine: 0, or what stands for a GPU's work
    light_seconds: float  # the second machine's step
    training_seconds: float
    job_seconds: float  # the limit

    def training(self, corpus_options: list[str]) -> Training:
        paddings = f"--step-seconds={self.step_seconds}", f"--light-seconds={self.light_seconds}"
        script = "loop.py", *corpus_options, *self.size.options(), *paddings, "--no-loss"
        tokens = self.size.rows * self.size.length
        return Training(script, self.light_seconds, self.training_seconds, self.job_seconds, tokens)


MODELS = {"124M": Model(sizes.GPT_124M, 0, 0.1, 30, 120), "1B": Model(sizes.GPT_1B, 0, 0.25, 50, 220)}
TINY = Model(sizes.TINY, 0.05, 0.1, 15, 120)
MBITS = {"100Mbit": 100, "1Gbit": 1000}
ROWS = [f"{model}-{link}" for model in MODELS for link in MBITS]
COLUMNS = ["tokens/s", "of alone", "sync interval", "link's use", "GPU GB", "host GB", "disk GB", "before s", "after s"]


def _step_seconds(times: list[float]) -> float:
    require(len(times) > WARM_UP_STEPS + 1, "the first machine has taken too few steps")
    return (times[-1] - times[WARM_UP_STEPS]) / (len(times) - WARM_UP_STEPS - 1)


class Speed:
    """The jobs of one script."""

    def __init__(self, part: Part, training: Training) -> None:
        self._part, self._training = part, training

    def _job(self, name: str, machines: int, steps: int) -> Job:
        job = Job(self._part, name, machines, [*self._training.script, f"--steps={steps}"], self._training.job_seconds)
        for folder in job.folders[1:]:
            (folder / record.LIGHT).touch()
        return job

    def alone(self, name: str, cells: dict[str, str], machines: int = 2, seconds: float = ALONE_SECONDS) -> float:
        """Returns the seconds of the first machine's step."""
        with self._job(name, machines, steps=100_000) as job:
            peaks, began = Peaks(job), time.monotonic()
            job.on_poll = peaks.sample
            job.start_alone()
            job.wait("the first steps", lambda: min(len(job.steps(k)) for k in range(machines)) > WARM_UP_STEPS)
            all_step, enough = time.monotonic(), len(job.steps(0)) + WARM_UP_STEPS + 2
            job.wait(
                "the measurement's end", lambda: time.monotonic() > all_step + seconds and len(job.steps(0)) > enough
            )
            for folder in job.folders:
                (folder / record.ENOUGH).touch()
            job.await_end()
            step_seconds = _step_seconds([each for each in job.steps(0) if each > all_step])
            self._show_training(job, cells, peaks, began, step_seconds)
            _show_end(job, cells)
            return step_seconds

    def by_token(
        self,
        name: str,
        cells: dict[str, str],
        alone_seconds: float,
        mbit: int,
        machines: int = 2,
        first: Sequence[str] = (),
        every: Sequence[str] = (),
    ) -> None:
        """alone_seconds: what `alone` has returned. first, every: as for `Job.start_by_token`."""
        steps_per_second = 1 / alone_seconds + (machines - 1) / self._training.light_seconds
        with self._job(name, machines, round(self._training.seconds * steps_per_second)) as job:
            peaks, began = Peaks(job), time.monotonic()
            job.on_poll = peaks.sample
            job.start_by_token([*first, *limited_links(range(1, machines), mbit)], every)
            try:
                job.await_end()
                _show_end(job, cells)
            finally:  # A job that fails at its end has these figures, too.
                if len(job.steps(0)) > WARM_UP_STEPS + 1:
                    seconds = _step_seconds(job.steps(0))
                    cells["of alone"] = f"{alone_seconds / seconds:.1%}"
                    self._show_training(job, cells, peaks, began, seconds)
                    _show_exchange(job, cells, mbit, seconds)

    def _show_training(self, job: Job, cells: dict[str, str], peaks: Peaks, began: float, step_seconds: float) -> None:
        cells["tokens/s"] = f"{self._training.tokens / step_seconds:.0f}"
        cells.update(peaks.cells())
        cells["JVM s"] = " + ".join(f"{each:.0f}" for each in peaks.jvm_seconds)
        cells["before s"] = f"{job.steps(0)[0] - began:.0f}"


def _show_end(job: Job, cells: dict[str, str]) -> None:
    last_step = max(each for number in job.commands for each in job.steps(number))
    cells["after s"] = f"{time.monotonic() - last_step:.0f}"
    cells["GPU GB"] = f"{job.result(0).gpu_bytes / 1e9:.1f}"


def _show_exchange(job: Job, cells: dict[str, str], mbit: int, step_seconds: float) -> None:
    """The link's use is that of the second machine's uplink."""
    first, second = job.progress(0), job.progress(1)
    if first and second:
        steps = median(float(row["turn_steps"]) for row in first)
        cells["sync interval"] = f"{steps:.0f} steps, {steps * step_seconds:.1f} s"
        cells["pause"] = f"{1000 * (1 - _mean(first, 'train_share')) * steps * step_seconds:.0f} ms"
        cells["link's use"] = f"{_mean(second, 'sent_mbit_per_s') / mbit:.0%}"


def _mean(rows: list[dict[str, str]], column: str) -> float:
    return fmean([float(row[column]) for row in rows], [float(row["window_s"]) for row in rows])


def run(part: Part, rows: list[str]) -> Table:
    links = {model: [link for link in MBITS if f"{model}-{link}" in rows] for model in MODELS}
    names = [f"{model}-{side}" for model in MODELS if links[model] for side in ("alone", *links[model])]
    table, options = Table(part, names, COLUMNS), corpus.make(part, megabytes=10)
    alone: dict[str, float] = {}
    for name in names:
        model, side = name.split("-")
        speed = Speed(part, (TINY if part.is_tiny else MODELS[model]).training(options))
        with table.row(name) as cells:
            if side == "alone":
                alone[model] = speed.alone(name, cells)
            else:
                require(model in alone, "the script alone has failed")
                speed.by_token(name, cells, alone[model], MBITS[side], first=WITHOUT_LAST_STATE)
    return table
