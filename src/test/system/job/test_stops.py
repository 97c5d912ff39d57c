"""Tests that no stop of the whole run loses its training. STOPS=20 makes the run with random stops longer."""

import itertools
import json
import os
import random
import re
import shutil

import pytest
import torch
from rig.job import IN_PARTS, Job, again, ctrl_c, kill, mistake, sigterm, steps, take_over
from rig.paths import SCRIPTS
from rig.scripts import task

OWN_LOOP = [SCRIPTS / "own_loop.py", SCRIPTS / "task.py"]
STOPS = int(os.environ.get("STOPS", "7"))
KINDS = {"SIGTERM": sigterm(0), "kill of all": kill(0, 1, 2), "error": mistake(), "kill of the first": kill(0)}


def checkpoint_steps(machine):
    """The steps of the states that a machine has beside its checkpoints."""
    return [
        torch.load(file, weights_only=False)["position"]["step"]
        for file in machine.folder.glob("state/workers/*/*.state-*")
    ]


def checkpoints(job):
    job.wait(
        "a checkpoint on each machine",
        lambda: all(list(each.folder.glob("state/workers/*/*.state-*")) for each in job.machines),
    )


def files(folder):
    return {file.relative_to(folder): file.read_bytes() for file in folder.rglob("worker-*")}


@pytest.mark.slow
def test_no_stop_goes_back_beyond_the_last_checkpoint_in_any_order_of_arrival(tmp_path):
    chance = random.Random(1)
    kinds = [*KINDS, *3 * ["SIGTERM"]]  # Six stops of all machines: one for each order.
    kinds += chance.choices(list(KINDS), k=STOPS - len(kinds))
    chance.shuffle(kinds)
    orders = itertools.cycle(chance.sample(list(itertools.permutations(range(3))), 6))

    with Job(tmp_path, 3, OWN_LOOP, [str(max(10, STOPS))]) as job:
        job.inject([again(0, 1, 2), checkpoints])
        for kind in kinds:
            job.inject([steps(30)])
            reached = job.first.steps()[-1].number
            job.inject([KINDS[kind]])
            if kind == "kill of the first":
                job.inject([again(0)])
                continue
            if kind == "SIGTERM":
                kept = int(re.findall(r"the checkpoint of step (\d+) is written", job.first.printed())[0])
                assert reached - kept < 10
            else:
                kept = min(max(checkpoint_steps(machine)) for machine in job.machines)
            order, before = next(orders), [len(machine.steps()) for machine in job.machines]
            job.inject([again(*order), steps(1)])
            resumed = [machine.steps()[count].number for machine, count in zip(job.machines, before)]
            print(f"{kind}, order {order}: checkpoint of step {kept}, continued at {resumed}")
            assert resumed[0] >= kept, job.first.printed()
            assert min(resumed) > 0
            if kind == "error":
                job.wait("the word on the script", lambda: "The script has changed" in job.first.printed())
                job.wait("the word on the step", lambda: re.search(r"(from|at) step \d+", job.first.printed()))
        job.inject([steps(30)])
        result = job.finish()

    print(result, result.steps_lost)
    assert result.exit_codes == [0, 0, 0]
    assert result.models == 3 * [result.model_file]
    assert result.loss < task.GOOD_LOSS
    assert all(max(checkpoint_steps(machine)) > machine.steps()[-1].number for machine in job.machines)


@pytest.mark.slow
def test_a_run_waits_for_its_checkpoints_and_its_model_and_takes_another_initial_model(tmp_path):
    def edit(old, new):
        for machine in job.machines:
            (machine.folder / "task.py").write_text((SCRIPTS / "task.py").read_text().replace(old, new))

    def exit_codes():
        job.inject([again(0, 1)])
        job.await_end(job.machines)
        return [machine.commands[-1].returncode for machine in job.machines]

    with Job(tmp_path, 2, OWN_LOOP, ["4"]) as job:
        job.inject([again(0, 1), checkpoints, steps(30), ctrl_c(0)])
        (kept,) = re.findall(r"the checkpoint of step (\d+) is written", job.first.printed())
        stored = [files(machine.folder / "state") for machine in job.machines]

        edit("self.last_rows = []", "self.last_rows, self.more = [], torch.nn.Linear(2, 3)")
        assert exit_codes() == [2, 2]
        assert "but the script here has more.weight 3x2: this is another model" in job.first.printed()
        assert [files(machine.folder / "state") for machine in job.machines] == stored

        edit("super().__init__()", "super().__init__(), torch.manual_seed(2)")
        for machine in job.machines:
            (machine.folder / "state").rename(machine.folder / "aside")
        assert exit_codes() == [3, 3]
        assert "it has had a checkpoint, but no machine has one" in job.first.printed()
        for machine in job.machines:
            assert f"found no checkpoint of the run in {machine.folder}/state/workers/" in machine.printed()
            shutil.rmtree(machine.folder / "state")
            (machine.folder / "aside").rename(machine.folder / "state")

        result = job.run([])

    assert result.exit_codes == [0, 0]
    assert int(re.findall(r"The run goes on from step (\d+),", job.first.printed())[0]) >= int(kept)
    assert result.loss < task.GOOD_LOSS


