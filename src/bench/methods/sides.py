"""Trains a task once: in one process of Laconic, by token, or with plain PyTorch."""

from __future__ import annotations

import csv
import json
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

import torch
from rig import switch, witness
from rig.job import Fault, Job, again
from rig.paths import LACONIC

from methods import tasks

HERE = Path(__file__).parent
DIVERGED = 99.0
"""The loss of a run that has no finite one."""


class Outcome(NamedTuple):
    loss: float
    up: float  # megabytes of all workers; in gossip all that the peers have sent
    down: float
    steps: int = 0  # of all workers
    chosen: str = ""  # the run's last choice of its settings
    curve: Sequence[tuple[float, float]] = ()  # at each evaluation: the megabytes down so far, and the loss


class Training(NamedTuple):
    script: str  # beside this file
    data: Path
    seed: int
    steps: int
    rate: float
    workers: int
    options: Sequence[str]

    @property
    def words(self) -> list[str]:
        return [str(self.data.resolve()), str(self.seed), str(self.steps), str(self.rate)]


def _outcome(run: Path, steps: int) -> Outcome:
    summary = json.loads((run / "summary.json").read_text())
    if summary["outcome"] == "diverged":
        return Outcome(DIVERGED, 0, 0, steps)
    finals = list(run.parents[run.parent.name == "runs"].glob(witness.FINAL))
    loss = json.loads(finals[0].read_text())["loss"] if finals else summary.get("test_loss")
    with (run / "rounds.csv").open() as file:
        curve = [
            (float(row["down_bits"]) / 8e6, float(value))
            for row in csv.DictReader(file)
            if (value := row.get("test_loss") or row["loss"])
        ]
    choices = [line for line in (run / "experiment.conf").read_text().splitlines() if "has chosen" in line]
    return Outcome(
        loss if loss is not None and loss < DIVERGED and summary["outcome"] == "finished" else DIVERGED,
        (summary["up_bits"] + summary["gossip_bits"]) / 8e6,
        summary["down_bits"] / 8e6,
        steps,
        "".join(choices).lstrip("# "),
        curve,
    )


def in_one_process(training: Training, folder: Path) -> Outcome:
    """`laconic run`, which has no link. A run that diverges is a result, too."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    shutil.copy(HERE / training.script, folder)
    options = ["--out", "run", "--set", f"workers={training.workers}", "--set", f"seed={training.seed}"]
    with (folder / "printed.txt").open("w") as printed:
        command = [LACONIC, "run", *options, *training.options, training.script, *training.words]
        subprocess.run(command, cwd=folder, stdout=printed, stderr=printed, check=False)
    steps = folder / witness.STEPS
    return _outcome(folder / "run", len(steps.read_text().splitlines()) if steps.exists() else 0)


def by_token(
    training: Training, folder: Path, padding: float = 0, mbit: float = 0, faults: Sequence[Fault] = ()
) -> Outcome:
    """padding: the seconds of a step. mbit: the rate of each machine's link; 0 for no limit."""
    shutil.rmtree(folder, ignore_errors=True)
    with Job(folder, training.workers, [HERE / training.script], training.words, padding=padding) as job:
        job.first_words[:0] = ["--set", f"seed={training.seed}", *training.options]
        if mbit:
            switch.limit(training.workers, round(1e6 * mbit))
        job.inject([again(*range(training.workers)), *faults])
        job.await_end(job.machines)
    (run,) = job.first.folder.glob("runs/*")
    return _outcome(run, sum(len(machine.steps()) for machine in job.machines))


def all_reduce(training: Training) -> Outcome:
    """One process with the batches of all workers. The bytes are those of float32 gradients, to a server and back."""
    torch.manual_seed(training.seed)
    task, steps = tasks.gpt(training.data), training.steps // training.workers
    adam = tasks.AdamSteps(task, training.rate, steps)
    for step in range(steps):
        adam.backward(tasks.generator_of(training.seed, step), training.workers)
        adam.update()
    size = 4 * sum(p.numel() for p in task.model.parameters())
    megabytes = size * training.steps / 1e6 if training.workers > 1 else 0
    return Outcome(task.test_loss(), megabytes, megabytes, training.steps)
