"""Tests of reports that leave a GPU while the loop trains on, on the stand-in device of `gpu`."""

import threading

import numpy as np
import pytest
from nets import torch

# isort: split
import gpu

from laconic import _device
from laconic._exchange import staging
from laconic._exchange.exchange import Exchange
from laconic._exchange.trained_parameters import TrainedParameters


@pytest.fixture
def gpus():
    with gpu.installed() as installed:
        yield installed


def exchange_of(tensors, common):
    """Its model begins at the common one, so 16-bit parameters have rounding errors."""
    trained = TrainedParameters(torch.nn.ParameterList(tensors))
    exchange = Exchange(trained, lambda: ((piece, common[piece.place]) for piece in trained.pieces(trained.whole)))
    exchange.vector, exchange.merges = torch.full([trained.size], 7.0), True
    exchange.restart()
    return exchange


def staged(exchange, spans):
    """Takes steps until the report has landed."""
    exchange.stage(spans, downloads := _device.StagedDownloads())
    while True:
        for tensor in exchange.trained.tensors():
            tensor.add_(1)
        if downloads.has_landed():
            downloads.wait()
            return exchange.vector


def mixed():
    """Each value has 12 bits, which bfloat16 and its rounding error hold exactly."""
    tensors = [
        torch.zeros(2, 3, 2, 2, device="cuda").contiguous(memory_format=torch.channels_last),
        torch.zeros(30, dtype=torch.bfloat16, device="cuda"),
        torch.zeros(5),
        torch.zeros(11, dtype=torch.float16, device="cuda:1"),
        torch.zeros(4, dtype=torch.complex64, device="cuda"),
        torch.zeros(22, dtype=torch.bfloat16, device="cuda"),
    ]
    common = torch.arange(100.0) * 37 + 1
    return exchange_of(tensors, common), common.tolist()


@pytest.mark.parametrize("batch", [1, 7, 24, 1000])
def test_a_report_has_the_exact_weights_of_its_copy(gpus, batch, monkeypatch):
    monkeypatch.setattr(staging, "BATCH", batch)
    exchange, common = mixed()
    gpus.take_counts()
    assert staged(exchange, [(60, 95, 0), (3, 58, 35)]).tolist() == common[60:95] + common[3:58] + [7] * 10
    assert exchange.is_finite and not gpus.take_counts()["stacks"]


@pytest.mark.parametrize(("value", "is_finite"), [(3e38, True), (np.inf, False), (-np.inf, False), (np.nan, False)])
def test_the_gpu_finds_a_value_that_is_not_finite(gpus, value, is_finite):
    exchange = exchange_of([torch.zeros(9, device="cuda")], torch.tensor([0, 3e38, value] + [0] * 6))
    staged(exchange, [(0, 9)])
    assert exchange.is_finite == is_finite


@pytest.mark.parametrize("dtype", [torch.float32, torch.bfloat16])
def test_hundreds_of_small_tensors_take_a_few_calls(gpus, dtype):
    exchange = exchange_of([torch.zeros(8, 4, dtype=dtype, device="cuda") for _ in range(400)], torch.ones(12800))
    gpus.take_counts()
    exchange.stage([(0, 12800)], downloads := _device.StagedDownloads())
    assert gpus.take_counts()["kernels"] <= 8
    downloads.wait()


def out_of_memory(*_):
    raise torch.cuda.OutOfMemoryError


@pytest.mark.parametrize(
    "short",
    [
        (torch.cuda, "max_memory_allocated", lambda device: 1 << 30),
        (torch, "_foreach_copy_", out_of_memory),
        (staging, "BYTES_MAX", 100),
    ],
)
def test_without_memory_for_a_copy_the_report_waits(gpus, short, monkeypatch):
    exchange, common = mixed()
    gpus.take_counts()
    with monkeypatch.context() as patch:
        patch.setattr(staging, "SMALL_BYTES", 0)
        patch.setattr(*short)
        assert staged(exchange, [(0, 100)]).tolist() == common
    assert gpus.take_counts()["waits"]


def test_an_earlier_copy_does_not_count_against_the_next(gpus, monkeypatch):
    exchange, spare = exchange_of([torch.zeros(100, device="cuda")], torch.zeros(100)), iter([400, 0])
    monkeypatch.setattr(staging, "SMALL_BYTES", 0)
    monkeypatch.setattr(_device, "spare_memory", lambda device: next(spare))
    assert [staged(exchange, [(0, 100)]).std().item() for _ in range(2)] == [0, 0]
    assert not gpus.take_counts()["waits"]


def test_a_report_has_not_landed_until_the_second_thread_has_written_it(gpus):
    downloads, may_write, written = _device.StagedDownloads(), threading.Event(), []
    downloads.pour([(torch.ones(2, device="cuda"), lambda values: may_write.wait() and written.extend(values))])
    torch.cuda.synchronize()
    has_landed = downloads.has_landed()
    may_write.set()
    downloads.wait()
    assert not has_landed and written == [1, 1]


STEPS = 90

