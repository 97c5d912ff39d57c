"""Small networks and data sets for the tests of served models."""

from __future__ import annotations

from typing import Any

import numpy as np
import pytest

torch = pytest.importorskip("torch", reason="there is no torch here")

from torch import nn
from torch.utils.data import DataLoader, TensorDataset

from laconic._data.rows import Rows
from laconic._serve.module import Module


def data(count: int, seed: int = 0) -> TensorDataset:
    draw = torch.Generator().manual_seed(seed)
    return TensorDataset(torch.randn(count, 6, generator=draw), torch.randint(0, 3, (count,), generator=draw))


def net(*more: nn.Module) -> nn.Sequential:
    torch.manual_seed(5)
    return nn.Sequential(nn.Linear(6, 8), *more, nn.ReLU(), nn.Linear(8, 3))


def module(model: nn.Module, **other: Any) -> Module:
    given = {"train": DataLoader(data(40), batch_size=8), "test": DataLoader(data(20, 1), batch_size=8)}
    rest = {"loss": nn.functional.cross_entropy, "optimizer": None, "device": "cpu", "measure": None}
    return Module(model, **{**given, **rest, **other})


def rows(worker: int, step: int) -> np.ndarray:
    """The rows of a worker's step, of two workers that share 40 rows."""
    return Rows(40, 8, 2, "contiguous", 1, lambda: np.arange(0)).batch(worker, step)


def vector(model: nn.Module) -> np.ndarray:
    return torch.cat([p.detach().flatten() for p in model.parameters()]).numpy()


def gradients(model: nn.Module) -> np.ndarray:
    return torch.cat([p.grad.flatten() for p in model.parameters()]).numpy()
