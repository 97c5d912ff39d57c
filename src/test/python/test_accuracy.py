"""Tests of accuracy and loss over the targets that the loss does not ignore."""

from __future__ import annotations

from types import SimpleNamespace

import numpy as np
import pytest
from client import Client
from nets import gradients, module, rows, torch
from torch import nn
from torch.nn.functional import cross_entropy
from torch.utils.data import DataLoader, TensorDataset

from laconic._serve.accuracy import AccuracyCounts, accuracy_counts
from laconic.errors import UsageError

OUTPUTS = torch.randn(6, 4, 4, generator=torch.Generator().manual_seed(1))
TARGETS = torch.randint(0, 4, (6, 4), generator=torch.Generator().manual_seed(2))


@pytest.mark.parametrize(
    "loss, dimension, ignored",
    [
        (cross_entropy, 1, -100),
        (nn.CrossEntropyLoss(ignore_index=3), 1, 3),
        (nn.NLLLoss(ignore_index=0), 1, 0),
        (lambda outputs, targets: cross_entropy(outputs.mT, targets, ignore_index=2), 2, 2),
        (lambda outputs, targets: cross_entropy(outputs.flatten(0, 1), targets.flatten()), 2, -100),
    ],
)
def test_the_loss_determines_the_ignored_targets_and_the_class_dimension(loss, dimension, ignored):
    counts = TARGETS != ignored
    correct = (OUTPUTS.argmax(dimension) == TARGETS) & counts
    assert accuracy_counts(loss, OUTPUTS, TARGETS) == AccuracyCounts(int(counts.sum()), int(correct.sum()))


def test_a_custom_loss_gets_its_accuracy_from_the_shapes():
    def loss(outputs, targets):
        return outputs.sum()

    some = TARGETS[:, :3].clone()
    some[0, 0] = -1
    last = OUTPUTS[:, :3].argmax(2)
    assert accuracy_counts(loss, OUTPUTS[:, :3], some) == AccuracyCounts(17, int((last == some).sum()))
    assert accuracy_counts(loss, OUTPUTS, TARGETS) is None  # either dimension would do
    assert accuracy_counts(loss, OUTPUTS[:, 0, :1], TARGETS[:, :1]) is None  # numbers, no classes
    assert accuracy_counts(loss, OUTPUTS[:, 0, 0], TARGETS[:, 0]) is None
    assert accuracy_counts(cross_entropy, OUTPUTS[0], OUTPUTS[1].softmax(1)) is None  # shares of classes


def test_a_language_models_labels_are_counted_without_an_accuracy():
    """They are shifted by one against its outputs, so their shapes would mislead."""
    outputs = SimpleNamespace(logits=OUTPUTS[:, :3], loss=torch.tensor(1.0))
    labels = torch.tensor([[1, 2, -100]] * 6)
    assert accuracy_counts(lambda outputs, labels: outputs.loss, outputs, labels) == AccuracyCounts(12, None)
    one = SimpleNamespace(logits=OUTPUTS[:, 0], loss=torch.tensor(1.0))
    correct = int((OUTPUTS[:, 0].argmax(1) == TARGETS[:, 0]).sum())
    assert accuracy_counts(lambda outputs, labels: outputs.loss, one, TARGETS[:, 0]) == AccuracyCounts(6, correct)


def unlabelled(count: int, without: slice) -> DataLoader:
    draw = torch.Generator().manual_seed(0)
    inputs = torch.randn(count, 6, generator=draw)
    targets = (inputs[:, 0] > 0).long()
    targets[without] = -100
    return DataLoader(TensorDataset(inputs, targets), batch_size=8)


def test_a_batch_without_targets_has_gradient_zero_and_no_loss(tmp_path):
    torch.manual_seed(5)
    client = Client(lambda: module(nn.Linear(6, 2), train=unlabelled(40, slice(20))), tmp_path)
    client.g[:] = 1
    assert client.request("gradient", worker=0, round=0) == {"rows": 8}
    assert not client.g.any()
    assert client.request("gradient", worker=1, round=0)["loss"] > 0 and client.g.any()


def test_an_evaluation_is_the_mean_over_the_targets_that_count(tmp_path):
    torch.manual_seed(5)
    plain = nn.Linear(6, 2)
    torch.manual_seed(5)
    test = unlabelled(40, slice(5, 19))  # a batch without any, and two with some
    client = Client(lambda: module(nn.Linear(6, 2), test=test, train=unlabelled(40, slice(0))), tmp_path)
    inputs, targets = test.dataset[:]
    metrics = client.request("look", part="test", rows=40)
    assert metrics["loss"] == pytest.approx(cross_entropy(plain(inputs), targets).item(), rel=1e-6)
    assert metrics["accuracy"] == pytest.approx((plain(inputs).argmax(1) == targets).sum().item() / 26)
    assert metrics["rows"] == 40


def test_a_part_without_any_target_is_refused(tmp_path):
    torch.manual_seed(5)
    client = Client(
        lambda: module(nn.Linear(6, 2), test=unlabelled(9, slice(None)), train=unlabelled(40, slice(0))), tmp_path
    )
    with pytest.raises(UsageError, match="no row of test has a target that counts"):
        client.request("look", part="test", rows=9)


def test_local_steps_continue_after_a_batch_without_targets(tmp_path):
    torch.manual_seed(5)
    plain, model = nn.Linear(6, 2), nn.Linear(6, 2)
    model.load_state_dict(plain.state_dict())
    train = unlabelled(40, slice(0, 40, 3))
    train.dataset.tensors[1][rows(0, 0)] = -100
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    client = Client(lambda: module(model, train=train, optimizer=optimizer), tmp_path, steps=True)
    answer = client.request("steps", worker=0, round=0, count=2)
    inputs, targets = train.dataset[rows(0, 1)]
    loss = cross_entropy(plain(inputs), targets)
    loss.backward()
    assert answer == {"loss": pytest.approx(loss.item(), rel=1e-6), "rows": 16}
    assert np.allclose(client.g, 0.1 * gradients(plain), rtol=1e-4, atol=1e-7)
