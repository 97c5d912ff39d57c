"""Tests of restarted and lagging workers, in cases that `test_matrix` does not reach."""

import random

import numpy as np
import pytest
from nets import torch

# isort: split
import toy
from scripts import script

MOMENTS = """
    step = toy.step
    def recording(optimizer):
        toy.record(moment=optimizer.state[model[1].bias].get("momentum_buffer"))
        step(optimizer)
    toy.step = recording
"""


def moments(round, rank):
    """Those before each step of a worker's round."""
    return [each["moment"] for each in round[rank] if "moment" in each]


@pytest.mark.parametrize(
    "saved, whose, chunk",
    [(False, "that worker's", 1 << 20), (False, "that worker's", 100), (True, "its own", 1 << 20)],
)
def test_a_returning_worker_takes_its_own_recent_moments_or_a_peers(new_run, saved, whose, chunk):
    chunks = f"    import laconic._rounds.peers\n    laconic._rounds.peers.CHUNK_BYTES = {chunk}\n"
    run = new_run(script(MOMENTS + chunks, epochs=3)).start().train(1)
    if saved:
        run.request("keep")
    run.train(1).kill(1)
    run.start(1, returning=True).train().finish()
    expected = moments(run.rounds[1], 1) if saved else moments(run.rounds[3], 0)
    assert moments(run.rounds[2], 1) == [] and moments(run.rounds[3], 1)[0] == expected[0]
    assert run.warnings == [
        (
            "Worker 1 has missed steps. It continues in round 3 at step 6, as worker 0 does, "
            f"with {whose} moments of the optimizer."
        )
    ]


def test_a_restarted_script_tells_its_skipped_steps_also_in_a_continued_run(new_run):
    run = new_run(script(epochs=4)).start().train(2)  # An epoch has 4 steps, and a round has 2.
    run.kill(1)
    run.start(1, returning=True).train(3, lost_at={"step": 4, "epoch": 1.0})
    skip = {"worker": 1, "from": 4, "until": 6, "fromEpoch": 1, "untilEpoch": 1.5}
    assert run.skips == {0: [], 1: [skip]}
    run.skips.clear()
    run.resume().train().finish()
    assert run.skips == {0: [], 1: [skip]}


def test_a_script_with_equal_steps_takes_none_until_the_checkpoint_of_a_stop(new_run):
    run = new_run(script(epochs=200), delay=-1, fragments=2).start().train(3)
    run.train(4, stop_round=6).train(1)
    for statuses in run.statuses.values():
        assert [each["steps"] > 0 for each in statuses[4:8]] == [False, False, False, True]


@pytest.mark.parametrize("interface", ["sync", "steps"])
def test_a_worker_that_returns_after_the_end_trains_no_more(new_run, interface):
    run = new_run(script(interface=interface)).start().train(1)
    run.kill(1)
    run.train().start(1, returning=True).train().finish()
    assert [list(round) for round in run.rounds] == [[0, 1], [0], [0], [0]] and run.codes == {0: 0, 1: 0}
    assert [final["1.bias"] for (final,) in run.values("final")] == [run.model["1.bias"].tolist()] * 2
    assert run.warnings == ["Worker 1 has missed the last steps: it came back when the others had finished."]


@pytest.mark.parametrize("interface", ["sync", "steps"])
def test_a_worker_that_misses_rounds_of_the_last_epoch_does_not_train_alone(new_run, interface):
    run = new_run(script(interface=interface, epochs=1, loader="range(0, 56, 4)")).start().train(1)
    run.train(2, without=[1]).train().finish()
    assert [len(each) for each in run.values("rows")] == [7, 2] and run.codes == {0: 0, 1: 0}
    assert len(run.warnings) == 1 and "Worker 1 has missed" in run.warnings[0]


