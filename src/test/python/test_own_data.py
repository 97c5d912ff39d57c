"""Tests the pooled pass of sites with `data="own"`."""

import random
from fractions import Fraction
from itertools import chain

import pytest
from dealer import SiteDealer

from laconic._data.pooled import Shares
from laconic._data.site_options import SiteOptions
from laconic.errors import UsageError

SCRIPT = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    model = toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    loader = DataLoader([range(24), range(24, 36), range(36, 40)][toy.rank()], {size}, shuffle=True)
    with laconic.sync(model, optimizer, data="own", {options}) as run:
        for epoch in run.epochs(2):
            for rows in {loop}:
                toy.record(at=run.step, rows=rows)
                toy.loss(model, torch.arange(4)).backward()
                toy.step(optimizer)
                while run.every(10):
                    toy.record(event=True)
            with torch.no_grad():
                toy.record(validated=len([*run.shard(range(5))]))
"""


def sites(new_run, options="", size="2", loop="run.shard(loader)", **settings):
    return new_run(
        SCRIPT.format(options=options, size=size, loop=loop), workers=3, dealer=SiteDealer(), **settings
    ).start()


@pytest.mark.parametrize("seed", range(20))
def test_the_order_is_that_of_the_batches_times(seed):
    counts = random.Random(seed).choices([1, 2, 3, 6, 7, 50], k=2 + seed % 5)
    order = [
        site
        for _, site in sorted((Fraction(2 * j + 1, n), site) for site, n in enumerate(counts) for j in range(2 * n))
    ]
    for site in range(len(counts)):
        assert [Shares(site, counts).following(k) for k in range(sum(counts))] == [
            order.index(site, k) for k in range(sum(counts))
        ]


@pytest.mark.parametrize("settings", [{}, {"delay": -1, "fragments": 2}])
def test_an_epoch_has_every_row_of_every_site_once(new_run, settings):
    run = sites(new_run, **settings).train().finish()
    assert sorted(chain(*chain(*run.values("rows")))) == sorted([*range(40)] * 2) and not run.warnings
    assert run.values("at")[2][1:] == [15, 25, 35]
    assert run.values("event") == [[True] * 4] * 3 and run.values("validated") == [[5, 5]] * 3


def test_an_error_gives_up_no_rows_of_its_site(new_run):
    script = SCRIPT.format(options="", size=2, loop="run.shard(loader)").replace(
        "rows=rows", "fails=run.step > 8 and 1 / (toy.rank() - 1)"
    )
    run = new_run(script, workers=3, dealer=SiteDealer(), delay=-1).start().train().finish()
    assert "ZeroDivisionError" in str(run.errors[1]) and 1 not in run.dealer.closed


@pytest.mark.parametrize("loop", ["run.shard(loader)", "run.steps(40)"])
def test_a_site_that_another_ones_end_stops_counts_only_its_steps(new_run, loop):
    dealer = SiteDealer()
    dealer.finished = [2, 6]
    run = new_run(SCRIPT.format(options="", size=2, loop=loop), workers=3, dealer=dealer, delay=-1)
    taken = run.start().train().finish().values("at")
    assert 0 < len(taken[0]) < 8 and [len(dealer.received[rank]) for rank in (0, 1)] == [*map(len, taken[:2])]


def test_the_first_rounds_have_two_steps_of_a_site(new_run):
    run = sites(new_run, delay=-1, local_steps=6).train().finish()
    assert max(each.get("steps", 0) for each in run.statuses[0]) == 2


def test_with_fixed_settings_a_small_site_spreads_its_steps_over_the_rounds(new_run):
    run = sites(new_run).train().finish()
    assert [at for at, each in enumerate(run.rounds) if any("rows" in one for one in each.get(2, ()))] == [1, 4, 7, 10]


@pytest.mark.parametrize(
    ("options", "loop", "steps"),
    [
        ('weights="sites"', "run.shard(loader)", [24] * 3),
        ("", "run.steps(12 * epoch + 12)", [8] * 3),
        ("weights=[4, 1, 1][toy.rank()]", "run.steps(12 * epoch + 12)", [16, 4, 4]),
    ],
)
def test_the_sites_take_steps_by_their_weights(new_run, options, loop, steps):
    assert list(map(len, sites(new_run, options, loop=loop).train().finish().values("at"))) == steps


@pytest.mark.parametrize(
    ("changes", "why"),
    [({"size": "2 + toy.rank()"}, "2 to 4 rows"), ({"options": 'site="a"'}, "two sites have the name a")],
)
def test_sites_that_do_not_fit_are_refused(new_run, changes, why):
    assert why in sites(new_run, **changes).train().errors[0]["error"]


def test_a_healthy_site_blames_the_site_that_is_refused(new_run):
    run = sites(new_run, size="8, drop_last=True").train()
    assert "the loader has no batch" in run.errors[2]["error"]
    assert run.errors[0]["error"].endswith("but the script of worker 2 has not come that far")


@pytest.mark.parametrize(
    ("options", "data", "why"),
    [
        ({}, "mine", "data is 'mine'"),
        ({"local": "head"}, "own", "a list"),
        ({"weights": 0}, "own", "positive"),
        ({"site": "a"}, "common", "needs data"),
    ],
)
def test_bad_options_are_refused(options, data, why):
    with pytest.raises(UsageError, match=why):
        SiteOptions(**options).checked(data)
