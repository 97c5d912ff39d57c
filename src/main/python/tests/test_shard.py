"""Tests of how loaders are split among workers, in cases that `test_matrix` does not reach."""

from __future__ import annotations

from itertools import chain

import pytest
from nets import torch
from torch.utils.data import DataLoader, DistributedSampler, TensorDataset, WeightedRandomSampler

from laconic._data.shard import Sharing, shard_of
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
    loader = DataLoader(ROWS, 8, shuffle=True, drop_last=True, collate_fn=lambda rows: [-torch.stack([a for a, _ in rows])])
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


def test_classes_need_rows_with_numbers():
    with pytest.raises(UsageError, match="split = by-label needs rows with numbers"):
        seen(iter([]), "by-label")
    with pytest.raises(UsageError, match="split = dirichlet contradicts the DataLoader's own sampler"):
        seen(DataLoader(ROWS, 4, sampler=range(100)), "dirichlet")
