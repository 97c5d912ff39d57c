"""Tests of batch norm's statistics: recomputed for each evaluation, unless the user has frozen them."""

from __future__ import annotations

import numpy as np
import pytest
from client import Client
from nets import data, module, net, torch
from torch import nn


def pretrained() -> nn.Sequential:
    """A network whose batch norm has seen data of another scale, and is frozen as fine-tuning does."""
    model = net(nn.BatchNorm1d(8, affine=False))
    for _ in range(100):
        model(5 + 3 * data(40)[:][0])
    model[0].requires_grad_(False)
    return model


class Tuned(nn.Sequential):
    """Keeps its first part in eval mode, whatever the mode of the whole."""

    def train(self, mode: bool = True) -> nn.Module:
        super().train(mode)
        self[0].eval()
        return self


def by_hand() -> nn.Module:
    model = pretrained()
    model[1].eval()
    return model


def by_momentum() -> nn.Module:
    model = pretrained()
    model[1].momentum = 0.0
    return model


def by_override() -> nn.Module:
    model = pretrained()
    return Tuned(model[:2].requires_grad_(False), model[2:])


@pytest.mark.parametrize("make", [by_hand, by_momentum, by_override])
def test_frozen_statistics_do_not_change(tmp_path, make):
    model, plain = make(), make().eval()
    before = {name: value.clone() for name, value in model.named_buffers()}
    client = Client(lambda: module(model), tmp_path)
    first = client.request("gradient", worker=0, round=3), client.g.copy()
    metrics = client.request("look", part="test", rows=100)
    inputs, targets = data(20, 1)[:]
    assert metrics["loss"] == pytest.approx(nn.functional.cross_entropy(plain(inputs), targets).item(), rel=1e-6)
    assert client.request("gradient", worker=0, round=3) == first[0] and np.array_equal(client.g, first[1])
    statistics = [name for name in before if "running" in name]
    assert len(statistics) == 2 and all(torch.equal(model.get_buffer(name), before[name]) for name in statistics)


@pytest.mark.parametrize("wrap", [lambda model: model, nn.Sequential])
def test_a_pretrained_model_that_comes_in_eval_mode_is_trained(tmp_path, wrap):
    """As it is, and within a module of one's own."""
    model = wrap(net(nn.Dropout(0.5)).eval())
    client = Client(lambda: module(model), tmp_path)
    client.request("gradient", worker=0, round=0)
    assert all(part.training for part in model.modules())
