"""Tests of how loaders are split among workers, in cases that `test_matrix` does not reach."""

from itertools import chain, islice, repeat

import pytest
from nets import torch
from torch.utils.data import (
    BatchSampler,
    DataLoader,
    DistributedSampler,
    RandomSampler,
    TensorDataset,
    WeightedRandomSampler,
)

from laconic._data.comparison import DataComparison
from laconic._data.shard import shard_of
from laconic._data.sharing import Sharing
from laconic.errors import UsageError

ROWS = TensorDataset(torch.arange(100), torch.arange(100) % 4)


def batches(loader, worker, split="shuffled", epoch=0, skip=0):
    return list(shard_of(loader, Sharing(worker, 3, split, 0.5, 1)).batches((1, epoch), skip))


def seen(loader, split="shuffled", **more):
    """The rows that each of three workers gets in one pass, in their order."""
    return [[row for batch in batches(loader, k, split, **more) for row in batch[0].tolist()] for k in range(3)]


@pytest.mark.parametrize("split", ["contiguous", "shuffled", "by-label", "dirichlet"])
@pytest.mark.parametrize("shuffle", [False, True])
def test_workers_share_the_rows_of_a_loader(split, shuffle):
    loader = DataLoader(ROWS, 8, shuffle=shuffle)
    parts = seen(loader, split)
    assert set(chain(*parts)) == set(range(100))
    assert split == "shuffled" or sum(len(set(rows)) for rows in parts) == 100
    assert len({len(batches(loader, worker, split)) for worker in range(3)}) == 1
    assert (parts != seen(loader, split, epoch=1)) == shuffle
    assert [rows[16:] for rows in parts] == seen(loader, split, skip=2)
    assert sorted(torch.cat([rows for rows, _ in loader]).tolist()) == list(range(100))  # The loader is as it was.


def test_a_fixed_share_is_loaded_with_the_loaders_settings():
    loader = DataLoader(
        ROWS, 8, shuffle=True, drop_last=True, collate_fn=lambda rows: [-torch.stack([a for a, _ in rows])]
    )
    rows = seen(loader, "contiguous")[0]
    assert len(set(rows)) == len(rows) == 32 and set(rows) <= set(range(-33, 1))


def test_rows_that_are_drawn_with_weights_keep_them():
    parts = seen(DataLoader(ROWS, 4, sampler=WeightedRandomSampler([1.0] * 10 + [0.0] * 90, 60)))
    assert [len(rows) for rows in parts] == [20] * 3 and set(chain(*parts)) <= set(range(10)) and parts[0] != parts[1]


def test_an_order_of_the_scripts_own_is_kept():
    assert [rows[:3] for rows in seen(DataLoader(ROWS, 2, sampler=range(99, -1, -1)))] == [
        [99, 98, 93],
        [97, 96, 91],
        [95, 94, 89],
    ]


def test_consecutive_items_of_a_sequence_stay_together():
    assert [batches(range(0, 100, 10), k) for k in range(3)] == [[0, 10, 20, 30], [30, 40, 50, 60], [60, 70, 80, 90]]


def test_workers_take_turns_with_a_stream():
    assert [batches(iter(range(10)), k) for k in range(3)] == [[0, 3, 6, 9], [1, 4, 7, 0], [2, 5, 8, 1]]
    assert [batches(iter([5]), k) for k in range(3)] == [[5]] * 3


def test_a_distributed_sampler_must_be_this_workers():
    loader = DataLoader(range(100), 4, sampler=DistributedSampler(range(100), 3, 1))
    assert torch.equal(torch.cat(batches(loader, 1)), torch.cat(list(loader)))
    with pytest.raises(UsageError, match="rank 1 of 3, this is worker 0 of 3: leave it out"):
        batches(loader, 0)


class Twice:
    """A wrapper that does not pass batches on one by one."""

    def __init__(self, loader):
        self.loader = loader

    def __iter__(self):
        return chain(self.loader, self.loader)

    def __len__(self):
        return 2 * len(self.loader)


