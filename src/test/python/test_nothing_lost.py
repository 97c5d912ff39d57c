"""Tests that an accident, a full disk, an end or a machine with other data costs no training."""

import resource
from itertools import chain

import numpy as np
import pytest
from dealer import Dealer
from nets import torch

from laconic._recovery.checkpoint import StateFiles

AUTO = {"delay": -1, "fragments": 2}

ACCIDENT = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    laconic._recovery.rest.STANDSTILL_SECONDS = 0
    model = toy.network()
    optimizer, ema = {optimizer}, toy.ema_of(model)
    with laconic.sync(model, optimizer, pace="{pace}", state=dict(ema=ema)) as run:
        for own, step in enumerate(run.steps(80)):
            (toy.loss(model, torch.randint(64, [4])) * ({factor} if {when} else 1)).backward()
            toy.step(optimizer)
            toy.follow(ema, model)
            held = held if own else toy.tensors_of(optimizer)
            toy.record(**{{"healthy" if model[1].bias.isfinite().all() else "spoiled": step}})
    moments = toy.tensors_of(optimizer)
    toy.record(finite=all(each.isfinite().all() for each in [*toy.state(model, ema).values(), *moments]))
    toy.record(kept=[each.data_ptr() for each in moments] == [each.data_ptr() for each in held])
"""


def accident(
    when="own == 4 and run.rank", factor="torch.nan", optimizer="torch.optim.Adam(model.parameters())", pace="own"
):
    return ACCIDENT.format(when=when, factor=factor, optimizer=optimizer, pace=pace)


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"factor": "1e30"},
        {"optimizer": "torch.optim.Adagrad(model.parameters())"},
        {"optimizer": "toy.MasterWeights(model.parameters(), 0.1, 0.9)"},
    ],
)
def test_a_worker_gets_a_healthy_state_again_and_its_steps_are_dealt_again(finished, changes):
    run = finished(accident(**changes), **AUTO)
    assert run.values("finite") == [[True]] * 2 and set(chain(*run.values("healthy"))) == {*range(80)}
    assert sorted(run.dealer.done) == [*range(80)]
    assert [each.endswith("are dealt again.") for each in run.warnings] == [True]
    # Laconic does not know the first state of another optimizer.
    assert "optimizer" in changes and "toy" in changes["optimizer"] or run.values("kept") == [[True]] * 2


def test_a_worker_whose_accidents_recur_is_named_and_set_aside(finished):
    run = finished(accident(when="run.rank"), **AUTO)
    assert sorted(run.values("healthy")[0]) == [*range(80)] and run.values("finite") == [[True]] * 2
    assert run.warnings[-1].startswith("Worker 1 ") and "It is set aside" in run.warnings[-1]
    assert [run.tallies[rank]["isRetired"] for rank in (0, 1)] == [False, True]


@pytest.mark.parametrize(
    ("bad", "factor"), [([0], "torch.nan"), ([9], "1e30"), ([5, 6, 7, 30, 41, 52, 79], "torch.nan")]
)
def test_a_batch_that_spoils_twice_is_left_out_and_named(finished, bad, factor):
    run = finished(accident(f"step in {bad}", factor), **AUTO)
    assert sorted(run.dealer.done) == sorted({*range(80)} - {*bad}) and run.values("finite") == [[True]] * 2
    assert (
        sorted(
            int(each.split()[8][:-1])
            for each in run.warnings
            if each.startswith("The run leaves out the batch of step")
        )
        == bad
    )
    assert not any(each["isRetired"] for each in run.tallies.values())


def test_a_run_in_which_every_batch_spoils_ends(finished):
    run = finished(accident("step > 1"), **AUTO)
    assert all(each["isRetired"] for each in run.tallies.values()) and len(run.dealer.left_out) <= 16


def test_a_series_of_accidents_warns_at_its_beginning_and_when_the_worker_is_set_aside(finished):
    run = finished(accident("True"), **AUTO)
    for worker in "Worker 0 ", "Worker 1 ":
        own = [each for each in run.warnings if each.startswith(worker)]
        assert len(own) <= 2 and "It is set aside" in own[-1]


LAST_TURN = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    model = nn.Linear(24, 1, bias=False)
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    schedule = torch.optim.lr_scheduler.OneCycleLR(optimizer, 0.1, 24)
    with laconic.sync(model, optimizer, pace="own") as run:
        for epoch in {epochs}:
            for number in {numbers}:
                toy.record(number=12 * epoch + number)
                model.weight.sum().backward()
                toy.step(optimizer)
                schedule.step()
            {after}
"""


