"""Tests of model files, read by the safetensors library where it is installed."""

from __future__ import annotations

import errno
import json
import weakref
from textwrap import dedent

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
from laconic._exchange import blocks, model_file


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
    (array,) = model_file.arrays(model)["0.weight"].blocks()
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


def test_a_large_tensor_of_any_layout_comes_to_the_host_in_blocks(tmp_path, monkeypatch):
    sizes, model, file = [], nn.Module(), str(tmp_path / "model.safetensors")
    model.weight = nn.Parameter(torch.arange(60.0).view(5, 4, 3).permute(2, 0, 1))
    monkeypatch.setattr(blocks, "ENTRIES", 8)
    monkeypatch.setattr(_device, "to_host", lambda tensor, _: sizes.append(tensor.numel()) or tensor)
    model_file.write(file, model_file.arrays(model))
    assert sizes == [8, 8, 4] * 3
    assert tensorfile.read(file)["weight"].tolist() == model.weight.tolist()


def test_shards_keep_their_limit_and_a_larger_tensor_is_alone(tmp_path, monkeypatch):
    monkeypatch.setattr(tensorfile, "SHARD_BYTES", 40)
    arrays = {name: np.arange(size, dtype=np.float32) for name, size in zip("abcde", [4, 6, 1, 11, 1])}
    written = tensorfile.write(str(tmp_path / "model.safetensors"), arrays, {})
    shards = [f"model-0000{number}-of-00004.safetensors" for number in (1, 1, 2, 3, 4)]
    assert {each.name for each in tmp_path.iterdir()} == {*shards, "model.safetensors.index.json"}
    index = json.loads((tmp_path / "model.safetensors.index.json").read_text())
    assert index == {"metadata": {"total_size": 92}, "weight_map": dict(zip("abcde", shards))}
    for path in written, tmp_path / "model.safetensors":
        np.testing.assert_equal(tensorfile.read(path), arrays)


def test_a_failed_write_leaves_no_shard(tmp_path, monkeypatch):
    monkeypatch.setattr(tensorfile, "SHARD_BYTES", 8)
    (tmp_path / "model-00002-of-00002.safetensors/other").mkdir(parents=True)
    with pytest.raises(IsADirectoryError):
        tensorfile.write(str(tmp_path / "model.safetensors"), {"a": np.zeros(1), "b": np.zeros(1)}, {})
    assert [each.name for each in tmp_path.iterdir()] == ["model-00002-of-00002.safetensors"]


def test_from_pretrained_loads_the_shards(tmp_path, monkeypatch):
    transformers = pytest.importorskip("transformers", reason="there is no transformers here")
    sizes = {"vocab_size": 16, "hidden_size": 8, "intermediate_size": 8, "num_attention_heads": 2}
    config = transformers.LlamaConfig(num_hidden_layers=2, tie_word_embeddings=True, **sizes)
    model = transformers.LlamaForCausalLM(config)
    monkeypatch.setattr(tensorfile, "SHARD_BYTES", 2000)
    model_file.write(str(tmp_path / "model.safetensors"), model_file.arrays(model))
    assert len(list(tmp_path.glob("model-*-of-00003.safetensors"))) == 3
    config.save_pretrained(tmp_path)
    loaded = transformers.LlamaForCausalLM.from_pretrained(tmp_path)
    torch.testing.assert_close(loaded.state_dict(), model.state_dict(), rtol=0, atol=0)


MIXED = """
    model.narrow = nn.Parameter(torch.ones(7, dtype=torch.bfloat16))
    model.turned = nn.Parameter(torch.ones(3, 4).T)
    model.complex = nn.Parameter(torch.ones(3, dtype=torch.cdouble))
    model[1].again = model.turned
"""


@pytest.mark.parametrize("changes", ["pass", MIXED], ids=["plain", "tied, and of several types"])
def test_an_export_has_the_common_model_and_leaves_the_parameters_alone(new_run, changes):
    watch = "\nlaconic._exchange.exchange.Exchange.load = None"
    run = new_run(script(dedent(changes) + "\nimport laconic._exchange.exchange" + watch), delay=1).start().train(2)
    run.x = np.arange(len(run.x), dtype=run.x.dtype)
    arrays, model = run.export(), toy.network()
    exec(dedent(changes), {"model": model, "nn": nn, "torch": torch})  # noqa: S102
    first = 0
    for name, p in model.named_parameters():
        values = arrays[name].view(np.float32) if p.is_complex() else arrays[name]
        assert values.ravel().tolist() == list(range(first, first := first + values.size))
    assert first == len(run.x) and np.array_equal(arrays.get("1.again", 0), arrays.get("turned", 0))


@pytest.mark.parametrize(
    "derives",
    [
        "model.register_state_dict_post_hook(lambda _, state, *a: state.update(derived=p.detach().clone()))",
        "model.register_buffer('derived', p.detach())",
    ],
    ids=["a hook", "a view"],
)
def test_an_entry_that_is_made_of_a_parameter_is_of_the_common_model(new_run, derives):
    run = new_run(script(f"name, p = next(model.named_parameters())\n{derives}"), delay=1).start().train(2)
    run.x = np.arange(len(run.x), dtype=run.x.dtype)
    derived = run.export()["derived"]
    assert derived.ravel().tolist() == list(range(derived.size))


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


def test_an_error_of_the_disk_behind_the_writer_leaves_no_file(tmp_path, monkeypatch):
    def fail(_):
        raise OSError(errno.EIO, "Input/output error")

    monkeypatch.setattr(tensorfile, "BLOCK_BYTES", 16)
    monkeypatch.setattr(tensorfile.os, "fsync", fail)
    with pytest.raises(OSError, match="Input/output error"):
        tensorfile.write(str(tmp_path / "model.safetensors"), {"a": np.ones(100), "b": np.ones(100)}, {})
    assert list(tmp_path.iterdir()) == []