def test_a_worker_that_counts_its_own_steps_and_misses_rounds_does_not_train_alone(new_run):
    text = """
        model = toy.network()
        optimizer = torch.optim.SGD(model.parameters(), 0.1)
        with laconic.sync(model, optimizer):
            toy.train(model, optimizer, range(toy.rank(), toy.rank() + 7))
    """
    run = new_run(text).start().train(1).train(2, without=[1]).train().finish()
    assert [list(round) for round in run.rounds] == [[0, 1], [0], [0], [0, 1]] and run.codes == {0: 0, 1: 0}
    assert len(run.warnings) == 1 and "Worker 1 has missed rounds" in run.warnings[0]


def test_a_worker_that_misses_a_round_catches_up_in_the_others_epoch(new_run):
    run = new_run(script(loader="range(0, 64, 4)")).start().train(1).train(1, without=[1]).train().finish()
    assert [rows[0] for rows in run.values("rows")[1]] == [32, 36, 56, 60, *range(32, 64, 4)] and len(run.rounds) == 8


def test_a_worker_that_is_not_sampled_misses_nothing(new_run):
    run = (
        new_run(script())
        .start()
        .train(1, sampled=True)
        .train(2, without=[1], sampled=True)
        .train(sampled=True)
        .finish()
    )
    assert run.values("epoch") == [[0] * 4 + [1] * 4] * 2 and not run.warnings


def test_a_worker_without_any_state_warns(new_run):
    run = new_run(script(), workers=1).start().train(3)
    run.kill()
    run.start(returning=True).train(1).finish()
    assert run.warnings == ["Worker 0 begins its training loop anew in round 3: it has no saved state."]


def test_a_lone_worker_continues_from_its_periodic_state(new_run):
    often = (
        "saving = laconic._recovery.checkpoint; saving.EVERY_SECONDS = saving.COST = 0; "
        "save = saving.StateFiles.save_periodically"
    )
    often += "; saving.StateFiles.save_periodically = lambda files, saved: (save(files, saved), files.wait())"
    run = new_run(script(often, loader="range(0, 20, 4)", interface="steps"), workers=1).start().train(4)
    run.request("look")  # The worker saves after it has answered the round.
    run.kill()
    run.rounds.append({})
    run.start(returning=True).train().finish()
    assert [rows[0] for rows in run.values("rows")[0]] == [0, 4, 8, 12, 16] * 2
    assert run.warnings == ["Worker 0 continues in round 5 from its own state of round 4."]


@pytest.mark.parametrize("interface", ["sync", "steps"])
@pytest.mark.parametrize("round", [3, 4])
def test_a_resumed_script_ends_each_epoch_once(new_run, interface, round):
    """The checkpoint is in the midst of an epoch, or at its end before the script's validation."""
    validation = """
        if epoch >= progress["epoch"]:
            progress.update(epoch=epoch + 1, validated=[*progress.get("validated", ()), epoch])
    """
    averaged = "        run.average()" * (interface == "sync") + validation
    given = "state={'progress': progress}"
    text = script(
        "progress = {'epoch': 0}", averaged, "toy.record(**progress)", interface=interface, given=given, epochs=3
    )
    run = new_run(text).start()
    for _ in range(round - 1):
        run.train(1).request("keep")
    run.train(1).resume(lost=interface == "sync").train().finish()  # run.epochs gives no epoch without batches.
    assert run.values("validated") == [[[0, 1, 2]]] * 2 and not run.warnings
    assert sorted(each.name for each in run.folder.glob("worker-0.state-*")) == [
        f"worker-0.state-{round - k}" for k in (1, 0)
    ]


def test_a_state_that_cannot_be_saved_is_one_warning(new_run):
    run = new_run(script(given="state={'x': {'f': lambda: 0}}"), workers=1).start()
    for _ in range(2):
        run.train(1).request("keep")
    assert run.train().finish().codes == {0: 0} and len(run.warnings) == 1 and "cannot be saved" in run.warnings[0]


def test_the_files_of_another_run_are_not_taken(new_run):
    run = new_run(script(), workers=1).start().train(2)
    run.request("keep")
    run.kill()
    run.rounds.clear()
    assert run.start().train().finish().values("epoch") == [[0] * 8 + [1] * 8]


