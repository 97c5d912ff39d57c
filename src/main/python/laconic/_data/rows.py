"""Splits a data set's rows among the workers, and chooses the rows of each batch deterministically."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache

import numpy as np

from laconic.errors import UsageError


def generator(*address: int) -> np.random.RandomState:
    """A random number generator that depends only on the arguments.

    It is a RandomState, whose numbers are the same in all NumPy versions: every member of a cluster must split the data
    alike.
    """
    return np.random.RandomState([part >> shift & 0xFFFFFFFF for part in address for shift in (0, 32)])


class Rows:
    """The rows of a data set, split among workers. Each worker has consecutive rows of one order.

    `split` gives the order: `contiguous`, `shuffled`, or `by-label`, which gives each worker few classes. The first
    (rows mod workers) workers have one row more. `dirichlet` splits each class by its own random shares, so workers
    have different numbers of rows.
    """

    def __init__(
        self,
        count: int,
        batch_size: int,
        workers: int,
        split: str,
        seed: int,
        labels: Callable[[], np.ndarray],
        alpha: float | None = None,
    ) -> None:
        """alpha: the concentration of `dirichlet`. Near 0 a class goes to one worker; large gives all the same mix."""
        if split == "contiguous":
            self.shares = np.array_split(np.arange(count), workers)
        elif split == "shuffled":
            self.shares = np.array_split(generator(seed).permutation(count), workers)
        elif split == "by-label":
            self.shares = np.array_split(np.argsort(labels(), kind="stable"), workers)
        elif split == "dirichlet" and alpha:
            self.shares = _dirichlet(labels(), workers, alpha, seed)
        else:
            raise UsageError(f"split = {split}: contiguous, shuffled, by-label and dirichlet are possible")
        self.all = np.arange(count)
        self._batch_size = batch_size
        self._seed = seed
        self._order = lru_cache(maxsize=workers)(self._shuffled)

    def _shuffled(self, worker: int, epoch: int) -> np.ndarray:
        return generator(self._seed, worker, epoch).permutation(self.shares[worker])

    def batch(self, worker: int, step: int) -> np.ndarray:
        """The rows of a worker's step, counted from the beginning of the run.

        As with a shuffling DataLoader with `drop_last`, every epoch has a new order and leaves out an incomplete last
        batch.
        """
        size = min(self._batch_size, len(self.shares[worker]))
        epoch, place = divmod(step, len(self.shares[worker]) // size)
        return self._order(worker, epoch)[place * size : (place + 1) * size]

    def sample(self, worker: int | None, most: int) -> np.ndarray:
        """At most `most` rows of a worker's share, or of all rows.

        The sample is fixed, and random because the data may be periodic.
        """
        rows = self.all if worker is None else self.shares[worker]
        return rows if most >= len(rows) else np.sort(generator(self._seed).permutation(rows)[:most])

    def batches(self, rows: np.ndarray) -> list[np.ndarray]:
        return [rows[at : at + self._batch_size] for at in range(0, len(rows), self._batch_size)]


def _dirichlet(labels: np.ndarray, workers: int, alpha: float, seed: int) -> list[np.ndarray]:
    """The split of federated benchmarks: a class's rows go to workers by shares from a symmetric Dirichlet
    distribution."""
    parts: list[list[np.ndarray]] = [[] for _ in range(workers)]
    for number, name in enumerate(np.unique(labels)):
        draw = generator(seed, number)
        rows = draw.permutation(np.flatnonzero(labels == name))
        shares = draw.dirichlet([alpha] * workers)
        # With a tiny alpha all shares underflow to 0. Then one worker gets the class.
        if not np.isfinite(shares).all():
            shares = np.eye(workers)[draw.randint(workers)]
        ends = (np.cumsum(shares)[:-1] * len(rows)).astype(int)
        for part, own in zip(parts, np.split(rows, ends)):
            part.append(own)
    found = [np.concatenate(part) for part in parts]
    for worker in range(workers):
        if not len(found[worker]):  # An empty share takes one row from the largest.
            richest = int(np.argmax([len(part) for part in found]))
            found[worker], found[richest] = found[richest][:1], found[richest][1:]
    return found
