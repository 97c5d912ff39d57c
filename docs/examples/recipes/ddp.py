"""A script for torchrun, with DistributedDataParallel. With --processes-per-worker its processes are one worker."""

import os

import laconic
import torch
import torch.distributed as dist
from torch.nn.parallel import DistributedDataParallel
from torch.utils.data import DataLoader, DistributedSampler, TensorDataset

gpus = torch.cuda.is_available()
device = f"cuda:{os.environ['LOCAL_RANK']}" if gpus else "cpu"
if gpus:
    torch.cuda.set_device(device)
dist.init_process_group("nccl" if gpus else "gloo")

torch.manual_seed(1)
inputs = torch.randn(4096, 20)
data = TensorDataset(inputs, inputs[:, :3].argmax(1))
sampler = DistributedSampler(data)
loader = DataLoader(data, batch_size=16, sampler=sampler)
model = DistributedDataParallel(torch.nn.Linear(20, 3).to(device))
optimizer = torch.optim.AdamW(model.parameters(), lr=0.03)

with laconic.sync(model, optimizer, pace="own") as run:
    for epoch in run.epochs(3):
        sampler.set_epoch(epoch)
        for x, y in run.shard(loader):
            optimizer.zero_grad()
            torch.nn.functional.cross_entropy(model(x.to(device)), y.to(device)).backward()
            optimizer.step()

outputs = model.module.cpu()(inputs)
if run.rank == 0:
    print(f"accuracy {(outputs.argmax(1) == data.tensors[1]).float().mean():.3f} after {run.step} steps")
dist.destroy_process_group()
