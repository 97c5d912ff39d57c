"""Logs a number in each step, and another one after each epoch. A file `last-epoch` beside its folder ends it."""

import os
import time

import laconic
import torch

torch.manual_seed(1)
model = torch.nn.Linear(16, 1)
optimizer = torch.optim.SGD(model.parameters(), 0.001)

with laconic.sync(model, optimizer, pace="own") as run:
    for epoch in run.epochs(1000):
        for _ in run.shard(range(30)):
            inputs = torch.randn(16, 16)
            optimizer.zero_grad()
            loss = (model(inputs) - inputs.sum(1, keepdim=True)).square().mean()
            loss.backward()
            time.sleep(0.1)
            optimizer.step()
            laconic.log(loss=loss.item())
        is_last = run.mean(float(os.path.exists("../last-epoch"))) > 0
        laconic.log(epoch=epoch)
        if is_last:
            break
