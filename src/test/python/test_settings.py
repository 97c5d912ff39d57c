"""Tests that a user's changes of the optimizer's settings hold after a stop, and that a stop alone changes none."""

import math
from textwrap import dedent

import pytest
from nets import torch
from standin import IMPORTS

from laconic._script import object_states

SCRIPT = """
    from torch.optim.lr_scheduler import *
    model = toy.network()
    optimizer = torch.optim.AdamW(model.parameters(), {made})
    schedule = {schedule}
    def group(): return optimizer.param_groups[0]
    with laconic.sync(model, optimizer) as run:
        {first}
        for epoch in run.epochs(4):
            {in_epoch}
            for batch in run.shard(range(5)):
                toy.record(at=[run.step, group()["lr"], group()["weight_decay"]])
                toy.loss(model, torch.arange(4)).backward()
                toy.step(optimizer)
                schedule and schedule.step()
"""

HALVED = {"in_epoch": 'group()["lr"] *= 0.5'}


def text(made="0.01", schedule="None", first="", in_epoch=""):
    return SCRIPT.format(made=made, schedule=schedule, first=first, in_epoch=in_epoch)


def edited_at_step_6(new_run, before, edit, convert=None):
    """The run is stopped again at step 12, without an edit."""
    run = new_run(text(**before), workers=1).start().train(3).stop()
    for file in run.folder.glob("worker-0.state*") if convert else ():
        torch.save(convert(torch.load(file, weights_only=False)), file)
    run.script.write_text(IMPORTS + dedent(text(**{**before, **edit})))
    run.start().train(3).stop().start().train().finish()
    assert [each[0] for each in run.values("at")[0]] == [*range(20)] and not run.warnings
    return run, *list(zip(*run.values("at")[0][6:]))[1:]


@pytest.mark.parametrize(
    ("before", "edit", "rate"),
    [
        ({}, {"made": "0.001"}, lambda _: 0.001),
        ({}, {"first": 'group()["lr"] = 0.001'}, lambda _: 0.001),
        ({}, {"first": 'group()["lr"] *= 0.1'}, lambda _: 0.001),
        ({"first": 'group()["lr"] = 0.1'}, {"first": ""}, lambda _: 0.01),
        (HALVED, {"made": "0.001"}, lambda step: 0.0005 / 2 ** (step // 5)),
        (HALVED, {"first": 'group()["lr"] = 0.001'}, lambda step: 0.002 / 2 ** (step // 5)),
        (
            {"schedule": "CosineAnnealingLR(optimizer, 20, 1e-4)"},
            {"made": "0.001"},
            lambda step: 1e-4 + 4.5e-4 * (1 + math.cos(math.pi * step / 20)),
        ),
        (
            {"schedule": "LambdaLR(optimizer, lambda k: 1 - k / 20)"},
            {"first": 'group()["lr"] = 0.001'},
            lambda step: 0.001 - step / 20_000,
        ),
        ({"first": "schedule = LambdaLR(optimizer, lambda k: k / 20)"}, {"made": "0.001"}, lambda step: step / 20_000),
        (
            {"schedule": "CosineAnnealingLR(optimizer, 20)"},
            {"made": "0.002", "schedule": "CosineAnnealingLR(optimizer, 40)"},
            lambda step: 0.001 * (1 + math.cos(math.pi * step / 40)),
        ),
    ],
)
def test_a_new_rate_holds_and_is_told_once(new_run, before, edit, rate):
    run, rates, _ = edited_at_step_6(new_run, before, edit)
    assert rates == pytest.approx([rate(step) for step in range(6, 20)])
    assert sum("new learning rate" in each for each in run.understood) == 1


def test_a_rate_that_the_block_has_always_set_does_not_undo_the_decay(new_run):
    _, rates, _ = edited_at_step_6(new_run, {**HALVED, "first": 'group()["lr"] = 0.2'}, {})
    assert rates == tuple(0.1 / 2 ** (step // 5) for step in range(6, 20))


@pytest.mark.parametrize("edit", [{"made": "0.01, weight_decay=0.5"}, {"first": 'group()["weight_decay"] = 0.5'}])
def test_another_setting_holds(new_run, edit):
    assert set(edited_at_step_6(new_run, {}, edit)[2]) == {0.5}


@pytest.mark.parametrize(
    ("edit", "convert", "why"),
    [
        ({"made": "0.01, amsgrad=True"}, None, "keeps amsgrad = False, because its saved state lacks the moments"),
        (
            {"in_epoch": 'group()["lr"] = 0.001'},
            None,
            "keeps its saved lr = 0.01, because the script sets 0.001 in lines",
        ),
        (
            {"made": "0.001"},
            lambda saved: {**saved, "settings": {}},
            "keeps its saved lr = 0.01, because an earlier release",
        ),
    ],
)
def test_the_run_says_why_a_change_does_not_hold(new_run, edit, convert, why):
    run, rates, _ = edited_at_step_6(new_run, {}, edit, convert)
    assert rates[0] == 0.01 and any(why in each for each in run.understood)


def test_loaded_moments_have_the_layout_of_their_weights():
    weight = torch.nn.Parameter(torch.zeros(2, 3, 4, 5).to(memory_format=torch.channels_last))
    optimizer, moment = torch.optim.SGD([weight], 0.1, 0.9), torch.arange(120.0).view(2, 3, 4, 5)
    object_states.load(
        {"SGD": optimizer}, {"SGD": {**optimizer.state_dict(), "state": {0: {"momentum_buffer": moment}}}}
    )
    loaded = optimizer.state[weight]["momentum_buffer"]
    assert loaded.stride() == (60, 1, 15, 3) and loaded.equal(moment)
