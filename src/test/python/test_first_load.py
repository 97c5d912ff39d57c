"""Tests that a worker loads the initial model only if its parameters may differ from the ones that it has sent."""

import numpy as np
import pytest
import test_group
import test_sharded
from scripts import script

MERGING = {"delay": 1, "fragments": 2}


def loads(run):
    return [worker.loads for worker in run.workers.values()]


def assert_skips_the_load(make):
    """The result is that of a run in which all workers load."""
    run, loading = make().start().train(1), make().start().train(1, at_start=False)
    assert (loads(run)[0] + 1, *loads(run)[1:]) == tuple(loads(loading))
    np.testing.assert_array_equal(run.train().finish().x, loading.train().finish().x)
    assert run.warnings == loading.warnings and not run.errors


@pytest.mark.parametrize("dtype", ["float32", "bfloat16"])
def test_the_worker_that_has_sent_the_model_keeps_it(new_run, dtype):
    text = script(f"model.to(torch.{dtype})\ntoy.INPUTS = toy.INPUTS.to(torch.{dtype})")
    assert_skips_the_load(lambda: new_run(text, **MERGING))


def test_a_follower_gets_the_first_process_s_parameters(new_run):
    text = test_group.script(model="torch.manual_seed(dist.get_rank()) and nn.Linear(4, 3)").replace(".module", "")
    run = new_run(
        text.replace("for epoch", "record(first=next(model.parameters()).tolist())\n        for epoch"),
        workers=1,
        processes=2,
        forks_followers=True,
        **MERGING,
    )
    first, follower = test_group.records(run.start().train().finish())
    assert first[0] == follower[0]


def test_a_sharded_model_is_kept(new_run):
    text = test_sharded.script().replace(", ignored_params={model[2].bias}", "").replace("model[2].bias.reg", "# ")
    assert_skips_the_load(lambda: new_run(text, workers=1, processes=2, forks_followers=True, **MERGING))


def test_an_evaluation_may_have_changed_the_parameters(new_run):
    run = new_run(script(given="evaluate=lambda: {'loss': 1}"), workers=1, **MERGING).start()
    run.request("look")
    assert loads(run.train(1)) == [2]


def test_float64_parameters_are_rounded_as_the_vector_is(new_run):
    run = new_run(script("model.double()\ntoy.INPUTS = toy.INPUTS.double()"), workers=1, **MERGING)
    assert loads(run.start().train(1)) == [1]
