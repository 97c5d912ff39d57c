"""Tests a continued run with `data="own"` whose sites have changed."""

import json
import math
from fractions import Fraction

import pytest
from dealer import SiteDealer

from laconic._pace import roster
from laconic._pace.longer_epochs import LongerEpochs
from laconic._pace.roster import Arrival
from laconic.errors import UsageError

SITE = """
    import json
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    name, rows = json.load(open(os.path.join(os.path.dirname(__file__), "sites.json")))[toy.rank()]
    torch.manual_seed(1)
"""
SCRIPT = """
    model = nn.Sequential(nn.Linear(4, 4), nn.Linear(4, 3))
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    loader = DataLoader(range(rows), 1)
    toy.record(fresh=model[1].bias)
    with laconic.sync(model, optimizer, data="own", site=name, local=["1.*"]) as run:
        toy.record(head=model[1].bias, body=model[0].bias)
        length = 4 * len({length})
        schedule = {schedule}
        for epoch in run.epochs(4):
            for row in run.shard(loader):
                toy.record(step=[len(run.shard(loader)), run.step, optimizer.param_groups[0]["lr"], epoch, int(row)])
                toy.loss(model, torch.arange(4)).backward()
                toy.step(optimizer)
                schedule.step()
                while run.every(10):
                    toy.record(event=True)
"""
COSINE = "torch.optim.lr_scheduler.CosineAnnealingLR(optimizer, length)"
LAMBDA = (
    "torch.optim.lr_scheduler.LambdaLR(optimizer, lambda k: (1 + __import__('math').cos(3.14159265 * k / length)) / 2)"
)
BEFORE, AFTER = [["Oslo", 12], ["Lima", 6]], [["Oslo", 12], ["Lima", 9], ["Pune", 6]]


def stopped(new_run, sites, script, accumulation=1):
    """A run of `BEFORE` that has stopped in its second epoch, and whose scripts have started again with these sites."""
    run = new_run(SITE + script, delay=-1, dealer=SiteDealer())
    run.dealer.accumulation = accumulation
    (run.folder / "sites.json").write_text(json.dumps(BEFORE))
    run.start().train(8).stop()
    (run.folder / "sites.json").write_text(json.dumps(sites))
    return run.grow(len(sites)).start()


@pytest.mark.parametrize(("length", "schedule"), [("run.shard(loader)", LAMBDA), ("loader", COSINE)])
def test_a_continued_run_takes_a_new_site_and_more_rows(new_run, length, schedule):
    run = stopped(new_run, AFTER, SCRIPT.format(length=length, schedule=schedule))
    common = run.x[16:20].tolist()
    run.train(1, continues=True).train().finish()

    assert run.codes == {0: 0, 1: 0, 2: 0} and not run.warnings
    (said,) = [each for each in run.understood if "have changed" in each]
    assert "Lima has 9 rows, and had 6; Pune is new, with 6 rows. An epoch now has 27 steps, not 18" in said
    steps = [[each[1:] for each in site if each[0] == 27] for site in run.values("step")]
    last = [[(step, row) for step, _, epoch, row in site if epoch == 3] for site in steps]
    assert sorted(step for site in last for step, _ in site) == [*range(81, 108)]
    assert [[row for _, row in site] for site in last] == [[*range(12)], [*range(9)], [*range(6)]]
    tolerance = 1e-6 if length == "run.shard(loader)" else 0.006  # A site stretches its schedule in whole steps.
    for step, rate, *_ in (each for site in steps for each in site):
        assert rate == pytest.approx(0.05 * (1 + math.cos(math.pi * step / 108)), abs=tolerance)
    assert run.values("head")[2] == run.values("fresh")[2] != run.values("head")[0][-1:]
    assert run.values("body")[2] == [pytest.approx(common)]
    assert run.sites[2]["names"] == ["Oslo", "Lima", "Pune"] and run.sites[0]["rows"] == [12, 9, 6]
    assert run.tallies[0]["reached"] == run.tallies[0]["asked"] == 18 + 3 * 27  # Only the first epoch was settled.
    assert len(run.values("event")[0]) < 10


def test_without_continue_a_changed_site_is_refused_with_the_remedy(new_run):
    run = stopped(new_run, AFTER[:2], SCRIPT.format(length="loader", schedule=COSINE)).train()
    assert list(run.errors) == [1] and "name Lima, rows 9" in run.errors[1]["error"]
    assert "--continue" in run.errors[1]["error"]


