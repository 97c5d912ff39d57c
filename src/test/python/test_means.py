"""Tests that `run.mean` gives figures that can be compared."""

import math
from types import SimpleNamespace

import pytest
from dealer import SiteDealer
from standin import train_until

from laconic._pace.figures import Figures

NAN, INF = math.nan, math.inf


def means(series, sites=True, all_sites=True):
    """series: for each evaluation, the figures of A, B and C, which weigh 2, 1 and 1. None for an absent one."""
    warnings = []
    figures = Figures(SimpleNamespace(warn_once=warnings.append))
    if sites:
        options = SimpleNamespace(all_sites=all_sites)
        figures.sites = SimpleNamespace(options=options, roster=series[0], name="ABC".__getitem__)
    reports = [
        [(name, {"loss": (weight, each)}) for name, weight, each in zip("ABC", [2, 1, 1], row) if each is not None]
        for row in series
    ]
    return [figures.pool(each, "line")["loss"] for each in reports], " ".join(warnings)


@pytest.mark.parametrize(
    ("series", "options", "expected", "warning"),
    [
        ([[1, 4], [2, 5]], {}, [2, 3], ""),
        ([[1, NAN], [2, NAN]], {}, [1, 2], "B for loss is not finite, but nan. The means leave out B."),
        ([[1, NAN], [2, 8]], {}, [1, 2], "The means leave out B."),
        ([[1, 4], [4, NAN], [4, -INF], [1, 1]], {}, [2, 4, 4, 1], "but -inf. Its last finite figure stands in."),
        ([[NAN, INF], [1, 4], [NAN, NAN]], {}, [NAN, 2, NAN], "no finite figure for loss from A and B"),
        ([[1, None], [1, 4], [0, None], [4, NAN]], {}, [NAN, 2, NAN, 4], "B missed an evaluation"),
        ([[1, 4], [4, None]], {"all_sites": False}, [2, 4], "B for loss stands in, because B is absent"),
        ([[1, 4], [1, 4, 2]], {}, [2, 2], "The figure of C for loss is new"),
        ([[4, 4], [2, None], [1, 1]], {"sites": False}, [4, 2, 1], ""),
        ([[4, 4], [2, NAN], [1, 1]], {"sites": False}, [4, 2, 1], "B for loss is not finite"),
        ([[1, 4], [4, None]], {"sites": False}, [2, 4], "because B is absent"),
    ],
)
def test_each_mean_has_the_sites_of_the_first(series, options, expected, warning):
    found, warnings = means(series, **options)
    assert found == pytest.approx(expected, nan_ok=True) and warning in warnings and bool(warning) == bool(warnings)


# Lima has a third of Oslo's rows. The script has a patience of two epochs.
LOOP = """
    from math import inf, nan
    import laconic._loop.means
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    laconic._loop.means.PAUSE_SECONDS, laconic._loop.means.WAIT_SECONDS = 0, {wait}
    model = toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    plateau = torch.optim.lr_scheduler.ReduceLROnPlateau(optimizer, patience=0)
    loader, best = DataLoader(range([12, 4][toy.rank()]), 2), dict(loss={first}, epoch=-1)
    with laconic.sync(model, optimizer, data="own", site=["Oslo", "Lima"][toy.rank()], state=dict(best=best)) as run:
        for epoch in run.epochs(5):
            for _ in run.shard(loader):
                toy.loss(model, torch.arange(4)).backward()
                toy.step(optimizer)
            run.average()
            validated = model[1].bias.tolist()
            loss = run.mean({figure})
            plateau.step(loss)
            toy.record(mean=loss, kept=model[1].bias.tolist() == validated)
            if best["loss"] is None or loss < best["loss"]:
                best.update(loss=loss, epoch=epoch)
            if epoch - best["epoch"] >= 2:
                break
    toy.record(end=[best["epoch"], optimizer.param_groups[0]["lr"]])
"""


def sites(new_run, figure="8 - epoch + 4 * toy.rank()", first="inf", wait=600):
    script = LOOP.format(figure=figure, first=first, wait=wait)
    return new_run(script, dealer=SiteDealer(), delay=-1, fragments=2).start()


def without_lima(run, rounds):
    run.kill(1)
    return run.train(rounds).start(1, returning=True).prepare_return(1).train().finish()


