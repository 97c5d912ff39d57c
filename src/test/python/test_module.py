"""Tests that compare served torch modules with plain PyTorch."""

from __future__ import annotations

import copy

import numpy as np
import pytest
from client import Client
from nets import data, module, net, rows, torch, vector
from torch import nn
from torch.utils.data import DataLoader, IterableDataset, Subset, TensorDataset, WeightedRandomSampler

from laconic._channel.channel import describe_error
from laconic.errors import BadRowError, UsageError


def test_a_gradient_is_that_of_plain_pytorch(tmp_path):
    plain, client = net(), Client(lambda: module(net()), tmp_path)
    assert np.array_equal(client.x, vector(plain))
    assert [layer["name"] for layer in client.description["layers"]] == ["0.weight", "0.bias", "2.weight", "2.bias"]
    assert (
        client.description["rows"] == [20, 20] and client.description["test"] == 20 and client.description["state"] == 0
    )
    assert client.description["device"] == "cpu"

    inputs, targets = data(40)[rows(1, 7)]
    loss = nn.functional.cross_entropy(plain(inputs), targets)
    loss.backward()
    answer = client.request("gradient", worker=1, round=7)
    assert answer == {"loss": loss.item(), "rows": 8}
    assert np.array_equal(client.g, torch.cat([p.grad.flatten() for p in plain.parameters()]).numpy())


def test_a_reply_depends_only_on_its_request(tmp_path):
    client = Client(lambda: module(net(nn.Dropout(0.5), nn.BatchNorm1d(8))), tmp_path)
    start = client.x.copy()
    first = client.request("gradient", worker=0, round=3), client.g.copy()
    client.x[:] *= 2
    client.request("gradient", worker=1, round=4)
    client.request("look", part="test", rows=100)
    client.x[:] = start
    again = client.request("gradient", worker=0, round=3), client.g.copy()
    assert first[0] == again[0] and np.array_equal(first[1], again[1])

    (tmp_path / "another").mkdir()
    another = Client(lambda: module(net(nn.Dropout(0.5), nn.BatchNorm1d(8))), tmp_path / "another")
    assert another.request("gradient", worker=0, round=3) == first[0] and np.array_equal(another.g, first[1])
    assert another.description == {**client.description, "memory": another.description["memory"]}


@pytest.mark.parametrize(
    "make",
    [
        lambda p: torch.optim.AdamW(p, lr=0.01),
        lambda p: torch.optim.SGD(p, lr=0.1),
        lambda p: torch.optim.SGD(p, lr=0.1, momentum=0.9, nesterov=True),
        lambda p: torch.optim.Adagrad(p, lr=0.1, initial_accumulator_value=0.1),
        lambda p: torch.optim.NAdam(p, lr=0.01),
        lambda p: torch.optim.RMSprop(p, lr=0.01, centered=True),
    ],
    ids=["AdamW", "SGD", "momentum", "Adagrad", "NAdam", "RMSprop"],
)
def test_local_steps_match_the_plain_optimiser_with_its_moments_in_the_requests(tmp_path, make):
    plain, served = net(), net()
    optimizer = make(plain.parameters())
    client = Client(lambda: module(served, optimizer=make(served.parameters())), tmp_path, steps=True)
    start = client.x.copy()
    x, s = {0: start, 1: start}, {0: client.s * 0, 1: client.s * 0}
    for round in range(3):
        for worker in (1, 0):
            client.x[:], client.s[:] = x[worker], s[worker]
            client.request("steps", worker=worker, round=round, count=3)
            x[worker], s[worker] = x[worker] - client.g, client.s.copy()
        for step in range(3 * round, 3 * round + 3):
            inputs, targets = data(40)[rows(0, step)]
            optimizer.zero_grad()
            nn.functional.cross_entropy(plain(inputs), targets).backward()
            optimizer.step()
    assert np.allclose(x[0], vector(plain), rtol=0, atol=1e-6)
    assert not np.allclose(x[0], x[1], rtol=0, atol=1e-3)


