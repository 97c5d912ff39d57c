"""What the tests' scripts import: data, a model, loaders of several kinds, and a way to report to the test."""

from __future__ import annotations

import json
import os

import torch
from torch import nn
from torch.utils.data import DataLoader, IterableDataset, TensorDataset

INPUTS = torch.randn(64, 4, generator=torch.Generator().manual_seed(0))
LABELS = torch.arange(64) % 3


def rank():
    return int(os.environ.get("LACONIC_RANK", "0"))


def record(**fields):
    with open(f"records-{rank()}", "a") as file:
        print(json.dumps(fields, default=lambda tensor: tensor.tolist()), file=file)


def numbered(count):
    """A data set whose rows are their own numbers, and a label."""
    return TensorDataset(torch.arange(count), LABELS[:count])


def network():
    """Its batch norm takes a batch of one row."""
    torch.manual_seed(1)
    body = nn.Sequential(nn.Linear(4, 6), nn.Unflatten(1, (2, 3)), nn.BatchNorm1d(2), nn.Flatten(), nn.Tanh())
    return nn.Sequential(body, nn.Linear(6, 3))


def loss(model, rows, noise=0.0):
    return nn.functional.cross_entropy(model(INPUTS[rows] + noise), LABELS[rows])


def backward(model, optimizer, batch, epoch=0, steps=True):
    """Computes the gradient of a batch with a random augmentation, and records all that determines the step."""
    rows = torch.arange(batch, batch + 4) if isinstance(batch, int) else batch if torch.is_tensor(batch) else batch[0]
    noise = torch.rand(()).item()
    record(epoch=epoch, rows=rows, noise=noise, lr=optimizer.param_groups[0]["lr"], steps=steps)
    loss(model, rows, noise).backward()


def step(*optimizers):
    for optimizer in optimizers:
        optimizer.step()
        optimizer.zero_grad()


def train(model, optimizer, batches, epoch=0):
    for batch in batches:
        backward(model, optimizer, batch, epoch)
        step(optimizer)


class Reversing(DataLoader):
    def __iter__(self):
        return ([63 - rows, labels] for rows, labels in super().__iter__())


class OnDevice:
    """A wrapper such as tqdm, or one that moves batches to a device. It changes the rows, which shows that it is used."""

    def __init__(self, loader):
        self.loader = loader

    def __iter__(self):
        return ([rows + 8, labels] for rows, labels in self.loader)

    def __len__(self):
        return len(self.loader)


class Stream(IterableDataset):
    def __init__(self, numbers):
        self.numbers = numbers

    def __iter__(self):
        return ((number, 0) for number in self.numbers)


def generated(count):
    yield from torch.randperm(count).split(4)


def warm_up():
    """Has torch import what it imports at the first use."""
    model = network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1, 0.9)
    for rows, _ in DataLoader(numbered(8), 4, shuffle=True, num_workers=1, timeout=60):
        loss(model, rows).backward()
        step(optimizer)