@pytest.mark.parametrize("split", ["contiguous", "by-label", "dirichlet"])
def test_a_split_that_cannot_be_applied_is_refused(split):
    for loader in iter([]), Twice(DataLoader(ROWS, 4)):
        with pytest.raises(UsageError, match=f"split = {split} needs rows with numbers"):
            seen(loader, split)
    for sampler in (
        range(100),
        RandomSampler(ROWS, replacement=True),
        Augmenting(3, 0),
        DistributedSampler(range(50), 1, 0),
    ):
        with pytest.raises(UsageError, match=f"split = {split} contradicts the DataLoader's own sampler"):
            seen(DataLoader(ROWS, 4, sampler=sampler), split)


class SeedableRandomSampler(RandomSampler):
    """Like Accelerate's class of this name, it seeds itself with its own count of the epochs."""

    initial_seed = epoch = 0

    def __iter__(self):
        self.generator = torch.Generator().manual_seed(self.initial_seed + self.epoch)
        yield from super().__iter__()
        self.epoch += 1


class BatchSamplerShard:
    """Like Accelerate's class of this name, it gives one of two processes every second batch."""

    num_processes, batch_size, drop_last = 2, 5, False

    def __init__(self, sampler, process):
        self.batch_sampler, self.process = BatchSampler(sampler, 5, False), process

    def __iter__(self):
        return islice(self.batch_sampler, self.process, None, 2)

    def __len__(self):
        return len(self.batch_sampler) // 2


