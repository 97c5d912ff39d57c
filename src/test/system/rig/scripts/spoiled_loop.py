"""While the file `spoiled` exists, this loop maximises its loss, with gradients that are far too large.

Adam's steps keep their size, so the weights do not explode.
"""

import os

import laconic
import task
import torch
import witness

STEPS = 3000

model = task.Model()
optimizer = torch.optim.Adam(model.parameters(), 0.01)
schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / STEPS)
with laconic.sync(model, optimizer, pace="own") as run:
    for step in run.steps(STEPS):
        witness.step(step)
        rows = torch.randint(task.ROWS, [32], generator=torch.Generator().manual_seed(step))
        optimizer.zero_grad()
        loss = model(rows)["loss"]
        (-1000 * loss if os.path.exists("spoiled") else loss).backward()
        optimizer.step()
        schedule.step()
        laconic.log(loss=loss)
witness.final(model, model.test_loss())
