"""LeNet-5 on Fashion-MNIST. Arguments: the directory of the data, and how many images make a batch."""

import gzip
import sys

import laconic
import numpy as np
import torch
from torch import nn
from torch.utils.data import DataLoader, TensorDataset


def part(name):
    """Images in [-1, 1], and their classes."""
    with gzip.open(f"{sys.argv[1]}/{name}-images-idx3-ubyte.gz") as file:
        images = np.frombuffer(file.read(), np.uint8, offset=16).reshape(-1, 1, 28, 28)
    with gzip.open(f"{sys.argv[1]}/{name}-labels-idx1-ubyte.gz") as file:
        classes = np.frombuffer(file.read(), np.uint8, offset=8)
    return TensorDataset(torch.from_numpy(images / np.float32(127.5) - 1), torch.from_numpy(classes.astype(np.int64)))


torch.set_num_threads(1)
torch.manual_seed(1)
model = nn.Sequential(
    nn.Conv2d(1, 6, 5, padding=2), nn.ReLU(), nn.MaxPool2d(2),
    nn.Conv2d(6, 16, 5), nn.ReLU(), nn.MaxPool2d(2), nn.Flatten(),
    nn.Linear(400, 120), nn.ReLU(), nn.Linear(120, 84), nn.ReLU(), nn.Linear(84, 10),
)  # fmt: skip

laconic.serve(
    model,
    nn.functional.cross_entropy,
    train=DataLoader(part("train"), batch_size=int(sys.argv[2])),
    test=DataLoader(part("t10k"), batch_size=1000),
)
