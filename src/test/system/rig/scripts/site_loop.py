"""Two sites, each with half of the rows. Their machines have neighbouring numbers. The argument is the epochs."""

import sys
from pathlib import Path

import laconic
import task
import torch
import witness

site, epochs = int(Path.cwd().name[-1]) % 2, int(sys.argv[1])
model = task.Model()
optimizer = torch.optim.AdamW(model.parameters(), 0.03)
loader = torch.utils.data.DataLoader(range(site, task.ROWS, 2), task.BATCH, shuffle=True)
with laconic.sync(model, optimizer, data="own") as run:
    total = epochs * len(run.shard(loader))
    schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / total)
    for epoch in run.epochs(epochs):
        for rows in run.shard(loader):
            witness.step(run.step, epoch, rows.tolist())
            optimizer.zero_grad()
            model(rows)["loss"].backward()
            optimizer.step()
            schedule.step()
witness.final(model, model.test_loss())
