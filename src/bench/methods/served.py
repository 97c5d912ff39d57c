"""`mlp` as a served model, for runs with many workers in few processes. The arguments: the folder and the seed."""

import sys
from pathlib import Path

import laconic
import torch
from torch.utils.data import DataLoader, TensorDataset

from methods import tasks

torch.manual_seed(int(sys.argv[2]))
train, test = (TensorDataset(x / 255, y) for x, y in (tasks.fashion(Path(sys.argv[1]), p) for p in ("train", "t10k")))
laconic.serve(tasks.perceptron(), torch.nn.functional.cross_entropy, DataLoader(train, 32), DataLoader(test, 1000))
