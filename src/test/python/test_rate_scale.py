"""Tests of `scale_lr=True`. With a gradient of 1, a step of SGD moves a weight by its learning rate."""

import pytest
from nets import torch

import laconic
from laconic.errors import UsageError

SCRIPT = """
    class Nested(torch.optim.SGD):
        def step(self):
            super().step()
    model = nn.Linear(1, 1, bias=False)
    torch.optim.SGD([torch.zeros(1)], 1)  # Both classes then call the hooks.
    optimizer = {optimizer}
    schedule = torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.9)
    with laconic.sync(model, optimizer, {given}) as run:
        for step in run.steps({steps}):
            model.weight.grad, before = torch.ones(1, 1), model.weight.item()
            hook = optimizer.register_step_post_hook(lambda *_: toy.record(moved=[step, before - model.weight.item()]))
            optimizer.step()
            hook.remove()
            schedule.step()
"""


def script(given="scale_lr=True", optimizer="torch.optim.SGD(model.parameters(), 0.1)", steps=6):
    return SCRIPT.format(given=given, optimizer=optimizer, steps=steps)


def factors(run):
    return [moved / (0.1 * 0.9**step) for step, moved in run.values("moved")[0]]


@pytest.mark.parametrize(
    ("given", "effective", "factor"), [("", 4, 1), ("scale_lr=True", 9, 2), ('scale_lr=True, pace="own"', 2.25, 1.5)]
)
def test_a_step_has_the_factor_and_neither_a_schedule_nor_a_restart_compounds_it(new_run, given, effective, factor):
    run = (
        new_run(script(given, steps=12))
        .start()
        .train(1, effective=effective)
        .resume()
        .train(effective=effective)
        .finish()
    )
    assert run.codes == {0: 0, 1: 0} and factors(run) == pytest.approx([factor] * (6 if "own" in given else 12), 1e-4)
    assert any(f"learning rate by {factor} at step 0" in each for each in run.understood) == bool(given)


def test_the_factor_follows_the_workers(new_run):
    run = new_run(script(steps=24)).start().train(1, effective=4).train(effective=1).finish()
    assert factors(run) == pytest.approx([2] * 2 + [1] * 22, 1e-3)
    assert (
        run.understood[-1] == "scale_lr multiplies the learning rate by 1 at step 21: the run has 1 effective worker."
    )


def test_a_step_inside_a_step_is_scaled_once(new_run):
    run = (
        new_run(script(optimizer="Nested(model.parameters(), 0.1)"), local_steps=8).start().train(effective=4).finish()
    )
    assert factors(run) == pytest.approx([2] * 12, 1e-4)


def test_a_number_is_refused():
    model = torch.nn.Linear(1, 1)
    with pytest.raises(UsageError, match="scale_lr is 2: it must be True or False"):
        laconic.sync(model, torch.optim.SGD(model.parameters(), 0.1), scale_lr=2)