@pytest.mark.parametrize("rounds", [4, 8])
@pytest.mark.parametrize(
    ("epochs", "numbers", "after"),
    [
        ("[0]", "run.steps(24)", ""),
        *(("run.epochs(2)", "run.shard(range(12))", each) for each in ("", "run.average()")),
    ],
)
def test_steps_that_travel_at_a_stop_come_again_also_after_their_loop(new_run, epochs, numbers, after, rounds):
    run = (
        new_run(LAST_TURN.format(epochs=epochs, numbers=numbers, after=after), delay=-1, fragments=12)
        .start()
        .train(rounds)
        .stop()
    )
    run.dealer, run.rounds = Dealer(), [{}] * rounds
    run.start(returning=True).train().finish()
    assert run.codes == {0: 0, 1: 0} and sorted(chain(*run.values("number"))) == [*range(24)]


def test_without_a_dealer_the_lost_steps_are_counted(finished):
    run = finished(accident(pace="common"))
    assert np.isfinite(run.x).all() and run.warnings[0].endswith("its last 2 steps are lost.")
    assert run.tallies[1] == {"asked": 80, "reached": 80, "lost": 1, "numbersInStep": 1, "isRetired": False}


def test_a_failed_save_leaves_no_file_and_the_next_one_works(tmp_path):
    warnings, state = [], {"round": 3, "states": {"large": torch.zeros(10_000)}}
    files, limits = (
        StateFiles(str(tmp_path / "worker-0.state"), warnings.append, pytest.fail),
        resource.getrlimit(resource.RLIMIT_FSIZE),
    )
    resource.setrlimit(resource.RLIMIT_FSIZE, (1000, limits[1]))
    try:
        for _ in range(2):
            files.save_beside_checkpoint(state, lambda: warnings.append("kept"))
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)
    assert not list(tmp_path.iterdir())
    assert len(warnings) == 1 and str(tmp_path) in warnings[0] and "MB are free" in warnings[0]
    files.save_beside_checkpoint(state)
    assert files.newest(3, [])["round"] == 3


LATE = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    model = toy.network()
    optimizer, loader = torch.optim.SGD(model.parameters(), 0.1), {late} if toy.rank() else DataLoader(range(16), 2)
    with laconic.sync(model, optimizer, pace="{pace}") as run:
        total = len(run.shard(loader))
        for epoch in run.epochs(9):
            toy.train(model, optimizer, run.shard(loader))
"""


@pytest.mark.parametrize(("pace", "rounds"), [("own", 0), ("own", 2), ("own", 3), ("common", 2)])
@pytest.mark.parametrize(
    ("late", "difference"),
    [
        ("DataLoader(range(16), 4)", "a batch size of 2 and worker 1 has 4"),
        ("DataLoader(range(18), 2)", "16 rows"),
        ("DataLoader(range(1, 17), 2)", "row "),
    ],
)
def test_a_machine_with_other_data_is_refused_whenever_it_comes(new_run, pace, rounds, late, difference):
    run = new_run(LATE.format(late=late, pace=pace), **AUTO)
    (run.start(0).train(rounds).start(1, returning=True) if rounds else run.start()).train()
    assert difference in run.errors[1]["error"] and run.errors[1]["code"] == 2
    assert not run.new_records(1)[1:] and (0 in run.errors) == (rounds == 0)


def test_rows_that_change_with_each_epoch_do_not_keep_a_machine_out(new_run):
    text = LATE.format(late="None", pace="own").replace("total = len(run.shard(loader))", "pass")
    run = new_run(text.replace("shard(loader)", "shard(DataLoader(range(epoch, epoch + 16), 2))"), **AUTO)
    run.start(0).train(10).start(1, returning=True).train().finish()
    assert run.codes == {0: 0, 1: 0} and run.values("rows")[1]
