"""Compares what a scheduler has reserved for this machine with what the script uses."""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Iterable

import torch
from torch.optim import Optimizer

from laconic import _device, _torch_internals
from laconic._exchange import sharded
from laconic._exchange.trained_parameters import TrainedParameters
from laconic._rounds.connection import Connection
from laconic.errors import UsageError

GPUS = "LACONIC_RESERVED_GPUS"
"""The Helm chart sets it. Only this variable leads to a refusal, because a launcher may give a GPU to every job."""

OF_LAUNCHERS = "SLURM_GPUS_ON_NODE", "SKYPILOT_NUM_GPUS_PER_NODE"

GPU_FILES = "/dev/nvidia[0-9]*", "/dev/kfd"
"""A pod has these files of NVIDIA or AMD only if it has asked for GPUs."""

MODEL_BYTES, STATE_COPIES, SITE_COPIES = 16, 2, 4
"""A machine's disk has so many bytes for each parameter, and so many copies of the optimizers' large states."""

KEEPER_SHARE = 40 / 32

STATELESS_STEPS = 32
"""An optimizer that has no state after so many steps gets none. A `GradScaler` may skip the first steps."""


class Reservation:
    def __init__(self, connection: Connection, trained: TrainedParameters, is_site: bool) -> None:
        """is_site: no keeper gets a site's checkpoints."""
        self._connection, self._trained, self._is_site = connection, trained, is_site
        self._steps, self._has_weighed = 0, False

    def check_start(self) -> None:
        if _number(GPUS) and not self._trained.devices() and not _device.accelerators():
            raise UsageError(
                f"this machine has reserved a GPU ({GPUS}, or the Helm chart's gpus), but {_device.why_no_gpu()}"
            )

    def on_step(self, optimizers: Iterable[Optimizer]) -> None:
        """Only a step shows where a script computes. It may move its model late, or offload the parameters."""
        if self._has_weighed:
            return
        self._steps += 1
        if self._steps == 1 and _has_gpu() and not self._trained.devices() and not _device.has_used_gpu():
            why = "the script has not moved its model there" if _device.accelerators() else _device.why_no_gpu()
            self._warn(f"trains on the CPU, although its machine has reserved a GPU: {why}.")
        states = sum(_bytes(value) for each in optimizers for value in each.state.values())
        self._has_weighed = states > 0 or self._steps == STATELESS_STEPS
        if self._has_weighed:
            needed = MODEL_BYTES * self._trained.size + (SITE_COPIES if self._is_site else STATE_COPIES) * states
            self._check_room("DISK", "disk", needed, "Kubernetes may evict its pod")
            if not self._is_site:
                self._check_room("KEEPER", "keeper.storage", needed * KEEPER_SHARE, "the keeper may lack checkpoints")

    def _check_room(self, variable: str, value: str, needed: float, danger: str) -> None:
        given = re.fullmatch(r"(\d+\.?\d*|\.\d+)([MGT])(i?)", os.environ.get(f"LACONIC_RESERVED_{variable}", ""))
        if given and needed > float(given[1]) * (1024 if given[3] else 1000) ** (2 + "MGT".index(given[2])):
            self._warn(
                f"needs up to {needed / 2**30:.3g} GiB for its saved states, but the Helm chart's {value} is "
                f"{given[0]}. So {danger}. Raise that value."
            )

    def _warn(self, text: str) -> None:
        self._connection.warn(f"Worker {self._connection.sharing.worker} {text}")


def _number(variable: str) -> float:
    value = os.environ.get(variable, "").strip()
    return float(value) if re.fullmatch(r"\d+(\.\d+)?", value) else 0


def _has_gpu() -> bool:
    if os.environ.get(GPUS):
        return _number(GPUS) > 0
    is_pod = "KUBERNETES_SERVICE_HOST" in os.environ
    return any(map(_number, OF_LAUNCHERS)) or is_pod and any(map(glob.glob, GPU_FILES))


def _bytes(value: object) -> int:
    """Of the tensors in an optimizer's state, as a saved state has them."""
    if isinstance(value, dict):
        return sum(map(_bytes, value.values()))
    if not isinstance(value, torch.Tensor):
        return 0
    parts = [value] if sharded.is_sharded(value) else _torch_internals.inner_tensors(value)
    return sum(each.numel() * each.element_size() for each in parts)
