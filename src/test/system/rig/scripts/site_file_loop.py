"""A site that reads its rows from data/rows.csv, and notes them beside its folder."""

from pathlib import Path

import laconic
import torch

rows = Path("data/rows.csv").read_text()
Path.cwd().with_name(f"rows-{Path.cwd().name}").write_text(rows)
loader = torch.utils.data.DataLoader(torch.tensor([[float(each)] for each in rows.split()]), 2)
torch.manual_seed(1)
model = torch.nn.Linear(1, 1)
optimizer = torch.optim.SGD(model.parameters(), 0.001)

with laconic.sync(model, optimizer, data="own") as run:
    for _ in run.epochs(2):
        for inputs in run.shard(loader):
            optimizer.zero_grad()
            (model(inputs) - inputs).square().mean().backward()
            optimizer.step()
