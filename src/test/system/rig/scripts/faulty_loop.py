"""While the file `faulty` exists, this machine's learning rate is 1000 times too high.

The loader fetches ahead, and the machines meet after each epoch.
"""

import os

import laconic
import task
import torch
import witness

EPOCHS = 24

model = task.Model()
optimizer = torch.optim.Adam(model.parameters(), 0.02)
loader = torch.utils.data.DataLoader(range(task.ROWS), 48, shuffle=True, num_workers=1)
with laconic.sync(model, optimizer, pace="own") as run:
    total = EPOCHS * len(run.shard(loader))
    for epoch in run.epochs(EPOCHS):
        for batch in run.shard(loader):
            witness.step(run.step, epoch, batch.tolist())
            factor = 1000 if os.path.exists("faulty") else 1
            optimizer.param_groups[0]["lr"] = 0.02 * factor * (1 - run.step / total)
            optimizer.zero_grad()
            model(batch)["loss"].backward()
            optimizer.step()
        run.average()
witness.final(model, model.test_loss())
