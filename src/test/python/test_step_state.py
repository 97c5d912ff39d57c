"""Tests that buffers and optimiser moments travel with the requests bit for bit."""

from __future__ import annotations

import numpy as np
import pytest
from client import Client
from nets import data, module, net, rows, torch
from torch import nn
from torch.nn.functional import cross_entropy
from torch.utils.data import DataLoader, TensorDataset

START = {
    "count": torch.tensor(2**40 + 1),
    "whole": torch.tensor([2**31 - 2**10], dtype=torch.int32),
    "mean": torch.tensor(0.1).double(),
    "first": torch.tensor(True),
}


class Moving(nn.Module):
    """Moves buffers of types that float32 cannot hold, and one that comes to zero."""

    def __init__(self, *names: str) -> None:
        super().__init__()
        for name in names:
            self.register_buffer(name, START[name].clone())

    def forward(self, x):
        for name, buffer in self.named_buffers() if self.training else ():
            if name == "first":
                x = x + buffer
                buffer.fill_(False)
            elif buffer.is_floating_point():
                buffer.mul_(1.1)
            else:
                buffer.sub_(1)
        return x


@pytest.mark.parametrize("names", [("count", "whole", "mean"), ("first",)])
def test_buffers_of_any_type_keep_their_values_between_requests(tmp_path, names):
    model, plain = net(Moving(*names)), net(Moving(*names))
    client = Client(lambda: module(model), tmp_path)
    for round in range(3):
        client.s[:] = client.s.astype(float)  # the other end keeps them as float64
        client.request("gradient", worker=0, round=round)
        state = client.s.copy()
        client.s[:] = 0
        client.request("gradient", worker=1, round=9)
        client.s[:] = state
        plain(data(40)[rows(0, round)][0])
    client.request("export", path=str(tmp_path / "model"))  # puts them into the model
    assert {name: value.tolist() for name, value in model.named_buffers()} == {
        name: value.tolist() for name, value in plain.named_buffers()
    }


class Late(nn.Module):
    """Writes to its buffer from the first step on, and another number from the second."""

    def __init__(self) -> None:
        super().__init__()
        self.register_buffer("largest", torch.tensor(100.0))

    def forward(self, x):
        if self.training:
            self.largest.copy_(torch.maximum(self.largest, 90 + 10 * x[:, 0].max().detach()))
        return x


def test_a_buffer_that_the_first_step_rewrites_unchanged_is_in_the_state(tmp_path):
    model, plain = net(Late()), net(Late())
    client = Client(lambda: module(model), tmp_path)
    assert client.description["state"] == 1
    for round in range(5):
        client.request("gradient", worker=0, round=round)
        plain(data(40)[rows(0, round)][0])
    assert client.s.tolist() == [plain[1].largest.item()] and client.s[0] > 100


class Spectral(nn.Module):
    """A layer with complex weights."""

    def __init__(self, dtype: torch.dtype = torch.cfloat) -> None:
        super().__init__()
        torch.manual_seed(5)
        self.weight = nn.Parameter(0.3 * torch.randn(4, 8, dtype=dtype))
        self.out = nn.Linear(8, 3)

    def forward(self, x):
        return self.out((torch.fft.rfft(x).to(self.weight.dtype) @ self.weight).real.float())


@pytest.mark.parametrize("dtype", [torch.cfloat, torch.cdouble])
@pytest.mark.parametrize("steps", [False, True])
@pytest.mark.filterwarnings("ignore:laconic.serve rounds")
def test_both_parts_of_complex_parameters_are_trained(tmp_path, steps, dtype):
    plain, model = Spectral(dtype), Spectral(dtype)
    optimizer, served = (
        torch.optim.Adam(p.parameters(), 0.01) if steps else torch.optim.SGD(p.parameters(), 0.5)
        for p in (plain, model)
    )
    client = Client(lambda: module(model, optimizer=served if steps else None), tmp_path, steps=steps)
    assert client.description["layers"][0] == {"name": "weight", "shape": [4, 8, 2]}
    x = client.x.copy()
    for round in range(20):
        client.x[:] = x
        if steps:
            client.request("steps", worker=0, round=round, count=1)
            x -= client.g
        else:
            client.request("gradient", worker=0, round=round)
            x -= np.float32(0.5) * client.g
        inputs, targets = data(40)[rows(0, round)]
        optimizer.zero_grad()
        cross_entropy(plain(inputs), targets).backward()
        optimizer.step()
    weight = x[:64].reshape(4, 8, 2)
    expected = torch.view_as_real(plain.weight.detach()).numpy()
    assert np.allclose(weight, expected, atol=1e-5) and np.abs(weight[..., 1]).max() > 0.1


@pytest.mark.parametrize("dtype", [torch.float32, torch.float64])
@pytest.mark.filterwarnings("ignore:laconic.serve rounds")
def test_sparse_gradients_are_those_of_plain_pytorch(tmp_path, dtype):
    def words() -> nn.Sequential:
        torch.manual_seed(5)
        return nn.Sequential(nn.Embedding(50, 4, sparse=True), nn.Flatten(), nn.Linear(12, 3)).to(dtype)

    texts = TensorDataset(torch.arange(120).view(40, 3) % 50, data(40).tensors[1])
    client = Client(lambda: module(words(), train=DataLoader(texts, 8), test=None), tmp_path)
    client.request("gradient", worker=0, round=1)
    plain = words()
    inputs, targets = texts[rows(0, 1)]
    cross_entropy(plain(inputs), targets).backward()
    assert np.allclose(client.g[:200], plain[0].weight.grad.to_dense().flatten().numpy(), atol=1e-7)


def test_optimiser_entries_that_are_none_are_not_in_the_state(tmp_path):
    """As SGD without momentum did until torch 2.3."""

    class Old(torch.optim.SGD):
        def step(self, closure=None):
            super().step(closure)
            for p in self.param_groups[0]["params"]:
                self.state[p]["momentum_buffer"] = None

    model = net()
    client = Client(lambda: module(model, optimizer=Old(model.parameters(), 0.1)), tmp_path, steps=True)
    assert client.description["state"] == 0 and client.request("steps", worker=0, round=0, count=2)["rows"] == 16


class DeviceTensor(torch.Tensor):
    """Stands in for a tensor on a device such as "mps", which has no float64 and no arrays of NumPy."""

    @classmethod
    def __torch_function__(cls, func, types, args=(), kwargs=None):
        result = super().__torch_function__(func, types, args, kwargs or {})
        if func is torch.Tensor.cpu:
            return result.as_subclass(torch.Tensor)
        if func is torch.Tensor.numpy or torch.is_tensor(result) and result.dtype == torch.float64:
            raise TypeError("the framework doesn't support float64")
        return result


def test_a_device_needs_no_float64(tmp_path):
    def collate(chosen):
        return [torch.stack(column).as_subclass(DeviceTensor) for column in zip(*chosen)]

    loaders = {
        "train": DataLoader(data(40), 8, collate_fn=collate),
        "test": DataLoader(data(20, 1), 8, collate_fn=collate),
    }
    client = Client(lambda: module(net(nn.BatchNorm1d(8)), **loaders), tmp_path)
    (tmp_path / "plain").mkdir()
    plain = Client(lambda: module(net(nn.BatchNorm1d(8))), tmp_path / "plain")
    assert {**client.description, "memory": 0} == {**plain.description, "memory": 0}
    for request in ({"do": "gradient", "worker": 0, "round": 1}, {"do": "look", "part": "test", "rows": 20}):
        assert client.request(**request) == plain.request(**request)
