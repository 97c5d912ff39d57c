"""Tests what a barrier and an evaluation move, and where the worker's own numbers wait meanwhile."""

import errno
import os
import tempfile

import pytest
from nets import torch

# isort: split
import gpu

from laconic._exchange import residual, room
from laconic._exchange.exchange import Exchange
from laconic._exchange.trained_parameters import TrainedParameters

SIZE = 1000
COMMON = torch.linspace(-1, 1, SIZE)
OWN = COMMON + torch.linspace(0, 20, SIZE).sin() / 16


@pytest.fixture
def gpus(monkeypatch):
    monkeypatch.setattr(room, "SMALL_BYTES", 0)
    monkeypatch.setattr(room, "FILE_BYTES_MIN", 0)
    with gpu.installed() as installed:
        yield installed


@pytest.fixture
def files(monkeypatch):
    """The sizes of the temporary files."""
    sizes = []
    monkeypatch.setattr(os, "posix_fallocate", lambda _, __, size: sizes.append(size), raising=False)
    monkeypatch.setattr(tempfile, "TemporaryFile", None)
    return sizes


def limit(monkeypatch, on_gpu=1 << 30, on_host=1 << 30):
    """The free bytes."""
    monkeypatch.setattr(torch.cuda, "mem_get_info", lambda _: (on_gpu, on_gpu))
    monkeypatch.setattr(room, "spare_on_host", lambda: [on_host])


def worker(dtype=torch.float32):
    """It has trained from `COMMON` to `OWN`. The common model comes in ranges."""
    tensors = [torch.zeros(20, 30, dtype=dtype, device="cuda").T, torch.zeros(400, dtype=dtype, device="cuda")]
    trained, ranges = TrainedParameters(torch.nn.ParameterList(tensors)), [(0, 77), (77, 700), (700, SIZE)]
    exchange = Exchange(trained, lambda: ((piece, OWN[piece.place]) for piece in trained.pieces(ranges)))
    exchange.vector, exchange.merges = torch.zeros(SIZE), True
    exchange.restart()
    exchange.common = lambda: ((piece, COMMON[piece.place]) for piece in trained.pieces(ranges))
    return exchange


def weights(exchange):
    return torch.cat([each.reshape(-1) for each in exchange.trained.tensors()]).cpu()


def moved(gpus):
    """Up and down, in bytes for each parameter."""
    counts = gpus.take_counts()
    return counts["uploaded"] / SIZE, counts["downloaded"] / SIZE


@pytest.mark.parametrize(
    ("free", "spilled", "in_files"),
    [({}, 0, []), ({"on_gpu": 12_000}, 1.6, []), ({"on_gpu": 0}, 4, []), ({"on_gpu": 0, "on_host": 6000}, 4, [1600])],
    ids=["on the GPU", "partly on the host", "on the host", "partly in a file"],
)
def test_a_barrier_has_the_same_bits_wherever_the_residual_waits(gpus, files, monkeypatch, free, spilled, in_files):
    limit(monkeypatch, **free)
    exchange = worker()
    moved(gpus)

    exchange.swap()
    assert moved(gpus) == (4, spilled) and torch.equal(weights(exchange), COMMON)

    exchange.trained.tensor(1).mul_(2)  # The script's own change stays.
    moved(gpus)
    exchange.restore_residual()
    assert moved(gpus) == (spilled, 0) and files == in_files
    assert torch.equal(weights(exchange), torch.cat([COMMON[:600], 2 * COMMON[600:]]) + (OWN - COMMON))


def test_a_barrier_before_the_first_step_leaves_the_gpu_to_the_script(gpus):
    exchange = worker()
    moved(gpus)
    exchange.swap(has_stepped=False)
    assert moved(gpus) == (4, 4)


