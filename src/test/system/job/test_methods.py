"""Tests `--method` by token: as published with a closure, and on the local steps of a script's optimizer."""

import json
import re
import subprocess

import numpy as np
import pytest
from rig.job import METRICS_PORT, Job, again, kill, sigterm, steps
from rig.paths import LACONIC, SCRIPTS
from rig.scripts import task

BUILT_IN = """
workers = 3
problem { type = logistic, data = rows.csv, split = contiguous, l2 = 0.01 }
precision.wire = float64
"""


def slow(*names):
    return [pytest.param(name, marks=pytest.mark.slow) for name in names]


def logistic_job(folder, method, count, padding):
    """Three machines with `closure_loop.py`. Only the first one has the options."""
    random = np.random.default_rng(1)
    features = random.normal(size=(120, 24))
    labels = np.sign(features @ random.normal(size=24) + random.normal(size=120))
    header = ",".join([*(f"x{column}" for column in range(24)), "label"])
    np.savetxt(folder / "rows.csv", np.column_stack([features, labels]), delimiter=",", header=header, comments="")
    job = Job(folder, 3, [SCRIPTS / "closure_loop.py", folder / "rows.csv"], [str(count), "0.2"], padding=padding)
    job.first_words[:0] = ["--method", method, "--set", "precision.wire=float64"]
    return job


def built_in_model(folder, method, rounds):
    (folder / "built-in.conf").write_text(BUILT_IN)
    keys = ["--set", "method.step=0.2", "--set", f"stop.rounds={rounds}"]
    subprocess.run(
        [LACONIC, "run", "built-in.conf", "--method", method, *keys, "--out", "built-in"], cwd=folder, check=True
    )
    (model,) = np.load(folder / "built-in/model.npz").values()
    return model.ravel()


def summary_of(job):
    (file,) = job.first.folder.glob("runs/*/summary.json")
    return json.loads(file.read_text())


@pytest.mark.parametrize("method", ["2direction", *slow("mcm", "m3", "choco")])
def test_a_loop_with_a_closure_ends_at_the_built_in_problems_model(tmp_path, method):
    with logistic_job(tmp_path, method, 60, padding=0) as job:
        result = job.run([])

    assert result.exit_codes == [0, 0, 0] and result.models == 3 * [result.model_file]
    assert re.search(r"method = .+ \(arXiv:[\d.]+\), as published", job.first.printed())
    assert "off = a takeover by a standby" in job.first.printed()
    expected = built_in_model(tmp_path, method, 60)
    assert abs(expected).max() > 0.05
    assert abs(np.loadtxt(job.first.folder / "weights.txt") - expected).max() < 1e-9


@pytest.mark.parametrize("method", slow("m3", "choco"))
def test_a_loop_with_a_closure_outlives_a_killed_worker_and_a_stop(tmp_path, method):
    with logistic_job(tmp_path, method, 600, padding=0.05) as job:
        result = job.run([steps(20), kill(2), steps(10), again(2), steps(10), sigterm(0), again(0, 1, 2), steps(10)])

    assert result.exit_codes == [0, 0, 0] and result.models == 3 * [result.model_file], job.first.printed()
    assert result.loss < 0.2  # The optimum has 0.13, and the start 0.69.
    assert re.search(r"The run goes on from step [1-9]", job.first.printed())


@pytest.mark.parametrize("method", slow("marina-p", "sparseloco"))
def test_a_loop_without_a_closure_keeps_its_own_pace_through_a_killed_worker(tmp_path, method):
    with Job(tmp_path, 3, [SCRIPTS / "own_loop.py", SCRIPTS / "task.py"], ["6", "own"], padding=0.03) as job:
        job.first_words[:0] = ["--method", method]
        result = job.run([steps(60), kill(2), steps(20), again(2), steps(20)])

    printed = job.first.printed()
    assert result.exit_codes == [0, 0, 0] and result.models == 3 * [result.model_file], printed
    assert "not as published" in printed and "steps are dealt by speed" in printed
    assert re.search(r"has chosen.* an exchange after every \d+ steps", printed)
    assert len(result.rows) == 6 * task.ROWS
    assert result.loss < 1.1 * task.GOOD_LOSS


@pytest.mark.slow
def test_a_loop_with_a_closure_outlives_lost_messages_and_shows_its_metrics(tmp_path):
    (tmp_path / "lossy.conf").write_text("faults.loss = 0.02")
    with logistic_job(tmp_path, "marina-p", 200, padding=0.05) as job:
        job.first_words[:0] = ["--faults", str(tmp_path / "lossy.conf"), "--metrics", str(METRICS_PORT)]
        job.inject([again(0, 1, 2), steps(100)])
        metrics = job.metrics(0)
        result = job.finish()

    assert result.exit_codes == [0, 0, 0] and result.loss < 0.25, job.first.printed()
    assert max(value for name, value in metrics.items() if name.startswith("laconic_rounds_total")) > 0


@pytest.mark.slow
def test_a_trainer_takes_local_steps(tmp_path):
    with Job(tmp_path, 2, [SCRIPTS / "trainer.py", SCRIPTS / "task.py"], ["4"], padding=0) as job:
        job.first_words[:0] = ["--method", "mcm"]
        result = job.run([])

    assert result.exit_codes == [0, 0] and result.loss < 1.1 * task.GOOD_LOSS, job.first.printed()
    assert "local steps take the place of gradients" in job.first.printed()


@pytest.mark.slow
def test_rand_mcm_samples_its_workers_and_sites_keep_their_data(tmp_path):
    with logistic_job(tmp_path, "rand-mcm", 100, padding=0) as job:
        job.first_words[:0] = ["--participation", "0.67"]
        result = job.run([])
    assert result.exit_codes == [0, 0, 0] and result.loss < 0.25
    assert "as published" in job.first.printed() and summary_of(job)["participants"] <= 2

    with Job(tmp_path / "sites", 2, [SCRIPTS / "site_loop.py", SCRIPTS / "task.py"], ["4"], padding=0) as job:
        job.first_words[:0] = ["--method", "mcm"]
        result = job.run([])
    assert result.exit_codes == [0, 0] and result.loss < 1.1 * task.GOOD_LOSS, job.first.printed()


@pytest.mark.slow
def test_a_key_of_the_evaluations_leaves_the_settings_automatic(tmp_path):
    with Job(tmp_path, 2, [SCRIPTS / "own_loop.py", SCRIPTS / "task.py"], ["2", "own"], padding=0.02) as job:
        job.first_words[:0] = ["--set", "evaluate.every=100"]
        result = job.run([steps(100)])

    assert result.exit_codes == [0, 0]
    assert "the split rule" in job.first.printed()