class Codebook(nn.Module):
    """Has one buffer that training changes, and one constant buffer."""

    def __init__(self) -> None:
        super().__init__()
        self.register_buffer("mean", torch.ones(8))
        self.register_buffer("mask", torch.ones(1000, dtype=torch.bool))

    def forward(self, x):
        if self.training:
            self.mean = 0.5 * self.mean + 0.5 * x.detach().mean(0)
        return x - self.mean


def test_buffers_that_training_changes_travel_with_the_requests(tmp_path):
    plain, client = net(Codebook()), Client(lambda: module(net(Codebook())), tmp_path)
    assert client.description["state"] == 8
    for round in range(3):
        client.request("gradient", worker=0, round=round)
        plain(data(40)[rows(0, round)][0])
    assert np.array_equal(client.s, plain[1].mean.numpy())
    client.s[:] = 0  # the start
    client.request("gradient", worker=0, round=0)
    first = client.s.copy()
    client.s[:] = 0
    client.request("look", part="train", worker=0, rows=100)
    client.request("gradient", worker=0, round=0)
    assert np.array_equal(client.s, first)


def test_an_evaluation_is_the_mean_over_all_rows(tmp_path):
    plain = net().eval()
    client = Client(lambda: module(net(), measure=lambda outputs, targets: {"largest": outputs.max()}), tmp_path)
    inputs, targets = data(20, 1)[:]
    outputs = plain(inputs)
    metrics = client.request("look", part="test", rows=10**9)
    assert metrics.pop("rows") == 20 and list(metrics) == ["loss", "accuracy", "largest"]
    assert metrics["loss"] == pytest.approx(nn.functional.cross_entropy(outputs, targets).item(), abs=1e-6)
    assert metrics["accuracy"] == pytest.approx((outputs.argmax(1) == targets).double().mean().item())
    assert client.request("look", part="train", worker=1, rows=7)["rows"] == 7


def test_batch_norm_is_evaluated_with_recomputed_statistics(tmp_path):
    plain, client = net(nn.BatchNorm1d(8)), Client(lambda: module(net(nn.BatchNorm1d(8))), tmp_path)
    inputs, targets = data(20, 1)[:]
    before = plain[1].running_mean.clone()
    # Many passes over the data with a plain mean come to the statistics of all rows.
    plain[1].momentum = None
    for _ in range(20):
        plain(data(40)[:][0])
    assert not torch.allclose(before, plain[1].running_mean, atol=0.01)
    expected = nn.functional.cross_entropy(plain.eval()(inputs), targets).item()
    assert client.request("look", part="test", rows=100)["loss"] == pytest.approx(expected, rel=0.02)


def test_an_export_is_what_load_state_dict_takes(tmp_path):
    safetensors = pytest.importorskip("safetensors.torch", reason="there is no safetensors here")

    def make() -> nn.Sequential:
        model = net(nn.BatchNorm1d(8), Codebook())
        model[4].bfloat16()
        model[4].requires_grad_(False)
        return model.insert(4, ToBfloat())

    client = Client(lambda: module(make()), tmp_path)
    client.x[:] += 1
    client.request("export", path=str(tmp_path / "model.safetensors"))
    assert [file.name for file in tmp_path.iterdir()] == ["model.safetensors"]
    state = safetensors.load_file(tmp_path / "model.safetensors")
    model = make()
    assert {name: (t.dtype, t.shape) for name, t in state.items()} == {
        name: (t.dtype, t.shape) for name, t in model.state_dict().items()
    }
    model.load_state_dict(state)
    assert np.array_equal(torch.cat([p.flatten() for p in model.parameters() if p.requires_grad]).detach(), client.x)
    assert state["1.num_batches_tracked"] == 5


class ToBfloat(nn.Module):
    def forward(self, x):
        return x.bfloat16()


def test_parameters_of_another_type_are_copied(tmp_path):
    plain = net().bfloat16()
    client = Client(lambda: module(net().bfloat16(), train=DataLoader(halves(), batch_size=8)), tmp_path)
    inputs, targets = halves()[rows(0, 2)]
    nn.functional.cross_entropy(plain(inputs), targets).backward()
    client.request("gradient", worker=0, round=2)
    assert np.array_equal(client.g, torch.cat([p.grad.flatten() for p in plain.parameters()]).float().numpy())


