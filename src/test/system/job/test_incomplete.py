"""Tests that absent machines cost no rows silently: the run is refused, or ends with exit code 1."""

import json
import signal

import pytest
from rig.job import Job, kill, steps
from rig.paths import SCRIPTS

OWN_LOOP = [SCRIPTS / "own_loop.py", SCRIPTS / "task.py"]


@pytest.mark.slow
def test_a_range_with_equal_steps_is_refused_before_the_first_step(tmp_path):
    with Job(tmp_path, 2, OWN_LOOP, ["2"], members="2..8") as job:
        result = job.run([])

    assert result.exit_codes == [2, 2] and not result.rows
    assert all("only 2 of 8 workers are here" in each.printed() for each in job.machines)


@pytest.mark.slow
def test_a_share_that_nobody_has_trained_gives_all_machines_one_sentence_and_the_model(tmp_path):
    with Job(tmp_path, 3, OWN_LOOP, ["1"]) as job:
        result = job.run([steps(10), kill(2)])

    assert result.exit_codes == [1, 1, -signal.SIGKILL]
    assert result.models == 2 * [result.model_file]
    (summary,) = job.first.folder.glob("runs/*/summary.json")
    sentence = json.loads(summary.read_text())["incomplete"]
    assert [each.printed().count(f"laconic: {sentence}\n") for each in job.machines[:2]] == [1, 1]
