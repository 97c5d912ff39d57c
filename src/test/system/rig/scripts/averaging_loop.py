"""A network that the peers' rule splits. It notes its model at each meeting, and changes a layer by hand at one."""

import json

import laconic
import task
import torch
import witness

STEPS, EVERY = 1200, 300

torch.manual_seed(1)
network = torch.nn.Sequential(torch.nn.Linear(task.FEATURES, 512), torch.nn.ReLU(), torch.nn.Linear(512, task.CLASSES))
marked = torch.nn.Linear(64, 64, bias=False)  # It gets only noise as its gradient.
model = torch.nn.ModuleList([network, marked])
optimizer = torch.optim.SGD(model.parameters(), 0.05)
schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / STEPS)
start, change = marked.weight.detach().clone(), 0.002 * torch.randn(64, 64)


def loss_of(rows):
    return torch.nn.functional.cross_entropy(network(task.inputs[rows]), task.labels[rows])


with laconic.sync(model, optimizer, pace="own") as run:
    for step in run.steps(STEPS):
        witness.step(step)
        generator = torch.Generator().manual_seed(step)
        optimizer.zero_grad()
        loss_of(torch.randint(task.ROWS, [64], generator=generator)).backward()
        marked.weight.grad = 0.02 * torch.randn(64, 64, generator=generator)
        optimizer.step()
        schedule.step()
        if run.every(EVERY):
            run.average()
            digest = witness.digest({name: each.numpy() for name, each in model.state_dict().items()})
            with open("meetings", "a") as file:
                print(digest, file=file)
            if run.step // EVERY == 3:
                start = marked.weight.detach().clone()
                marked.weight.data += change

with torch.no_grad(), open("arrived", "w") as file:
    json.dump(float(((marked.weight - start) * change).sum() / change.square().sum()), file)
    witness.final(model, loss_of(torch.arange(task.ROWS, 2 * task.ROWS)).item())
