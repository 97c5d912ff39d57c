"""Tests of batch loading for served models, with the data sets and collators that users have."""

from __future__ import annotations

from collections import UserDict, namedtuple
from types import SimpleNamespace

import numpy as np
import pytest
from client import Client
from nets import data, gradients, module, net, rows, torch
from torch import nn
from torch.nn.functional import cross_entropy
from torch.utils.data import DataLoader, Dataset

from laconic._serve.batches import Batches
from laconic.errors import UsageError


def named(chosen: list, labels: str = "labels") -> dict:
    """What Hugging Face's collators make and, with another name for the labels, its data sets alone."""
    return {"values": torch.stack([x for x, _ in chosen]), labels: torch.stack([y for _, y in chosen])}


class WithOwnLoss(nn.Module):
    """Takes its inputs by name, and returns its loss if it gets labels."""

    def __init__(self) -> None:
        super().__init__()
        self.net = net()

    def forward(self, values, labels=None):
        logits = self.net(values)
        return SimpleNamespace(logits=logits, loss=None if labels is None else cross_entropy(logits, labels))


class Plain(WithOwnLoss):
    """Takes no labels."""

    def forward(self, values):
        return self.net(values)


@pytest.mark.parametrize("model, loss", [(WithOwnLoss, None), (Plain, cross_entropy)])
@pytest.mark.parametrize("kind, labels", [(dict, "labels"), (UserDict, "label")])
def test_a_dict_goes_to_the_model_by_name(tmp_path, model, loss, kind, labels):
    def collate(chosen):
        return kind(named(chosen, labels))

    loaders = {
        "train": DataLoader(data(40), 8, collate_fn=collate),
        "test": DataLoader(data(20, 1), 8, collate_fn=collate),
    }
    client = Client(lambda: module(model(), loss=loss, **loaders), tmp_path)
    plain = net()
    inputs, targets = data(40)[rows(1, 2)]
    cross_entropy(plain(inputs), targets).backward()
    client.request("gradient", worker=1, round=2)
    assert np.array_equal(client.g, gradients(plain))
    inputs, targets = data(20, 1)[:]
    metrics = client.request("look", part="test", rows=20)
    assert metrics["accuracy"] == pytest.approx((plain(inputs).argmax(1) == targets).double().mean().item())


def test_members_with_other_data_in_a_dict_have_another_digest(tmp_path):
    digests = set()
    for seed in (0, 1):
        (tmp_path / str(seed)).mkdir()
        train = DataLoader(data(40, seed), 8, collate_fn=named)
        client = Client(lambda train=train: module(WithOwnLoss(), loss=None, train=train), tmp_path / str(seed))
        digests.add(client.description["digest"])
    assert len(digests) == 2


def test_a_model_without_a_loss_of_its_own_needs_one(tmp_path):
    with pytest.raises(UsageError, match="the model's outputs have no loss of their own"):
        Client(lambda: module(net(), loss=None), tmp_path)


def test_containers_of_tensors_keep_their_types():
    pair = namedtuple("pair", "left right")
    batch = (pair(torch.zeros(1), [torch.zeros(1)]), (1, {"a": torch.ones(1)}))
    loader = DataLoader(data(4), 2, collate_fn=lambda chosen: batch)
    (got,) = Batches("train", loader, net(), "cpu").load([np.arange(2)])
    assert type(got.inputs[0]) is pair and type(got.inputs[0].right) is list
    assert type(got.targets) is tuple and got.targets == batch[1]


class Part(Dataset):
    """The first rows of a larger set, whose targets are still there."""

    def __init__(self, count: int, by_name: str = "") -> None:
        self.whole, self.count, self.by_name = data(40), count, by_name
        self.targets = self.whole.tensors[1]

    def __len__(self):
        return self.count

    def __getitem__(self, row):
        assert row < self.count
        inputs, target = self.whole[row]
        return {"values": inputs, self.by_name: target} if self.by_name else (inputs, target)


@pytest.mark.parametrize("by_name", ["", "labels", "label"])
def test_labels_are_those_of_the_rows_that_the_data_set_has(by_name):
    labels = Batches("train", DataLoader(Part(15, by_name), 4), net(), "cpu").labels()
    assert labels.tolist() == data(40).tensors[1][:15].tolist()
    assert Batches("train", DataLoader(Part(40), 4), net(), "cpu").labels().tolist() == data(40).tensors[1].tolist()


def test_rows_without_a_label_are_refused():
    with pytest.raises(UsageError, match="needs rows with labels or label, and these have values, y"):
        Batches("train", DataLoader(Part(15, "y"), 4), net(), "cpu").labels()
