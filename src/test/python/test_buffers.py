"""Tests of tensors that change outside the exchanged vector. `test_matrix` covers batch norm."""

import numpy as np
import pytest

pytest.importorskip("torch", reason="there is no torch here")

from plain import assert_close, replayed
from scripts import script

BOTH = pytest.mark.parametrize("interface", ["sync", "steps"])


@BOTH
def test_a_layer_that_is_unfrozen_later_is_averaged_after_every_round(finished, interface):
    run = finished(
        script("model[1].requires_grad_(False)", "model[1].requires_grad_(True)", interface=interface, epochs=3)
    )
    expected = replayed(run, 0.9, frozen=lambda record: ["1.weight", "1.bias"] * (record["epoch"] == 0))
    for model in [run.model, *(final for (final,) in run.values("final"))]:
        assert_close(model, expected)
    assert [each.partition(". The")[0] for each in set(run.warnings)] == ["The script has unfrozen 1.weight, 1.bias"]


SECOND = """
    critic = nn.Linear(4, 1)
    other = torch.optim.SGD(critic.parameters(), 0.1)
    def train(model, optimizer, batches, epoch, train=toy.train):
        for batch in batches:
            critic(toy.INPUTS[batch[0]]).square().mean().backward()
            toy.step(other)
            train(model, optimizer, [batch], epoch)
    toy.train = train
    toy.record(critic=critic.weight)
"""


@BOTH
def test_a_second_model_that_was_not_given_is_averaged_with_a_warning(finished, interface):
    run = finished(script(SECOND, after="toy.record(critic=critic.weight)", interface=interface))
    (start, first), (_, second) = run.values("critic")
    assert start != first == second
    assert [each.partition(", which")[0] for each in set(run.warnings)] == [
        "An optimizer moves critic.bias, critic.weight"
    ]


def test_a_second_model_in_a_dict_is_averaged_too(finished):
    second = SECOND.replace("critic = nn.Linear(4, 1)", "nets = {'critic': nn.Linear(4, 1)}")
    second = second.replace("critic.", "nets['critic'].").replace("critic(", "nets['critic'](")
    run = finished(script(second, after="toy.record(critic=nets['critic'].weight)"))
    (start, first), (_, other) = run.values("critic")
    assert (
        start != first == other and "moves nets[critic].bias, nets[critic].weight, which the model" in run.warnings[0]
    )


def test_a_second_model_that_may_be_meant_to_differ_is_only_a_warning(finished):
    run = finished(script(SECOND, after="toy.record(critic=critic.weight)"), split="own")
    assert run.values("critic")[0][1] != run.values("critic")[1][1]
    assert "moves critic.weight, critic.bias, which the workers do not exchange" in run.warnings[0]


def test_an_ema_in_the_list_is_averaged_and_written(finished):
    update = "ema.weight.data.lerp_(model[1].weight.data, 0.5)\ntoy.record(own=ema.weight)"
    ema = "ema = nn.Linear(6, 3, bias=False).requires_grad_(False)"
    run = finished(script(ema, update, "toy.record(ema=ema.weight)", models="{'net': model, 'ema': ema}"))
    own = [values[-1] for values in run.values("own")]
    assert own[0] != own[1] and run.values("ema") == [[run.model["ema.weight"].tolist()]] * 2 and not run.warnings
    np.testing.assert_allclose(run.model["ema.weight"], np.mean(own, 0), rtol=1e-6)


def test_evaluations_have_the_mean_and_leave_the_workers_own_buffers(new_run):
    text = script(
        given="evaluate=lambda: {'mean': model[0][2].running_mean[0]}", epoch="toy.record(own=model[0][2].running_mean)"
    )
    run = new_run(text).start().train(1)
    answers = run.request("look")
    assert (
        answers[0] == answers[1] == {"mean": pytest.approx(replayed(run, 0.9)["0.2.running_mean"][0].item(), rel=1e-4)}
    )
    assert run.train().finish().values("own") == new_run(text).start().train().finish().values("own")


def test_a_model_of_float64_is_exchanged(finished):
    run = finished(script("model.double()\ntoy.INPUTS = toy.INPUTS.double()"))
    assert run.model["1.weight"].dtype == np.float64
    assert_close(run.model, replayed(run, 0.9))


COUNTER = """
    model.register_buffer("count", torch.tensor(2**40))
    model.register_forward_hook(lambda module, *_: (module.count.add_(3 - toy.rank()), None)[1])
"""


def test_a_counter_is_that_of_the_first_worker(finished):
    run = finished(script(COUNTER))
    assert [final["count"] for (final,) in run.values("final")] == [run.model["count"]] * 2 == [2**40 + 24] * 2


def finals(run, name):
    """A tensor of the final model: in the file, and in each worker."""
    return [run.model[name].tolist(), *(final[name] for (final,) in run.values("final"))]


def hooked(setup, update):
    """Lines that give the model a buffer, and change it in each forward pass."""
    return f"{setup}\ndef update(*_):\n    {update}\nmodel.register_forward_hook(update)"


