"""An own loop with FSDP2, for groups of any size. Each process writes its final loss to a file."""

from pathlib import Path

import laconic
import torch
import torch.distributed as dist
import witness
from torch.distributed.fsdp import fully_shard
from torch.utils.data import DataLoader

dist.init_process_group("gloo")
inputs = torch.randn(1200, 20)
labels = inputs[:, :4].argmax(1)
loader = DataLoader(range(len(inputs)), 12 // dist.get_world_size(), shuffle=True)
model = fully_shard(torch.nn.Linear(20, 4))
optimizer = torch.optim.AdamW(model.parameters(), 0.03)
with laconic.sync(model, optimizer, pace="own") as run:
    for epoch in run.epochs(3):
        for rows in run.shard(loader):
            of_group = [torch.empty_like(rows) for _ in range(dist.get_world_size())]
            dist.all_gather(of_group, rows)
            if not dist.get_rank():
                witness.step(run.step, epoch, torch.cat(of_group).tolist())
            optimizer.zero_grad()
            torch.nn.functional.cross_entropy(model(inputs[rows]), labels[rows]).backward()
            optimizer.step()
Path(f"loss-{run.rank}").write_text(str(torch.nn.functional.cross_entropy(model(inputs), labels).item()))
dist.destroy_process_group()
