"""Tests the README's job under faults of single machines."""

import os

import pytest
from rig.job import IN_PARTS, Job, again, cut, heal, kill, reset, sigterm, steps
from rig.paths import SCRIPTS
from rig.scripts import task

OWN_LOOP = [SCRIPTS / "own_loop.py", SCRIPTS / "task.py"]


def long_absence(job):
    """Outlasts the time-out of heartbeats, which the first machine relays."""
    job.wait("the notice of machine 1", lambda: "this one waits" in job.machines[1].printed())


@pytest.mark.slow
def test_three_machines_survive_a_kill_a_sigterm_a_cut_a_reset_and_a_restart_of_the_first(
    tmp_path, timeouts, monkeypatch
):
    # All other tests have Linux's native transport.
    monkeypatch.setenv("JDK_JAVA_OPTIONS", f"{os.environ['JDK_JAVA_OPTIONS']} -Dio.netty.transport.noNative=true")
    # The time until the advice begins when the first machine counts as lost. It outlasts the removal of members.
    timeouts("heartbeat = 10s, advice = 8s")
    faults = [kill(2), steps(10), again(2), steps(8), sigterm(1), steps(8), again(1), steps(8)]
    faults += [cut(2), steps(24), heal(2), steps(12), reset(1), steps(8), kill(0), long_absence, again(0), steps(12)]

    with Job(tmp_path, 3, OWN_LOOP, ["4"], padding=0.5, options=IN_PARTS) as job:
        result = job.run([steps(12), *faults])

    print(result)
    assert result.exit_codes == [0, 0, 0]
    assert result.models == 3 * [result.model_file]
    assert result.loss < task.GOOD_LOSS
    assert result.steps_lost == [0, 0, 0]
    assert "joining again" not in job.machines[1].printed()
    assert all(result.rows[3, row] == 1 for row in range(task.ROWS))
    assert "this machine has the model, and worker" in job.machines[2].printed()
