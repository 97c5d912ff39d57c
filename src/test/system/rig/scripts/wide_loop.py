"""An endless loop with cheap steps that shake four million parameters, so that a slow link limits its turn."""

import laconic
import torch
import witness

SIDE = 2000

model = torch.nn.ParameterList([torch.nn.Parameter(torch.zeros(SIDE, SIDE))])
optimizer = torch.optim.SGD(model.parameters(), 0)
noise = torch.randn(2 * SIDE * SIDE)
with laconic.sync(model, optimizer, pace="own") as run, torch.no_grad():
    for step in run.steps(1_000_000):
        witness.step(step)
        start = int(torch.randint(SIDE * SIDE, ()))
        model[0].view(-1).add_(noise[start : start + SIDE * SIDE], alpha=1e-4)
        optimizer.step()
