"""Logistic regression in float64, with a closure and full batches. Each worker has consecutive rows of rows.csv.

The arguments are the steps and the learning rate.
"""

import sys

import laconic
import numpy as np
import torch
import witness

steps, rate = int(sys.argv[1]), float(sys.argv[2])
table = torch.from_numpy(np.loadtxt("rows.csv", delimiter=",", skiprows=1))
model = torch.nn.Linear(table.shape[1] - 1, 1, bias=False, dtype=torch.float64)
torch.nn.init.zeros_(model.weight)
optimizer = torch.optim.SGD(model.parameters(), rate, weight_decay=0.01)


def loss_of(rows):
    return torch.nn.functional.softplus(-rows[:, -1] * model(rows[:, :-1])[:, 0], threshold=100).mean()


with laconic.sync(model, optimizer) as run:

    def closure():
        optimizer.zero_grad()
        loss = loss_of(table.chunk(run.workers)[run.rank])
        loss.backward()
        return loss

    for step in run.steps(steps):
        witness.step(step)
        laconic.log(loss=optimizer.step(closure))
np.savetxt("weights.txt", model.weight.detach()[0])
witness.final(model, loss_of(table).item())
