"""Tests of `pace="own"`.

With fixed settings the numbers are dealt in turn, and with `delay = auto` by a fake dealer.
"""

import json
from itertools import chain

import pytest
from nets import torch
from scripts import script

from laconic._data import deal
from laconic._pace.counters import Counter, Rhythm
from laconic._pace.lanes import PASS
from laconic._pace.multiples import Multiples
from laconic._recovery.saved_state import first_step_of

AUTO = {"delay": -1, "fragments": 2}

EPOCHS = """
    import concurrent.futures, itertools, queue, threading
    class Stream(IterableDataset):
        def __iter__(self):
            return iter(range(50))
    def ahead(batches):
        batches = iter(batches)
        held = next(batches, None)
        while held is not None:
            batch, held = held, next(batches, None)
            yield batch
    def threaded(batches):
        waiting = queue.Queue(2)
        threading.Thread(target=lambda: [waiting.put(each) for each in itertools.chain(batches, [None])]).start()
        while (batch := waiting.get()) is not None:
            yield batch
    def in_bursts(batches):
        batches = iter(batches)
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            for size in itertools.cycle([1, 1, 4]):
                if not (burst := thread.submit(list, itertools.islice(batches, size)).result()):
                    return
                yield from burst
    if "WORLD_SIZE" in os.environ:
        torch.distributed.init_process_group("gloo")
    net = toy.network()
    model = nn.parallel.DistributedDataParallel(net) if torch.distributed.is_initialized() else net
    optimizer, loader = torch.optim.SGD(model.parameters(), 0.1), {loader}
    with laconic.sync(model, optimizer, pace="own") as run:
        schedule = torch.optim.lr_scheduler.OneCycleLR(optimizer, 0.1, total_steps=2 * {steps})
        by_epochs = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda _: 1) if {by_epochs} else None
        for epoch in run.epochs(2):
            for at, rows in enumerate({wrapper}(run.shard(loader))):
                toy.record(rows=[[epoch, row] for row in rows.tolist()], place=[run.step, schedule.last_epoch])
                toy.loss(model, rows).backward()
                if (at + 1) % {accumulation} == 0:
                    toy.step(optimizer)
                    schedule.step()
            if by_epochs:
                by_epochs.step()
            run.average()
    toy.record(end=[run.step, schedule.last_epoch, by_epochs and by_epochs.last_epoch], final=net.state_dict())
"""


def epochs(loader="DataLoader(range(50), 2, shuffle=True)", wrapper="", accumulation=1, steps=25, by_epochs=False):
    return EPOCHS.format(loader=loader, wrapper=wrapper, accumulation=accumulation, steps=steps, by_epochs=by_epochs)


def rows_of(run):
    return sorted(map(tuple, chain.from_iterable(chain.from_iterable(run.values("rows")))))


ONCE = [(epoch, row) for epoch in range(2) for row in range(50)]

LOADERS = [
    "DataLoader(range(50), 2, shuffle=True)",
    "DataLoader(range(50), 2, shuffle=True, num_workers=1)",
    "DataLoader(Stream(), 2)",
    "torch.arange(50).split(2)",
]


@pytest.mark.parametrize(("loader", "settings"), [(LOADERS[0], {}), *((each, AUTO) for each in LOADERS)])
def test_every_row_comes_once_and_the_schedule_follows_the_position(finished, loader, settings):
    run = finished(epochs(loader, by_epochs=True), **settings)
    assert run.codes == {0: 0, 1: 0} and not run.warnings and rows_of(run) == ONCE
    assert run.values("end") == [[[50, 50, 2]]] * 2 and run.values("final")[0] == run.values("final")[1]
    # A worker's first step shows how it uses the schedule.
    later = [place for own in run.values("place") for place in own[1:]]
    assert all(step == scheduled for step, scheduled in later) and len({step for step, _ in later}) == len(later)
    assert not settings or sorted(run.dealer.done) == sorted([*range(25)] * 2)
    assert max(own[-1]["epoch"] for own in run.statuses.values()) == 2


