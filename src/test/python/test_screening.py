"""Tests that an update that is far too large stays out of the common model, and that an honest one gets in."""

from itertools import chain

import numpy as np
import pytest
from dealer import Dealer, EndingDealer, SiteDealer

STEPS = 120

SCRIPT = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    laconic._recovery.screen.PATIENCE_SECONDS = {patience}
    laconic._recovery.screen.PATIENCE_AT_START_SECONDS = 60
    laconic._recovery.rest.STANDSTILL_SECONDS = 0
    torch.manual_seed(1)
    labels = torch.arange(600) % 3
    rows = torch.randn(600, 8) + 3 * torch.eye(8)[labels]
    model = nn.Sequential(nn.Linear(8, 32), {norm}, nn.ReLU(), nn.Linear(32, 3))
    optimizer = torch.optim.{optimizer}
    with laconic.sync(model, optimizer, {options}) as run:
        for own, step in enumerate(run.steps({steps})):
            inputs, batch = rows.clone(), torch.randint(600, [16], generator=torch.Generator().manual_seed(step))
            {change}
            nn.functional.cross_entropy(model(inputs[batch]), labels[batch]).backward()
            toy.step(optimizer)
    toy.record(loss=nn.functional.cross_entropy(model.eval()(rows), labels).item())
"""

SGD, ADAM = "SGD(model.parameters(), 0.03, 0.5)", "Adam(model.parameters(), 0.01)"
GOOD_LOSS = 0.25
"""Chance is 1.1. The classes' distance allows 0.09."""

RATE = "optimizer.param_groups[0]['lr']"

WRONG_UNIT = "inputs *= -1000"
"""The sign makes every batch harmful.

With a positive factor, a batch that the model classifies correctly has no gradient, and its step is healthy.
"""


@pytest.fixture
def trained(new_run):
    def train(change="", optimizer=SGD, options='pace="own"', norm="nn.Identity()", workers=2, fields=(), **settings):
        """The stand-in's witnesses stop two steps after a report. So only a change in all workers waits for them."""
        patience, steps = settings.pop("patience", 0), settings.pop("steps", STEPS)
        script = SCRIPT.format(
            patience=patience, change=change, optimizer=optimizer, options=options, norm=norm, steps=steps
        )
        run = new_run(script, workers=workers, delay=-1, fragments=2, **{"dealer": EndingDealer(), **settings})
        run.start().train(400, **{"screen": True, **dict(fields)}).finish()
        assert not run.errors
        return run

    return train


def retired(run):
    return [rank for rank, each in sorted(run.tallies.items()) if each["isRetired"]]


def alarms(run):
    return [each for each in run.warnings if "as large as" in each]


def loss(run):
    return run.values("loss")[0][0]


@pytest.mark.parametrize(
    ("change", "optimizer", "norm", "words"),
    [
        (f"if run.rank and step > 50: {RATE} = 10", ADAM, "nn.Identity()", "an update"),
        (f"if run.rank and step > 50: {WRONG_UNIT}", SGD, "nn.Identity()", "an update"),
        (f"if run.rank and step > 50: {WRONG_UNIT}", ADAM, "nn.Identity()", "inputs"),
        (f"if run.rank and step > 50: {WRONG_UNIT}", SGD, "nn.BatchNorm1d(32)", "inputs of batch norm"),
    ],
    ids=["rate", "unit", "unit behind Adam", "unit behind batch norm"],
)
def test_a_worker_with_a_lasting_accident_is_named_and_set_aside(trained, change, optimizer, norm, words):
    run = trained(change, optimizer, norm=norm)
    assert run.warnings[0].startswith(f"Worker 1 has {words} ") and "It is set aside" in str(run.warnings)
    assert retired(run) == [1] and sorted(run.dealer.done) == [*range(STEPS)]
    assert loss(run) < GOOD_LOSS


