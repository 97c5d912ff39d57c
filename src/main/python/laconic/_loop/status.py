"""Collects a training loop's progress for the terminal and the web pages: step, epoch, loss, and counts of samples and tokens."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import numpy as np

from laconic._channel import group
from laconic._exchange.trained_parameters import as_real
from laconic.errors import UsageError

if TYPE_CHECKING:
    from laconic._loop.loop import Loop

COUNTS = "samples", "tokens"

COMPARED = 16
"""The values sampled from each parameter, to check that a worker's processes have equal models."""


class Status:
    """A loop's progress. Unknown values are None."""

    def __init__(self) -> None:
        self.epoch: float | None = None  # completed, such as 1.5
        self.epochs: int | None = None
        self.steps: int | None = None  # of the whole training
        self.validation_loss: float | None = None  # of a trainer's last evaluation
        self.samples = 0  # in all batches so far, for a script that does not log them
        self._reported: dict[str, int] = {}

    def position(self, step: int) -> dict[str, float]:
        done = step / self.steps if self.steps else self.epoch / self.epochs if self.epoch and self.epochs else None
        known = {"step": step, "epoch": self.epoch, "done": done, "validation_loss": self.validation_loss}
        return {name: value for name, value in known.items() if value is not None}

    def take_counts(self, logged: dict[str, int]) -> dict[str, int]:
        """The counts since the last call. logged: the script's totals so far."""
        before, self._reported = self._reported, {"samples": self.samples, **logged}
        return {name: self._reported[name] - before.get(name, 0) for name in COUNTS if self._reported.get(name)}


def of_worker(loop: Loop) -> tuple[dict[str, float], dict[str, float]]:
    """What all processes of the worker have logged in the open round, and their status. Refuses models that differ."""
    logged = loop.logged.take()
    status = {**loop.status.position(loop.recovery.position.step), **loop.status.take_counts(loop.logged.counts)}
    status.update({"loss": logged["loss"]} if "loss" in logged else {})
    if group.current.size == 1:
        return logged, status
    flat = [as_real(p.detach()).reshape(-1) for p in loop.trained.parameters]
    sample = np.concatenate([each[:: len(each) // COMPARED | 1].float().cpu().numpy() for each in flat])
    all_logged, statuses, samples = zip(*group.current.gather((logged, status, sample)))
    if not all(np.allclose(sample, each, rtol=1e-4, atol=1e-7, equal_nan=True) for each in samples):
        raise UsageError(
            f"the processes of worker {loop.sharing.worker} have different models after their steps: wrap all that is"
            " trained in DistributedDataParallel, which averages their gradients"
        )
    return _combined(all_logged), _combined(statuses)


def _combined(numbers: tuple[dict[str, Any], ...]) -> dict[str, float]:
    """Counts and rates are added, and all else is averaged."""
    values = {name: [each[name] for each in numbers if name in each] for one in numbers for name in one}
    return {name: sum(each) / (1 if name in COUNTS or name.endswith("_per_s") else len(each)) for name, each in values.items()}