@pytest.mark.parametrize(("dtype", "spilled"), [(torch.float32, 2), (torch.bfloat16, 0), (torch.float16, 0)])
def test_a_large_residual_is_rounded_and_16_bit_weights_need_no_room_for_it(gpus, files, monkeypatch, dtype, spilled):
    monkeypatch.setattr(residual, "EXACT_BYTES_MAX", 3999)
    limit(monkeypatch, on_gpu=0)
    exchange = worker(dtype)
    moved(gpus)

    exchange.swap(may_round=True)
    assert moved(gpus) == (4, spilled) and torch.equal(weights(exchange), COMMON.to(dtype))

    exchange.restore_residual()
    assert (weights(exchange) - OWN).abs().max() <= 2**-12 + torch.finfo(dtype).eps
    exchange.report(exchange.trained.whole)
    assert (exchange.vector - OWN).abs().max() <= 2**-11 and not files  # The residual is up to 2⁻⁴.


@pytest.mark.parametrize(("may_round", "most"), [(False, 0), (True, 4000)], ids=["fixed settings", "a small model"])
def test_other_residuals_keep_their_bits(gpus, monkeypatch, may_round, most):
    monkeypatch.setattr(residual, "EXACT_BYTES_MAX", most)
    exchange = worker()
    exchange.swap(may_round)
    exchange.restore_residual()
    assert torch.equal(weights(exchange), COMMON + (OWN - COMMON))


@pytest.mark.parametrize(("free", "spilled"), [({}, 0), ({"on_gpu": 0}, 2)])
def test_an_evaluation_moves_the_own_model_only_if_the_gpu_is_full(gpus, files, monkeypatch, free, spilled):
    limit(monkeypatch, **free)
    exchange = worker(torch.bfloat16)
    moved(gpus)
    with exchange.preserving():
        exchange.load()
    assert moved(gpus) == (4 + spilled, spilled) and not files
    assert torch.equal(weights(exchange), OWN.bfloat16())


EPOCHS = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True  # The run repeats.
    laconic._exchange.residual.EXACT_BYTES_MAX = {most}
    torch.manual_seed(1)
    model = nn.Linear(4, 3)
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    with laconic.sync(model, optimizer) as run:
        for step in run.steps(12):
            model(toy.INPUTS[step + 20 * run.rank]).square().mean().backward()
            toy.step(optimizer)
            if step % 4 == 3:
                run.average()
                toy.record(common=model.weight)
"""


def test_a_loop_trains_alike_with_a_rounded_residual(finished):
    exact, rounded = (finished(EPOCHS.format(most=most), delay=-1, fragments=2) for most in (1 << 30, 0))
    first, second = rounded.values("common")
    assert first == second and len(first) == 3 and 0 < abs(exact.x - rounded.x).max() < 1e-3


def test_a_full_disk_is_named(gpus, monkeypatch):
    def fail(*_):
        raise OSError(errno.ENOSPC, "No space left on device")

    limit(monkeypatch, on_host=0)
    monkeypatch.setattr(os, "posix_fallocate", fail, raising=False)
    with pytest.raises(OSError, match=r"neither the main memory nor .* has room for 8 MB more \(No space left"):
        room.Room().empty([1000, 2000], torch.float32)


@pytest.mark.parametrize(
    "texts",
    [
        {
            "proc/self/cgroup": "0::/job/step",
            "sys/fs/cgroup/job/memory.max": "9000",
            "sys/fs/cgroup/job/memory.stat": "anon 1500\nfile 7000\nshmem 500\nanon_thp 1000",
            "sys/fs/cgroup/job/step/memory.max": "max",
            "sys/fs/cgroup/job/step/memory.stat": "anon 1",
        },
        {
            "proc/self/cgroup": "3:cpu,cpuacct:/docker/a\n2:memory:/docker/a",
            "sys/fs/cgroup/memory/memory.limit_in_bytes": "9000",
            "sys/fs/cgroup/memory/memory.stat": "rss 1\ntotal_rss 1500\ntotal_rss_huge 1000\ntotal_shmem 500",
        },
    ],
    ids=["version 2", "version 1"],
)
def test_the_limit_of_a_container_counts(tmp_path, monkeypatch, texts):
    for name, text in {"proc/meminfo": "MemFree: 1 kB\nMemAvailable:   100 kB", **texts}.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text + "\n")
    monkeypatch.setattr(room, "SYSTEM", tmp_path)
    assert list(room.spare_on_host()) == [102_400, 7000]