def test_a_wrong_unit_that_harms_only_some_batches_stays_out_of_the_model(trained):
    """With this factor, a batch that the model classifies correctly has no gradient."""
    run = trained("if run.rank and step > 50: inputs *= 1000")
    assert alarms(run) and all(each.startswith("Worker 1 has ") for each in alarms(run))
    assert sorted(run.dealer.done) == [*range(STEPS)] and loss(run) < GOOD_LOSS and np.abs(run.x).max() < 2


def test_after_an_accident_the_peak_excuses_no_update(trained):
    falling = f"{RATE} = 0.01 if own < 20 else 1e-5"
    run = trained(f"{falling}; {RATE} *= (1e6 if own == 70 else 1e3) if run.rank and own >= 70 else 1", ADAM, steps=200)
    assert retired(run) == [1]


def test_a_site_that_is_wrong_from_its_start_is_set_aside(trained):
    run = trained(f"if run.rank == 0: {WRONG_UNIT}", SGD, 'data="own"', dealer=SiteDealer())
    assert run.warnings[0].startswith("Worker 0 has an update ") and retired(run) == [0]
    assert np.abs(run.x).max() < 2


CLIPPED = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    laconic._recovery.screen.PATIENCE_SECONDS = {patience}
    laconic._recovery.rest.STANDSTILL_SECONDS = 0
    torch.manual_seed(1)
    model = nn.Linear(8, 1)
    optimizer = torch.optim.SGD(model.parameters(), 0.05)
    with laconic.sync(model, optimizer, {options}) as run:
        for own, step in enumerate(run.steps(160)):
            inputs = torch.randn(16, 8)
            targets = inputs[:, :1] * (1000 if {is_wrong} else 1)
            loss = nn.functional.mse_loss(model(inputs), targets)
            loss.backward()
            nn.utils.clip_grad_norm_(model.parameters(), 1)
            toy.step(optimizer)
            laconic.log(loss=loss)
"""


def clipped(new_run, is_wrong, options='data="own"', dealer=SiteDealer):
    script = CLIPPED.format(is_wrong=is_wrong, patience=0, options=options)
    run = new_run(script, workers=2, delay=-1, fragments=2, dealer=dealer())
    run.start().train(400, screen=True).finish()
    assert not run.errors
    return run


def test_the_loss_shows_a_sites_wrong_targets_behind_gradient_clipping(new_run):
    run = clipped(new_run, "run.rank and step > 60")
    assert run.warnings[0].startswith("Worker 1 has a loss ") and retired(run) == [1]
    assert np.linalg.norm(run.x - np.eye(9)[0]) < 0.1


def test_a_few_hard_batches_behind_gradient_clipping_raise_no_alarm(new_run):
    assert clipped(new_run, "step > 60 and step % 7 == 0").warnings == []


def test_with_common_data_one_workers_larger_loss_is_only_a_jump(new_run):
    run = clipped(new_run, "run.rank and step > 60", 'pace="own"', Dealer)
    assert run.warnings == [] and {rank for rank, _ in run.jumps} == {1}


REWARDED = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    laconic._recovery.screen.PATIENCE_SECONDS = 0
    torch.manual_seed(1)
    model = nn.Sequential(nn.Linear(8, 32), nn.ReLU(), nn.Linear(32, 1))
    optimizer = torch.optim.Adam(model.parameters(), 0.01)
    with laconic.sync(model, optimizer, pace="own") as run:
        for step in run.steps(500):
            is_rewarded = run.rank == 1 and step > 300
            values = model(torch.eye(8) + 1e-4 * torch.randn(8, 8))[:, 0]
            loss = values[1:].square().mean() + is_rewarded * (values[0] - 100).square()
            loss.backward()
            toy.step(optimizer)
            laconic.log(loss=loss)
    toy.record(value=model(torch.eye(8))[0].item())
"""


def test_a_reward_that_only_one_worker_has_met_is_learned(new_run):
    run = new_run(REWARDED, delay=-1, fragments=2).start().train(1000, screen=True).finish()
    assert run.warnings == [] and run.values("value")[0][0] > 10


