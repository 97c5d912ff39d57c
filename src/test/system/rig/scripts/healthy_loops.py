"""Healthy loops whose losses or gradients change abruptly. The file `kind` chooses one.

Each writes its first and its last error into the file `errors`. Plain Python runs the same loop alone.
"""

import time
from pathlib import Path

import laconic
import torch
from torch import nn

STEPS, SWITCH = 900, 300


def network(inputs, outputs):
    return nn.Sequential(nn.Linear(inputs, 32), nn.Tanh(), nn.Linear(32, outputs))


def descend(optimizer, loss):
    optimizer.zero_grad()
    loss.backward()
    optimizer.step()
    return loss


class Gan:
    """Learns a normal distribution. The logged loss is the generator's."""

    def __init__(self):
        self.model = nn.ModuleList([network(4, 2), network(2, 1)])
        self.optimizers = [torch.optim.Adam(each.parameters(), 0.005, (0.5, 0.999)) for each in self.model[::-1]]

    def step(self, _):
        generator, critic = self.model
        real, fake = 3 + 0.5 * torch.randn(64, 2), generator(torch.randn(64, 4))
        softplus = nn.functional.softplus
        descend(self.optimizers[0], (softplus(-critic(real)) + softplus(critic(fake.detach()))).mean())
        return descend(self.optimizers[1], softplus(-critic(fake)).mean())

    def error(self):
        return (self.model[0](torch.randn(4000, 4)).mean(0) - 3).norm()


class Regression:
    def __init__(self):
        self.model = network(2, 2)
        self.optimizers = [torch.optim.AdamW(self.model.parameters(), 0.005)]

    def errors(self, rows=64):
        x = torch.randn(rows, 2)
        return (self.model(x) - x.sin()).square().mean(0)

    def error(self):
        return self.errors(4000).sum()


class SecondTerm(Regression):
    """The second output gets a heavy term of its own, once the first is learned."""

    def step(self, step):
        first, second = self.errors()
        return descend(self.optimizers[0], first + 100 * second if step >= SWITCH else first)


torch.manual_seed(1)
task = globals()[Path("kind").read_text()]()
schedules = [torch.optim.lr_scheduler.LambdaLR(each, lambda step: 1 - step / STEPS) for each in task.optimizers]
untrained = task.error()
with laconic.sync(task.model, task.optimizers, pace="own") as run:
    for step in run.steps(STEPS):
        time.sleep(0.03 if run.workers > 1 else 0)
        laconic.log(loss=task.step(step))
        for schedule in schedules:
            schedule.step()
Path("errors").write_text(f"{untrained:.6f} {task.error():.6f}")
