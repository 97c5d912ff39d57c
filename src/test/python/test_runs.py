"""Tests of `laconic.run` and `laconic.read`, with a fake `laconic` command."""

import itertools
import json
import signal
import sys

import numpy as np
import pytest

import laconic
from laconic import tensorfile

ROWS = "round,time_s,gap,up_bits,down_bits,gossip_bits\n0,0,0.5,0,0,0\n1,0.5,,32,8,\n"

# A program that writes a run directory and records its arguments.
PROGRAM = f"""
import json, os, sys
words = sys.argv[1:]
if "bad.conf" in words:
    sys.exit("laconic: bad.conf does not exist: an experiment file is needed")
out = words[words.index("--out") + 1]
os.makedirs(out)
open(out + "/rounds.csv", "w").write({ROWS!r})
open(out + "/summary.json", "w").write(json.dumps({{"method": "gd", "seed": 1, "words": words}}))
print(json.dumps({{"run_directory": out}}))
"""


@pytest.fixture(autouse=True)
def program(tmp_path, monkeypatch):
    (tmp_path / "program.py").write_text(PROGRAM)
    monkeypatch.setenv("LACONIC", f"{sys.executable} {tmp_path / 'program.py'}")


def test_overrides_are_those_of_the_command_line(tmp_path):
    run = laconic.run(
        "mine.conf", {"stop.gap": 1e-6}, out=tmp_path / "a", method={"type": "diana", "up_memory_rate": 0.5}, seed=2
    )
    words = run.summary["words"]
    assert words[:3] == ["run", "mine.conf", "--json"]
    given = [word for before, word in itertools.pairwise(words) if before == "--set"]
    assert given == ["stop.gap=1e-06", 'method={"type": "diana", "up-memory-rate": 0.5}', "seed=2"]


def test_values_of_numpy_and_paths_are_taken(tmp_path):
    given = {
        "workers": np.arange(4, 6)[0],
        "method": {"step": np.float32(0.5), "fixed": np.bool_(True), "levels": np.array([1, 2])},
        "problem": {"data": tmp_path / "a b.csv"},
    }
    words = laconic.run("mine.conf", {"seed": np.int64(7)}, out=tmp_path / "a", **given).summary["words"]
    assert [word for before, word in itertools.pairwise(words) if before == "--set"] == [
        "seed=7",
        "workers=4",
        'method={"step": 0.5, "fixed": true, "levels": [1, 2]}',
        f'problem={{"data": "{tmp_path}/a b.csv"}}',
    ]


def test_the_best_runs_of_a_sweep_are_read_in_its_place(tmp_path):
    for name in ("runs/b", "runs/a", "runs/c"):
        laconic.run("mine.conf", out=tmp_path / "final" / name)
    (tmp_path / "final" / "sweep.json").write_text(json.dumps({"best": {"ef21": ["runs/b"], "gd": ["runs/a"]}}))
    assert [run.path.name for run in laconic.read(tmp_path / "final")] == ["b", "a"]


def test_the_model_of_a_torch_run_is_read(tmp_path):
    run = laconic.run("mine.conf", out=tmp_path / "a")
    arrays = {
        "whole": np.arange(6).reshape(2, 3),
        "real": np.array([0.5, -2], np.float16),
        "short": np.array([0x3FC0, 0xC000], np.uint16),
        "flag": np.array(True),
    }
    tensorfile.write(str(tmp_path / "a" / "model.safetensors"), arrays, {"short": "BF16"})
    assert {name: array.tolist() for name, array in run.model.items()} == {
        "whole": [[0, 1, 2], [3, 4, 5]],
        "real": [0.5, -2],
        "short": [1.5, -2],
        "flag": True,
    }


def test_columns_and_their_sum(tmp_path):
    run = laconic.run("mine.conf", out=tmp_path / "a")
    assert list(run.rounds["total_bits"]) == [0, 40]
    assert np.isnan(run.rounds["gap"][1]) and run.rounds["gap"][0] == 0.5


def test_many_runs_are_one_table(tmp_path):
    for name in ("b", "a"):
        laconic.run("mine.conf", out=tmp_path / name)
    runs = laconic.read(tmp_path / "*")
    assert [run.path.name for run in runs] == ["a", "b"]
    assert list(runs.rounds["run"]) == ["a", "a", "b", "b"]
    assert list(runs.rounds["up_bits"]) == [0, 32, 0, 32]
    with pytest.raises(FileNotFoundError, match="there is no run that has ended in "):
        laconic.read(tmp_path / "none-*")


def test_an_error_has_the_commands_message():
    with pytest.raises(RuntimeError, match="^laconic: bad.conf does not exist: an experiment file is needed$"):
        laconic.run("bad.conf")


def test_progress_is_shown(tmp_path, capfd):
    (tmp_path / "program.py").write_text(PROGRAM + 'print("round 7", file=sys.stderr)')
    laconic.run("mine.conf", out=tmp_path / "a")
    assert capfd.readouterr().err == "round 7\n"


def test_an_interruption_reaches_the_run(tmp_path, capfd):
    signal.signal(signal.SIGINT, signal.default_int_handler)  # background jobs of a shell ignore it
    interrupted = """
import os, signal, sys, time
signal.signal(signal.SIGINT, signal.default_int_handler)
try:
    os.kill(os.getppid(), signal.SIGINT)
    time.sleep(60)
except KeyboardInterrupt:
    sys.exit("laconic: interrupted; laconic resume runs/mine continues the run")
"""
    (tmp_path / "program.py").write_text(interrupted)
    with pytest.raises(KeyboardInterrupt):
        laconic.run("mine.conf")
    assert capfd.readouterr().err == "laconic: interrupted; laconic resume runs/mine continues the run\n"


def test_a_notebook_shows_the_report(tmp_path):
    run = laconic.run("mine.conf", out=tmp_path / "a")
    (tmp_path / "a" / "report.html").write_text('<p class="a">Loss</p>')
    assert 'srcdoc="&lt;p class=&quot;a&quot;&gt;Loss&lt;/p&gt;"' in run._repr_html_()
