"""Tests of a training loop's rounds, and of what its script sees of them."""

from textwrap import indent

import pytest
from scripts import script

from laconic._rounds.logged_metrics import LoggedMetrics

BOTH = pytest.mark.parametrize("interface", ["sync", "steps"])


def test_the_run_describes_the_loop(finished):
    run = finished(
        script(
            "schedule = torch.optim.lr_scheduler.StepLR(optimizer, 1)",
            "toy.record(seen=[run.rank, run.workers, run.step, len(run.shard(loader))])",
        )
    )
    assert run.understood[0] == (
        "2 workers; 4 batches of 4 in each epoch; 6 of 6 tensors are exchanged, after every 2 steps of SGD;"
        " buffers are shared if they change; saved for a restart: SGD, StepLR"
    )
    assert run.values("seen") == [[[rank, 2, 4, 4], [rank, 2, 8, 4]] for rank in range(2)]
    assert run.description[0]["dimension"] == 55 and run.description[0]["layers"][0] == {
        "name": "0.0.weight",
        "shape": [6, 4],
    }


def test_workers_that_may_never_come_are_described_as_a_range(new_run):
    assert new_run(script()).start().train(1, workers_min=1).understood[0].startswith("1 to 2 workers; ")


def test_a_script_that_its_machine_ends_leaves_the_explanation_to_that_machine(new_run):
    run = new_run(script(), workers=1).start().train(1).disconnect()
    assert run.codes == {0: 1} and "lost its connection" not in run.output(0)


@pytest.mark.parametrize("interface, step", [("sync", "step of SGD"), ("steps", "batch")])
def test_a_round_of_one_step_is_described_in_the_singular(finished, interface, step):
    assert (
        f"after every {step};"
        in finished(script(interface=interface), rounds=1, workers=1, local_steps=1).understood[0]
    )


def test_evaluations_leave_no_trace(new_run):
    evaluate = """
        model[1].eval()
        def evaluate():
            toy.record(modes=[model.training, model[0].training, torch.is_grad_enabled()])
            return {"loss": torch.rand(1).sum(), "accuracy": 1}
    """
    text = script(
        evaluate,
        "toy.record(modes=[model.training, model[1].training, torch.is_grad_enabled()])",
        given="evaluate=evaluate",
        epochs=1,
    )
    run = new_run(text, workers=1).start()
    answers = [run.request("look")[0], run.train(1).request("look")[0]]
    run.train().finish()
    assert all(each["accuracy"] == 1 and 0 <= each["loss"] < 1 for each in answers)
    assert run.values("modes") == [[[False] * 3, [False] * 3, [True, False, True]]]
    assert run.values("final") == new_run(text, workers=1).start().train().finish().values("final")


def test_a_script_that_breaks_leaves_the_run_and_still_evaluates(new_run):
    run = new_run(
        """
        model = toy.network()
        for batch in laconic.steps(model, range(0, 32, 4), evaluate=lambda: {"loss": 2}):
            toy.train(model, torch.optim.SGD(model.parameters(), 0.1), [batch])
            if toy.rank(): break
        """
    ).start()
    assert [list(round) for round in run.train(3).rounds] == [[0, 1], [0], [0]]
    assert run.request("look") == {0: {"loss": 2}, 1: {"loss": 2}} and not run.description[0]["ends"]
    assert run.finish().codes == {0: 0, 1: 0} and "repeated until stop" in run.understood[0]


@BOTH
def test_a_pass_that_the_script_leaves_is_over(finished, interface):
    early = (
        "import itertools\ntrain = toy.train\ntoy.train = lambda m, o, batches, e: train(m, o, "
        "itertools.islice(batches, 3), e)"
    )
    run = finished(script(early, interface=interface, loader="range(0, 40, 4)"))
    assert [[rows[0] for rows in own] for own in run.values("rows")] == [[0, 4, 8] * 2, [20, 24, 28] * 2]
    assert run.description[0]["ends"] and not run.errors


@pytest.mark.parametrize("interface, epochs", [("sync", []), ("steps", [0, 1, 2])])
def test_stop_leaves_the_block_and_empties_the_remaining_epochs_of_steps(finished, interface, epochs):
    run = finished(script(epoch="toy.record(ended=epoch)", interface=interface, epochs=3), rounds=1)
    assert run.values("ended") == [epochs] * 2 and run.values("epoch") == [[0, 0]] * 2 and run.codes == {0: 0, 1: 0}


@BOTH
def test_an_error_after_the_training_leaves_the_trained_model(finished, interface):
    run = finished(script(after="toy.record(trained=model[1].bias)\nraise OSError('disk full')", interface=interface))
    assert run.values("trained") == [[run.model["1.bias"].tolist()]] * 2 and len(run.rounds) == 4
    assert run.codes == {0: 1, 1: 1} and "OSError: disk full" in run.output(0)


