"""Tests what else follows the position under `pace="own"`, and what Laconic says where it cannot know.
test_differential.py has the schedules."""

from itertools import chain
from textwrap import dedent, indent

import pytest
from dealer import Rota
from nets import torch

import laconic
from laconic._checks import own_counts

AUTO = {"delay": -1, "fragments": 2}


def script(block, before=""):
    start = "model = nn.Linear(4, 3)\noptimizer = torch.optim.SGD(model.parameters(), 0.1)\n"
    return (
        f'{start}{dedent(before)}\nwith laconic.sync(model, optimizer, pace="own") as '
        f"run:\n{indent(dedent(block), '    ')}"
    )


EMAS = {
    "module": (
        "ema = toy.ema_of(model)",
        "ema.bias.lerp_(model.bias, 0.02), ema.weight.lerp_(model.weight, 0.02)",
        "ema.bias",
    ),
    "dict": (
        "ema = {key: 0 * each for key, each in model.state_dict().items()}",
        "ema.update({key: 0.98 * ema[key] + 0.02 * each for key, each in model.state_dict().items()})",
        "ema['bias']",
    ),
    "attribute": (
        "ema = type('Ema', (), {})(); ema.shadow = [torch.zeros_like(p) for p in model.parameters()]",
        "[mean.lerp_(p, 0.02) for mean, p in zip(ema.shadow, model.parameters())]",
        "ema.shadow[1]",
    ),
}


@pytest.mark.parametrize(("made", "update", "read"), EMAS.values(), ids=EMAS)
def test_an_ema_decays_for_all_workers_steps_and_a_frozen_copy_stays(new_run, made, update, read):
    block = f"""
        for step in run.steps(60):
            optimizer.step()
            with torch.no_grad():
                {update}
        toy.record(end=[step, ({read} / model.bias).mean(), frozen.bias.sum()])
    """
    run = new_run(script(block, f"{made}; frozen = toy.ema_of(model)"), **AUTO)
    run.dealer = Rota((5, 1))
    run.start().train().finish()
    for ((step, share, frozen),) in run.values("end"):
        assert share == pytest.approx(1 - 0.98 ** (step + 1), rel=1e-3) and frozen == 0
    assert not run.warnings


def test_a_schedule_that_the_script_steps_at_a_periodic_event_is_left_alone(finished):
    block = """
        for step in run.steps(24):
            optimizer.step()
            if run.every(3):
                schedule.step()
        toy.record(end=schedule.last_epoch)
    """
    assert (
        finished(script(block, "schedule = torch.optim.lr_scheduler.StepLR(optimizer, 1)"), workers=3).values("end")
        == [[8]] * 3
    )


@pytest.mark.parametrize(("word", "events", "warnings"), [("while", [20, 20], 0), ("if", [20, 5], 1)])
def test_a_slow_worker_sees_each_multiple_or_hears_how(new_run, word, events, warnings):
    run = new_run(
        script(
            f"for step in run.steps(40):\n    optimizer.step()\n    {word} run.every(2):\n        "
            "toy.record(event=step)"
        ),
        **AUTO,
    )
    run.dealer = Rota((7, 1))
    run.start().train().finish()
    assert list(map(len, run.values("event"))) == events
    assert ["while run.every(2):" in each for each in run.warnings] == [True] * warnings


@pytest.mark.parametrize("settings", [{}, AUTO])
def test_the_loop_after_a_break_has_the_numbers_that_the_workers_have_left_with(finished, settings):
    block = """
        for step in run.steps(10**6):
            if step >= 11:
                break
            toy.record(step=step), optimizer.step()
        for step in run.steps(20):
            toy.record(step=step), optimizer.step()
        for step in run.steps(5):
            toy.record(step=step), optimizer.step()
    """
    run = finished(script(block), **settings)
    assert sorted(chain(*run.values("step"))) == [*range(20)]
    assert {each.rpartition("write ")[2] for each in run.warnings} == {"run.steps(25)."}


def test_a_script_alone_counts_the_numbers_of_run_steps_as_its_workers_do():
    optimizer = torch.optim.SGD([torch.zeros(1)], 1)
    with laconic.sync(torch.nn.Identity(), optimizer, pace="own") as run:
        for step in run.steps(8):
            if step % 4 == 3:
                optimizer.step()
        assert list(run.steps(10)) == [8, 9]


def test_equal_batches_are_refused_in_spite_of_dropout_and_a_warm_up(finished):
    block = """
        for step in run.steps(20):
            optimizer.param_groups[0]["lr"] = step / 100
            torch.dropout(model(torch.randn(8, 4, generator=generator)), 0.5, True).sum().backward()
            toy.step(optimizer)
    """
    run = finished(script(block, "generator = torch.Generator().manual_seed(1)"))
    assert {each["error"].partition(",")[0] for each in run.errors.values()} == {
        "the workers train on the same batches"
    }


def test_a_schedule_of_the_scripts_own_that_counts_its_calls_is_named(finished):
    run = finished(
        script("for step in run.steps(20):\n    optimizer.step()\n    optimizer.param_groups[0]['lr'] *= 0.9")
    )
    assert run.warnings and all("Compute it from run.step" in each for each in run.warnings)


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        (
            "for step in run.steps(9):\n if step % 5 == 0 and run.rank == 0: save()",
            'line 2: with pace="own", `step % 5` has each value in only one',
        ),
        ("bar = tqdm(r.shard(x))\nfor batch in bar:\n if not r.step % 5: save()", "run.every(k)"),
        ("def log(at):\n if at % 5 == 0: save()\nfor step in run.steps(9):\n log(step + 1)", "`at % 5`"),
        ("for step in run.steps(9):\n if (step + 1) % 4 == 0: o.step(); o.zero_grad()", "enumerate(run.steps"),
        ("for step in run.steps(9):\n if step == 5: unfreeze()", "true in only one worker"),
        ("for i, x in enumerate(run.shard(x)):\n if i >= 100: break", "Compare run.step"),
        ("for x in run.shard(x):\n n += 1\n if n % 100 == 0: torch.save()", "counts only this worker's batches"),
        ("for i, x in enumerate(run.shard(x)):\n if (i + 1) % 4 == 0: o.step()\n if i % 10 == 0: print()", None),
        ("for step in run.steps(9):\n x = data[step % 7]\n if run.every(5):\n  if run.step % 10 == 0: save()", None),
        ("for step in range(9):\n if step % 5 == 0: save()", None),
    ],
)
def test_a_line_that_needs_every_step_is_named(tmp_path, text, advice):
    (tmp_path / "train.py").write_text(text)
    assert [advice in each for each in own_counts.warnings([str(tmp_path / "train.py")])] == [True] * bool(advice)


@pytest.mark.parametrize("follows", [False, True], ids=["frozen teacher", "EMA"])
def test_only_a_copy_that_follows_the_weights_is_said_to_decay(finished, follows):
    block = f"""
        for step in run.steps(20):
            model(torch.randn(8, 4)).sum().backward()
            toy.step(optimizer)
            {follows} and toy.follow(teacher, model)
    """
    run = finished(script(block, "teacher = toy.ema_of(model)"))
    assert not run.errors and any("decays" in each for each in run.understood) == follows