@pytest.mark.parametrize("batches", [0, 2])
def test_a_state_of_release_467f363_is_continued(new_run, batches):
    model = toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1, 0.9)
    schedule = torch.optim.lr_scheduler.StepLR(optimizer, 1, 0.5)
    toy.loss(model, [1, 2]).backward()
    optimizer.step()
    schedule.step()
    before = MOMENTS + "    schedule = torch.optim.lr_scheduler.StepLR(optimizer, 1, 0.5)"
    given = "state={'optimizer': optimizer, 'schedule': schedule}"
    run = new_run(
        script(before, "schedule.step()", interface="steps", given=given, epochs=3, loader="range(0, 16, 4)"), workers=1
    )
    drawn = random.getstate(), np.random.get_state(), torch.get_rng_state()
    states = {"optimizer": optimizer.state_dict(), "schedule": schedule.state_dict()}
    saved = {"round": 3, "passes": 1, "batches": batches, "states": states, "began": drawn, "drawn": drawn}
    torch.save(saved, run.folder / "worker-0.state-3")
    run.rounds = [{}] * 3
    run.start().train().finish()
    steps = [(each["epoch"], each["rows"][0], each["lr"]) for each in run.records(0, "rows")]
    assert steps == [(epoch, row, 0.1 / 2**epoch) for epoch in (1, 2) for row in (0, 4, 8, 12)][batches:]
    assert run.values("moment")[0][0] == model[1].bias.grad.tolist() and not run.warnings


@pytest.mark.parametrize("method", ["fork", pytest.param("forkserver", marks=pytest.mark.slow)])
def test_a_resumed_script_draws_the_same_although_its_loader_starts_new_processes(new_run, finished, method):
    loader = f"DataLoader(toy.numbered(8), 4, persistent_workers=True, **toy.loader_process('{method}'))"
    text = script(interface="steps", loader=loader)
    run = new_run(text, workers=1).start().train(1).resume().train().finish()
    assert run.values("noise") == finished(text, workers=1).values("noise")


def test_workers_that_are_all_lost_continue_from_their_own_states(new_run):
    run = new_run(script(epochs=3)).start().train(1)
    run.request("keep")
    run.train(1).kill(0)
    run.kill(1)
    run.start(0, returning=True).start(1, returning=True).train().finish()
    assert run.codes == {0: 0, 1: 0}
    assert any(each.endswith("continues in round 2 from its own state of round 1.") for each in run.warnings)


ADDED_GROUP = """
    model, added = toy.network(), False
    optimizer = torch.optim.SGD(model[0].parameters(), 0.1, 0.9)
    with laconic.sync(model, optimizer) as run:
        for epoch in run.epochs(3):
            if {condition}:
                added = optimizer.add_param_group({{"params": model[1].parameters(), "lr": 0.05}}) or True
            model.zero_grad()
            toy.train(model, optimizer, run.shard(range(0, 32, 4)), epoch)
"""


@pytest.mark.parametrize("condition, round", [("epoch == 1", 5), ("epoch == 1", 3), ("epoch >= 1 and not added", 5)])
def test_a_parameter_group_that_the_script_has_added_is_restored(new_run, finished, condition, round):
    text = ADDED_GROUP.format(condition=condition)
    run = new_run(text).start().train(round).resume().train().finish()
    assert run.x.tolist() == finished(text).x.tolist() and not run.warnings and not run.errors


def test_a_restart_does_not_freeze_a_critic_that_the_script_has_unfrozen_before_it_takes_a_batch(new_run):
    text = """
        model = toy.network()
        optimizer = torch.optim.SGD(model.parameters(), 0.1)
        with laconic.sync(model, optimizer) as run:
            batches = iter(run.shard(DataLoader(range(64), 2)))
            for step in run.steps(8):
                model.requires_grad_(True)
                toy.loss(model, next(batches)).backward()
                model.requires_grad_(False)
                toy.step(optimizer)
    """
    run = new_run(text).start().train(2).resume().train().finish()
    assert run.codes == {0: 0, 1: 0} and not run.errors and "Traceback" not in run.output(0)
