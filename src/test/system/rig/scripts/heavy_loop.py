"""A loop whose model is too large for a quick handover. A file named `greedy` makes each step take 1.2 GB."""

from pathlib import Path

import laconic
import task
import torch
import witness

EPOCHS = 4

model = task.Model()
model.ballast = torch.nn.Parameter(torch.ones(512, 512))
optimizer = torch.optim.AdamW(model.parameters(), 0.02)
loader = torch.utils.data.DataLoader(range(task.ROWS), task.BATCH, shuffle=True)
with laconic.sync(model, optimizer, pace="own") as run:
    total = EPOCHS * len(run.shard(loader))
    schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / total)
    for epoch in run.epochs(EPOCHS):
        for rows in run.shard(loader):
            witness.step(run.step, epoch, rows.tolist())
            if Path("greedy").exists():
                torch.ones(300_000_000)
            optimizer.zero_grad()
            (model(rows)["loss"] + (model.ballast - torch.rand(512, 512)).square().mean()).backward()
            optimizer.step()
            schedule.step()
witness.final(model, model.test_loss())
