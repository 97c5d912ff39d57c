"""Tests that a run with an invitation outlives its leader, and that nobody has to type anything."""

import json
import os
import re
import signal
import time

import pytest
from rig.elected import ElectedJob, freeze, hand_over, lose, lose_leader, successor, term_of
from rig.job import Job, again, heal, steps
from rig.paths import LACONIC, SCRIPTS
from rig.scripts import task

OWN_LOOP = [SCRIPTS / "own_loop.py", SCRIPTS / "task.py"]
KILLED = -signal.SIGKILL


@pytest.fixture(autouse=True)
def usual_network(timeouts, slow_links, monkeypatch):
    timeouts("heartbeat = 10s, leader = 6s, handshake = 15s")
    monkeypatch.setattr(Job, "bits_a_second", 2_000_000)


def loop(folder, machines=3, **named):
    return ElectedJob(folder, machines, OWN_LOOP, ["4", "own"], padding=0.25, patience=120, **named)


def summary(machine):
    (file,) = machine.folder.glob("runs/*/summary.json")
    return json.loads(file.read_text())


def scripts(machine):
    return len({step.process for step in machine.steps()})


def assert_one_good_model(result, exit_codes):
    print(result)
    assert result.exit_codes == exit_codes
    assert set(result.models) == {result.model_file}
    assert result.loss < task.GOOD_LOSS


def test_a_standby_takes_over_from_a_leader_without_power(tmp_path):
    with loop(tmp_path, leaders=2) as job:
        job.inject([again(2, 1, 0), steps(25)])
        before = job.metrics(0)
        job.inject([lose_leader, steps(25)])
        standby, worker = job.metrics(1), job.metrics(2)
        result = job.finish()

    assert_one_good_model(result, [KILLED, 0, 0])
    assert [scripts(each) for each in job.machines] == [1, 1, 1]
    assert len(result.rows) == 4 * task.ROWS
    assert (before["laconic_leader"], before["laconic_standbys"]) == (1, 1)
    assert (standby["laconic_leader"], worker["laconic_leader"]) == (1, 0)
    assert standby["laconic_leader_term"] == worker["laconic_leader_term"] > before["laconic_leader_term"]
    assert "the lead moved" in str(summary(job.machines[1])["warnings"])
    assert "moved from the machine at" not in str(summary(job.machines[1])["warnings"])
    assert "lacks rows" not in str(summary(job.machines[1])["warnings"])
    assert f"its result is in {job.machines[1].folder}" in job.machines[2].printed()
    of_run, copy = (next(each.folder.glob("runs/*/model.safetensors")) for each in job.machines[1:])
    assert copy.read_bytes() == of_run.read_bytes()
    assert [(each.folder / "saved.pt").exists() for each in job.machines] == [False, True, False]
    secrets = job.token, job.invitation.read_text().split()[-1]
    assert not any(secret in log.read_text() for log in tmp_path.rglob("*.log") for secret in secrets)


@pytest.mark.slow
def test_a_ring_outlives_its_coordinator(tmp_path):
    with loop(tmp_path, 4, options=["--gossip", "ring"]) as job:
        result = job.run([steps(25), lose_leader, steps(25)])

    assert_one_good_model(result, [KILLED, 0, 0, 0])
    assert [scripts(each) for each in job.machines] == [1, 1, 1, 1]


@pytest.mark.slow
def test_a_trainers_files_move_with_the_lead(tmp_path):
    with ElectedJob(tmp_path, 3, [SCRIPTS / "saving_trainer.py", SCRIPTS / "task.py"], ["4"]) as job:
        result = job.run([steps(120), lose_leader, steps(40)])

    assert_one_good_model(result, [KILLED, 0, 0])
    assert [scripts(each) for each in job.machines] == [1, 1, 1]
    checkpoint = "out/checkpoint-2400/trainer_state.json"
    assert [each for each in job.machines if (each.folder / checkpoint).exists()] == [job.first]
    assert not (job.machines[0].folder / "final").exists()
    assert len({(each.folder / "final/model.safetensors").read_bytes() for each in job.machines[1:]}) == 1


@pytest.mark.slow
def test_a_leader_that_comes_back_finishes_nothing(tmp_path):
    with loop(tmp_path) as job:
        job.inject([again(0, 1, 2), steps(25), freeze(0)])
        until = time.monotonic() + 60
        job.inject([successor, steps(25)])
        job.wait("the end of the fault", lambda: time.monotonic() > until)
        job.inject([freeze(0, False), steps(25)])
        result = job.finish()

    assert_one_good_model(result, [0, 0, 0])
    assert len(result.models) == 3
    assert [scripts(each) for each in job.machines[1:]] == [1, 1]
    assert "lost the lead" in summary(job.machines[0])["stop_reason"]


