"""Tests the README's job under faults of single machines."""

from pathlib import Path

import task
from job import Job, again, cut, heal, kill, sigterm, steps

HERE = Path(__file__).parent
OWN_LOOP = [HERE / "own_loop.py", HERE / "task.py"]

GOOD_LOSS = 0.61
"""L-BFGS on all of the task's rows reaches a test loss of 0.599."""


def test_three_machines_survive_a_kill_a_sigterm_a_cut_and_a_restart_of_the_first(tmp_path):
    faults = [kill(2), steps(60), again(2), steps(20), sigterm(1), steps(20), again(1), steps(20)]
    faults += [cut(2), steps(60), heal(2), steps(60), kill(0), again(0), steps(60)]

    with Job(tmp_path, 3, OWN_LOOP, ["20"]) as job:
        result = job.run([steps(60), *faults])

    print(result)
    assert result.exit_codes == [0, 0, 0]
    assert result.models == 3 * [result.model_file]
    assert result.loss < GOOD_LOSS
    assert result.steps_lost == [0, 0, 0]
    assert all(result.rows[19, row] == 1 for row in range(task.ROWS))