@pytest.mark.parametrize(
    "text, settings, sentence",
    [
        (script(interface="steps"), {"steps": False}, "laconic.steps needs local.steps in the experiment"),
        (script(), {"protocol": 9}, "this package speaks protocol 1, Laconic 9"),
        (script(loader="[]"), {}, "there is no batch for worker 0"),
        ("for _ in laconic.steps(toy.network(), []): pass", {}, "there is no batch for worker 0"),
        (
            script(loader="[0, 4]", interface="steps"),
            {"split": "by-label", "workers": 2},
            "by-label needs rows with numbers",
        ),
        (
            script(loader="DataLoader([{'x': 0}] * 8)"),
            {"split": "dirichlet", "alpha": 1, "workers": 2},
            "a split by classes needs rows with labels",
        ),
        (script(given="state={'x': 1}"), {}, 'state["x"] is a int, which has no state_dict'),
        (script(models="[model, 3]"), {}, "the model is a int: it must be a torch.nn.Module"),
        (script("optimizer = None"), {}, "the optimizer is a NoneType"),
        (script(epoch="laconic.steps(model, loader)"), {}, "the script has both laconic.sync and laconic.steps"),
    ],
    ids=lambda value: value[:30] if isinstance(value, str) and "\n" not in value else "",
)
def test_what_cannot_work_is_refused(finished, text, settings, sentence):
    run = finished(text, **{"workers": 1, **settings})
    assert sentence in run.errors[0]["error"] and run.errors[0].get("code", 2) == 2 and run.codes[0] == 1


def test_what_the_loop_logs_goes_with_its_update(finished):
    run = finished(
        """
        for batch in laconic.steps(toy.network(), [0, 1, 8, 9]):
            laconic.log(loss=torch.tensor(batch + 1.0, requires_grad=True), lr=0.5, tokens=512)
        """,
        rounds=2,
        workers=1,
    )
    answers = [each[0] for each in run.answers]
    assert all(each.pop("tokens_per_s") > 0 for each in answers)
    assert answers == [{"loss": 1.5, "lr": 0.5}, {"loss": 9.5, "lr": 0.5}]


def test_a_position_is_logged_without_a_rate():
    logged = LoggedMetrics()
    logged.add({"epoch": 3, "train/global_step": 40, "tokens_per_step": 512}, step=40)
    assert [*logged.close()()] == ["tokens_per_step_per_s"]
    assert logged.numbers.take()["epoch"] == [[40, 3, 1]]


def test_a_rate_is_that_of_many_rounds(monkeypatch):
    now = iter([0, 10, 11, 15])  # It has waited for the others to begin.
    monkeypatch.setattr("time.monotonic", lambda: next(now))
    logged = LoggedMetrics()
    rates = []
    for _ in range(3):
        logged.add({"rows": 100})
        rates.append(logged.close()()["rows_per_s"])
    assert rates == [10, 100, 40]


def test_a_schedule_for_the_whole_loader_is_refused(finished):
    schedule = """
        schedule = torch.optim.lr_scheduler.CosineAnnealingLR(optimizer, 2 * len(loader))
        toy.step = lambda optimizer: (optimizer.step(), optimizer.zero_grad(), schedule.step())
    """
    assert "CosineAnnealingLR has 16 steps, but a worker takes only 8" in finished(script(schedule)).errors[0]["error"]
    run = finished(script(schedule.replace("2 * len(loader)", "19")))
    assert "CosineAnnealingLR has taken only 8 of its 19 steps" in run.warnings[0]


def test_an_error_that_the_script_catches_outside_the_block_is_a_warning(finished):
    text = "try:\n" + indent(script(epoch="raise KeyError(1)"), "    ") + "except KeyError:\n    pass"
    run = finished(text, workers=1)
    assert run.codes == {0: 0} and run.warnings == [
        "KeyError has left the block of laconic.sync, so the script went on with its own model."
    ]


RAISES_AT_THE_THIRD_BATCH = """
def train(model, optimizer, batches, epoch, train=toy.train):
    try:
        for at, batch in enumerate(batches):
            train(model, optimizer, [batch], epoch)
            if at == 2: raise KeyError(1)
    except ValueError:
        pass
toy.train = train
"""


@BOTH
def test_an_error_in_a_pass_reports_none_of_the_rounds_steps(finished, interface):
    run = finished(script(RAISES_AT_THE_THIRD_BATCH, interface=interface), workers=1, rounds=2)
    assert "KeyError" in run.errors[0]["error"] and len([round for round in run.rounds if round]) == 1


def test_a_caught_exception_trains_what_a_break_does(finished):
    changes = ("ValueError", "KeyError"), ("raise KeyError(1)", "break")
    caught, broken = (finished(script(RAISES_AT_THE_THIRD_BATCH.replace(*each), interface="steps")) for each in changes)
    assert caught.model["1.weight"].tolist() == broken.model["1.weight"].tolist() and caught.codes == {0: 0, 1: 0}
    assert "went on with its own model" in caught.warnings[0] and not broken.warnings


