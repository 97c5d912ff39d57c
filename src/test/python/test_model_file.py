"""Tests of model files, read by the safetensors library where it is installed."""

from __future__ import annotations

import weakref

import numpy as np
import pytest
from client import Client
from nets import module, net, torch
from torch import nn

from laconic import _device, tensorfile
from laconic._exchange import model_file


def exported(model: nn.Module, tmp_path) -> str:
    client = Client(lambda: module(model), tmp_path)
    client.x[:] += 1
    client.request("export", path=str(tmp_path / "model.safetensors"))
    return str(tmp_path / "model.safetensors")


def compiled(model: nn.Module) -> nn.Module:
    return torch.compile(model, backend="eager")


@pytest.mark.parametrize("wrap", [compiled, nn.DataParallel, lambda model: compiled(nn.DataParallel(model))])
def test_the_names_are_those_of_the_plain_model(tmp_path, wrap):
    arrays = tensorfile.read(exported(wrap(net(nn.BatchNorm1d(8))), tmp_path))
    model = net(nn.BatchNorm1d(8))
    start = model[0].bias.detach().clone()
    model.load_state_dict({name: torch.from_numpy(array) for name, array in arrays.items()})
    assert torch.equal(model[0].bias, start + 1)


def test_the_metadata_names_pytorch_and_tied_weights_have_both_names(tmp_path):
    safetensors = pytest.importorskip("safetensors", reason="there is no safetensors here")
    model = net(nn.Linear(8, 8), nn.Linear(8, 8))
    model[2].weight = model[1].weight
    with safetensors.safe_open(exported(model, tmp_path), "pt") as file:
        assert file.metadata()["format"] == "pt"
        assert set(file.keys()) == set(model.state_dict())
        assert torch.equal(file.get_tensor("2.weight"), model[1].weight)


@pytest.mark.parametrize("dtype", [torch.float32, torch.bfloat16])
def test_tensors_on_the_cpu_are_not_copied(dtype):
    model = net().to(dtype)
    array = np.ascontiguousarray(model_file.arrays(model)[0]["0.weight"])
    assert array.ctypes.data == model[0].weight.data_ptr()


def test_the_host_has_one_tensor_of_a_device_at_a_time(tmp_path, monkeypatch):
    copies = []

    def copy_to_host(tensor, _):
        assert all(copy() is None for copy in copies)
        array = tensor.numpy().copy()
        if array.size:
            copies.append(weakref.ref(array))
        return torch.from_numpy(array)

    monkeypatch.setattr(_device, "to_host", copy_to_host)
    model, file = net(), str(tmp_path / "model.safetensors")
    tensorfile.write(file, *model_file.arrays(model))
    assert len(copies) == 4
    assert np.array_equal(tensorfile.read(file)["2.weight"], model[2].weight.detach().numpy())


class Odd(nn.Module):
    """Has a state of every kind."""

    def __init__(self) -> None:
        super().__init__()
        self.weight = nn.Parameter(torch.ones(6, dtype=torch.cfloat))
        self.register_buffer("scale", torch.tensor([0.5, -1.5]).to(torch.float8_e4m3fn))
        self.register_buffer("narrow", torch.tensor([0.5, -1.5]).bfloat16())
        self.register_buffer("sparse", torch.eye(2).to_sparse())

    def get_extra_state(self):
        return {"version": 3}

    def set_extra_state(self, state):
        pass

    def forward(self, x):
        return x * self.weight.abs()


def test_unsupported_entries_are_left_out_with_a_warning(tmp_path):
    with pytest.warns(UserWarning, match="has no 0.sparse, 0._extra_state, which are no plain arrays"):
        file = exported(nn.Sequential(Odd(), net()), tmp_path)
    arrays = tensorfile.read(file)
    assert arrays["0.weight"].tolist() == [2 + 1j] * 6
    assert arrays["0.narrow"].tolist() == [0.5, -1.5]
    safetensors = pytest.importorskip("safetensors.torch", reason="there is no safetensors here")
    loaded = safetensors.load_file(file)
    nn.Sequential(Odd(), net()).load_state_dict(loaded, strict=False)
    assert arrays["0.scale"].dtype == np.uint8 and loaded["0.scale"].float().tolist() == [0.5, -1.5]
