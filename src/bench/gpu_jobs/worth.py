"""The part `worth`: four machines train the smaller GPT by token, beside one machine, all-reduce and DiLoCo.

A side is worth 3 if one machine needs three times a replica's steps to reach its loss. The four machines share the GPU,
so each is as fast as a cheaper card. The rivals' link costs no time.
"""

from __future__ import annotations

import math
from concurrent.futures import ThreadPoolExecutor
from itertools import pairwise
from statistics import median

from gpu_jobs import corpus, sizes
from gpu_jobs.jobs import Job, limited_links
from gpu_jobs.part import Part
from gpu_jobs.table import Table, require

MACHINES, MBIT = 4, 1000
STEPS, TINY_STEPS = 500, 60
"""Of each machine."""

SIZE = sizes.GPT_124M._replace(rows=8)
LOCAL_STEPS = 20
"""Of DiLoCo."""

JOB_SECONDS = 330
TIMES = 1, 2, 4
"""One machine takes so many times a replica's steps."""

ALONE = {times: f"one-machine-{times}x" for times in TIMES}
ROWS = ["laconic", "all-reduce", "diloco", *ALONE.values()]
COLUMNS = ["steps in all", "sync interval", "loss", "worth"]


def worth(loss: float, alone: dict[int, float]) -> str:
    """alone: one machine's loss, by its multiple of a replica's steps. The loss is linear in that multiple's log."""
    for (few, high), (many, low) in pairwise(sorted(alone.items())):
        if low <= loss <= high:
            return f"{few * math.pow(many / few, (high - loss) / (high - low)):.1f}"
    return f"under {min(alone)}" if loss > alone[min(alone)] else f"over {max(alone)}"


class Worth:
    def __init__(self, part: Part) -> None:
        self._part, self.table = part, Table(part, ROWS, COLUMNS)
        self._steps = TINY_STEPS if part.is_tiny else STEPS
        self._options = [*corpus.make(part, megabytes=100), *(sizes.TINY if part.is_tiny else SIZE).options()]
        self._losses: dict[str, float] = {}
        self._cells: dict[str, dict[str, str]] = {}

    def by_token(self) -> None:
        steps = MACHINES * self._steps
        script = ["loop.py", *self._options, f"--steps={steps}", f"--step-seconds={0.3 if self._part.is_tiny else 0}"]
        with self.table.row("laconic") as cells, Job(self._part, "laconic", MACHINES, script, JOB_SECONDS) as job:
            job.start_by_token(limited_links(range(MACHINES), MBIT))
            job.await_end()
            self._show("laconic", cells, job, job.summary()["steps_trained"])
            if rows := job.progress(0):
                cells["sync interval"] = f"{median(float(row['turn_steps']) for row in rows):.0f} steps"
            require(all(map(job.steps, range(MACHINES))), "a machine has taken no step")

    def rivals(self) -> None:
        """They run at once, because their time does not count."""
        replicas = "rivals.py", f"--replicas={MACHINES}", f"--steps={self._steps}"
        with ThreadPoolExecutor(len(ROWS)) as threads:
            try:
                waiting = [
                    threads.submit(self._alone, "all-reduce", replicas, MACHINES, 1),
                    threads.submit(
                        self._alone, "diloco", (*replicas, f"--local-steps={LOCAL_STEPS}"), MACHINES, LOCAL_STEPS
                    ),
                ]
                for times, name in ALONE.items():
                    waiting.append(
                        threads.submit(self._alone, name, ("loop.py", f"--steps={times * self._steps}"), times)
                    )
                for each in waiting:
                    each.result()
            finally:
                self._part.end()

    def _alone(self, name: str, script: tuple[str, ...], times: int, sync_steps: int | None = None) -> None:
        with self.table.row(name) as cells, Job(self._part, name, 1, [*script, *self._options], JOB_SECONDS) as job:
            job.start_alone()
            job.await_end()
            if sync_steps:
                cells["sync interval"] = f"{sync_steps} step{'s' * (sync_steps > 1)}"
            self._show(name, cells, job, times * self._steps)

    def _show(self, name: str, cells: dict[str, str], job: Job, steps: int) -> None:
        result = job.result(0)
        cells.update({"steps in all": str(steps), "loss": f"{result.loss:.3f}"})
        require(result.loss < result.first_loss, "it has learnt nothing")
        self._losses[name], self._cells[name] = result.loss, cells

    def compare(self) -> None:
        alone = {times: self._losses[name] for times, name in ALONE.items() if name in self._losses}
        for name, loss in self._losses.items():
            if alone and name not in ALONE.values():
                self._cells[name]["worth"] = worth(loss, alone)


def run(part: Part, _: list[str]) -> Table:
    sides = Worth(part)
    sides.by_token()
    sides.rivals()
    sides.compare()
    return sides.table