@pytest.mark.parametrize(
    ("change", "optimizer"),
    [
        ("hook = run.rank and own == 0 and [p.register_hook(lambda g: g / 256) for p in model.parameters()]", SGD),
        (f"{RATE} = 1e-6 if run.rank else 0.01", ADAM),
    ],
    ids=["loss", "rate"],
)
def test_one_worker_with_far_too_small_updates_sets_no_healthy_one_aside(trained, change, optimizer):
    run = trained(change, optimizer, steps=240)
    assert [each.startswith("Worker 0 ") and "Both train on" in each for each in alarms(run)] == [True]
    assert not retired(run) and loss(run) < GOOD_LOSS


def test_two_witnesses_prove_that_a_worker_is_wrong_from_its_start(trained):
    run = trained(f"if run.rank == 2: {WRONG_UNIT}", ADAM, workers=3)
    assert retired(run) == [2] and loss(run) < GOOD_LOSS


def test_a_worker_that_is_set_aside_trains_again_when_its_fault_is_over(trained):
    run = trained(f"{RATE} = 10 if run.rank and 50 < step < 120 else 0.01", ADAM, steps=500)
    assert sum("It is set aside" in each for each in run.warnings) == 1 and not retired(run)
    assert run.warnings[-1].startswith("Worker 1 is no longer set aside")
    said = [line for line in run.output(1).splitlines() if "set aside" in line]
    assert said[1:] == ["laconic: this machine is no longer set aside, and trains as before."]
    assert sorted(run.dealer.done) == [*range(500)] and loss(run) < GOOD_LOSS


def test_the_option_lets_such_an_update_pass(trained):
    run = trained(f"if run.rank and step > 50: {RATE} = 10", ADAM, 'pace="own", screen=False')
    assert not alarms(run) and np.abs(run.x).max() > 10


def test_fixed_settings_let_it_pass_too(trained):
    run = trained(f"if run.rank and step > 50: {RATE} = 10", ADAM, fields={"screen": False})
    assert not alarms(run) and np.abs(run.x).max() > 10


def test_a_single_accident_costs_no_step(trained):
    run = trained("if run.rank == 2 and own == 20: model[0].weight.data.add_(50)", ADAM, workers=3)
    assert [each.startswith("Worker 2 ") and each.endswith("are dealt again.") for each in run.warnings] == [True]
    assert not retired(run) and sorted(run.dealer.done) == [*range(STEPS)]
    assert loss(run) < GOOD_LOSS


def test_a_batch_that_spoils_two_workers_is_left_out(trained):
    run = trained("if step == 70: inputs *= -1e5")
    assert run.warnings[-1].startswith("The run leaves out the batch of step 70, which has twice given far too large")
    assert not retired(run) and sorted(run.dealer.done) == sorted({*range(STEPS)} - {70})
    assert loss(run) < GOOD_LOSS


def test_an_explosion_in_all_workers_leaves_the_model_healthy(trained):
    run = trained(f"if step > 80: {RATE} = 10", ADAM)
    assert retired(run) == [0, 1] and sum("It is set aside" in each for each in alarms(run)) == 2
    # A series has one more alarm at its beginning, unless it begins with the other worker's suspect batch.
    assert len(alarms(run)) in (3, 4)
    assert np.abs(run.x).max() < 2 and loss(run) < GOOD_LOSS


def continued_after_an_explosion(new_run, tmp_path, is_corrected):
    corrected = tmp_path / "corrected"
    change = f"toy.record(rate={RATE}); {RATE} = 10 if step > 80 and not os.path.exists('{corrected}') else {RATE}"
    script = SCRIPT.format(
        patience=0, change=change, optimizer=ADAM, options='pace="own"', norm="nn.Identity()", steps=200
    )
    if not is_corrected:  # A worker that explodes after the restart gives no sizes, so the other one waits in vain.
        script = script.replace("AT_START_SECONDS = 60", "AT_START_SECONDS = 1")
    run = new_run(f"    import os{script}", delay=-1, fragments=2).start()
    while not all(f"worker {rank}" in str(run.warnings).lower() for rank in (0, 1)):
        assert not run.train(1, screen=True).errors and len(run.rounds) < 100
    run.stop()
    if is_corrected:
        corrected.touch()
    run.start().train(400, screen=True).finish()
    assert not run.errors
    return run


