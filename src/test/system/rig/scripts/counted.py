"""A script with a schedule of a fixed length.

Its argument: the steps. Each step's epoch is the count of Adam's steps, which a restart must keep.
"""

import math
import sys

import laconic
import task
import torch
import witness

steps = int(sys.argv[1])
model = task.Model()
optimizer = torch.optim.AdamW(model.parameters(), 0.01)
schedule = torch.optim.lr_scheduler.CosineAnnealingLR(optimizer, steps)
with laconic.sync(model, optimizer, pace="own") as run:
    for step in run.steps(steps):
        rate = 0.005 * (1 + math.cos(math.pi * run.step / steps))
        assert abs(optimizer.param_groups[0]["lr"] - rate) < 1e-4 or not optimizer.state, (
            "the schedule has lost its place"
        )
        optimizer.zero_grad()
        model(torch.randint(task.ROWS, [task.BATCH]))["loss"].backward()
        optimizer.step()
        schedule.step()
        witness.step(step, int(optimizer.state[model.linear.bias]["step"]), [])
witness.final(model, model.test_loss())
