"""Tests the README's job under faults of single machines."""

import os
import re
import signal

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


@pytest.mark.slow
def test_gossip_survives_a_peer_that_stays_away_one_that_returns_and_a_power_cut(tmp_path):
    faults = [
        kill(2),
        again(2),
        steps(40),
        sigterm(1),
        steps(80),
        kill(0, 2, 3),
        again(0, 1, 2, 3),
        steps(40),
        kill(3),
        steps(40),
    ]

    with Job(tmp_path, 4, [SCRIPTS / "gossip.conf", *OWN_LOOP], padding=0.05) as job:
        result = job.run([steps(40), *faults])

    print(result)
    assert result.exit_codes == [1, 1, 1, -signal.SIGKILL]
    assert all("nobody has trained its share of the data" in each.printed() for each in job.machines[:3])
    assert result.models == 3 * [result.model_file]
    assert result.loss < task.GOOD_LOSS
    assert "returns to its checkpoint" in job.first.printed()
    assert "returns to its start" not in job.first.printed(by_all_commands=True)


@pytest.mark.slow
def test_a_worker_of_accelerate_that_returns_is_refused_at_once(tmp_path):
    with Job(tmp_path, 2, [SCRIPTS / "accelerated.py", SCRIPTS / "task.py"]) as job:
        job.inject([again(0, 1), steps(20), sigterm(1), again(1)])
        job.await_end(job.machines[1:])
        job.inject([steps(20)])

    assert job.machines[1].commands[-1].returncode == 2
    assert re.fullmatch(
        r"laconic: .*worker 1 cannot continue the run in round \d+: .*laconic.sync.*",
        job.machines[1].printed().splitlines()[-1],
    )
    assert "It continues" not in job.first.printed()
