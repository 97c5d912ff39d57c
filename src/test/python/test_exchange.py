"""Tests reporting and merging without a loop.

The test plays the JVM: it reads and writes the vector, and has the common model.
"""

import threading

import numpy as np
import pytest

torch = pytest.importorskip("torch", reason="there is no torch here")

from laconic._exchange import host_pass
from laconic._exchange.exchange import CACHED, Exchange
from laconic._exchange.ranges import Ranges
from laconic._exchange.residual_check import ResidualCheck
from laconic._exchange.second_thread import SecondThread
from laconic._exchange.trained_parameters import TrainedParameters

WHOLE = [(0, 27)]
COMMON = torch.linspace(-1, 1, 27)


def convolution(dtype=torch.float32):
    """24 weights in another order than the vector's, and 3 biases."""
    return torch.nn.Conv2d(2, 3, 2).to(dtype, memory_format=torch.channels_last)


def opened(model, folder, merges=True):
    """An Exchange whose common model comes in ranges of 7, and the JVM's view of its vector."""
    trained = TrainedParameters(model)
    ranges = [(start, min(trained.size, start + 7)) for start in range(0, trained.size, 7)]
    exchange = Exchange(trained, lambda: ((piece, COMMON[piece.place]) for piece in trained.pieces(ranges)))
    vector = np.memmap(folder / "vector", np.float32, "w+", shape=trained.size)
    exchange.open(str(folder / "vector"), merges)
    return exchange, vector


def numbers(model):
    return torch.cat([p.detach().reshape(-1).float() for p in model.parameters()])


@pytest.mark.parametrize("dtype", ["float32", "bfloat16"])
@pytest.mark.parametrize("threads", [1, 2])
@pytest.mark.parametrize("last", [1e25, float("inf"), float("nan")])  # The square of the first one overflows.
def test_a_long_report_is_whole_and_knows_whether_it_is_finite(tmp_path, monkeypatch, threads, last, dtype):
    monkeypatch.setattr(host_pass, "BLOCK", CACHED)
    monkeypatch.setattr(torch, "get_num_threads", lambda: threads)
    model = torch.nn.Linear(2 * CACHED + 5, 1, bias=False, dtype=getattr(torch, dtype))
    model.weight.data[0, -1] = last
    exchange, vector = opened(model, tmp_path)

    exchange.report([(0, len(vector))])

    np.testing.assert_array_equal(vector, numbers(model).numpy())
    assert exchange.is_finite == np.isfinite(last)


@pytest.mark.parametrize(("threads", "cores"), [(1, "1"), (1, "2"), (2, "2")])
@pytest.mark.parametrize("seed", range(24))
def test_one_pass_merges_and_reports_as_two_passes_do(tmp_path, monkeypatch, seed, threads, cores):
    monkeypatch.setattr(torch, "get_num_threads", lambda: threads)
    monkeypatch.setenv("LACONIC_CORES", cores)
    monkeypatch.setattr(host_pass, "BLOCK", 4)
    random, model = np.random.default_rng(seed), torch.nn.Linear(9, 10)
    a, b, c, d, e = sorted(random.choice(90, 5, replace=False).tolist())
    first = b - seed % 2  # With an odd seed the fragments overlap.
    merged, reported = [(a, b, d - c), (c, d, 0)], [(first, c, 0), (e, 100, c - first)]
    model.bias.data[-1] = last = [1e25, np.inf, np.nan][seed % 3]
    exchange, vector = opened(model, tmp_path)
    vector[:], expected = random.normal(size=100), numbers(model).numpy()
    for start, stop, at in merged:
        expected[start:stop] += vector[at : at + stop - start]

    exchange.merge(merged, reported)
    assert seed % 2 or vector[0] == expected[first], "the merge has written the report"
    exchange.report(reported)

    np.testing.assert_array_equal(numbers(model), expected)
    np.testing.assert_array_equal(vector[: c - first + 100 - e], np.r_[expected[first:c], expected[e:]])
    assert exchange.is_finite == np.isfinite(last)
    model.bias.data[-1] = 7
    exchange.report(reported)
    assert exchange.is_finite and vector[c - first + 99 - e] == 7


@pytest.fixture
def second_thread(monkeypatch):
    monkeypatch.setattr(torch, "get_num_threads", lambda: 1)
    monkeypatch.setattr(host_pass, "BLOCK", 4)
    monkeypatch.setenv("LACONIC_CORES", "2")
    monkeypatch.setattr(host_pass, "_second_thread", SecondThread())
    with host_pass._second_thread.executor as executor:
        yield executor


@pytest.mark.parametrize("spoiled", range(4))
def test_either_thread_finds_a_nan(tmp_path, monkeypatch, second_thread, spoiled):
    both, is_finite = threading.Barrier(2, timeout=60), host_pass._is_finite

    def in_step(values):
        both.wait()
        return is_finite(values)

    monkeypatch.setattr(host_pass, "_is_finite", in_step)
    model = torch.nn.ParameterList([torch.zeros(16), torch.arange(16.0)])
    model[1].data[4 * spoiled] = np.nan
    exchange, vector = opened(model, tmp_path)
    vector[:] = 5

    exchange.merge([(0, 16, 0)], [(16, 32, 0)])

    assert model[0].tolist() == [5] * 16 and not exchange.is_finite
    np.testing.assert_array_equal(vector[:16], model[1].detach())


