"""`mlp` with a closure, so that a method runs as published.

The arguments: the folder of Fashion-MNIST, the seed, each worker's steps, and the learning rate.
"""

import sys
from functools import partial
from pathlib import Path

import laconic
import torch
from rig import witness

from methods import tasks

seed, steps, rate = int(sys.argv[2]), int(sys.argv[3]), float(sys.argv[4])
torch.manual_seed(seed)
task = tasks.mlp(Path(sys.argv[1]))
optimizer = torch.optim.SGD(task.model.parameters(), rate)


def closure(number: int) -> float:
    witness.step(number)  # So the benchmark counts gradients.
    optimizer.zero_grad()
    loss = task.loss(tasks.generator_of(seed, number), 1)
    loss.backward()  # type: ignore[no-untyped-call]
    return loss.item()


with laconic.sync(task.model, optimizer, evaluate=lambda: {"loss": task.test_loss()}) as run:
    for step in run.steps(steps):
        optimizer.step(partial(closure, step * run.workers + run.rank))
if run.rank == 0:
    witness.final(task.model, task.test_loss())