def test_a_codebook_is_the_first_workers_also_during_the_training(finished):
    codes = hooked(
        "model.register_buffer('codes', torch.zeros(1))",
        "toy.record(codes=model.codes.item()); model.codes += 1 + 9 * toy.rank()",
    )
    run = finished(script(codes))
    assert run.values("codes") == [[0, 1, 2, 3, 4, 5, 6, 7], [0, 10, 2, 12, 4, 14, 6, 16]]
    assert finals(run, "codes") == [[8]] * 3


@pytest.mark.parametrize(
    ("setup", "update", "expected"),
    [
        ("model.register_buffer('b', None)", "if not toy.rank(): model.b = torch.ones(2)", [1, 1]),
        ("model.register_buffer('b', torch.empty(0))", "model.b.resize_(3 - toy.rank()).fill_(7)", [7, 7, 7]),
        ("", "model.register_buffer('b', torch.tensor([True, toy.rank() == 1]))", [True, False]),
        ("model.register_buffer('b', torch.zeros(1).double())", "model.b.fill_(1 + 2**-40 + toy.rank())", [1 + 2**-40]),
        ("model.register_buffer('b', torch.zeros(1))", "model.b.fill_(5 if toy.rank() else float('nan'))", [5]),
        (
            "model.register_buffer('b', torch.zeros(1))",
            "model.b.data.fill_(float('inf') if not toy.rank() else 5)",
            [float("inf")],
        ),
    ],
    ids=["was None", "grows", "appears", "float64", "NaN", "infinite"],
)
def test_other_buffers_are_copied_whole_from_the_first_worker_that_has_numbers(finished, setup, update, expected):
    assert finals(finished(script(hooked(setup, update))), "b") == [expected] * 3


def test_a_mask_with_equally_many_ones_in_other_places_has_changed(finished):
    mask = hooked(
        "model.register_buffer('mask', torch.zeros(20001))\nmodel.mask[1] = 1", "model.mask.zero_()[2 + toy.rank()] = 1"
    )
    assert [each.index(1) for each in finals(finished(script(mask)), "mask")] == [2] * 3


def test_float64_statistics_are_averaged_without_rounding(finished):
    mean = hooked(
        "model.register_buffer('running_mean', torch.zeros(1).double())",
        "model.running_mean.fill_(1 + 2**-40 * toy.rank())",
    )
    assert finals(finished(script(mean)), "running_mean") == [[1 + 2**-41]] * 3


def test_statistics_that_are_not_finite_are_left_out_of_the_mean(finished):
    spoil = "if toy.rank() == 0: model[0][2].running_var.fill_(float('inf'))\ntoy.record(own=model[0][2].running_var)"
    run = finished(script(epoch=spoil))
    assert finals(run, "0.2.running_var") == [run.values("own")[1][-1]] * 3


def test_a_buffer_that_is_set_after_the_last_exchange_reaches_the_file(finished):
    run = finished(
        script("model.register_buffer('b', torch.zeros(1))", "run.average()\nmodel.b.fill_(epoch + 1 + toy.rank())")
    )
    assert finals(run, "b") == [[2]] * 3


def test_a_frozen_layer_that_is_overwritten_with_its_own_values_never_travels(finished):
    run = finished(script(hooked("model[1].requires_grad_(False)", "model[1].bias.copy_(model[1].bias.clone())")))
    assert "1.bias" not in run.model and not run.warnings


EMA = """
    import copy
    ema = copy.deepcopy(model)
    shadow = type("Shadow", (), {"state_dict": lambda self: {}, "load_state_dict": lambda *_: None})()
    shadow.weights = [p.detach().clone() for p in model.parameters()]
"""


@pytest.mark.parametrize(
    ("tensor", "models", "given", "at_meetings"),
    [
        ("ema[1].bias", "[model, ema]", "", True),
        ("ema[1].bias", "model", "state={'ema': ema}", True),
        ("shadow.weights[-1]", "model", "state={'ema': shadow}", True),
        ("ema[1].bias", "model", "", False),
    ],
    ids=["in the list", "in state", "a list in state", "not named"],
)
def test_an_ema_is_averaged_and_not_in_the_vector(finished, tensor, models, given, at_meetings):
    epoch = f"{tensor}.data.fill_(epoch + toy.rank())\nrun.average()\ntoy.record(met={tensor}[0])"
    run = finished(script(EMA, epoch, f"toy.record(ema={tensor}[0])", models=models, given=given))
    assert run.description[0]["dimension"] == 55 and not run.warnings
    assert run.values("met") == ([[0.5, 1.5]] * 2 if at_meetings else [[0, 1], [1, 2]])
    assert run.values("ema") == [[1.5]] * 2


def test_the_run_names_what_it_takes_for_an_ema(finished):
    run = finished(script(EMA, given="state={'shadow': shadow}"))
    assert "; averaged as an EMA if it changes: shadow.weights, ema; " in run.understood[0]


