"""Each of three workers pulls its own third of the parameters to 1, and shakes all.

The final loss is that of the last third's worst piece.
"""

import laconic
import torch
import witness

model = torch.nn.ParameterList([torch.nn.Parameter(torch.zeros(3, 200_000))])
optimizer = torch.optim.SGD(model.parameters(), 0)
with laconic.sync(model, optimizer) as run, torch.no_grad():
    for step in run.steps(1500):
        witness.step(step)
        model[0].add_(torch.randn(3, 200_000), alpha=1e-4)
        model[0][run.rank].lerp_(torch.ones(()), 0.1)
        optimizer.step()
witness.final(model, 1 - model[0][2].view(100, -1).mean(1).min().item())