@pytest.mark.parametrize("loader", [each.replace(", shuffle=True", "") for each in LOADERS])
def test_batches_that_come_back_after_the_loaders_end_are_trained_in_their_epoch(new_run, loader):
    run = new_run(epochs(loader), **AUTO)
    run.dealer.late = [22, 24]
    run.start().train().finish()
    assert run.codes == {0: 0, 1: 0} and not run.warnings
    assert rows_of(run) == sorted([*ONCE, (0, 44), (0, 45), (0, 48), (0, 49)])
    assert [own[0][:2] for own in run.values("end")] == [[50, 50]] * 2


def test_fixed_settings_deal_in_turn_and_repeat_after_a_resume(new_run):
    calm, run = (
        new_run(epochs(), workers=3).start().train().finish(),
        new_run(epochs(), workers=3).start().train(2).resume().train().finish(),
    )
    assert [step for step, _ in calm.values("place")[1][1:4]] == [4, 7, 10] and rows_of(calm) == rows_of(run) == ONCE
    assert calm.values("final") == run.values("final")


@pytest.mark.parametrize(("wrapper", "accumulation"), [("", 3), ("ahead", 1), ("threaded", 1), ("in_bursts", 1)])
def test_a_schedule_ends_with_the_run_under_accumulation_and_prefetching(finished, wrapper, accumulation):
    run = finished(epochs(wrapper=wrapper, accumulation=accumulation, steps=25 // accumulation))
    total = 2 * (25 // accumulation)
    assert run.codes == {0: 0, 1: 0} and rows_of(run) == ONCE
    assert all(step == total and total - 1 <= scheduled <= total for ((step, scheduled, _),) in run.values("end"))


@pytest.mark.parametrize("accumulation", [1, 2])
def test_a_thread_that_fetches_in_bursts_does_not_move_the_position_beyond_its_epoch(finished, accumulation):
    run = finished(epochs("DataLoader(range(64), 2)", "in_bursts", accumulation, 32 // accumulation))
    for rows, places in zip(run.values("rows"), run.values("place")):
        assert all(step <= (batch[0][0] + 1) * 32 // accumulation for batch, (step, _) in zip(rows, places))
    assert run.codes == {0: 0, 1: 0} and [step for ((step, _, _),) in run.values("end")] == [64 // accumulation] * 2


@pytest.mark.parametrize("loader", [LOADERS[0], LOADERS[2]])
def test_repeated_batches_move_neither_position_nor_schedule(new_run, loader):
    run = new_run(epochs(loader), **AUTO)
    run.dealer.repeated = {15: [3, 4, 5], 24: [10, 11, 12]}
    run.start().train().finish()
    assert run.codes == {0: 0, 1: 0} and set(rows_of(run)) == set(ONCE) and len(rows_of(run)) == len(ONCE) + 12
    assert all(scheduled in (step - 1, step) for own in run.values("place") for step, scheduled in own[1:])
    assert all(own == sorted(own) for own in run.values("place")) and run.values("end") == [[[50, 50, None]]] * 2


PLACED = """
    model = nn.Linear(4, 3)
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda count: 1 - count / 100)
    with laconic.sync(model, optimizer, pace="own") as run:
        for epoch in run.epochs(3):
            for rows in run.shard(DataLoader(range(16), 2)):
                toy.record(count=[epoch, schedule.last_epoch])
                toy.loss(model, rows).backward()
                toy.step(optimizer)
                schedule.step(10 * epoch + 10)
"""


@pytest.mark.parametrize("rounds", [1, 3])
def test_a_schedule_that_the_script_places_stays_so_after_a_load(new_run, finished, rounds):
    run = new_run(PLACED).start().train(rounds).resume().train().finish()
    assert run.values("count") == finished(PLACED).values("count") and not run.warnings
    assert {count for own in run.values("count") for _, count in own} == {0, 10, 20, 30}


def test_a_late_worker_takes_up_the_position_and_no_row_is_lost(new_run):
    run = new_run(epochs(), **AUTO).start(0).train(3).start(1, returning=True).prepare_return(1).train().finish()
    assert run.codes == {0: 0, 1: 0} and rows_of(run) == ONCE and run.values("end") == [[[50, 50, None]]] * 2


def test_a_groups_processes_split_what_is_dealt_to_their_worker(finished):
    run = finished(
        epochs("DataLoader(range(48), 2, shuffle=True)", steps=12), processes=2, forks_followers=True, **AUTO
    )
    records = [json.loads(line) for each in run.folder.glob("follower-*") for line in each.read_text().splitlines()]
    assert run.codes == {0: 0, 1: 0} and run.values("end") == [[[24, 24, None]]] * 2
    assert sorted([*rows_of(run), *(tuple(row) for each in records for row in each.get("rows", ()))]) == [
        each for each in ONCE if each[1] < 48
    ]


STEPS = """
    model = toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    schedule = torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.9)
    with laconic.sync(model, optimizer, pace="own") as run:
        batches = (batch for _ in range(9) for batch in run.shard(DataLoader(range(20), 2)))
        for step in run.steps(30):
            rows = next(batches)
            toy.loss(model, rows).backward()
            toy.record(step=step, rate=[run.step, schedule.get_last_lr()[0]], rows=[[0, row] for row in rows.tolist()])
            toy.step(optimizer)
            schedule.step()
            if run.every(10):
                run.average()
                toy.record(met=[run.step, model[1].bias])
"""


@pytest.mark.parametrize("settings", [{"workers": 3}, AUTO])
def test_all_workers_meet_at_every_multiple_of_run_steps(finished, settings):
    run = finished(STEPS, **settings)
    assert sorted(chain(*run.values("step"))) == [*range(30)] and not run.warnings
    assert [step for step, _ in run.values("met")[0]] == [10, 20, 30] and run.values("met")[0] == run.values("met")[1]
    assert all(rate == pytest.approx(0.1 * 0.9**step) for own in run.values("rate") for step, rate in own[1:])
    assert rows_of(run) == sorted([(0, row) for row in range(20)] * 3)


def test_each_line_of_a_script_hears_of_each_multiple_once():
    multiples = Multiples()
    positions = [(0, 3), (3, 27), (27, 28), (28, 29), (29, 30)]
    assert [[multiples.is_due(10, line, *each) for each in positions] for line in "ab"] == [
        [False, True, True, False, True]
    ] * 2


def test_a_stream_keeps_only_its_latest_batches(monkeypatch):
    monkeypatch.setattr(deal, "KEPT_BYTES", 100)
    floors, numbers = [], iter([7, 6, None])
    picked = deal.Deal(lambda floor, *_: floors.append(floor) or next(numbers), None).pick(
        (torch.full([5], k) for k in range(9)), 1
    )
    assert [int(batch[0]) for batch in picked] == [7, 6] and floors == [0, 6, 6]


@pytest.mark.parametrize(
    ("batches", "stop", "found", "end"),
    [(21, 400, 11, 21), (22, None, 11, 22), (10**9, 400, 200, 400), (10**9, None, 0, None)],
)
def test_a_worker_learns_where_a_stream_ends_that_another_has_finished(batches, stop, found, end):
    numbers = iter([3, None])
    dealt = deal.Deal(lambda *_: next(numbers), None, 2, stop, lambda: found)
    assert list(dealt.pick(iter(range(batches)), 1)) == [6, 7] and dealt.end == end


@pytest.mark.parametrize(
    ("text", "settings", "refusal"),
    [
        (script(given='pace="own"'), {"split": "by-label"}, "contradicts problem.split = by-label"),
        (script(given='pace="own"').replace("run.shard(loader)", "loader"), {}, "has taken a step outside of both"),
    ],
)
def test_what_cannot_be_dealt_is_refused(finished, text, settings, refusal):
    assert all(refusal in each["error"] for each in finished(text, **settings).errors.values() or [{"error": ""}])


@pytest.mark.parametrize(("batches", "kept"), [(100, [5]), (22, [])])
def test_a_stop_saves_the_state_unless_the_script_has_left_the_pass_of_the_model(new_run, batches, kept):
    run = (
        new_run(epochs(f"DataLoader([0] * {batches})", steps=batches).replace("run.average()", "pass")).start().train(6)
    )
    run.request("stop", round=5)
    assert [each.kept for each in run.workers.values()] == [kept] * 2


def test_a_run_goes_on_from_the_step_that_its_stop_has_announced(new_run):
    run = new_run(epochs("DataLoader([0] * 100)", steps=100).replace("run.average()", "pass")).start().train(6)
    run.request("stop", round=5)
    announced, run.rounds = run.workers[0].kept_step, run.rounds[:5]
    run.kill()
    assert f"The run goes on from step {announced}, in round 5." in run.start().train(1).understood


@pytest.mark.parametrize(
    ("scale", "current", "settled", "step"),
    [
        ([0, 0, 0, 1], 0, 25, 25),  # The numbers of run.steps are the steps.
        ([1, 34, 134, 1], 1, PASS + 25, 125),  # in the second epoch of 100 batches
        ([1, 34, 67, 0.5], 1, PASS + 24, 62),  # with two batches for each step
        ([1, 4, 104, 1], 1, 100, 100),  # Nothing of the second epoch is settled.
        (None, 1, PASS + 25, 135),
    ],
)
def test_a_stop_names_the_first_step_that_the_model_lacks(scale, current, settled, step):
    lanes = {lane: {"current": current, "settled": settled} for lane in range(2)}
    saved = {"position": {"step": 135}, "scale": scale, "pace": {"lanes": lanes, "phases": {"floor": 0}}}
    assert first_step_of(saved) == step


def test_a_run_goes_on_from_the_state_in_its_spare_folder_and_names_the_step_of_the_stop(new_run, tmp_path):
    spare = {"spare": str(tmp_path / "spare")}
    run = new_run(epochs("DataLoader([0] * 100)", steps=100).replace("run.average()", "pass")).start().train(6, **spare)
    run.request("stop", round=5, in_spare=True)
    run.rounds = run.rounds[:5]
    run.kill()
    run.start().train(1, stopped=[5, 17], **spare)
    assert sorted(each.name for each in (tmp_path / "spare").iterdir()) == ["worker-0.state-5", "worker-1.state-5"]
    assert "The run goes on from step 17, in round 5." in run.understood and not run.warnings


def test_a_step_that_a_break_leaves_untaken_is_not_counted(finished):
    text = """
    model = toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    with laconic.sync(model, optimizer, pace="own") as run:
        for step in run.steps(40):
            if step >= 13:
                break
            toy.loss(model, torch.arange(2)).backward()
            toy.step(optimizer)
    """
    run = finished(text, **AUTO)
    assert max(each["reached"] for each in run.tallies.values()) == 13
    assert max(own[-1]["step"] for own in run.statuses.values()) == 13


def test_a_rhythm_of_an_earlier_release_is_restored():
    saved = {
        "base": 0,
        "origin": 0,
        "calls": 0,
        "rhythms": {"": {"calls": 6, "opening": 4, "carries": True, "bursts": 3}},
    }
    assert Counter.restored(saved).rhythms == {
        "": Rhythm(calls=6, first_gap=4, gaps_span_passes=True, batches_with_call=3)
    }


RARE_CALLS = """
    model = toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    schedule = torch.optim.lr_scheduler.StepLR(optimizer, 1, 0.5)
    with laconic.sync(model, optimizer, pace="own") as run:
        for i, step in enumerate(run.steps(20)):
            toy.record(count=[step, schedule.last_epoch])
            optimizer.step()
            {condition}:
                schedule.step()
"""


def test_rare_calls_of_a_schedule_are_exact_under_run_every(finished):
    run = finished(RARE_CALLS.format(condition="while run.every(4)"))
    assert sorted(chain(*run.values("count"))) == [[step, step // 4] for step in range(20)] and not run.warnings


def test_rare_calls_of_a_schedule_by_a_workers_own_count_get_a_warning(finished):
    run = finished(RARE_CALLS.format(condition="if (i + 1) % 4 == 0"))
    assert any("while run.every(k): schedule.step()" in each for each in run.warnings)
