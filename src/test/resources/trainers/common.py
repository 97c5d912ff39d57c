"""What both trainers' scripts have: 64 numbered rows, a model, and a record of what each process has done."""

import json
import os
import signal
import sys

import torch
from torch import nn

MODE = sys.argv[1]
"""`kill`: worker 0 dies once in its seventh step. `stop`: only worker 1 stops early, in its fifth. `group`: neither."""

WORKER = int(os.environ["LACONIC_RANK"])
NAME = f"{WORKER}-{os.environ.get('LOCAL_RANK', '0')}"
INPUTS = torch.randn(64, 4, generator=torch.Generator().manual_seed(0))
EPOCHS = 50 if MODE == "stop" else 3


def network():
    return nn.Sequential(nn.Linear(4, 6), nn.BatchNorm1d(6), nn.Linear(6, 1))


def loss(layers, rows):
    return nn.functional.mse_loss(layers(INPUTS[rows]), INPUTS[rows].sum(1, keepdim=True))


def record(**fields):
    with open(f"records-{NAME}", "a") as file:
        print(json.dumps(fields, default=lambda tensor: tensor.tolist()), file=file)


def before_step(step, lr):
    if MODE == "kill" and WORKER == 0 and step == 6 and not os.path.exists("killed"):
        open("killed", "w").close()
        os.kill(os.getpid(), signal.SIGKILL)
    record(step=step, lr=lr)


def stops(step):
    return MODE == "stop" and WORKER == 1 and step == 5
