"""The module tuner.train of rig/project.py. It trains until the file `finish` lies beside its folder."""

import os
import time
from pathlib import Path

import laconic
import torch
import yaml

from .version import VERSION

notes = Path.cwd().with_name(f"steps-{Path.cwd().name}")
notes.touch()
label = yaml.safe_load(Path("settings.yaml").read_text())["label"]
torch.manual_seed(1)
model = torch.nn.Linear(16, 1)
optimizer = torch.optim.SGD(model.parameters(), 0.001)

with laconic.sync(model, optimizer, pace="own") as run:
    for _ in run.epochs(1000):
        for _ in run.shard(range(30)):
            if VERSION == "faulty":
                raise ValueError("a mistake in the first step")
            inputs = torch.randn(16, 16)
            optimizer.zero_grad()
            (model(inputs) - inputs.sum(1, keepdim=True)).square().mean().backward()
            time.sleep(0.1)
            optimizer.step()
            with notes.open("a") as out:
                out.write(f"{run.step} {VERSION} {label} {os.getpid()}\n")
        if run.mean(float(notes.with_name("finish").exists())) > 0:
            break