@pytest.mark.slow
def test_a_signal_to_all_machines_at_once_waits_for_no_handover(tmp_path):
    with Job(tmp_path, 2, OWN_LOOP, ["3", "own"]) as job:
        job.inject([again(0, 1), steps(60)])
        for machine in job.machines:
            machine.commands[-1].terminate()
        job.await_end(job.machines)
        assert "the handover is not complete" not in job.machines[1].printed()
        assert re.search(r"the checkpoint of step \d+ is written", job.first.printed())
        result = job.run([])

    assert result.exit_codes == [0, 0]
    assert set(result.rows) == {(epoch, row) for epoch in range(3) for row in range(task.ROWS)}


@pytest.mark.slow
def test_another_machine_becomes_the_first_and_the_old_one_cannot_disturb_it(tmp_path, monkeypatch):
    monkeypatch.setenv("LACONIC_SERVER_TIMEOUT", "10s")

    with Job(tmp_path, 3, OWN_LOOP, ["10", "own"], options=IN_PARTS) as job:
        old, old_words = job.first, job.first_words
        job.inject([again(0, 1, 2), checkpoints, steps(30), kill(0)])
        job.await_end(job.machines)
        kept, before = max(checkpoint_steps(job.machines[2])), len(job.machines[2].steps())
        for machine in job.machines[1:]:
            assert machine.commands[-1].returncode == 3
            assert (
                machine.folder / re.findall(r"common model, of round \d+, is in (\S+)", machine.printed())[0]
            ).is_file()

        job.inject([take_over(2), again(1), steps(30), sigterm(2), again(1, 2), steps(1)])
        old.type(old_words)
        job.wait("the old first machine", lambda: "has joined as the first one" in old.printed())
        job.inject([kill(0), steps(30)])
        result = job.finish()

    assert min(job.first.steps()[before].number, kept) > 0  # The batches before the checkpoint are dealt again.
    assert result.exit_codes[1:] == [0, 0]
    assert result.models == 2 * [result.model_file]
    assert result.loss < task.GOOD_LOSS
    (summary,) = job.first.folder.glob("runs/*/summary.json")
    assert json.loads(summary.read_text())["outcome"] == "finished"


def says(number, words):
    return lambda job: job.wait(words, lambda: words in job.machines[number].printed())


def all_end(job):
    job.await_end(job.machines)


EARLY_ENDS = {
    "the time-out below the quorum": [kill(1, 2), all_end, again(0, 1, 2)],
    "Ctrl-C on two survivors": [kill(0), says(1, "no server answers"), ctrl_c(1), ctrl_c(2), take_over(2), again(1)],
}


@pytest.mark.slow
@pytest.mark.parametrize("end", EARLY_ENDS)
def test_a_run_that_ends_while_its_rounds_stand_still_keeps_its_steps_and_skips_none(tmp_path, monkeypatch, end):
    monkeypatch.setenv("LACONIC_MEMBERS_TIMEOUT", "40s")

    with Job(tmp_path, 3, OWN_LOOP, ["10", "own"], options=["--set", "durability.every=100000"]) as job:
        job.inject([again(0, 1, 2), steps(180)])  # near the end of the first epoch
        job.inject(EARLY_ENDS[end][:1])
        ended = max(machine.steps()[-1].number for machine in job.machines)
        job.inject(EARLY_ENDS[end][1:])
        before = len(job.first.steps())
        result = job.finish()

    resumed = job.first.steps()[before].number
    print(f"{end}: ended at step {ended}, continued at {resumed}; {result}")
    assert "their checkpoint of round" in job.first.printed()
    assert ended - 250 < resumed < ended + 250
    assert set(result.rows) == {(epoch, row) for epoch in range(10) for row in range(task.ROWS)}
    assert result.exit_codes[1:] == [0, 0]
    assert result.loss < task.GOOD_LOSS