def test_an_evaluation_must_return_a_dict(new_run):
    run = new_run(script(given="evaluate=lambda: 0.5"), workers=1).start().train(1)
    assert run.request("look") == {
        0: {"error": "evaluate must return a dict of numbers, it returned a float", "code": 2}
    }
    assert run.finish().codes == {0: 1} and "1.bias" in run.model


def test_weights_that_the_script_sets_after_its_last_step_stay(finished):
    run = finished(script(epoch="run.average()\nif epoch == 1: nn.init.ones_(model[1].weight)"))
    assert [final["1.weight"] for (final,) in run.values("final")] == [[[1.0] * 6] * 3] * 2
    assert (run.model["1.weight"] != 1).all()
    assert {each.partition(". It")[0] for each in run.warnings} == {
        "The script has changed the model after its last step"
    }


def test_epochs_may_count_from_one(finished):
    run = finished(script(epoch="toy.record(seen=epoch)", epochs="1, 3"))
    assert run.values("seen") == [[1, 2], [1, 2]]


def test_a_loader_without_shard_is_a_warning(finished):
    run = finished(script().replace("run.shard(loader)", "loader"))
    assert any(each.startswith("The script has the DataLoader loader and no run.shard") for each in run.warnings)


@pytest.mark.parametrize(
    "settings", [{"delay": 1}, {"delay": 1, "fragments": 3}, {"delay": -1, "fragments": 3}], ids=str
)
def test_weights_that_the_script_loads_at_its_end_are_not_reported_as_steps(finished, settings):
    weights = "{name: torch.full_like(each, 50) for name, each in model.state_dict().items()}"
    load = f"if epoch == 1: model.load_state_dict({weights})"
    run = finished(script(epoch=load), **settings)
    assert [final["1.bias"] for (final,) in run.values("final")] == [[50] * 3] * 2
    assert abs(run.x).max() < 2 and run.codes == {0: 0, 1: 0}
    assert {each.partition(". It")[0] for each in run.warnings} == {
        "The script has changed the model after its last step"
    }


@pytest.mark.parametrize(
    "parts",
    [
        {"before": "toy.step = lambda optimizer, step=toy.step: (step(optimizer), shrink())"},
        {"epoch": "shrink()"},
        {"epoch": "if epoch: shrink(0.5), shrink(2)"},
        {"epoch": "if epoch: run.average()"},
    ],
    ids=["after each step", "after each epoch", "undone", "by the exchange"],
)
def test_other_changes_after_the_last_step_are_training(finished, parts):
    shrink = "shrink = lambda factor=0.9: [p.data.mul_(factor) for p in model.parameters()]\n"
    run = finished(shrink + script(**parts), delay=1, fragments=3)
    assert [final["1.bias"] for (final,) in run.values("final")] == [
        run.model["1.bias"].tolist()
    ] * 2 and not run.warnings


@pytest.mark.parametrize("what", ["model", "iteration"])
def test_a_compiled_model_or_iteration_is_not_compiled_again_in_each_round(finished, what):
    text = f"""
        model, graphs = toy.network(), []
        optimizer = torch.optim.AdamW(model.parameters(), 0.01)
        def iteration(rows):
            loss = nn.functional.cross_entropy(model(toy.INPUTS[rows]), toy.LABELS[rows])
            loss.backward()
            toy.step(optimizer)
            laconic.log(loss=loss, tokens=4)
        {what} = torch.compile({what}, backend=lambda graph, _: (graphs.append(graph), graph)[1])
        torch._dynamo.config.fail_on_recompile_limit_hit = True
        with laconic.sync(model, optimizer) as run:
            for rows in run.shard(DataLoader(range(64), 2)):
                iteration(rows)
                toy.record(graphs=len(graphs))
    """
    run = finished(text, delay=1, fragments=2)
    assert run.codes == {0: 0, 1: 0} and [sum(each["steps"] for each in own) for own in run.statuses.values()] == [
        16,
        16,
    ]
    assert [len(set(each[1:])) for each in run.values("graphs")] == [1, 1]


@pytest.mark.parametrize(("last", "early"), [(1, ["the script has left its loop in epoch 2 of 4"] * 2), (3, [])])
def test_a_script_that_leaves_its_epochs_early_says_where(finished, last, early):
    assert finished(script(epoch=f"if epoch == {last}: break", epochs=4)).early == early


@pytest.mark.parametrize("settings", [{}, {"delay": 1, "fragments": 2}])
def test_a_script_may_fetch_its_next_batch_between_forward_and_backward(finished, settings):
    text = """
        model = toy.network()
        optimizer = torch.optim.SGD(model.parameters(), 0.1)
        with laconic.sync(model, optimizer) as run:
            batches = iter(run.shard(DataLoader(range(64), 2)))
            rows = next(batches)
            for step in run.steps(8):
                loss = toy.loss(model, rows)
                rows = next(batches)
                loss.backward()
                toy.step(optimizer)
    """
    run = finished(text, **settings)
    assert run.codes == {0: 0, 1: 0} and [each["steps"] for each in run.statuses[0] if each["steps"]] == [2] * 4
    assert "Traceback" not in run.output(0)
