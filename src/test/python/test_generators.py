"""Tests of orders that are drawn on a GPU. A generator of the CPU stands in for the GPU's."""

from itertools import chain

import pytest
from nets import torch
from torch.utils.data import DataLoader

from laconic import _device
from laconic._data import generators
from laconic._data.comparison import DataComparison
from laconic._data.shard import shard_of
from laconic._data.sharing import Sharing


@pytest.fixture
def gpu(monkeypatch):
    generator = torch.Generator()
    monkeypatch.setattr(_device, "seed_generators", generator.manual_seed)
    monkeypatch.setattr(_device, "generator_states", lambda: (generator.get_state(),))
    monkeypatch.setattr(_device, "restore_generators", lambda states: [*map(generator.set_state, states)])
    return generator


def draws(gpu, seed, between):
    """What a worker with its own seed draws on the GPU after each of these batches."""
    gpu.manual_seed(seed)
    return [(batch, torch.rand((), generator=gpu).item()) for batch in between]


@pytest.mark.parametrize("stream", [False, True])
def test_an_order_from_the_gpu_is_common_and_dropout_is_not(gpu, stream):
    class Order:
        def __iter__(self):  # The second half is drawn after the training has begun.
            for start in 0, 12:
                yield from (start + torch.randperm(12, generator=gpu)).tolist()

    def rows(worker):
        loader = Order() if stream else DataLoader(range(24), sampler=Order())
        yield from map(int, shard_of(loader, Sharing(worker, 2, "shuffled", None, 1)).batches((1, 0)))

    seen = [dict(draws(gpu, worker, rows(worker))) for worker in range(2)]
    assert sorted(chain(*seen)) == list(range(24))
    assert [list(each.values()) for each in seen] == [
        [noise for _, noise in draws(gpu, k, range(12))] for k in range(2)
    ]


def test_between_passes_the_gpus_draw_the_same(gpu):
    orders = []
    for worker, epoch in (0, 0), (1, 0), (0, 1):
        gpu.manual_seed(worker)
        generators.seed_all(epoch, "after")
        orders.append(torch.randperm(20, generator=gpu).tolist())
    assert orders[0] == orders[1] != orders[2]


def test_augmentation_on_the_gpu_is_not_compared(gpu):
    class Augmented(list):
        def __getitem__(self, row):
            return 0.0, torch.rand(2, generator=gpu)

    verdicts, shard = [], shard_of(DataLoader(Augmented(range(8))), Sharing(0, 2, "shuffled", None, 1))
    DataComparison(lambda _, mine: [mine], pytest.fail, lambda call: call()).agreed_shard(shard, verdicts)
    assert verdicts[0]["rows"] and all(row == [{"sum": 0, "size": 0}, None] for row in verdicts[0]["rows"].values())


@pytest.mark.parametrize("kind, count", [("cuda", 3), ("mps", 1)])
def test_a_random_stream_leaves_every_accelerators_generator_as_it_was(monkeypatch, kind, count):
    each = [torch.Generator().manual_seed(number) for number in range(count)]
    functions = {
        "get_rng_state": lambda device=-1: each[device].get_state(),
        "set_rng_state": lambda state, device=-1: each[device].set_state(state),
        "manual_seed_all" if kind == "cuda" else "manual_seed": lambda seed: [one.manual_seed(seed) for one in each],
    }
    for name, function in functions.items():
        monkeypatch.setattr(f"torch.{kind}.{name}", function)
    for name, value in {
        "is_initialized": kind == "cuda",
        "is_available": kind == "cuda",
        "device_count": 3,
        "current_device": 2,
    }.items():
        monkeypatch.setattr(torch.cuda, name, lambda value=value: value)
    monkeypatch.setattr(torch.backends.mps, "is_available", lambda: kind == "mps")
    with generators.RandomStream(("order",)):
        assert {one.initial_seed() for one in each} == {generators.seed_of("order")}
    _device.restore_generators([torch.zeros(16, dtype=torch.uint8)])  # of another kind of accelerator
    assert [one.initial_seed() for one in each] == list(range(count))
