"""Tests the recipes in docs/examples/trackers, and TensorBoard's file. No tracker contacts a host."""

import csv
import json
import math
import os
import signal
import subprocess
import sys
from collections import defaultdict
from contextlib import ExitStack, contextmanager
from statistics import fmean

import pytest
from rig.loopback import PATIENCE, Loopback
from rig.paths import LACONIC, ROOT, SCRIPTS

TRACKERS = "wandb", "mlflow"
RECIPES = ROOT / "docs/examples/trackers"
NAMES = {"loss", "epoch"}


@pytest.fixture
def offline(tmp_path):
    """The variables of a tracker's process."""
    return {
        **{name: value for name, value in os.environ.items() if not name.startswith(("WANDB_", "MLFLOW_"))},
        "HOME": str(tmp_path),
        "PYTHONPATH": f"{sys.prefix}/trackers",  # where .ci/tools puts them
        "WANDB_MODE": "offline",
        "WANDB_ERROR_REPORTING": "false",
        "WANDB_X_DISABLE_STATS": "true",
        "WANDB_X_DISABLE_MACHINE_INFO": "true",
        "MLFLOW_TRACKING_URI": (tmp_path / "mlruns").as_uri(),
        "MLFLOW_ALLOW_FILE_STORE": "true",
        "MLFLOW_DISABLE_TELEMETRY": "true",
    }


def stored(tracker, folder, variables):
    """The state and the curves of a tracker's only run."""
    command = [sys.executable, SCRIPTS / "tracked.py", tracker]
    (run,) = json.loads(subprocess.check_output(command, cwd=folder, env=variables, timeout=PATIENCE))
    return run


@contextmanager
def following(tracker, folder, variables):
    """The manual's command. `tee` shows the test how far the command has come."""
    pipe = '("$0" logs --invitation invitation --numbers --follow && echo end) | tee "$1" | "$2" "$3"'
    words = LACONIC, f"input-{tracker}", sys.executable, RECIPES / f"to_{tracker}.py"
    (folder / f"input-{tracker}").touch()
    with subprocess.Popen(["sh", "-c", pipe, *words], cwd=folder, env=variables, start_new_session=True) as command:
        try:
            yield command
        finally:
            if command.poll() is None:
                os.killpg(command.pid, signal.SIGKILL)


def followed_step(folder):
    """The highest step that both recipes have got."""
    inputs = [(folder / f"input-{tracker}").read_text().split("\n")[:-1] for tracker in TRACKERS]
    return min(max((json.loads(line)["step"] for line in lines), default=0) for lines in inputs)


def logged(directory):
    with (directory / "logged.csv").open() as file:
        return list(csv.DictReader(file))


def means(rows, name):
    values = defaultdict(list)
    for row in rows:
        if row.get(name):
            values[row["time_s"], int(row["step"])].append(float(row[name]))
    return [[step, fmean(each)] for (_, step), each in values.items()]


def close_to(points):
    return [pytest.approx(point) for point in sorted(points)]


@pytest.mark.slow
def test_each_tracker_gets_one_whole_curve_through_a_takeover(tmp_path, timeouts, offline):
    timeouts("heartbeat = 10s, leader = 6s")
    with Loopback(tmp_path, SCRIPTS / "logging_loop.py") as run, ExitStack() as stack:
        run.start(options=["--tensorboard"])
        run.wait("a standby", lambda: "the run survives" in (tmp_path / "output-0").read_text())
        pipes = [stack.enter_context(following(tracker, tmp_path, offline)) for tracker in TRACKERS]
        run.wait("the first numbers", lambda: followed_step(tmp_path) > 0)
        run.wait("the standbys' copies", lambda: all(any(run.disk(each).rglob("logged.csv")) for each in (1, 2)))
        run.kill(0)
        (first_directory,) = run.disk(0).glob("runs/*")
        before = logged(first_directory)
        killed_at = max(int(row["step"]) for row in before)
        run.wait("the successor's numbers", lambda: followed_step(tmp_path) > killed_at)
        (tmp_path / "last-epoch").touch()
        assert run.await_end() == [0, 0]
        assert [pipe.wait(PATIENCE) for pipe in pipes] == [0, 0]

    (events,) = tmp_path.glob("machine-[12]/runs/*/events.out.tfevents.*")
    rows = logged(events.parent)
    steps = [int(row["step"]) for row in rows]
    assert min(steps) == min(int(row["step"]) for row in before) and max(steps) > killed_at

    # A recipe may also have got the killed leader's last report, which no standby had yet.
    lost = [row for row in before if row["time_s"] not in {each["time_s"] for each in rows}]
    for tracker in TRACKERS:
        state, curves = stored(tracker, tmp_path, offline)
        assert (state, set(curves)) == ("finished", NAMES)
        for name, curve in curves.items():
            assert sorted(curve) in (close_to(means(rows, name)), close_to(means(rows + lost, name)))

    _, curves = stored("tensorboard", events.parent, offline)
    for name in NAMES:
        for worker in "012":
            points = means([row for row in rows if row["worker"] == worker], name)
            assert sorted(curves.get(f"{name}/worker {worker}", [])) == close_to(points)


@pytest.mark.parametrize("tracker, name", [("wandb", "top@1"), ("mlflow", "top_1")])
def test_a_broken_pipe_leaves_a_failed_run(tmp_path, offline, tracker, name):
    rows = [(5, 9, 1), (5, 9, 2), (10, 8, 4), (10, 20, "NaN"), (15, 30, 5)]
    lines = [json.dumps({"time_s": time, "step": step, "numbers": {"top@1": value}}) for time, step, value in rows]
    command = [sys.executable, RECIPES / f"to_{tracker}.py"]
    ended = subprocess.run(
        command,
        input="\n".join(lines),
        cwd=tmp_path,
        env=offline,
        capture_output=True,
        text=True,
        timeout=PATIENCE,
        check=False,
    )

    assert ended.returncode == 1 and "the curves may be incomplete" in ended.stderr
    state, curves = stored(tracker, tmp_path, offline)
    assert state == "failed"
    assert sorted(curves[name]) == [[8, 4], [9, 1.5], [20, pytest.approx(math.nan, nan_ok=True)]]
