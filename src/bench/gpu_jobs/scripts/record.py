"""The files in a machine's folder by which a script and its job talk. The script writes the times and the result."""

from __future__ import annotations

import faulthandler
import json
import os
import signal
import time
from pathlib import Path
from typing import NamedTuple

import torch
from torch.distributed.tensor import DTensor

SLOW, LIGHT, ENOUGH = "slow", "light", "enough"
"""Empty files. The first slows the steps, and the others are for `loop.py`."""

DUMP_SIGNAL = signal.SIGUSR1
DEVICE = "cuda" if torch.cuda.is_available() else "cpu"


class Result(NamedTuple):
    first_loss: float
    loss: float
    device: str
    parameters: int
    gpu_bytes: int  # the peak of PyTorch's tensors
    sums: dict[str, float]  # of the trained parameters


def sum_of(tensor: torch.Tensor) -> float:
    whole = tensor.full_tensor() if isinstance(tensor, DTensor) else tensor
    return float(whole.detach().abs().sum(dtype=torch.float64))


def _slow_seconds() -> float:
    """A slowed step grows with the time, so that the remaining steps outlast a fault also on a busy computer."""
    try:
        return 0.5 + (time.time() - os.path.getmtime(SLOW)) / 20
    except FileNotFoundError:
        return 0.0


class Recorder:
    """A script's side. Of a group only the first process writes."""

    def __init__(self, step_seconds: float) -> None:
        """step_seconds: each step is padded to this time."""
        self._step_seconds, self._last = step_seconds, 0.0
        self._writes = os.environ.get("LOCAL_RANK", "0") == "0"
        if self._writes:
            faulthandler.register(DUMP_SIGNAL, os.open("stacks.txt", os.O_WRONLY | os.O_CREAT | os.O_APPEND))
            Path("pid").write_text(str(os.getpid()))
            self._steps = os.open("steps.txt", os.O_WRONLY | os.O_CREAT | os.O_APPEND)

    def step(self) -> None:
        """Does not wait for the GPU."""
        time.sleep(max(_slow_seconds(), self._last + self._step_seconds - time.monotonic()))
        self._last = time.monotonic()
        if self._writes:
            os.write(self._steps, f"{self._last:.4f}\n".encode())

    def finish(self, model: torch.nn.Module, first_loss: float, loss: float) -> None:
        gpu_bytes = torch.cuda.max_memory_allocated() if DEVICE == "cuda" else 0
        trained = {name: each for name, each in model.named_parameters() if each.requires_grad}
        sums = {name: sum_of(each) for name, each in trained.items()}
        device = next(model.parameters()).device.type
        result = Result(first_loss, loss, device, sum(each.numel() for each in trained.values()), gpu_bytes, sums)
        if self._writes:
            Path("result.json").write_text(json.dumps(result._asdict()))


def step_times(folder: Path) -> list[float]:
    """The ends of a machine's steps, by `time.monotonic`."""
    file = folder / "steps.txt"
    return [float(line) for line in file.read_text().split("\n")[:-1]] if file.exists() else []


def script_pid(folder: Path) -> int | None:
    file = folder / "pid"
    return int(file.read_text() or 0) or None if file.exists() else None


def result_in(folder: Path) -> Result:
    return Result(**json.loads((folder / "result.json").read_text()))
