"""Laconic's side: serves the model.

Arguments: the folder of the data, the setting as JSON, and a file for the clock's readings.
"""

import itertools
import json
import sys

import laconic
import torch
from torch.optim.lr_scheduler import CosineAnnealingLR
from torch.utils.data import DataLoader

from race.model import Images, network, optimiser, reading, together
from race.settings import BATCH, Setting

folder, setting, readings = sys.argv[1], Setting(*json.loads(sys.argv[2])), sys.argv[3]
model = network()
optimizer = optimiser(model, setting.rate, setting.momentum)
steps = itertools.count(-1)  # Laconic tries one step before the run.


def clock(*_: object) -> None:
    """Notes when this host begins a round, as rivals.py does."""
    if model.training and (step := next(steps)) % setting.local == 0:
        with open(readings, "a") as file:
            print(json.dumps(reading(step)), file=file)


model.register_forward_pre_hook(clock)
laconic.serve(
    model,
    torch.nn.functional.cross_entropy,
    train=DataLoader(Images(folder, "train"), batch_size=BATCH, collate_fn=together),
    test=DataLoader(Images(folder, "t10k"), batch_size=1000, collate_fn=together),
    optimizer=optimizer,
    scheduler=CosineAnnealingLR(optimizer, setting.steps),
)