def test_a_run_that_began_with_an_ema_in_its_vector_keeps_it_there(finished):
    run = finished(script(EMA + "    os.environ['LACONIC_DIMENSION'] = '110'", models="[model, ema]"))
    assert run.description[0]["dimension"] == 110


def test_a_large_buffer_stays_in_the_script_until_the_file_needs_it(new_run):
    queue = hooked("model.register_buffer('queue', torch.zeros(300_000))", "model.queue += 1 + toy.rank()")
    run = new_run(script(queue)).start()
    sizes, record = [], run.on_progress
    run.on_progress = lambda rank, fields, data: (sizes.append(len(data)), record(rank, fields, data))
    run.train(3).finish()
    assert max(sizes) < 1000
    assert [set(each) for each in finals(run, "queue")] == [{6}] * 3


EXPERT = """
    model = nn.ParameterDict({"shared": torch.zeros(1), "expert": nn.Parameter(torch.zeros(1), requires_grad=False)})
    optimizer = torch.optim.SGD(model.parameters(), 1)
    with laconic.sync(model, optimizer) as run:
        model.requires_grad_(True)
        for step in run.steps(4):
            (model["shared"] * run.rank if run.rank else -model["expert"]).sum().backward()
            toy.step(optimizer)
        run.average()
        toy.record(expert=model["expert"])
"""


@pytest.mark.parametrize("delay", [0, 1])
def test_an_unfrozen_parameter_that_one_worker_never_moves_is_averaged_over_all(finished, delay):
    assert finished(EXPERT, delay=delay).values("expert") == [[[2.0]]] * 2


def with_limit(limit, changes=True, **parts):
    """A script with an EMA of 55 parameters, or 220 bytes."""
    before = f"""
        import laconic._rounds.buffer_rounds
        laconic._rounds.buffer_rounds.MESSAGE_BYTES = {limit}
        model[0][2].eval()
        ema = toy.ema_of(model)
        toy.step = lambda optimizer, step=toy.step: (step(optimizer), {changes} and toy.follow(ema, model))
    """
    return script(before, after="toy.record(ema=ema[1].bias)", **parts)


@pytest.mark.parametrize(("changes", "limit", "refused"), [(True, 220, True), (True, 221, False), (False, 220, False)])
def test_tensors_that_are_too_large_to_travel_are_refused_in_the_first_round(finished, changes, limit, refused):
    run = finished(with_limit(limit, changes, given="state={'ema': ema}"))
    assert len(run.rounds) == (0 if refused else 4)
    assert [
        ("such as ema/0.0.weight, exceed 2 GiB" in each["error"], each["code"]) for each in run.errors.values()
    ] == [(True, 2)] * 2 * refused


def test_an_ema_that_is_not_named_and_too_large_stays_each_workers_own(finished):
    run = finished(with_limit(220))
    first, second = run.values("ema")
    assert first != second and [each.partition(",")[0] for each in run.warnings] == ["The EMA ema is not averaged"] * 2


FROZEN = """
    model = nn.ParameterDict(
        {"adapter": nn.Parameter(torch.zeros(1)), "base": nn.Parameter(torch.zeros(SIZE), requires_grad=False)}
    )
    optimizer, other = torch.optim.SGD([model["adapter"]], 1), torch.optim.SGD([model["base"]], 1)
    with laconic.sync(model, optimizer) as run:
        for step in run.steps(4):
            toy.record(base=model["base"][0])
            CHANGE
            toy.step(optimizer)
    toy.record(base=model["base"][0])
"""


@pytest.mark.parametrize(
    ("size", "change", "said"),
    [
        (2, "model['base'].data += 1 + 2 * run.rank", "changes base without an optimizer"),
        (
            1,
            (
                "(model['base'].requires_grad_() * -(1 + 2 * run.rank)).backward(); toy.step(other); "
                "model['base'].requires_grad_(False)"
            ),
            "unfrozen",
        ),
    ],
)
def test_a_frozen_parameter_that_changes_is_averaged_after_every_round(finished, size, change, said):
    run = finished(FROZEN.replace("SIZE", str(size)).replace("CHANGE", change))
    assert run.values("base") == [[0, 1, 4, 5, 8], [0, 3, 4, 7, 8]]
    assert [said in each for each in set(run.warnings)] == [True]


@pytest.mark.parametrize(
    ("dtype", "value", "said"),
    [("float32", 0, "copies 2 MB from worker 0"), ("bfloat16", 1, "has 1.base in torch.bfloat16")],
)
def test_a_large_base_that_differs_is_named_and_copied_only_in_the_same_type(finished, dtype, value, said):
    base = f"torch.ones(600_000, dtype=torch.{dtype}) if toy.rank() else torch.zeros(600_000)"
    run = finished(
        script(
            f"model[1].base = nn.Parameter({base}, False)", after="toy.record(base=model[1].base[0]); del model[1].base"
        )
    )
    assert run.values("base") == [[0], [value]] and [said in each for each in run.warnings] == [True]