def trained_longer(new_run, script, shorter, longer, sites, accumulation=1):
    """A finished run of `BEFORE`, and the records of the steps with which these sites then train it longer."""
    run = new_run(SITE + script.replace("LENGTH", "json.load(open(__file__ + '.json'))"), delay=-1, dealer=SiteDealer())
    run.dealer.accumulation, run.dealer.ahead = accumulation, 7
    (run.folder / "sites.json").write_text(json.dumps(BEFORE))
    run.script.with_suffix(".py.json").write_text(str(shorter))
    rounds = len(run.start().train().finish_and_keep().rounds)
    (run.folder / "sites.json").write_text(json.dumps(sites))
    run.script.with_suffix(".py.json").write_text(str(longer))
    run.grow(len(sites)).start().train(1, continues=True).train().finish()
    assert set(run.codes.values()) == {0}
    return [each["step"] for one in run.rounds[rounds:] for own in one.values() for each in own if "step" in each]


LOOP = """
    model = nn.Linear(4, 3)
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    with laconic.sync(model, optimizer, data="own", site=name) as run:
        for batch in {batches}:
            toy.record(step=run.step)
            toy.loss(model, torch.arange(4)).backward()
            toy.step(optimizer)
"""
EPOCHS = "(row for _ in run.epochs(LENGTH) for row in run.shard(DataLoader(range(rows), 1)))"


@pytest.mark.parametrize(
    ("batches", "shorter", "longer", "sites", "steps"),
    [
        (EPOCHS, 2, 3, BEFORE, range(36, 54)),
        (EPOCHS, 2, 3, AFTER, range(54, 81)),
        ("run.steps(LENGTH)", 20, 40, BEFORE, range(20, 40)),
    ],
    ids=["epochs", "epochs with a new site", "steps"],
)
def test_a_finished_run_that_trains_longer_loses_no_batch(new_run, batches, shorter, longer, sites, steps):
    later = sorted(trained_longer(new_run, LOOP.format(batches=batches), shorter, longer, sites))
    assert later == [*steps]


def entry(name, rows, **more):
    return {"name": name, "rows": rows, "steps": rows // 2, "batch_size": 2, "weights": "rows", **more}


TWO = [entry("Oslo", 12), entry("Lima", 6)]


@pytest.mark.parametrize(
    ("entries", "why"),
    [
        ([TWO[0], entry("Lima", 4)], r"Lima has changed from \(name Lima, rows 6.* may only gain rows"),
        ([TWO[0], entry("Lima", 8, weights="sites")], "Lima has changed"),
        ([TWO[0], entry("Lma", 6)], "Lma is new, and Lima is missing.* --members 2..3"),
        ([*TWO, entry("Pune", 6, batch_size=3)], "2 to 3 rows, from Lima to Pune"),
        ([*TWO, entry("Lima", 6)], "two sites have the name Lima"),
    ],
)
def test_other_changes_are_refused(entries, why):
    with pytest.raises(UsageError, match=why):
        roster.renewed(TWO, {worker: Arrival(each, None) for worker, each in enumerate(entries)}, len(entries))


def test_sites_without_names_keep_their_places_whatever_their_ranks():
    before, more = [entry(None, 6), entry(None, 6)], entry(None, 8)
    arrivals = {0: Arrival(before[0], None), 1: Arrival(more, 1), 2: Arrival(before[0], 0)}
    assert roster.renewed(before, arrivals, 3) == ([before[0], more, before[0]], {2: 0, 1: 1, 0: 2})


def test_a_site_that_is_away_keeps_its_entry():
    arrivals = {0: Arrival(entry("Pune", 4), None), 1: Arrival(TWO[0], 0)}
    assert roster.renewed(TWO, arrivals, 3) == ([*TWO, entry("Pune", 4)], {1: 0, 0: 2})


def order(counts):
    return [
        site for _, site in sorted((Fraction(2 * j + 1, n), site) for site, n in enumerate(counts) for j in range(n))
    ]


@pytest.mark.parametrize(("before", "now"), [([7, 3, 3], [7, 3, 3, 50]), ([6, 2, 9], [6, 11, 9]), ([1, 1], [1, 1, 1])])
def test_an_unchanged_site_has_the_same_batches_left(before, now):
    for number in range(sum(before) + 1):
        left = order(before)[number:], order(now)[LongerEpochs(before, now).place(0, number)[1] :]
        assert all(left[0].count(site) == left[1].count(site) for site, n in enumerate(before) if n == now[site])
