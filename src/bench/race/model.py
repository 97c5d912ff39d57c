"""What both sides of the race train: the network and the data of PyTorch's quickstart tutorial, Fashion-MNIST."""

import gzip
import pathlib
import time

import numpy as np
import torch
from laconic._data.rows import Rows
from torch import nn
from torch.utils.data import Dataset

from race.settings import BATCH, HOSTS, Setting


class Images(Dataset):
    """Images in [0, 1] and their classes; a batch is taken at once."""

    def __init__(self, folder, part):
        with gzip.open(f"{folder}/{part}-images-idx3-ubyte.gz") as file:
            images = np.frombuffer(file.read(), np.uint8, offset=16).reshape(-1, 1, 28, 28)
        with gzip.open(f"{folder}/{part}-labels-idx1-ubyte.gz") as file:
            classes = np.frombuffer(file.read(), np.uint8, offset=8)
        self.images, self.classes = torch.from_numpy(images.copy()), torch.from_numpy(classes.astype(np.int64))

    def __len__(self):
        return len(self.classes)

    def __getitem__(self, row):
        return self.images[row] / 255, self.classes[row]

    __getitems__ = __getitem__


def together(batch):
    """The collate_fn of such batches."""
    return batch


def optimiser(model, rate, momentum):
    return torch.optim.SGD(model.parameters(), rate, momentum, fused=True)


def network():
    """669 706 parameters, the same start everywhere."""
    torch.set_num_threads(1)
    # The momentum of units that are off decays to numbers that would double the time of a step.
    torch.set_flush_denormal(True)
    torch.manual_seed(1)
    return nn.Sequential(
        nn.Flatten(), nn.Linear(28 * 28, 512), nn.ReLU(), nn.Linear(512, 512), nn.ReLU(), nn.Linear(512, 10)
    )


def reading(step: int) -> tuple[int, float, int]:
    """The steps so far, the clock that all hosts share, and the bytes that this host has sent."""
    return step, time.monotonic(), int(pathlib.Path("/sys/class/net/eth0/statistics/tx_bytes").read_text())


@torch.no_grad()
def accuracy(net: nn.Module, test: Images) -> float:
    images, classes = test[:]
    return (net(images).argmax(1) == classes).double().mean().item()


class Trainer:
    """A host in plain PyTorch.

    It takes the batches that Laconic's worker takes, so neither side has better luck with them.
    """

    def __init__(self, train: Images, setting: Setting, seed: int, host: int) -> None:
        self.net = network()
        self.x = nn.utils.parameters_to_vector(self.net.parameters()).detach()
        nn.utils.vector_to_parameters(self.x, self.net.parameters())  # They are views of x now.
        self._optimizer = optimiser(self.net, setting.rate, setting.momentum)
        self._schedule = torch.optim.lr_scheduler.CosineAnnealingLR(self._optimizer, setting.steps)
        rows = Rows(len(train), BATCH, HOSTS, "shuffled", seed, train.classes.numpy)
        self._batches = (train[rows.batch(host, step)] for step in range(setting.steps))

    def steps(self, count: int) -> None:
        for _ in range(count):
            images, classes = next(self._batches)
            self._optimizer.zero_grad()
            nn.functional.cross_entropy(self.net(images), classes).backward()
            self._optimizer.step()
            self._schedule.step()
