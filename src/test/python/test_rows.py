"""Tests of the split of rows among workers, and of the rows of each batch."""

from __future__ import annotations

import numpy as np
import pytest

from laconic._data.rows import Rows
from laconic.errors import UsageError

LABELS = np.array([2, 0, 1, 0, 2, 1, 0, 1, 2, 0, 0])


def rows(split: str, batch_size: int = 2, workers: int = 3, seed: int = 1) -> Rows:
    return Rows(len(LABELS), batch_size, workers, split, seed, lambda: LABELS)


@pytest.mark.parametrize("split", ["contiguous", "shuffled", "by-label"])
def test_every_row_has_one_owner(split):
    shares = rows(split).shares
    assert [len(share) for share in shares] == [4, 4, 3]
    assert sorted(np.concatenate(shares)) == list(range(11))


def test_splits():
    assert np.concatenate(rows("contiguous").shares).tolist() == list(range(11))
    assert LABELS[np.concatenate(rows("by-label").shares)].tolist() == sorted(LABELS)
    # NumPy keeps these numbers in all its versions, so that members with different ones share the data alike.
    assert np.concatenate(rows("shuffled").shares).tolist() == [6, 2, 10, 9, 3, 7, 8, 1, 4, 0, 5]
    with pytest.raises(UsageError, match="split = random: contiguous, shuffled, by-label and dirichlet are possible"):
        rows("random")


def test_an_epoch_takes_every_row_once_in_its_own_order():
    data = rows("contiguous", workers=1, batch_size=5)
    epochs = [np.concatenate([data.batch(0, 2 * epoch + step) for step in (0, 1)]) for epoch in range(3)]
    for epoch in epochs:
        assert len(set(epoch)) == 10
    assert epochs[0].tolist() != epochs[1].tolist() != epochs[2].tolist()
    assert data.batch(0, -1).tolist() == data.batch(0, -1).tolist()


def test_a_share_smaller_than_a_batch_is_one_batch():
    assert sorted(rows("contiguous", batch_size=100).batch(2, 7)) == [8, 9, 10]


def test_a_sample_is_fixed_and_has_all_classes_of_periodic_data():
    data = rows("contiguous")
    assert data.sample(None, 100).tolist() == list(range(11))
    assert data.sample(None, 3).tolist() == data.sample(None, 3).tolist() == [2, 6, 10]
    assert [batch.tolist() for batch in data.batches(data.sample(1, 4))] == [[4, 5], [6, 7]]
    many = Rows(1000, 1, 1, "contiguous", 1, lambda: LABELS).sample(None, 100)
    assert len(many) == 100 and set(many % 10) == set(range(10))
    assert Rows(0, 1, 3, "contiguous", 1, lambda: LABELS).sample(None, 5).tolist() == []


def test_dirichlet_splits_each_class_by_its_own_shares():
    labels = np.arange(6000) % 3

    def shares(alpha: float) -> list[np.ndarray]:
        return Rows(6000, 2, 4, "dirichlet", 1, lambda: labels, alpha).shares

    for alpha in (1e-4, 0.3, 1e6):
        assert sorted(np.concatenate(shares(alpha))) == list(range(6000))
        assert all(len(share) for share in shares(alpha))
    mixes = [np.bincount(labels[share], minlength=3) for share in shares(1e6)]
    assert np.abs(np.array(mixes) - 500).max() < 10  # all alike
    owners = [
        sum(np.isin(np.flatnonzero(labels == name), share).mean() > 0.99 for share in shares(1e-4)) for name in range(3)
    ]
    assert owners == [1, 1, 1]  # One worker has a whole class, except for rows that keep other shares from being empty.
