"""A script that reads its epochs from a settings file."""

import json
from pathlib import Path

import laconic
import task
import torch
import witness

config = json.loads(Path("config.json").read_text())
model = task.Model()
optimizer = torch.optim.AdamW(model.parameters(), 0.01)
loader = torch.utils.data.DataLoader(range(task.ROWS), task.BATCH, shuffle=True)
with laconic.sync(model, optimizer, pace="own") as run:
    for epoch in run.epochs(config["epochs"]):
        for rows in run.shard(loader):
            witness.step(run.step, epoch, rows.tolist())
            optimizer.zero_grad()
            model(rows)["loss"].backward()
            optimizer.step()
