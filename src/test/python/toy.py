"""What the tests' scripts import: data, a model, loaders of several kinds, and a way to report to the test."""

import copy
import json
import os
import sys
from functools import partial

import torch
from torch import nn
from torch.utils.data import DataLoader, IterableDataset, TensorDataset

INPUTS = torch.randn(64, 4, generator=torch.Generator().manual_seed(0))
LABELS = torch.arange(64) % 3


def rank():
    return int(os.environ.get("LACONIC_RANK", "0"))


def process():
    """In its worker's group."""
    return torch.distributed.get_rank() if torch.distributed.is_initialized() else 0


def record(**fields):
    with open(f"follower-{rank()}" if process() else f"records-{rank()}", "a") as file:
        print(json.dumps(fields, default=lambda tensor: tensor.tolist()), file=file)


def numbered(count):
    """A data set whose rows are their own numbers, and a label."""
    return TensorDataset(torch.arange(count), LABELS[:count])


def network(buffer=None):
    """Its batch norm takes a batch of one row. buffer: a further one, `codebook` or `mask`."""
    torch.manual_seed(1)
    body = nn.Sequential(nn.Linear(4, 6), nn.Unflatten(1, (2, 3)), nn.BatchNorm1d(2), nn.Flatten(), nn.Tanh())
    if buffer in ("codebook", "mask"):
        body.append(Remembering(torch.zeros(6) if buffer == "codebook" else None))
    return nn.Sequential(body, nn.Linear(6, 3))


class Remembering(nn.Module):
    """Has a codebook that follows its inputs, or a mask that appears with the first batch."""

    def __init__(self, codebook):
        super().__init__()
        self.register_buffer("copied", codebook)

    def forward(self, inputs):
        if self.training and self.copied is None:
            self.copied = inputs[0] > 0
        elif self.training and self.copied.is_floating_point():
            self.copied.mul_(0.5).add_(inputs[0].detach())
        return inputs


def ema_of(model):
    """It begins at zero, so that each of its tensors changes in each worker, even in bfloat16."""
    ema = copy.deepcopy(model).requires_grad_(False)
    for p in ema.parameters():
        p.zero_()
    return ema


@torch.no_grad()
def follow(ema, model):
    for mean, p in zip(ema.parameters(), model.parameters()):
        mean.mul_(0.75).add_(p, alpha=0.25)


def state(model, ema=None):
    return {**model.state_dict(), **(ema.state_dict(prefix="ema.") if ema else {})}


class MasterWeights(torch.optim.Optimizer):
    """SGD on a float32 copy of the weights."""

    def __init__(self, parameters, lr, momentum):
        super().__init__(parameters, {"lr": lr, "momentum": momentum, "steps": 0})

    @torch.no_grad()
    def step(self):
        for group in self.param_groups:
            group["steps"] += 1
            for p in group["params"]:
                if not self.state[p]:
                    self.state[p].update(copy=p.to(torch.float32, copy=True), moment=torch.zeros_like(p))
                self.move(
                    p, self.state[p]["copy"], self.state[p]["moment"].mul_(group["momentum"]).add_(p.grad) * group["lr"]
                )

    def move(self, p, copy, step):
        p.copy_(copy.sub_(step))


class SecondPoint(MasterWeights):
    """As a schedule-free optimizer: the steps move a second point, and the weights follow it."""

    def move(self, p, copy, step):
        share = max(0.25, 1 / self.param_groups[0]["steps"])
        p.copy_((1 - share) * p + share * copy.sub_(step))


OPTIMIZERS = {"torch": partial(torch.optim.SGD, foreach=True), "master": MasterWeights, "second_point": SecondPoint}
"""`foreach` is the default only on a GPU, and rounds bfloat16 otherwise."""


def tensors_of(optimizer):
    """Those of its state and its settings, whose addresses a CUDA graph would keep."""
    owners = [*(optimizer.state.get(p, {}) for each in optimizer.param_groups for p in each["params"])]
    owners += [{key: each[key] for key in each if key != "initial_lr"} for each in optimizer.param_groups]
    return [each[key] for each in owners for key in sorted(each) if torch.is_tensor(each[key])]


def loss(model, rows, noise=0.0):
    first = next(model.parameters())
    outputs = model((INPUTS[rows] + noise).to(first))
    return nn.functional.cross_entropy(outputs.to(INPUTS.dtype), LABELS[rows].to(first.device))


def backward(model, optimizer, batch, epoch=0, steps=True):
    """Computes the gradient of a batch with a random augmentation, and records all that determines the step."""
    rows = torch.arange(batch, batch + 4) if isinstance(batch, int) else batch if torch.is_tensor(batch) else batch[0]
    noise = torch.rand((), device=next(model.parameters()).device).item()
    own = {"epoch": epoch, "rows": rows.tolist(), "noise": noise, "lr": optimizer.param_groups[0]["lr"], "steps": steps}
    group = [own]
    if torch.distributed.is_initialized():
        group *= torch.distributed.get_world_size()
        torch.distributed.all_gather_object(group, own)
    copied = [each.copied for each in model.modules() if isinstance(each, Remembering)]
    record(**own, followers=group[1:], copied=copied, **_place_in_run())
    loss(model, rows, noise).backward()


def _place_in_run():
    """The round that will report the present step, and whether the last round's answer is still to be merged."""
    loop = getattr(sys.modules.get("laconic._loop.loop"), "current", None)
    return {"round": loop.connection.round, "ahead": loop.rounds.ahead} if loop and loop.started else {}


def step(*optimizers):
    for optimizer in optimizers:
        optimizer.step()
        optimizer.zero_grad()


def train(model, optimizer, batches, epoch=0):
    for batch in batches:
        backward(model, optimizer, batch, epoch)
        step(optimizer)


class Reversing(DataLoader):
    def __iter__(self):
        return ([63 - rows, labels] for rows, labels in super().__iter__())


class OnDevice:
    """A wrapper such as tqdm, or one that moves batches to a device.

    It changes the rows, which shows that it is used.
    """

    def __init__(self, loader):
        self.loader = loader

    def __iter__(self):
        return ([rows + 8, labels] for rows, labels in self.loader)

    def __len__(self):
        return len(self.loader)


class Stream(IterableDataset):
    def __init__(self, numbers):
        self.numbers = numbers

    def __iter__(self):
        return ((number, 0) for number in self.numbers)


def generated(count):
    yield from torch.randperm(count).split(4)


def loader_process(method="fork"):
    """Arguments that give a DataLoader one process. A fork is quick, but Python's default is "forkserver"."""
    if method != "fork":
        del sys.modules["__main__"].__file__  # Else that process would run the script, which has no guard.
    return {"num_workers": 1, "multiprocessing_context": method, "timeout": 60}


def warm_up():
    """Has torch import what it imports at the first use."""
    model = network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1, 0.9)
    for rows, _ in DataLoader(numbered(8), 4, shuffle=True, **loader_process()):
        loss(model, rows).backward()
        step(optimizer)
