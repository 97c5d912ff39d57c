"""Collects a training loop's progress for the terminal and the web pages: step, epoch, loss, counts of samples and
tokens, and the GPUs' memory."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from typing import Any

import numpy as np
import torch

from laconic import _device
from laconic._channel import group
from laconic._exchange import sharded
from laconic._exchange.trained_parameters import TrainedParameters, as_real
from laconic._rounds.logged_metrics import LoggedMetrics
from laconic._rounds.logged_numbers import Values, of_group
from laconic.errors import UsageError

COUNTS = "samples", "tokens"

COMPARED = 16
"""The number of values sampled from each parameter, to check that a worker's processes have equal models."""

GPU_SECONDS = 1.0
"""The least time between two readings of the GPUs' memory. The driver may take milliseconds, and so may a round."""


class Status:
    """A loop's progress. Unknown values are None."""

    def __init__(self) -> None:
        self.epoch: float | None = None  # the completed epochs, such as 1.5
        self.epochs: int | None = None
        self.steps: int | None = None  # the steps of the whole training
        self.last_step: int | None = None  # after a `break`, when the position is at a dealt step that nobody takes
        self.validation_loss: float | None = None  # the loss of a trainer's last evaluation
        self.samples = 0  # in all batches so far, for a script that does not log them
        self._reported: dict[str, int] = {}
        self.gpus: list[dict[str, Any]] = []  # as of the last round; in a group's first process, those of all
        self._own_gpus: list[dict[str, Any]] = []
        self._gpus_read_at = -math.inf

    def position(self, step: int) -> dict[str, float]:
        step = self.last_step or step
        done = step / self.steps if self.steps else self.epoch / self.epochs if self.epoch and self.epochs else None
        known = {"step": step, "epoch": self.epoch, "done": done, "validation_loss": self.validation_loss}
        return {name: value for name, value in known.items() if value is not None}

    def _take_counts(self, totals: dict[str, int]) -> dict[str, int]:
        """The counts since the last call."""
        before, self._reported = self._reported, totals
        return {name: totals[name] - before.get(name, 0) for name in COUNTS if totals.get(name)}

    def collect(
        self, logged: LoggedMetrics, step: int, trained: TrainedParameters, downloads: _device.Downloads
    ) -> Callable[[int], tuple[dict[str, float], dict[str, float], Values]]:
        """Returns a function to call after `downloads.wait`. It gives the open round's means, status and logged values
        of a worker's processes, as of this call.

        That function takes the worker's number, and refuses processes whose models differ.
        """
        logged.download(downloads)
        take_means, position, totals = logged.close(), self.position(step), {"samples": self.samples, **logged.counts}
        samples = [torch.zeros(0, device="cpu")]
        for tensor in [
            as_real(p.detach()) for p in trained.parameters if group.current.size > 1 and not sharded.is_sharded(p)
        ]:
            downloads.add(
                tensor.reshape(-1)[:: tensor.numel() // COMPARED | 1].to(torch.float32, copy=True), samples.append
            )

        def of_worker(worker: int) -> tuple[dict[str, float], dict[str, float], Values]:
            means, values = take_means(), logged.numbers.take()
            status = {**position, **self._take_counts(totals), **({"loss": means["loss"]} if "loss" in means else {})}
            self.gpus = self._read_gpus(trained)
            if group.current.size == 1:
                return means, status, values
            own = means, status, values, torch.cat(samples).numpy(), self.gpus
            all_means, statuses, all_values, models, gpus = zip(*group.current.gather(own))
            self.gpus = [gpu for of_process in gpus for gpu in of_process]
            if not all(np.allclose(models[0], each, rtol=1e-4, atol=1e-7, equal_nan=True) for each in models):
                raise UsageError(
                    f"the processes of worker {worker} have different models after their steps: wrap all that is"
                    " trained in DistributedDataParallel or fully_shard, which average their gradients"
                )
            return _combined(all_means), _combined(statuses), of_group(all_values)

        return of_worker

    def _read_gpus(self, trained: TrainedParameters) -> list[dict[str, Any]]:
        if time.monotonic() - self._gpus_read_at >= GPU_SECONDS:
            self._own_gpus = _device.gpu_memory(trained.devices()) or self._own_gpus
            self._gpus_read_at = time.monotonic()
        return self._own_gpus


def _combined(numbers: tuple[dict[str, Any], ...]) -> dict[str, float]:
    """Counts and rates are added, and all else is averaged."""
    values = {name: [each[name] for each in numbers if name in each] for one in numbers for name in one}
    return {
        name: sum(each) / (1 if name in COUNTS or name.endswith("_per_s") else len(each))
        for name, each in values.items()
    }
