"""Tests that old versions of PyTorch and of the trainers' libraries are refused, and that the docs and continuous
integration have the same versions."""

import re
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest

import laconic
from laconic import doctor
from laconic._script import libraries
from laconic._trainers import versions
from laconic.errors import UsageError

ROOT = Path(__file__).parents[3]


@pytest.mark.parametrize("version", ["4.52.1", "4.53", "4.100.0", "5.0.0.dev0", "5.0.0rc1"])
def test_a_supported_version(version, monkeypatch):
    monkeypatch.setitem(sys.modules, "transformers", SimpleNamespace(__version__=version))
    assert versions.require("transformers") is None


@pytest.mark.parametrize(
    ("module", "version", "oldest"),
    [
        ("transformers.trainer", "4.51.3", "4.52.1"),
        ("transformers.trainer", "4.9.0", "4.52.1"),
        ("lightning.pytorch.trainer.trainer", "2.0.9.post0", "2.1.0"),
        ("pytorch_lightning.trainer.trainer", "1.9.5", "2.1.0"),
    ],
)
def test_prepare_refuses_an_old_trainer(module, version, oldest, monkeypatch):
    pytest.importorskip("torch", reason="there is no torch here")
    library = module.partition(".")[0]
    monkeypatch.setitem(sys.modules, library, SimpleNamespace(__version__=version))
    monkeypatch.setenv("LACONIC_ATTACH", "socket")

    with pytest.raises(UsageError) as refused:
        laconic.prepare(type("Trainer", (), {"__module__": module})())

    assert str(refused.value).startswith(
        f"laconic.prepare needs {library} {oldest} or newer, and this Python has {version}: pip install"
    )


@pytest.mark.parametrize("version", ["2.11.0+cu130", "2.11.0a0+eb65b36914.nv26.02", "2.100.1", "3.0.0"])
def test_a_supported_pytorch(version):
    assert libraries.torch_refusal(version) is None


def test_the_doctor_and_a_loop_refuse_an_old_pytorch(monkeypatch):
    torch = pytest.importorskip("torch", reason="there is no torch here")
    model = torch.nn.Linear(1, 1)
    optimizer = torch.optim.SGD(model.parameters())
    monkeypatch.setattr(torch, "__version__", "2.9.1+cu128")
    monkeypatch.setenv("LACONIC_ATTACH", "socket")
    sentence = 'Laconic needs PyTorch 2.11 or newer, and this Python has 2.9.1+cu128: pip install "torch>=2.11"'

    with pytest.raises(UsageError, match=re.escape(sentence)):
        laconic.sync(model, optimizer)

    assert doctor.check_pytorch(needed=True) == ("PyTorch", doctor.FAILED, sentence)


def test_the_oldest_versions_are_documented_and_tested():
    pinned = dict(re.findall(r"(\w+)==([\d.]+)", (ROOT / ".ci/python/oldest.txt").read_text()))
    torch = pinned.pop("torch")
    del pinned["pytest"], pinned["peft"]
    documented = dict(
        re.findall(
            r"^\| (\w+) \| (\d+\.\d+\.\d+) \|", (ROOT / "docs/reference/trainers.md").read_text().lower(), re.MULTILINE
        )
    )

    assert pinned == documented
    assert torch == "{}.{}.0".format(*libraries.OLDEST_TORCH)
    assert {**pinned, "pytorch_lightning": pinned["lightning"]} == versions.OLDEST
