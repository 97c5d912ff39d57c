"""The race's task: a network of 269 322 parameters learns Fashion-MNIST.

Each of four sites has two and a half of the ten classes.
"""

from __future__ import annotations

import gzip
import json
import time
from pathlib import Path

import numpy as np
import torch
from torch import nn
from torch.utils.data import DataLoader, TensorDataset

SITES, BATCH, RATE, MOMENTUM, STEP_SECONDS = 4, 32, 0.05, 0.9, 0.1


def rows(data: Path, part: str, site: int | None = None) -> tuple[torch.Tensor, torch.Tensor]:
    def read(name: str, header: int) -> torch.Tensor:
        return torch.from_numpy(
            np.frombuffer(
                gzip.decompress((data / f"{part}-{name}-ubyte.gz").read_bytes()), np.uint8, offset=header
            ).copy()
        )

    labels = read("labels-idx1", 8).long()
    own = slice(None) if site is None else labels.argsort(stable=True).chunk(SITES)[site]
    return read("images-idx3", 16).view(-1, 784)[own] / 255, labels[own]


def loader(data: Path, site: int | None) -> DataLoader[tuple[torch.Tensor, ...]]:
    """Without a site, the pooled rows in the batches of all-reduce."""
    return DataLoader(TensorDataset(*rows(data, "train", site)), BATCH * (SITES if site is None else 1), shuffle=True)


def network(seed: int) -> tuple[nn.Module, torch.optim.Optimizer]:
    torch.manual_seed(seed)
    torch.set_flush_denormal(True)
    model = nn.Sequential(nn.Linear(784, 256), nn.ReLU(), nn.Linear(256, 256), nn.ReLU(), nn.Linear(256, 10))
    return model, torch.optim.SGD(model.parameters(), RATE, MOMENTUM)


def step(
    model: nn.Module,
    optimizer: torch.optim.Optimizer,
    batch: list[torch.Tensor],
    progress: float,
    seconds: float = STEP_SECONDS,
) -> None:
    """The rate rises for the first 5 % of the run, and then falls to zero."""
    until = time.monotonic() + seconds
    optimizer.param_groups[0]["lr"] = RATE * max(0, min(progress / 0.05 + 1e-3, (1 - progress) / 0.95))
    optimizer.zero_grad()
    torch.autograd.backward(nn.functional.cross_entropy(model(batch[0]), batch[1]))
    optimizer.step()
    time.sleep(max(0, until - time.monotonic()))


def accuracy(model: nn.Module, test: tuple[torch.Tensor, torch.Tensor]) -> float:
    with torch.no_grad():
        return float((model(test[0]).argmax(1) == test[1]).float().mean())


def meter() -> tuple[float, int]:
    """The time, and the bytes through this host's interface in both directions.

    All traffic of either side passes the first host.
    """
    return time.monotonic(), sum(
        int(Path(f"/sys/class/net/eth0/statistics/{way}_bytes").read_text()) for way in ("rx", "tx")
    )


def write_curve(began: float, points: list[tuple[tuple[float, int], float]]) -> None:
    """points: readings of the `meter`, each with an accuracy."""
    Path("curve.json").write_text(json.dumps([[at - began, size, right] for (at, size), right in points]))
