"""The README's form of a script, with a schedule. Its arguments: the epochs, and `own` for that pace."""

import sys

import laconic
import task
import torch
import witness

epochs = int(sys.argv[1])
model = task.Model()
optimizer = torch.optim.AdamW(model.parameters(), max(0.01, 0.09 / epochs))  # A short run must get as far.
loader = torch.utils.data.DataLoader(range(task.ROWS), task.BATCH, shuffle=True)
pace = {"pace": sys.argv[2]} if sys.argv[2:] else {}  # An earlier release runs this script, too.
with laconic.sync(model, optimizer, **pace) as run:
    total = epochs * len(run.shard(loader))
    schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / total)
    for epoch in run.epochs(epochs):
        for rows in run.shard(loader):
            # A repeated batch may be scheduled as its neighbour.
            assert abs(schedule.last_epoch - run.step) <= bool(pace), "the schedule has lost its place"
            witness.step(run.step, epoch, rows.tolist())
            optimizer.zero_grad()
            model(rows)["loss"].backward()
            optimizer.step()
            schedule.step()
witness.final(model, model.test_loss())
if run.rank == 0:
    torch.save(model.state_dict(), "saved.pt")
