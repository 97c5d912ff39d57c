"""Tests that compare a served optimiser's schedules with a plain loop over batches."""

import numpy as np
import pytest
from client import Client
from nets import data, module, net, rows, torch, vector
from torch.nn.functional import cross_entropy
from torch.optim import lr_scheduler

from laconic.errors import UsageError


def sgd(model):
    return torch.optim.SGD(model.parameters(), 0.1, momentum=0.9)


@pytest.mark.parametrize(
    "make",
    [
        lambda o: lr_scheduler.LinearLR(o, start_factor=0.001, total_iters=5),
        lambda o: lr_scheduler.OneCycleLR(o, 0.2, total_steps=12),  # moves the momentum, too
        lambda o: lr_scheduler.SequentialLR(
            o, [lr_scheduler.LinearLR(o, 0.1, total_iters=3), lr_scheduler.CosineAnnealingLR(o, 9)], [3]
        ),
    ],
    ids=["LinearLR", "OneCycleLR", "SequentialLR"],
)
def test_a_schedule_advances_with_every_local_step(tmp_path, make):
    plain, model = net(), net()
    optimizer, served = sgd(plain), sgd(model)
    schedule, scheduler = make(optimizer), make(served)
    client = Client(lambda: module(model, optimizer=served, scheduler=scheduler), tmp_path, steps=True)
    x, s = client.x.copy(), client.s.copy()
    for round in range(4):
        client.request("steps", worker=1, round=3 - round, count=3)  # another worker, which is ahead and behind
        client.x[:], client.s[:] = x, s
        client.request("steps", worker=0, round=round, count=3)
        x, s = x - client.g, client.s.copy()
        for step in range(3 * round, 3 * round + 3):
            inputs, targets = data(40)[rows(0, step)]
            optimizer.zero_grad()
            cross_entropy(plain(inputs), targets).backward()
            optimizer.step()
            schedule.step()
    assert np.allclose(x, vector(plain), rtol=0, atol=1e-6)


@pytest.mark.parametrize(
    "make, given, sentence",
    [
        (lr_scheduler.ConstantLR, False, "has a schedule, which would stand still: give it to serve, too"),
        (lr_scheduler.ReduceLROnPlateau, True, "take a schedule that goes by steps"),
        (lambda o: lr_scheduler.ConstantLR(sgd(net())), True, "scheduler is not one of this optimizer"),
    ],
)
def test_a_schedule_that_cannot_advance_is_refused(tmp_path, make, given, sentence):
    model = net()
    optimizer = sgd(model)
    scheduler = make(optimizer)
    with pytest.raises(UsageError, match=sentence):
        Client(lambda: module(model, optimizer=optimizer, scheduler=scheduler if given else None), tmp_path, steps=True)
