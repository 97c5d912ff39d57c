"""Tests of model files, read by the safetensors library where it is installed."""

from __future__ import annotations

import weakref

import numpy as np
import pytest
from client import Client
from nets import module, net, torch
from torch import nn
from torch.distributed.algorithms._checkpoint.checkpoint_wrapper import checkpoint_wrapper, offload_wrapper

# isort: split
import toy
from scripts import script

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


class Block(nn.Module):
    """Its own attributes are named as those of wrappers."""

    def __init__(self, wrap=lambda module: module) -> None:
        super().__init__()
        self.module = wrap(nn.ModuleDict({"module": wrap(nn.BatchNorm1d(2)), "_module": nn.Linear(2, 2)}))
        self.average = torch.optim.swa_utils.AveragedModel(wrap(nn.Linear(2, 2)))


@pytest.mark.parametrize(
    "wrap",
    [
        compiled,
        checkpoint_wrapper,
        offload_wrapper,
        nn.DataParallel,
        lambda module: compiled(checkpoint_wrapper(module)),
        lambda module: checkpoint_wrapper(nn.DataParallel(compiled(module))),
    ],
)
def test_the_wrappers_of_parts_leave_no_names(wrap):
    model = wrap(nn.Sequential(wrap(Block(wrap)), Block()))
    assert list(model_file.arrays(model)) == list(nn.Sequential(Block(), Block()).state_dict())


def test_a_loops_file_has_no_names_of_wrapped_parts(finished):
    run = finished(script("model[0][2] = nn.DataParallel(model[0][2]); model[1] = nn.DataParallel(model[1])"))
    assert run.model.keys() == toy.network().state_dict().keys()


@pytest.mark.parametrize("kind", model_file.UNKNOWN_TO_NUMPY)
def test_a_type_that_numpy_lacks_is_written_as_the_library_writes_it(tmp_path, kind):
    safetensors = pytest.importorskip("safetensors.torch", reason="there is no safetensors here")
    model, bits = nn.Module(), torch.arange(12, dtype=torch.uint8).view(3, 4)
    model.register_buffer("narrow", bits.view(getattr(torch, kind)))
    model_file.write(str(tmp_path / "ours"), model_file.arrays(model))
    assert safetensors.deserialize((tmp_path / "ours").read_bytes()) == safetensors.deserialize(
        safetensors.save(model.state_dict())
    )
    loaded = safetensors.load_file(tmp_path / "ours")["narrow"]
    assert loaded.dtype == model.narrow.dtype and torch.equal(loaded.view(torch.uint8), bits)
    assert tensorfile.read(tmp_path / "ours")["narrow"].shape == model.narrow.shape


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
    array = np.ascontiguousarray(model_file.arrays(model)["0.weight"])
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
    model_file.write(file, model_file.arrays(model))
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
