"""Tests of merges that come as bits. `BitsMergeTest` in the Java sources tests the format."""

import numpy as np
import pytest
from nets import torch

# isort: split
import gpu
import signs
import test_group
import test_sharded
from scripts import script

from laconic._exchange import additions, bits
from laconic._exchange.exchange import Exchange
from laconic._exchange.trained_parameters import TrainedParameters

MERGING = {"fragments": 3, "delay": 1}

ON_GPU = "gpu.install(toy.rank())\nmodel.to('cuda')\n"
WITH_COPY = "optimizer = toy.OPTIMIZERS['second_point'](model.parameters(), 0.1, 0.9)"


def assert_equal(run, reference):
    assert set(run.codes.values()) == {0} and not run.errors and run.warnings == reference.warnings
    assert any(each.any() for each in run.downlinks.values())
    np.testing.assert_array_equal(run.x, reference.x)


@pytest.mark.parametrize(
    "before", [ON_GPU, pytest.param(ON_GPU + WITH_COPY, marks=pytest.mark.slow)], ids=["plain", "a copy of the weights"]
)
def test_bits_train_as_floats_also_after_missed_rounds_and_a_resume(new_run, before):
    runs = [new_run(script(before, epochs=4), signs=way, **MERGING).start() for way in ("bits", "floats")]
    assert_equal(*(run.train(3).resume().train(2).train(4, without=[1], sampled=True).train().finish() for run in runs))


def test_a_group_has_one_model(new_run):
    runs = [
        new_run(test_group.script(), processes=2, forks_followers=True, signs=way, **MERGING).start().train().finish()
        for way in ("bits", "floats")
    ]
    assert_equal(*runs)
    test_group.assert_all_have_the_runs_model(runs[0])


def test_each_process_expands_its_own_shard(new_run):
    text = test_sharded.script("model[0], model[2] = nn.Linear(4, 700), nn.Linear(700, 4)\n    model.bfloat16()")
    runs = [new_run(text, processes=2, forks_followers=True, signs=way, **MERGING) for way in ("bits", "floats")]
    for run in runs:
        run.range = 4096
    assert_equal(*(run.start().train().finish() for run in runs))


@pytest.fixture
def gpus():
    with gpu.installed() as installed:
        yield installed


@pytest.mark.parametrize("dtype", [torch.float32, torch.bfloat16])
def test_more_tensors_take_no_more_kernels(gpus, tmp_path, dtype):
    def kernels(tensors):
        model = torch.nn.ParameterList(torch.zeros(4096 // tensors, dtype=dtype).to("cuda") for _ in range(tensors))
        exchange = Exchange(TrainedParameters(model), None)
        merged = bits.Bits(signs.write(str(tmp_path / "bits"), [((0, 4096), [np.ones(4096, np.float32)] * 2)]))
        exchange.merge([], bits=merged)  # It makes the tables and the rounding errors.
        gpus.take_counts()
        exchange.merge([], bits=merged)
        counts = gpus.take_counts()
        assert all((each == 4).all() for each in model)
        assert counts["uploaded"] == 2 * 16 * (32 + 2) and not counts["waits"] and not counts["stalls"]
        return counts["kernels"]

    assert kernels(64) == kernels(2) <= 20


@pytest.mark.parametrize("dtype", [torch.float32, torch.bfloat16])
def test_parameters_that_share_memory_get_both_changes(gpus, tmp_path, dtype):
    model = torch.nn.ParameterList(torch.zeros(4, dtype=dtype, device="cuda") for _ in range(2))
    model[1].data = model[0].data
    fields = signs.write(str(tmp_path / "bits"), [((0, 8), [np.float32([1, 1, -1, 0, 1, -1, -1, 1])])])
    Exchange(TrainedParameters(model), None).merge([], bits=bits.Bits(fields))
    assert model[0].tolist() == [2, 0, -2, 1]


def test_changes_are_added_before_more_are_made(gpus, monkeypatch):
    monkeypatch.setattr(additions, "ENTRIES_MAX", 8)
    model = torch.nn.ParameterList(torch.zeros(4, device="cuda") for _ in range(5))
    trained, added = TrainedParameters(model), []

    def changes():
        for piece in trained.pieces(trained.whole):
            added.append(sum(bool(each.any()) for each in model))
            yield piece, torch.ones(4, device="cuda")

    additions.add(trained, {}, changes())
    assert added == [0, 0, 2, 2, 4] and all(each.tolist() == [1] * 4 for each in model)


@pytest.mark.parametrize(("start", "stop"), [(0, 6), (3, 6), (1, 2), (2, 5), (3, 4)])
def test_a_shard_gets_its_part_of_a_product(start, stop):
    sums = torch.ones(stop - start)
    with torch.autocast("cpu"):
        bits._add_product(sums, start, torch.tensor([[1.0, 1001]]), torch.tensor([[1.0, 2, 3]]))
    assert sums.tolist() == [2, 3, 4, 1002, 2003, 3004][start:stop]
