"""Tests of tensors that change outside the exchanged vector. `test_matrix` covers batch norm."""

from __future__ import annotations

import numpy as np
import pytest

pytest.importorskip("torch", reason="there is no torch here")

from plain import assert_close, replayed
from scripts import script

BOTH = pytest.mark.parametrize("interface", ["sync", "steps"])


@BOTH
def test_a_layer_that_is_unfrozen_later_is_averaged_after_every_round(finished, interface):
    run = finished(script("model[1].requires_grad_(False)", "model[1].requires_grad_(True)", interface=interface, epochs=3))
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
    assert [each.partition(", which")[0] for each in set(run.warnings)] == ["An optimizer moves critic.bias, critic.weight"]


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
    assert answers[0] == answers[1] == {"mean": pytest.approx(replayed(run, 0.9)["0.2.running_mean"][0].item(), rel=1e-4)}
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
