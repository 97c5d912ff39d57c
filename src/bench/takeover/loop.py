"""The default script: a loop of 270 000 parameters at its own pace. Its arguments: the steps, and a step's seconds."""

import sys
import time

import laconic
import torch

torch.manual_seed(1)
model = torch.nn.Sequential(torch.nn.Linear(256, 1024), torch.nn.ReLU(), torch.nn.Linear(1024, 8))
optimizer = torch.optim.AdamW(model.parameters(), 1e-3)
with laconic.sync(model, optimizer, pace="own") as run:
    for step in run.steps(int(sys.argv[1])):
        began = time.monotonic()
        inputs = torch.randn(16, 256, generator=torch.Generator().manual_seed(step))
        optimizer.zero_grad()
        torch.autograd.backward(torch.nn.functional.cross_entropy(model(inputs), inputs[:, :8].argmax(1)))
        optimizer.step()
        time.sleep(max(0, began + float(sys.argv[2]) - time.monotonic()))
