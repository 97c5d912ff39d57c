"""Tests --gossip and --faults on the README's job."""

import signal

import pytest
from rig.job import Job, again, ctrl_c, cut, heal, kill, sigterm, steps
from rig.paths import ROOT, SCRIPTS
from rig.scripts import task

OWN_LOOP = [SCRIPTS / "own_loop.py", SCRIPTS / "task.py"]
SCENARIOS = ROOT / "cluster-config/faults"


@pytest.mark.slow
def test_a_ring_takes_a_killed_peer_back_and_ends_with_one_model(tmp_path):
    with Job(tmp_path, 3, OWN_LOOP, ["3", "own"], padding=0.2) as job:
        job.first_words[:0] = ["--gossip", "ring"]
        result = job.run([steps(20), kill(2), again(2), steps(20)])

    assert result.exit_codes == [0, 0, 0]
    assert result.models == 3 * [result.model_file]
    assert result.loss < task.GOOD_LOSS
    assert len(result.rows) == 3 * task.ROWS
    assert "consensus step 0.8" in job.first.printed()
    assert "% apart" in job.first.printed()
    assert "has lost its link" in next(job.first.folder.glob("state/logs/*")).read_text()


@pytest.mark.slow
def test_peers_may_come_later_and_have_one_model_at_each_meeting(tmp_path):
    with Job(tmp_path, 3, [SCRIPTS / "averaging_loop.py", SCRIPTS / "task.py"], members="2..4", padding=0.15) as job:
        job.first_words[:0] = ["--gossip", "ring"]
        job.inject([again(0, 1), steps(10), again(2), steps(10)])
        for machine in job.machines:
            machine.pad(0.02)
        job.await_end(job.machines)
        result = job.finish()

    assert result.exit_codes == [0, 0, 0]
    assert result.models == 3 * [result.model_file]
    assert result.loss < task.GOOD_LOSS + 0.1  # The network overfits. Chance is 1.39.
    assert len({tuple((each.folder / "meetings").read_text().split()[-3:]) for each in job.machines}) == 1
    assert float((job.first.folder / "arrived").read_text()) == pytest.approx(1, abs=0.25)
    assert "aggregation = split" in job.first.printed()
    assert "were missing" not in job.first.printed()


@pytest.mark.slow
def test_a_trainer_in_a_ring_stops_with_the_peers_mean_and_loads_one_best_model(tmp_path):
    with Job(tmp_path, 3, [SCRIPTS / "saving_trainer.py", SCRIPTS / "task.py"], ["3"], padding=0.05) as job:
        job.first_words[:0] = ["--gossip", "ring"]
        job.inject([again(0, 1, 2), steps(150), ctrl_c(0)])
        stored = [file.read_bytes() for each in job.machines for file in each.folder.rglob("worker-*.model")]
        assert stored == 3 * stored[:1] and stored

        result = job.run([steps(1)])

    assert result.exit_codes == [0, 0, 0]
    assert result.models == 3 * result.models[:1]
    assert result.loss < task.GOOD_LOSS


@pytest.mark.slow
def test_a_ring_goes_on_while_peers_leave_and_return_and_after_a_stop_and_a_power_cut(tmp_path):
    faults = [
        sigterm(1),
        steps(20),
        again(1),
        steps(20),
        cut(2),
        steps(200),
        heal(2),
        steps(60),
        kill(0),
        again(0),
        steps(40),
    ]
    faults += [
        ctrl_c(0),
        again(0, 3, 2, 1),
        steps(60),
        kill(0, 1, 2, 3),
        again(0, 1, 2, 3),
        steps(40),
        kill(3),
        steps(40),
    ]

    with Job(tmp_path, 4, OWN_LOOP, ["16", "own"]) as job:
        job.first_words[:0] = ["--gossip", "ring"]
        result = job.run([steps(40), *faults])

    print(result)
    assert result.exit_codes == [1, 1, 1, -signal.SIGKILL]
    assert all("so the peers' mean lacks its last steps" in each.printed() for each in job.machines[:3])
    assert result.models == 3 * [result.model_file]
    assert result.loss < task.GOOD_LOSS
    assert len(result.rows) == 16 * task.ROWS
    assert "All peers were stopped. The run continues from their checkpoint" in job.first.printed(by_all_commands=True)
    assert "All peers were lost. The run returns to their checkpoint" in job.first.printed()


@pytest.mark.slow
def test_a_shipped_scenario_serves_a_script(tmp_path):
    with Job(tmp_path, 3, OWN_LOOP, ["6", "own"]) as job:
        job.first_words[:0] = ["--faults", str(SCENARIOS / "stormy-weather.conf")]
        result = job.run([steps(150)])

    print(result)
    assert result.exit_codes == [0, 0, 0]
    assert result.models == 3 * [result.model_file]
    assert result.loss < task.GOOD_LOSS
    assert len(result.rows) == 6 * task.ROWS
    assert "  injected " in job.first.printed()