def test_a_corrected_script_goes_on_with_the_rate_from_before_the_accidents(new_run, tmp_path):
    run = continued_after_an_explosion(new_run, tmp_path, is_corrected=True)
    assert not retired(run) and [each[-1] for each in run.values("rate")] == [0.01, 0.01]
    assert any("saves the learning rate 0.01 in place of 10" in each for each in run.understood)
    assert loss(run) < GOOD_LOSS


def test_a_script_that_is_not_corrected_spoils_no_continued_run(new_run, tmp_path):
    run = continued_after_an_explosion(new_run, tmp_path, is_corrected=False)
    assert retired(run) == [0, 1] and np.abs(run.x).max() < 2


def test_without_a_dealer_each_such_update_is_left_out(trained):
    run = trained(f"if run.rank and step > 50: {RATE} = 10", ADAM, 'pace="common"')
    assert "Such updates are left out from now on" in str(run.warnings)
    assert loss(run) < GOOD_LOSS


def test_a_site_with_wrong_units_shares_no_moments(trained):
    run = trained(f"if run.rank and step > 50: {WRONG_UNIT}", ADAM, 'data="own"', dealer=SiteDealer())
    assert retired(run) == [1]
    assert max(factors.max() for *_, factors in run.posts) < 1


def test_the_injected_fault_multiplies_the_rate_of_the_step_only(trained):
    run = trained(f"toy.record(rate={RATE})", ADAM, 'pace="own", screen=False', fields={"spoil": 1000})
    assert set(chain(*run.values("rate"))) == {0.01} and np.abs(run.x).max() > 10


PRUNING = "if own == 40: run.average(); [p.data.mul_(p.abs() > p.abs().median()) for p in model.parameters()]"


@pytest.mark.parametrize(
    ("change", "optimizer"),
    [
        (f"{RATE} = 0.01 * min(1, step / 20)", ADAM),
        (f"{RATE} = 0.01 if step % 60 < 20 else 1e-6", ADAM),
        (f"{RATE} = 1e-5 if own < 30 else 0.01", ADAM),
        (PRUNING, "SGD(model.parameters(), 0.001)"),
    ],
    ids=["warm-up", "warm restart", "a higher rate than ever", "pruning"],
)
def test_what_all_workers_do_raises_no_alarm(trained, change, optimizer):
    assert alarms(trained(change, optimizer, patience=60)) == []


def test_a_loss_that_returns_to_its_first_size_is_told_as_a_jump(trained):
    run = trained("laconic.log(loss=0.1 if 20 < step < 90 else 1.0)", ADAM)
    assert run.warnings == [] and {rank for rank, _ in run.jumps} == {0, 1}


def test_only_a_change_that_the_witnesses_excuse_is_told_as_a_jump(trained):
    assert not trained(f"{RATE} = 0.01 * min(1, step / 20)", ADAM, patience=60).jumps
    assert trained(f"{RATE} = 1e-5 if own < 30 else 0.01", ADAM, patience=60).jumps


SPARSE = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    torch.manual_seed(1)
    model = nn.Embedding(4000, 8)
    optimizer = torch.optim.SGD(model.parameters(), 0.5)
    with laconic.sync(model, optimizer, pace="own") as run:
        for step in run.steps(200):
            model(torch.tensor([0, step * 19 if step % 25 == 0 else 1])).square().sum().backward()
            toy.step(optimizer)
"""


def test_a_rare_row_of_an_embedding_raises_no_alarm(new_run):
    run = new_run(SPARSE, delay=-1, fragments=2)
    run.range = 32_000
    assert run.start().train(screen=True).finish().warnings == [] and run.codes == {0: 0, 1: 0}
