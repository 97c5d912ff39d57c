"""Tests tensors of more than 2³¹ entries, and that no temporary tensor grows with a tensor.

The large tensors lie in sparse files, and only a few of their pages are touched.
"""

import json

import numpy as np
import pytest
from nets import torch

# isort: split
import signs
from torch.overrides import TorchFunctionMode

from laconic._exchange import blocks, gradient_sketch
from laconic._exchange.bits import Bits
from laconic._exchange.exchange import Exchange
from laconic._exchange.finite import Finite
from laconic._exchange.ranges import Ranges
from laconic._exchange.residual_check import ResidualCheck
from laconic._exchange.trained_parameters import TrainedParameters
from laconic._recovery import moment_codes, moments

EDGE = 1 << 31
ROWS, COLUMNS = (1 << 16) + 1, 1 << 16
"""Over 2³² entries."""


@pytest.fixture
def sparse(tmp_path):
    def make(dtype=torch.float32):
        (path := tmp_path / "sparse").touch()
        tensor = torch.from_file(str(path), shared=True, size=ROWS * COLUMNS, dtype=dtype)
        path.unlink()
        return tensor.view(ROWS, COLUMNS)

    return make


def exchange_of(*tensors):
    exchange = Exchange(TrainedParameters(torch.nn.ParameterList(tensors)), None)
    exchange.vector, exchange.merges = torch.zeros(100), True
    return exchange


@pytest.mark.parametrize("edge", [EDGE, 2 * EDGE])
@pytest.mark.parametrize("kind", ["float32", "bfloat16", "transposed"])
def test_entries_on_both_sides_of_an_edge_are_merged_and_reported(sparse, tmp_path, kind, edge):
    large = sparse(torch.bfloat16 if kind == "bfloat16" else torch.float32)
    large = large.as_strided((ROWS * 256, 16, 16), (256, 1, 16)) if kind == "transposed" else large
    exchange, first = exchange_of(torch.zeros(3), large, last := torch.zeros(2)), 3 + edge - 2
    if kind == "bfloat16":
        exchange._rounding_errors[1] = sparse(torch.bfloat16).view(-1)
    end = 3 + ROWS * COLUMNS + 2

    exchange.vector[:6] = torch.tensor([1.0, 2, 3, 4, 5, 6])
    exchange.merge([(first, first + 4, 0), (end - 2, end, 4)])
    bits = signs.write(str(tmp_path / "bits"), [((first + 1, first + 5), [np.float32([8, -8, 8, 8])])])
    exchange.merge([], bits=Bits(bits))
    exchange.report([(first - 1, first + 6, 10), (end - 3, end, 17)])

    found = [large[np.unravel_index(at, large.shape)].item() for at in range(edge - 3, edge + 4)]
    assert found == [0, 1, 10, -5, 12, 8, 0] and last.tolist() == [5, 6]
    assert exchange.vector[10:20].tolist() == [*found, 0, 5, 6]


def test_ranges_and_samples_reach_the_end_of_seven_billion_parameters(tmp_path):
    trained = TrainedParameters(torch.nn.ParameterList([torch.empty(7_000_000_000, device="meta")]))
    ranges = Ranges(trained, str(tmp_path / "ranges"), lambda _: None, dict)
    places = [piece.place for piece, _ in ranges.common()]
    assert [each.start for each in places] + [7_000_000_000] == [0] + [each.stop for each in places]

    check, window = ResidualCheck(trained.size), torch.ones(2_000_000)
    check.reported(window, [(6_998_000_000, 7_000_000_000, 0)])
    assert "100% of its training unsent" in check.warning(0)


def test_a_returning_worker_gets_the_moments_on_both_sides_of_an_edge(sparse):
    optimizer = torch.optim.Adam([p := torch.nn.Parameter(sparse())])
    optimizer.state[p] = {"exp_avg_sq": sparse()}
    optimizer.state[p]["exp_avg_sq"].view(-1)[EDGE - 1 : EDGE + 1] = torch.tensor([2.0, 8.0])
    wanted = [("it", 0, "exp_avg_sq", "logarithm", 0, p.numel())]
    parts = [part for parts, _ in moments._pieces(wanted) for part in parts]
    assert [part[4] for part in parts] + [p.numel()] == [0] + [part[5] for part in parts]

    (part,) = [each for each in parts if each[4] < EDGE < each[5]]
    values = moment_codes.decode("logarithm", moments.answer({"it": optimizer}, json.dumps([part])), part[5] - part[4])

    assert (values.nonzero().flatten() + part[4]).tolist() == [EDGE - 1, EDGE]
    assert values[values != 0].tolist() == pytest.approx([2, 8])


class Largest(TorchFunctionMode):
    """Finds the most entries of any new tensor that is no view."""

    entries = 0

    def __torch_function__(self, function, types, args=(), kwargs=None):
        result = function(*args, **kwargs or {})
        if torch.is_tensor(result):
            known = [each.untyped_storage().data_ptr() for each in args if torch.is_tensor(each)]
            self.entries = max(self.entries, result.numel() * (result.untyped_storage().data_ptr() not in known))
        return result


@pytest.mark.parametrize("is_transposed", [False, True])
def test_no_temporary_tensor_is_much_larger_than_a_block(monkeypatch, is_transposed):
    monkeypatch.setattr(blocks, "ENTRIES", 100)
    weight = torch.zeros(40, 40, dtype=torch.bfloat16)
    exchange = exchange_of(weight.T if is_transposed else weight)
    exchange.copies.masters[0] = master = torch.zeros(40, 40)
    exchange.vector, change = torch.zeros(1600), torch.arange(1600.0) % 251
    exchange.merge([(0, 1)])  # It makes the rounding errors.
    exchange.vector[:] = change

    with Largest() as largest:
        exchange.merge([(0, 1600)])
        exchange.vector.zero_()
        exchange.report([(0, 1600)])
        assert Finite()(master)

    assert torch.equal(exchange.vector, change) and torch.equal(master.view(-1), change)
    assert largest.entries <= 100 + 2 * 40


@pytest.mark.parametrize("shape", [(1000,), (50, 20), (2, 500), (1, 4, 250)])
def test_blocks_have_each_entry_once_and_in_order(monkeypatch, shape):
    monkeypatch.setattr(blocks, "ENTRIES", 64)
    found = [each.flatten().tolist() for (each,) in blocks.of(torch.arange(1000).view(shape))]
    assert [value for each in found for value in each] == list(range(1000)) and max(map(len, found)) <= 64


def test_a_nan_in_the_last_block_is_found(monkeypatch):
    monkeypatch.setattr(blocks, "ENTRIES", 4)
    assert not Finite()(torch.tensor([*[0.0] * 9, torch.nan]))


def test_a_sketch_in_blocks_has_the_gradients_norm(monkeypatch):
    monkeypatch.setattr(blocks, "ENTRIES", 70)
    parameters = [torch.nn.Parameter(torch.zeros(shape)) for shape in [(5,), (30, 30)]]
    for p in parameters:
        p.grad = torch.arange(float(p.numel())).view(p.shape)
    assert np.abs(gradient_sketch.of(parameters)).tolist() == [*range(5), *range(900)]
