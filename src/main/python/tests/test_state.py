"""Model files, read by the format's own library where it is installed."""

from __future__ import annotations

import numpy as np
import pytest
from asking import Asked
from nets import module, net, torch
from torch import nn

from laconic import tensorfile

FLOAT8 = getattr(torch, "float8_e4m3fn", None)  # PyTorch 2.0 has none


def exported(model: nn.Module, tmp_path) -> str:
    asked = Asked(lambda: module(model), tmp_path)
    asked.x[:] += 1
    asked.ask("export", path=str(tmp_path / "model.safetensors"))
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


class Odd(nn.Module):
    """Has a state of every kind."""

    def __init__(self) -> None:
        super().__init__()
        self.weight = nn.Parameter(torch.ones(6, dtype=torch.cfloat))
        if FLOAT8:
            self.register_buffer("scale", torch.tensor([0.5, -1.5]).to(FLOAT8))
        self.register_buffer("narrow", torch.tensor([0.5, -1.5]).bfloat16())
        self.register_buffer("sparse", torch.eye(2).to_sparse())

    def get_extra_state(self):
        return {"version": 3}

    def set_extra_state(self, state):
        pass

    def forward(self, x):
        return x * self.weight.abs()


def test_what_the_format_has_not_is_left_out_and_said(tmp_path):
    with pytest.warns(UserWarning, match="has no 0.sparse, 0._extra_state, which are no plain arrays"):
        file = exported(nn.Sequential(Odd(), net()), tmp_path)
    arrays = tensorfile.read(file)
    assert arrays["0.weight"].tolist() == [2 + 1j] * 6
    assert arrays["0.narrow"].tolist() == [0.5, -1.5]
    safetensors = pytest.importorskip("safetensors.torch", reason="there is no safetensors here")
    state = safetensors.load_file(file)
    nn.Sequential(Odd(), net()).load_state_dict(state, strict=False)
    if FLOAT8:
        assert arrays["0.scale"].dtype == np.uint8 and state["0.scale"].float().tolist() == [0.5, -1.5]
