"""A script with Accelerate."""

import laconic
import task
import torch
import witness
from accelerate import Accelerator

accelerator = laconic.prepare(Accelerator(cpu=True))
model = task.Model()
loader = torch.utils.data.DataLoader(range(task.ROWS), task.BATCH, shuffle=True)
model, optimizer, loader = accelerator.prepare(model, torch.optim.AdamW(model.parameters(), 0.01), loader)
for epoch in range(8):
    for batch, rows in enumerate(loader):
        witness.step(epoch * len(loader) + batch, epoch, rows.tolist())
        optimizer.zero_grad()
        accelerator.backward(model(rows)["loss"])
        optimizer.step()
