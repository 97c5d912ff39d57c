"""A loop with Hugging Face's Accelerate, which accumulates two batches."""

import laconic
import torch
from accelerate import Accelerator
from torch.utils.data import DataLoader, TensorDataset

torch.manual_seed(1)
inputs = torch.randn(4096, 20)
targets = inputs[:, :3].argmax(1)
model = torch.nn.Linear(20, 3)
optimizer = torch.optim.AdamW(model.parameters(), lr=0.03)
loader = DataLoader(TensorDataset(inputs, targets), batch_size=16, shuffle=True)

accelerator = Accelerator(gradient_accumulation_steps=2)
model, optimizer, loader = accelerator.prepare(model, optimizer, loader)
with laconic.sync(model, optimizer, pace="own") as run:  # new
    for epoch in run.epochs(3):
        for x, y in run.shard(loader):
            with accelerator.accumulate(model):
                accelerator.backward(torch.nn.functional.cross_entropy(model(x), y))
                optimizer.step()
                optimizer.zero_grad()

outputs = accelerator.unwrap_model(model).cpu()(inputs)
if run.rank == 0:
    print(f"accuracy {(outputs.argmax(1) == targets).float().mean():.3f} after {run.step} steps")
