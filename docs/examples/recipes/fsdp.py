"""A script for torchrun, with FSDP2. With --processes-per-worker its processes are one worker, and each has a shard of the model."""

import laconic
import torch
import torch.distributed as dist
from torch.distributed.device_mesh import init_device_mesh
from torch.distributed.fsdp import fully_shard
from torch.utils.data import DataLoader, DistributedSampler, TensorDataset

device = "cuda" if torch.cuda.is_available() else "cpu"
dist.init_process_group("nccl" if device == "cuda" else "gloo")
mesh = init_device_mesh(device, (dist.get_world_size(),))

torch.manual_seed(1)
inputs = torch.randn(3072, 20)
data = TensorDataset(inputs, inputs[:, :3].argmax(1))
sampler = DistributedSampler(data)
loader = DataLoader(data, batch_size=48 // dist.get_world_size(), sampler=sampler)  # A step has 48 rows on every machine.
model = fully_shard(torch.nn.Linear(20, 3), mesh=mesh)
optimizer = torch.optim.AdamW(model.parameters(), lr=0.03)

with laconic.sync(model, optimizer, pace="own") as run:
    for epoch in run.epochs(3):
        sampler.set_epoch(epoch)
        for x, y in run.shard(loader):
            optimizer.zero_grad()
            torch.nn.functional.cross_entropy(model(x.to(device)), y.to(device)).backward()
            optimizer.step()

with torch.no_grad():
    outputs = model(inputs.to(device)).cpu()  # in all processes, because it gathers the shards
if run.rank == 0:
    print(f"accuracy {(outputs.argmax(1) == data.tensors[1]).float().mean():.3f} after {run.step} steps")
dist.destroy_process_group()
