"""Tests that a run with an invitation keeps its training and its best weights when disks are lost."""

import json
import re
import shutil

import pytest
from rig.loopback import Loopback
from rig.paths import RELEASED, SCRIPTS

pytestmark = pytest.mark.slow

SCRIPT = SCRIPTS / "best_loop.py"
NEVER = "-1"
EPOCH = 30


def steps(run):
    file = run.folder / "steps"
    return [int(each) for each in file.read_text().split()] if file.exists() else []


def train_to(run, step):
    run.wait(f"step {step}", lambda: max(steps(run), default=-1) >= step)


def test_a_stopped_run_goes_on_from_the_keeper_and_not_from_an_old_disk(tmp_path):
    arguments = "1000", "4", NEVER
    with Loopback(tmp_path, SCRIPT, idle=[0]) as run:
        run.keep()
        run.start(*arguments)
        train_to(run, 40)
        assert run.stop() == 0
        shutil.copytree(run.disk(0), tmp_path / "old disk")

        run.start(*arguments)
        train_to(run, max(steps(run)) + 6 * EPOCH)
        assert run.stop() == 0
        run.lose(0, 1, 2)
        (tmp_path / "old disk").rename(run.disk(0))
        stopped_at = max(steps(run))
        (tmp_path / "steps").unlink()
        (tmp_path / f"last-epoch-{stopped_at // EPOCH + 2}").touch()

        run.start(*arguments)
        assert set(run.await_end()) == {0}

    assert min(steps(run)) >= stopped_at - 2 * EPOCH
    assert (tmp_path / "loaded").read_text().split() == ["True"]


@pytest.mark.parametrize("hanging_epoch", ["1", "2"], ids=["before it saves", "after it has saved"])
def test_the_best_weights_outlive_the_leaders_disk(tmp_path, hanging_epoch):
    with Loopback(tmp_path, SCRIPT) as run:
        run.start("4", "1", hanging_epoch)
        run.wait("the leader hangs", (tmp_path / "hangs").exists)
        run.lose(0)
        assert run.await_end() == [0, 0]

    assert (tmp_path / "loaded").read_text().split() == ["True"]


@pytest.mark.parametrize("release", ["c86f3c81", "88ec26c3"])
def test_a_run_goes_on_from_the_keepers_folder_of_a_release(tmp_path, release):
    shutil.copytree(RELEASED / release / "keeper/kept", tmp_path / "kept")
    with Loopback(tmp_path, RELEASED / release / "keeper/train.py") as run:
        run.keep()
        run.start()
        assert run.await_end() == [0, 0, 0]

    result = tmp_path / "kept/result/run"
    assert re.search("begins at step [1-9]", (result / "script.txt").read_text())
    assert json.loads((result / "summary.json").read_text())["accuracy"] > 0.95