@pytest.mark.slow
def test_the_coordinator_of_a_ring_is_lost_after_the_last_step(tmp_path):
    options = "--gossip", "ring"
    script = tmp_path / "lingering.py"
    script.write_text(OWN_LOOP[0].read_text() + 'if "machine-0" in __file__:\n    __import__("signal").pause()\n')
    with ElectedJob(tmp_path, 3, [script, OWN_LOOP[1]], ["4", "own"], padding=0, patience=90, options=options) as job:
        job.inject([again(0, 1, 2)])
        job.wait("the final models", lambda: all((each.folder / "final.json").exists() for each in job.machines))
        job.inject([lose_leader])
        result = job.finish()

    assert_one_good_model(result, [KILLED, 0, 0])


@pytest.mark.slow
def test_sigterm_hands_over_and_a_stopped_run_continues(tmp_path):
    with loop(tmp_path) as job:
        job.inject([again(0, 1, 2), steps(25), hand_over, steps(15), again(0), steps(15)])
        assert [scripts(each) for each in job.machines] == [2, 1, 1]

        said = job.on(2, LACONIC, "stop", "--invitation", str(job.invitation))
        job.await_end(job.machines)
        assert "is written" in said
        assert [each.commands[-1].returncode for each in job.machines] == [3, 3, 3]

        job.inject([again(0, 1, 2), steps(15)])
        for each in job.machines:  # as a scheduler does
            each.commands[-1].terminate()
        job.await_end(job.machines)
        job.inject([again(0, 1, 2), steps(15)])
        job.first = max(job.machines, key=term_of)
        result = job.finish()

        job.inject([again(2)])
        job.await_end(job.machines)

    assert_one_good_model(result, [0, 0, 0])
    assert len(result.rows) == 4 * task.ROWS
    assert "nothing is trained" in job.machines[2].printed()


@pytest.mark.slow
def test_a_finished_run_trains_longer_under_a_new_invitation_and_outlives_its_leader(tmp_path):
    with ElectedJob(tmp_path, 3, OWN_LOOP, ["1", "own"], padding=0, patience=120) as job:
        assert job.run([]).exit_codes == [0, 0, 0]
        job.invite("next")
        (run,) = re.findall(r"laconic kept --remove (\w+)", job.first.printed())
        job.words = ["--continue", "--from", run, job.script, "4", "own"]
        for machine in job.machines:
            machine.pad(0.25)
        taken = len(job.first.steps())
        result = job.run([steps(25), lose_leader, steps(25)])

    assert_one_good_model(result, [KILLED, 0, 0])
    assert job.machines[0].steps()[taken].epoch == 1
    assert [scripts(each) for each in job.machines] == [2, 2, 2]
    assert len(result.rows) == 4 * task.ROWS


@pytest.mark.slow
def test_a_leader_whose_write_hangs_gives_up_and_a_standby_writes_the_model(tmp_path, timeouts):
    timeouts("disk = 5s")
    with loop(tmp_path) as job:
        job.inject([again(0, 1, 2)])
        job.wait("the run directory", lambda: list(job.first.folder.glob("runs/*/experiment.conf")))
        (run,) = job.first.folder.glob("runs/*")
        os.mkfifo(run / "progress.csv.tmp")  # Nobody reads it, so the first write of that file never returns.
        job.inject([successor, steps(25)])
        result = job.finish()

    assert_one_good_model(result, [0, 0, 0])
    assert "gives up the lead: a write to its run directory has taken more than 5 s" in job.machines[0].printed()
    assert [scripts(each) for each in job.machines] == [1, 1, 1]


@pytest.mark.slow
def test_the_first_of_two_machines_learns_the_run_from_the_other(tmp_path):
    with loop(tmp_path, 2, leaders=1, members="1..2") as job:
        result = job.run([steps(25), lose(0), heal(0), again(0), steps(25)])

    assert_one_good_model(result, [0, 0])
    assert scripts(job.machines[1]) == 1
    assert "no standby is there" in job.first.printed()
    assert "lacks rows" in str(summary(job.first)["warnings"])


@pytest.mark.slow
def test_an_injected_crash_hits_the_leader(tmp_path):
    faults = tmp_path / "faults.conf"
    faults.write_text(
        "faults.crash = [{ node = worker-0, at = 8s, back = 25s }]\n"
        "faults.bandwidth = [{ nodes = [worker-1, worker-2], rate = 1 Mbit, at = 0s }]"
    )
    with loop(tmp_path, options=["--faults", str(faults)]) as job:
        job.inject([again(0, 1, 2), steps(5), successor, steps(25)])
        result = job.finish()

    assert_one_good_model(result, [0, 0, 0])
    assert [scripts(each) for each in job.machines] == [2, 1, 1]
    assert "crash of worker 0" in str(summary(job.first)["faults"])
    assert "limited bandwidth of workers 1, 2" in str(summary(job.first)["faults"])
