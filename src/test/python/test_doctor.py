"""Tests that the checks of `laconic doctor` find a faulty device, an old library and a faulty script."""

import re

import pytest

torch = pytest.importorskip("torch", reason="there is no torch here")

from laconic import doctor
from laconic._exchange.exchange import Exchange

TYPES = [torch.float32, torch.bfloat16]
LOOP = "import laconic\nraise SystemExit('it has run')\nwith laconic.sync(model, optimizer): pass\n"


@pytest.fixture(autouse=True)
def small_model(monkeypatch):
    monkeypatch.setattr(doctor, "SHAPES", ((20, 5), (7,)))


@pytest.mark.parametrize("dtype", TYPES)
def test_a_device_that_works(dtype, tmp_path):
    placed = []

    check = doctor.check_exchange("other", dtype, str(tmp_path), lambda tensor: placed.append(tensor.dtype) or tensor)

    assert check.verdict == "ok", check
    assert re.search(r"report \d+\.\d ms, merge \d+\.\d ms$", check.text)
    assert placed == [dtype, dtype]
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize("dtype", TYPES)
@pytest.mark.parametrize("step", ["report", "merge"])
def test_a_lost_coordinate_is_found(step, dtype, tmp_path, monkeypatch):
    whole = getattr(Exchange, step)
    monkeypatch.setattr(Exchange, step, lambda self, spans: whole(self, [(0, 106)]))

    check = doctor.check_exchange("cpu", dtype, str(tmp_path))

    assert check.verdict == "failed"
    assert f"the {step} has 1 wrong values of 107" in check.text


def test_a_device_that_raises_an_error(tmp_path):
    assert doctor.check_exchange("meta", torch.float32, str(tmp_path))[:2] == ("meta, float32", "failed")


@pytest.mark.parametrize(("visible", "failed"), [("0", ["GPU"]), ("", [])])
def test_a_gpu_that_pytorch_does_not_find(visible, failed, tmp_path, monkeypatch):
    monkeypatch.setattr(doctor.glob, "glob", lambda pattern: ["/dev/nvidia0"])
    monkeypatch.setattr(torch.cuda, "is_available", lambda: False)
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", visible)

    assert [check.name for check in doctor.check_devices(str(tmp_path)) if check.verdict == "failed"] == failed


@pytest.mark.parametrize(
    ("source", "verdict"), [("import transformers\nlaconic.prepare(trainer)", "failed"), (LOOP, "note")]
)
def test_an_old_library_fails_only_a_script_that_needs_it(source, verdict, tmp_path, monkeypatch):
    (tmp_path / "transformers-4.40.0.dist-info").mkdir()
    (tmp_path / "transformers-4.40.0.dist-info/METADATA").write_text("Name: transformers\nVersion: 4.40.0\n")
    (tmp_path / "train.py").write_text(source)
    monkeypatch.syspath_prepend(tmp_path)

    check = next(
        each for each in doctor.checks(str(tmp_path), str(tmp_path / "train.py")) if each.name == "transformers"
    )

    assert check.verdict == verdict
    assert "this Python has 4.40.0" in check.text


@pytest.mark.parametrize(
    ("script", "helper", "verdicts", "said"),
    [
        (
            "import os.path, parts.helper\nfrom torch import nn",
            LOOP,
            ["ok", "ok"],
            "train.py compiles, and uses laconic.sync",
        ),
        (LOOP + "try: import absent\nexcept ImportError: pass", "", ["ok", "ok"], "all resolve"),
        (
            "from parts import helper\n" + LOOP,
            "\nimport absent",
            ["ok", "failed"],
            "helper.py, line 2: ModuleNotFoundError",
        ),
        ("from parts.absent import f\n" + LOOP, "", ["ok", "failed"], "No module named 'parts.absent'"),
        (
            "from torch import absent\n" + LOOP,
            "",
            ["ok", "failed"],
            "train.py, line 1: ImportError: cannot import name 'absent'",
        ),
        ("import sys\nsys.path.append('..')\nimport absent\n" + LOOP, "", ["ok", "note"], "changes sys.path"),
        ("import parts.helper\n" + LOOP, "return 1", ["failed"], "helper.py does not compile: SyntaxError"),
        ("print(1)", "", ["failed", "ok"], "calls none of laconic.sync"),
        ("import laconic as other\nother.sync()", "", ["note", "ok"], "under another name"),
    ],
)
def test_a_script(script, helper, verdicts, said, tmp_path, monkeypatch):
    (tmp_path / "parts").mkdir()
    (tmp_path / "parts/helper.py").write_text(helper)
    (tmp_path / "train.py").write_text(script)
    monkeypatch.syspath_prepend(tmp_path)

    checks = [
        each for each in doctor.checks(str(tmp_path), str(tmp_path / "train.py")) if each.name in ("script", "imports")
    ]

    assert [check.verdict for check in checks] == verdicts
    assert said in " ".join(check.text for check in checks)