def halves() -> TensorDataset:
    inputs, targets = data(40)[:]
    return TensorDataset(inputs.bfloat16(), targets)


class Stream(IterableDataset):
    def __iter__(self):
        return iter(data(40))


@pytest.mark.parametrize(
    "given, sentence",
    [
        ({"train": data(40)}, "train is a TensorDataset: make it a DataLoader"),
        ({"train": DataLoader(Stream(), batch_size=8)}, "train is a stream"),
        ({"test": DataLoader(data(40), 8, sampler=WeightedRandomSampler([1.0] * 40, 40))}, "test has a sampler"),
        ({"train": DataLoader(data(40), batch_size=None)}, "train has a sampler"),
        ({"train": DataLoader(data(1), batch_size=8)}, "2 workers cannot share 1 rows"),
        ({"train": DataLoader(TensorDataset(torch.ones(40, 6)), batch_size=8)}, "must be \\(inputs, targets\\)"),
        ({"train": DataLoader(TensorDataset(torch.full((40, 6), torch.nan), data(40)[:][1]), 8)}, "the loss is nan"),
    ],
)
def test_invalid_arguments_are_refused_in_one_sentence(tmp_path, given, sentence):
    with pytest.raises(UsageError, match=sentence):
        Client(lambda: module(net(), **given), tmp_path)


def test_local_steps_need_an_optimiser(tmp_path):
    with pytest.raises(UsageError, match="local steps need an optimiser"):
        Client(lambda: module(net()), tmp_path, steps=True)


def test_a_shuffling_loader_gets_a_hint(tmp_path, capsys):
    shuffling = Client(lambda: module(net(), train=DataLoader(data(40), 8, shuffle=True)), tmp_path)
    assert "train needs no shuffle=True" in capsys.readouterr().err
    shuffling.request("gradient", worker=0, round=3)
    (tmp_path / "plain").mkdir()
    plain = Client(lambda: module(net()), tmp_path / "plain")
    plain.request("gradient", worker=0, round=3)
    assert np.array_equal(shuffling.g, plain.g)


def test_shards_by_label(tmp_path):
    client = Client(lambda: module(net(), train=DataLoader(Subset(data(40), range(30)), 8)), tmp_path, split="by-label")
    labels = data(40)[:][1][:30].numpy()
    shares = [labels[share] for share in client.handler._rows["train"].shares]
    assert [len(share) for share in shares] == [15, 15]
    assert np.array_equal(np.concatenate(shares), np.sort(labels))


def test_the_users_model_is_not_changed_by_the_copy(tmp_path):
    """Parameters stay the objects that the user's optimiser and hooks know."""
    model = net()
    known = [id(p) for p in model.parameters()]
    state = copy.deepcopy(model.state_dict())
    client = Client(lambda: module(model), tmp_path)
    assert [id(p) for p in model.parameters()] == known
    assert all(torch.equal(state[name], tensor) for name, tensor in model.state_dict().items())
    client.x[:] = 3
    assert all(torch.all(p == 3) for p in model.parameters())


@pytest.mark.parametrize("do", ["gradient", "look"])
def test_the_error_names_a_bad_row(tmp_path, do):
    wrong = data(40)
    wrong.tensors[1][13] = 7
    client = Client(lambda: module(net(nn.BatchNorm1d(8)), train=DataLoader(wrong, batch_size=8)), tmp_path)

    with pytest.raises(BadRowError, match="row 13 of train") as raised:
        if do == "look":
            client.request("look", part="train", rows=40)
        for step in range(5):
            client.request("gradient", worker=0, round=step)
    assert describe_error(raised.value) == "row 13 of train: IndexError: Target 7 is out of bounds."


def test_a_float64_module_is_told_of_the_rounding():
    with pytest.warns(UserWarning, match="rounds float64 parameters and gradients to float32"):
        module(net().double())