def test_the_kept_weights_are_the_validated_ones_and_a_nan_stops_nobody(new_run):
    run = sites(new_run, "[8 - epoch, nan][toy.rank()]").train().finish()
    assert run.values("mean") == [[8, 7, 6, 5, 4]] * 2 and run.values("kept") == [[True] * 5] * 2
    assert set(run.warnings) == {"The figure of Lima for run.mean is not finite, but nan. The means leave out Lima."}


def test_an_absent_site_costs_one_evaluation_and_no_rate(new_run):
    run = without_lima(train_until(sites(new_run), "mean", 1), 30)
    assert run.values("mean")[0] == pytest.approx([9, NAN, 7, 6, 5], nan_ok=True)
    assert run.values("end") == [[[4, 0.1]]] * 2 and "run.mean waits up to 600 s for Lima." in run.understood
    assert any(each.startswith("Lima missed an evaluation, so its result for run.mean is NaN") for each in run.warnings)


def test_the_wait_ends_and_a_stop_by_its_nans_fails_the_run(new_run):
    run = train_until(sites(new_run, wait=0), "mean", 1)
    run.kill(1)
    run.train().finish()
    assert run.errors[0]["error"].startswith("the script has left its loop in epoch 3 of 5 after run.mean gave NaN")


def test_a_first_nan_that_the_script_keeps_as_its_best_fails_the_run(new_run):
    run = sites(new_run, "8 - epoch if epoch else nan", first="None").train().finish()
    assert run.errors[0]["error"].startswith("the script keeps a NaN of run.mean in loss of best")


@pytest.mark.slow
def test_a_stop_keeps_the_figures_that_stand_in(new_run):
    script = LOOP.format(figure="[8 - epoch, nan if epoch else 12][toy.rank()]", first="inf", wait=0)
    run = train_until(new_run(script).start(), "mean", 2).stop().start().train().finish()
    assert [each[-1] for each in run.values("mean")] == [(3 * 4 + 12) / 4] * 2


def test_a_worker_without_a_step_since_the_last_mean_still_meets_the_others(finished):
    run = finished("""
        model = nn.Linear(4, 3)
        optimizer = torch.optim.SGD(model.parameters(), 0.1)
        with laconic.sync(model, optimizer) as run:
            for index in range(3):
                toy.loss(model, torch.arange(4) + run.rank).backward()
                toy.step(*[optimizer] * ((run.rank, index) != (1, 1)))
                toy.record(means=[run.mean(index + run.rank), run.mean(run.rank)], common=model.bias)
    """)
    assert run.values("means") == [[[0.5, 0.5], [1.5, 0.5], [2.5, 0.5]]] * 2 and not run.warnings
    assert run.values("common")[0] == run.values("common")[1]


def test_sampled_sites_get_a_refusal_in_place_of_a_nan(new_run):
    run = new_run(LOOP.format(figure="1", first="inf", wait=0)).start().train(sampled=True).finish()
    assert run.errors[0]["error"].startswith("the mean of run.mean needs all sites, but with participation.fraction")


def test_a_first_round_that_lacks_a_sampled_site_names_the_sampling(new_run):
    run = new_run(LOOP.format(figure="1", first="inf", wait=0)).start().train(without=[1], sampled=True)
    assert "at its first step, but with participation.fraction" in run.errors[0]["error"]


def test_a_restarted_site_has_the_best_figure_of_its_last_mean(new_run):
    script = LOOP.format(figure="[8, 7, 9, 9, 9][epoch]", first="inf", wait=0).replace("[12, 4]", "[24, 8]")
    run = without_lima(train_until(new_run(script).start(), "mean", 2).train(2), 0)
    assert [best for ((best, _),) in run.values("end")] == [1, 1]
    assert not any("before the last run.mean" in each for each in run.warnings)


def test_a_site_that_dies_before_it_has_saved_its_decision_is_named(new_run):
    script = LOOP.format(figure="8 - epoch", first="inf", wait=0).replace("[12, 4]", "[24, 8]")
    unsaved = "            laconic._loop.loop.current.recovery.saves.is_hurried = not epoch\n"
    run = new_run(script.replace("            plateau.step", unsaved + "            plateau.step")).start()
    run = without_lima(train_until(run, "mean", 2).train(2), 0)
    assert any(each.startswith("The saved state of Lima is from before the last run.mean") for each in run.warnings)