@pytest.mark.parametrize(
    "processes, order",
    [
        (1, lambda rank: {"batch_size": 5, "sampler": SeedableRandomSampler(ROWS)}),
        (1, lambda rank: {"batch_size": 5, "sampler": DistributedSampler(ROWS, 1, 0)}),
        (1, lambda rank: {"batch_size": 5, "sampler": DistributedSampler(ROWS, 4, rank)}),
        (2, lambda rank: {"batch_size": 5, "sampler": DistributedSampler(ROWS, 2, rank % 2)}),
        (2, lambda rank: {"batch_sampler": BatchSamplerShard(SeedableRandomSampler(ROWS), rank % 2)}),
    ],
)
def test_the_shuffles_of_trainers_and_groups_follow_the_split(processes, order):
    for rank in range(4):
        sharing = Sharing(rank // processes, 4 // processes, "contiguous", None, 1, rank % processes, processes)
        shard = shard_of(DataLoader(range(100), **order(rank)), sharing)
        rows = torch.cat(list(shard.batches((1, 0)))).tolist()
        assert shard.count() == 5 and rows != sorted(rows) == list(range(25 * rank, 25 * rank + 25))


def test_a_restarted_worker_has_the_others_order_with_accelerates_shuffle():
    loaders = [DataLoader(range(96), 4, sampler=SeedableRandomSampler(range(96))) for _ in range(3)]
    first = [torch.cat(batches(loader, k)).tolist() for k, loader in enumerate(loaders[:2])]
    second = [torch.cat(batches(loader, k, epoch=1)).tolist() for k, loader in enumerate(loaders)]
    assert sorted(chain(*second)) == list(range(96)) and second[:2] != first


class Augmenting:
    """Repeated augmentation. With three ranks, each has the same rows."""

    def __init__(self, num_replicas, rank):
        self.num_replicas, self.rank = num_replicas, rank

    def __iter__(self):
        return iter([row // 3 for row in range(self.rank, 36, self.num_replicas)])

    def __len__(self):
        return 36 // self.num_replicas


def test_repeated_augmentation_has_the_rows_and_steps_of_torchrun():
    assert [agreed(DataLoader(range(36), 4, sampler=Augmenting(3, k)), k) for k in range(3)] == [
        [[0, 1, 2, 3], [4, 5, 6, 7], [8, 9, 10, 11]]
    ] * 3
    steps = zip(*[agreed(DataLoader(range(36), 4, sampler=Augmenting(1, 0)), k) for k in range(3)])
    assert [sorted(chain(*step)) for step in steps] == [sorted([*range(at, at + 4)] * 3) for at in (0, 4, 8)]


def agreed(loader, worker, verdicts=None, others=(), skip=0):
    """A worker's batches after the comparison. others: what further workers tell."""
    comparison = DataComparison(
        lambda _, mine: [mine, *[other(mine) for other in others]], pytest.fail, lambda call: call()
    )
    shard = comparison.agreed_shard(
        shard_of(loader, Sharing(worker, 3, "shuffled", None, 1)), [] if verdicts is None else verdicts
    )
    count, found = (
        shard.count(),
        [each.tolist() if torch.is_tensor(each) else each for each in shard.batches((1, 0), skip)],
    )
    assert count in (None, len(found) + skip)
    return found


def prompts(count, repeats):
    """As GRPO's sampler: two generations for each prompt, and each batch several times."""
    return [prompt for prompt in range(count) for _ in range(2 * repeats)]


@pytest.mark.parametrize("count", [6, 8])
@pytest.mark.parametrize("stream", [False, True])
def test_the_repeats_of_a_batch_go_to_one_worker(count, stream):
    loader = DataLoader(range(count), 2, sampler=prompts(count, 4))
    for worker in range(3):
        expected = [[worker] * 2] * 4 + [[worker + 3] * 2] * 4
        assert agreed(chain(loader) if stream else loader, worker) == expected
        assert agreed(chain(loader) if stream else loader, worker, skip=3) == expected[3:]


def test_a_repeating_stream_with_a_length_keeps_it():
    stream = iter(DataLoader(range(8), 2, sampler=prompts(8, 4)))
    assert [batch[0] for batch in agreed(stream, 1)] == [1] * 4 + [4] * 4 + [7] * 3


def test_a_stream_of_prompts_repeats_batches_with_any_fields():
    rows = [[{"prompt": f"/{number // 2}", "answer": None}] for number in range(12)]
    assert agreed(iter(rows), 1) == [rows[2], rows[2], rows[8], rows[8]]


def test_equal_batches_by_chance_are_no_repeats():
    assert agreed(iter([0, 0, 1, 1, 2, 3, 3, 4, 4]), 1) == [0, 2, 4]
    assert agreed(repeat(7, 6), 1) == [7, 7]
    assert len(agreed((object() for _ in range(6)), 1)) == 2


def test_an_ordinary_stream_is_not_read_ahead():
    stream = iter(range(100))
    shard = shard_of(stream, Sharing(0, 3, "shuffled", None, 1))
    DataComparison(lambda _, mine: [mine], pytest.fail, lambda call: call()).agreed_shard(shard, [])
    assert (next(shard.batches((1, 0))), next(stream)) == (0, 3)


def test_the_last_batches_are_dropped_where_torchrun_drops_them():
    under_torchrun = DataLoader(range(68), 4, sampler=DistributedSampler(range(68), 3, 0), drop_last=True)
    assert len(agreed(DataLoader(range(68), 4, drop_last=True), 0)) == len(under_torchrun) == 5
    sampler = type("RepeatSampler", (list,), {"repeat_count": 1})(prompts(5, 1))
    assert agreed(DataLoader(range(5), 2, sampler=sampler), 1) == [[1, 1]]
    assert agreed(DataLoader(range(4), 2, drop_last=True), 2) == [[0, 1]]  # Too few batches are still padded.


def test_the_workers_of_an_earlier_release_decide_how_batches_are_shared():
    def earlier(facts):
        return {key: value for key, value in facts.items() if key != "repeats"}

    loader, verdicts = DataLoader(range(4), 2, sampler=prompts(4, 2), drop_last=True), []
    single = [[1, 1], [2, 2], [0, 0]]
    assert agreed(loader, 2, verdicts, [earlier]) == single
    assert agreed(loader, 2, [earlier(verdicts[0])]) == single


@pytest.mark.parametrize("batch", [lambda rows: [rows], lambda rows: (rows.numpy(), "text"), lambda rows: {0: rows}])
def test_a_loader_may_reuse_its_memory(batch):
    class Reusing:
        def __iter__(self):
            rows = torch.zeros(1)
            return (batch(rows.fill_(row)) for row in range(6))

    assert seen(Reusing()) == [[0, 3], [1, 4], [2, 5]]