ONE_ENTRY_FOR_EACH_STEP = """
    from laconic._channel.channel import Channel
    from laconic._loop import loop

    if "WORLD_SIZE" in os.environ:
        torch.distributed.init_process_group("gloo")
    gpus = gpu.install(toy.process())
    gpus.lag += 2 * toy.process()
    laconic._device._pourer.shutdown()  # The second thread's time is not virtual.

    def has_line(*_):  # Each answer is there in time.
        return True

    Channel.has_line = has_line
    {before}

    model = nn.ParameterList([torch.zeros({steps})]).to("cuda")
    optimizer = torch.optim.SGD(model.parameters(), 1.0)
    optimizer.register_step_pre_hook(lambda *_: toy.record(taken=[step, loop.current.rounds.is_staged]))
    with laconic.sync(model, optimizer, pace="own") as run:
        for own, step in enumerate(run.steps({steps})):
            (model[0].sum() * ({error}) - model[0][step]).backward()
            laconic.log(tokens=1, own=float(own), loss=model[0].new_ones(()) * own + 100 + ({error}))
            toy.step(optimizer)
"""


def marking(new_run, before="", error="0", **settings):
    """Step n adds 1 to entry n. So the common model shows which steps it has, and how often."""
    text = ONE_ENTRY_FOR_EACH_STEP.format(before=before, error=error, steps=STEPS)
    return new_run(text, delay=-1, local_steps=2, forks_followers=True, **settings).start()


def train_checking_the_dealer(run, **fields):
    """Returns how often the model had each step, after each round."""
    counts = [2 * run.x]
    while len(run.rounds) < len(run.train(1, **fields).rounds):
        assert all(counts[-1][run.dealer.done] == 1)
        counts.append(2 * run.x)
    run.finish()
    assert not run.errors and set(run.codes.values()) == {0}
    assert counts[-1].tolist() == [1] * STEPS and sorted(run.dealer.done) == list(range(STEPS))
    return counts


@pytest.mark.parametrize("processes", [1, 2])
def test_a_report_describes_the_steps_before_its_copy(new_run, processes):
    run = marking(new_run, processes=processes)
    counts = train_checking_the_dealer(run)
    assert not run.warnings
    for rank, taken in enumerate(run.values("taken")):
        numbers, done = [number for number, _ in taken], 0
        assert sum(is_staged for _, is_staged in taken) > len(taken) / 4
        for round, status in enumerate(run.statuses[rank]):
            before, done = done, done + status["steps"]
            assert counts[round + 1][numbers].tolist() == [1] * done + [0] * (len(numbers) - done)
            if done > before:
                mean, logged = (before + done - 1) / 2, run.answers[round][rank]
                assert (logged["own"], logged["loss"]) == (mean, mean + 100)
                assert status["tokens"] == processes * (done - before)
                assert status["step"] == numbers[done - 1] + 1 or done == len(numbers)


@pytest.mark.parametrize(("error", "bad", "processes"), [("torch.nan", 21, 2), ("1e6", 20, 1)])
def test_the_steps_after_a_bad_update_are_dealt_again(new_run, error, bad, processes):
    run = marking(new_run, error=f"{error} if own == {bad} and toy.rank() else 0", processes=processes)
    train_checking_the_dealer(run, screen=True)
    numbers = [number for number, _ in run.values("taken")[1]]
    assert len(run.warnings) == 1 and "dealt again" in run.warnings[0]
    assert {numbers[bad], numbers[bad + 1]} <= run.dealer.suspects.keys()
    assert all(np.isfinite(each[1].get("loss", 0)) for each in run.answers)


def test_a_report_leaves_before_the_optimizers_step_if_it_has_landed(new_run):
    run = marking(new_run, before="gpus.lag = 1")
    train_checking_the_dealer(run)
    assert all({status["steps"] for status in each[1:10]} == {2} for each in run.statuses.values())
    assert not any(is_staged for taken in run.values("taken") for _, is_staged in taken)


def test_the_end_sends_a_report_that_has_not_landed(new_run):
    run = marking(new_run, before="gpus.lag = 1000")
    train_checking_the_dealer(run)
    assert all(taken[-1][1] for taken in run.values("taken"))


def test_a_periodic_save_has_the_state_of_a_healthy_reports_copy(new_run):
    saving = """
    from laconic._recovery.saves import Saves

    def stage(self, stage=Saves.stage):
        self.is_hurried = True
        confirm = stage(self)
        if saved := self.last_saved():
            toy.record(saved=[loop.current.connection.round, saved["round"], saved["position"]["step"], saved["taken"]])
        return confirm

    Saves.stage = stage
    """
    run = marking(new_run, saving.strip(), error="torch.nan if own == 20 and toy.rank() else 0")
    train_checking_the_dealer(run)
    for rank, saves in enumerate(run.values("saved")):
        assert len({round for _, round, *_ in saves}) > 10
        for open_round, round, step, taken in saves:
            assert round <= open_round and [step, taken] == [run.statuses[rank][round - 1]["step"], 0]