@pytest.mark.parametrize("is_exiting", [False, True])
def test_a_pass_needs_no_second_thread(tmp_path, second_thread, is_exiting):
    model, merged = torch.nn.ParameterList([torch.zeros(16)]), threading.Event()
    exchange, vector = opened(model, tmp_path)
    vector[:] = 5
    busy = second_thread.submit(merged.wait, 60)
    if is_exiting:
        second_thread.shutdown(wait=False)

    exchange.merge([(0, 16)])
    merged.set()

    assert model[0].tolist() == [5] * 16 and busy.result()


def test_parameters_that_share_memory_are_merged_by_one_thread_before_the_report(tmp_path, monkeypatch, second_thread):
    model = torch.nn.ParameterList([torch.zeros(16), torch.zeros(16), torch.zeros(16)])
    model[1].data = model[2].data = model[0].data
    exchange, vector = opened(model, tmp_path)
    vector[:] = 5

    with monkeypatch.context() as patch:
        patch.setattr(host_pass, "_second_thread", None)
        exchange.merge([(0, 32, 0)], [(32, 48, 0)])
    exchange.report([(32, 48, 0)])

    assert vector[:16].tolist() == [10] * 16


def test_a_fragment_touches_no_other_coordinate(tmp_path):
    model = convolution()
    exchange, vector = opened(model, tmp_path)
    before, inside = numbers(model), torch.tensor([3 <= j < 9 or 22 <= j < 26 for j in range(27)])
    vector[:] = 5

    exchange.merge([(3, 9), (22, 26)])
    assert torch.equal(numbers(model), before + 5 * inside)

    exchange.report([(3, 9), (22, 26)])
    assert vector.tolist() == torch.where(inside, before + 5, 5.0).tolist()


def test_a_loop_that_waits_reports_how_far_it_moved_from_the_rounded_model(tmp_path):
    model = convolution(torch.bfloat16)
    exchange, vector = opened(model, tmp_path, merges=False)
    exchange.restart()
    with torch.no_grad():
        model.bias.zero_()

    exchange.report(WHOLE)

    assert vector.tolist() == [0] * 24 + COMMON[24:].bfloat16().tolist()


def test_changes_that_bfloat16_rounds_away_add_up(tmp_path):
    model = torch.nn.ParameterList([torch.ones(4, dtype=torch.bfloat16)])
    exchange, vector = opened(model, tmp_path)
    vector[:] = 2**-10  # an eighth of the distance to the next bfloat16
    exchange.merge([(1, 4)])
    assert numbers(model).tolist() == [1] * 4
    exchange.report([(0, 4)])
    assert vector.tolist() == [1] + [1 + 2**-10] * 3
    for _ in range(7):
        vector[:] = 2**-10
        exchange.merge([(1, 4)])
    assert numbers(model).tolist() == [1] + [1 + 2**-7] * 3


def test_the_residual_is_restored_after_the_common_model(tmp_path):
    model = convolution()
    exchange, _ = opened(model, tmp_path)
    before = numbers(model)
    exchange.swap()
    assert torch.equal(numbers(model), COMMON)
    assert not exchange.differs()
    exchange.restore_residual()
    exchange.restore_residual()
    torch.testing.assert_close(numbers(model), before)
    assert exchange.differs()


@pytest.mark.parametrize("dtype", ["float32", "bfloat16", "float64"])
def test_an_evaluation_leaves_the_workers_model_as_it_was(tmp_path, dtype):
    model = convolution(getattr(torch, dtype))
    exchange, _ = opened(model, tmp_path)
    before = [p.detach().clone() for p in model.parameters()]
    with exchange.preserving():
        exchange.load()
        assert torch.equal(numbers(model), COMMON.to(model.weight.dtype).float())
    assert all(map(torch.equal, model.parameters(), before))


def test_a_comparison_stops_at_the_first_difference_and_leaves_no_reply_unread(tmp_path, monkeypatch):
    monkeypatch.setenv("LACONIC_RANGE", "7")
    trained, requests, replies = TrainedParameters(convolution()), [], []
    ranges = Ranges(trained, str(tmp_path / "ranges"), requests.append, lambda: replies.append({}))
    assert Exchange(trained, ranges.common).differs()
    assert [each["range"] for each in requests] == [0, 1]
    assert len(replies) == 2


def test_an_observer_sees_the_model_that_is_sent(tmp_path, monkeypatch):
    monkeypatch.setenv("LACONIC_RANGE", "7")
    model, seen = convolution(), []
    ranges = Ranges(TrainedParameters(model), str(tmp_path / "ranges"), lambda _: None, dict)
    ranges.send(lambda _, values: seen.append(values.clone()))
    assert torch.equal(torch.cat(seen), numbers(model))


@pytest.mark.parametrize(("arrived", "warns"), [(0.25, True), (0.75, False)])
def test_the_unsent_share_is_sampled_while_the_models_are_loaded(tmp_path, arrived, warns):
    exchange, _ = opened(torch.nn.Linear(100, 200), tmp_path)
    trained, common = exchange.trained, torch.linspace(-1, 1, 20200)
    exchange.common = lambda: ((piece, common[piece.place]) for piece in trained.pieces([(0, 7001), (7001, 20200)]))
    check = ResidualCheck(trained.size)
    exchange.restart(observer=check.see_initial)
    check.reported(common + 1, trained.whole)
    common += arrived
    exchange.load(check.see_final)
    assert "about 75% of its training unsent" in check.warning(0) if warns else check.warning(0) is None
