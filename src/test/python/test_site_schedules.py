"""Tests that sites with `data="own"` have one learning rate at one time, and an optimizer whose steps count."""

import math

import pytest
from dealer import SiteDealer

SCRIPT = """
    from torch.optim.lr_scheduler import *
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    model = nn.Linear(4, 3)
    optimizer = counted = torch.optim.SGD(model.parameters(), 1.0)
    loader = range({sizes}[toy.rank()])
    own = 3 * len(loader)
    {before}
    with laconic.sync(model, counted, data="own", {options}) as run:
        schedule = {schedule}
        for epoch in {epochs}(3):
            for _ in run.shard(loader):
                toy.record(rate=[run.step, optimizer.param_groups[0]["lr"]])
                toy.loss(model, torch.arange(4)).backward()
                toy.step(optimizer)
                {after_step}
            {after_epoch}
"""
DEFAULTS = {
    "sizes": [30, 10],
    "before": "",
    "options": "",
    "epochs": "run.epochs",
    "after_step": "schedule.step()",
    "after_epoch": "",
}
COSINE, LINEAR = "CosineAnnealingLR(optimizer, own)", "LambdaLR(optimizer, lambda step: max(0, 1 - step / own))"


def started(new_run, schedule, delay=0, **changes):
    return new_run(
        SCRIPT.format(**{**DEFAULTS, **changes}, schedule=schedule), local_steps=4, delay=delay, dealer=SiteDealer()
    ).start()


def error_of(run, schedule, steps=120):
    curve = (lambda done: (1 + math.cos(math.pi * done)) / 2) if "Cosine" in schedule else lambda done: 1 - done
    assert run.codes == {0: 0, 1: 0}
    return max(abs(rate - curve(step / steps)) for site in run.values("rate") for step, rate in site)


@pytest.mark.parametrize(
    ("schedule", "changes"),
    [
        (COSINE, {"delay": -1}),
        (LINEAR, {"epochs": "range"}),
        (LINEAR, {"sizes": [20, 20]}),
        (LINEAR, {"sizes": [20, 10], "options": "weights='sites'"}),
    ],
)
def test_a_schedule_of_a_sites_own_length_is_stretched(new_run, schedule, changes):
    run = started(new_run, schedule, **changes).train().finish()
    assert (
        error_of(run, schedule) < 0.03 and not run.warnings and sum("stretches" in each for each in run.understood) == 1
    )


@pytest.mark.parametrize(
    "schedule", [COSINE.replace("own", "3 * len(run.shard(loader))"), LINEAR.replace("own", "120")]
)
def test_a_schedule_of_the_pooled_length_follows_the_position(new_run, schedule):
    run = started(new_run, schedule, sizes=[20, 20]).train().finish()
    assert (
        error_of(run, schedule) < 0.01
        and not run.warnings
        and any("counts the steps of all sites" in each for each in run.understood)
    )


def test_a_schedule_of_epochs_stays_as_it_is(new_run):
    run = (
        started(
            new_run, "MultiStepLR(optimizer, [1, 2], 0.5)", sizes=[20, 20], after_step="", after_epoch="schedule.step()"
        )
        .train()
        .finish()
    )
    assert all(rate == 0.5 ** (step // 40) for site in run.values("rate") for step, rate in site) and not run.warnings


@pytest.mark.parametrize(("schedule", "lost"), [(LINEAR, 1), (COSINE, 0), (COSINE, None)])
def test_a_stretched_schedule_outlasts_a_restart(new_run, schedule, lost):
    run = started(new_run, schedule).train(10)
    if lost is None:
        run.resume()
    else:
        run.kill(lost)
        run.train(2).start(lost, returning=True)
    assert error_of(run.train().finish(), schedule) < 0.03
    assert not any("rate" in each or "new length" in each for each in run.warnings + run.understood)


def test_schedules_that_no_stretching_makes_equal_are_refused(new_run):
    run = started(new_run, "LambdaLR(optimizer, lambda step: min(step / 10, 1 - step / own))").train()
    assert "len(run.shard(loader))" in run.errors[0]["error"] and not run.rounds


@pytest.mark.parametrize(
    ("schedule", "changes", "warning"),
    [
        (None, {"after_step": "optimizer.param_groups[0]['lr'] *= 0.97"}, "different learning rates"),
        (LINEAR, {"sizes": [20, 20], "epochs": "range"}, "fallen to zero"),
        ("OneCycleLR(optimizer, 1.0, own)", {"sizes": [20, 20], "epochs": "range"}, "after the 60 steps"),
    ],
)
def test_the_run_warns_of_what_it_cannot_know_at_its_start(new_run, schedule, changes, warning):
    assert any(warning in each for each in started(new_run, schedule, **changes).train().finish().warnings)


@pytest.mark.parametrize(
    ("more", "remedy"), [("counted.base = optimizer", "optimizer.base)"), ("", "that changes the weights")]
)
def test_an_optimizer_without_visible_steps_is_refused_within_eight_batches(new_run, more, remedy):
    run = (
        started(new_run, None, before=f"counted = torch.optim.Adam(model.parameters()); {more}", after_step="")
        .train()
        .finish()
    )
    assert remedy in run.errors[0]["error"] and len(run.values("rate")[0]) == 8
