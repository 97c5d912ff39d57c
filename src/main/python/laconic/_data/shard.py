"""Splits the batches of a script's loader among the workers, with one strategy for each kind of loader.

The script's own loader loads them. All workers draw one order from a common seed, and each takes every n-th batch of
it. All workers get the same number: the first batches of the order pad its end, or the last ones are dropped.
"""

from __future__ import annotations

import copy
from collections import UserDict
from collections.abc import Callable, Iterable, Iterator, Mapping
from itertools import chain, count, cycle, islice
from typing import Any
from weakref import WeakKeyDictionary

import numpy as np
import torch
from torch.utils.data import (
    DataLoader,
    DistributedSampler,
    IterableDataset,
    RandomSampler,
)

from laconic import _device
from laconic._data.generators import RandomStream, Secret, generators_of, seed_each, seed_of
from laconic._data.labels import labels
from laconic._data.loaders import (
    SamplerProxy,
    batch_sampler_of,
    is_plain,
    is_seedable,
    is_shared_among_workers,
    is_shared_in_group,
    length,
    loaders_in,
    row_sampler_of,
    sampler_name,
)
from laconic._data.rows import Rows, generator
from laconic._data.sharing import Sharing
from laconic.errors import UsageError

Address = tuple[object, ...]
"""Identifies a pass, and seeds its order. It is the same in all workers."""

BY_CLASS = ("by-label", "dirichlet")
FIXED = ("contiguous", *BY_CLASS)
"""The splits that give a worker the same rows in every pass."""

WRAPPERS_DEEP = 3


def shard_of(loader: Any, sharing: Sharing) -> Shard:
    """Chooses the strategy for this kind of loader."""
    loaders = {id(each): each for each in loaders_in(loader, WRAPPERS_DEEP)}
    inner = next(iter(loaders.values())) if len(loaders) == 1 else None  # the one DataLoader that does the loading
    if not is_shared_in_group(loader, inner, sharing.processes):
        sharing = sharing.among_processes()
    if sharing.split == "own" and not sharing.dealt_to or sharing.workers == 1:
        return Whole(loader, inner, sharing)
    if inner is not None and not isinstance(inner.dataset, IterableDataset):
        if is_shared_among_workers(row_sampler_of(inner), sharing) and sharing.split not in FIXED:
            return Whole(loader, inner, sharing)
        # A wrapper of another length does not pass batches on one by one. One without a length may read its loader
        # several times.
        if length(loader) == length(inner) or length(loader) is None and not sharing.dealt_to:
            if sharing.split not in FIXED:
                return Sampled(loader, inner, sharing)
            if not is_plain(inner):
                raise UsageError(
                    f"split = {sharing.split} contradicts the DataLoader's own sampler: give it shuffle=True instead, "
                    "or leave problem.split out"
                )
            return FixedRows(loader, inner, sharing.among_processes())
    sequence = (
        inner is None
        and hasattr(loader, "__getitem__")
        and length(loader) is not None
        and not isinstance(loader, Mapping)
    )
    if sharing.split in (BY_CLASS if sequence else FIXED):
        raise _needs_numbers(sharing)
    return (Consecutive if sequence else Stream)(loader, inner, sharing)


def check_unshared(sharing: Sharing) -> None:
    """Refuses a split that a script cannot follow, because the script draws its batches itself."""
    if sharing.split in FIXED and sharing.workers * sharing.processes > 1:
        raise UsageError(
            f"split = {sharing.split} needs a loader in run.shard(…), and the script has none: leave problem.split out"
        )


def _needs_numbers(sharing: Sharing) -> UsageError:
    return UsageError(
        f"split = {sharing.split} needs rows with numbers: a DataLoader whose data set has __getitem__, "
        "and whose batches reach the loop one by one; or leave problem.split out"
    )


class Shard:
    """A strategy to split a loader among workers.

    The subclasses' names are part of the saved state; see `comparison`.
    """

    def __init__(self, loader: Any, inner: DataLoader[Any] | None, sharing: Sharing) -> None:
        """inner: the DataLoader that `loader` is or wraps."""
        self.loader, self.inner, self.sharing = loader, inner, sharing
        owners: list[Any] = [inner, inner.batch_sampler, row_sampler_of(inner)] if inner is not None else []
        if (
            isinstance(sharing.seed, Secret)
            and owners
            and type(owners[-1]) is RandomSampler
            and owners[-1].generator is None
        ):
            owners[-1].generator = torch.Generator()  # Else it would make one from 32 bits.
            seed_each([owners[-1].generator], sharing.seed)
        self._generators = generators_of(*owners)
        self.pick: Callable[[Iterator[Any], int], Iterator[Any]] | None = None  # as `Deal.pick`, with `pace="own"`
        self.repeats: int | None = 1
        """How often in a row the loader gives each batch. All repeats of a batch go to one worker.

        None in a run that an earlier release began. Such a release takes single batches, and always pads.
        """

    def count(self) -> int | None:
        """The number of batches of each worker; None if the loader has no length."""
        total, together, parts = length(self.loader), self._together(), self.sharing.ways[1]
        if total and self._drops():
            return max(1, total // (together * parts)) * together
        whole = 1 if (self.repeats or 1) > 1 else together
        return None if total is None else -(-total // (whole * parts)) * whole

    def _together(self) -> int:
        """How many batches in a row go to one worker."""
        return self.repeats or 1

    def _drops(self) -> bool:
        """Whether to drop the last batches if they do not suffice for all workers.

        Each worker still gets its first batch.
        """
        return (self.repeats or 1) > 1

    def batch_size(self) -> int | None:
        """None if unknown."""
        size = getattr(getattr(self.inner, "batch_sampler", None), "batch_size", None)
        return size if isinstance(size, int) else None

    def batches(self, address: Address, skip: int = 0, exactly: bool = False) -> Iterator[Any]:
        """This worker's batches of a pass.

        skip: how many of them an earlier process has trained on.
        exactly: whether the loader's processes must draw their augmentation as they did then, which loads all skipped
            batches.
        """
        seed_each(self._generators, *address, self.sharing.worker)
        # One skipped batch is always loaded: a wrapper may start its loader, and draw a seed for it, only then.
        unloaded = max(0, skip - 1) if self._skips_unloaded(exactly) else 0
        batches = self._batches(address, unloaded)
        for _ in islice(batches, skip - unloaded):
            pass
        return batches

    def further_batches(self, address: Address) -> Iterator[Any]:
        """After the end of `batches`: those that `pick` takes from the items that it has kept."""
        return self.batches(address)

    def _skips_unloaded(self, exactly: bool) -> bool:
        return False

    def _batches(self, address: Address, unloaded: int) -> Iterator[Any]:
        raise NotImplementedError

    def common(self, items: Iterable[Any], address: Address) -> Iterator[Any]:
        """The items in the order that all workers draw."""
        stream = RandomStream(address, self._generators)
        with stream:
            iterator = iter(items) if isinstance(items, DataLoader) and items.num_workers else map(_copied, items)
        while True:
            with stream:
                drawn = list(islice(iterator, self.sharing.workers))
            if not drawn:
                return
            yield from drawn

    def _turns(self, items: Iterator[Any]) -> Iterator[Any]:
        """This worker's items."""
        own = items if self.sharing.ways[1] == 1 else self._every_nth(items)
        return self.pick(own, self._together()) if self.pick else own

    def _every_nth(self, items: Iterator[Any]) -> Iterator[Any]:
        """Each with its repeats. All workers get the same number."""
        together, (part, parts) = self._together(), self.sharing.ways
        start, size = part * together, parts * together
        first = turn = list(islice(items, size))
        while turn and (turn is first or len(turn) == size or not self._drops()):
            yield from islice(chain(turn, cycle(first)), start, start + together)
            turn = list(islice(items, size))


class Whole(Shard):
    """All batches of a loader that has only this worker's data.

    A loader that is shorter than another worker's starts again.
    """

    longest: int | None = None

    def count(self) -> int | None:
        own = length(self.loader)
        return own and max(own, self.longest or 0)

    def _batches(self, address: Address, unloaded: int) -> Iterator[Any]:
        own, total = length(self.loader), self.count()
        if not own or not total or own == total:
            return chain(self.loader)
        return islice(chain.from_iterable([self.loader] * -(-total // own)), total)


class Consecutive(Shard):
    """Consecutive items of a sequence, such as `range(0, length, 35)`."""

    def _skips_unloaded(self, exactly: bool) -> bool:
        return True

    def _batches(self, address: Address, unloaded: int) -> Iterator[Any]:
        (part, parts), total = self.sharing.ways, len(self.loader)
        start, places = total * part // parts, iter(range(unloaded, self.count() or 0))
        return (self.loader[(start + at) % total] for at in (self.pick(places, 1) if self.pick else places))


class Stream(Shard):
    """Every n-th batch of an iterable without row numbers. Each worker reads all batches."""

    differs: Callable[[Iterator[Any]], bool] | None = None
    """Reads the first batches, sets `repeats`, and returns whether each worker has a stream of its own."""

    def further_batches(self, address: Address) -> Iterator[Any]:
        return self._turns(iter(()))

    def _drops(self) -> bool:
        """A stream with a length drops nothing: the script may have read its count before the repeats were known."""
        return super()._drops() and length(self.loader) is None

    def _batches(self, address: Address, unloaded: int) -> Iterator[Any]:
        items = self.common(self.loader, address)
        read = list(islice(items, 1))

        def ahead() -> Iterator[Any]:
            yield read[0]
            for item in items:
                read.append(item)
                yield item

        if read and self.differs and self.differs(ahead()):
            return chain(read, items)
        return islice(
            self._turns(chain(read, items)), self.count() if (self.repeats or 1) > 1 and not self.pick else None
        )


class Sampled(Shard):
    """Every n-th batch of a DataLoader's sampler. The loader loads no other rows."""

    inner: DataLoader[Any]

    def sampler(self) -> Any:
        """The sampler that gives the loader the row numbers of each batch."""
        return getattr(self.inner, sampler_name(self.inner))

    def _together(self) -> int:
        """Hugging Face's `batch_rebalance` sorts the batches of a step by their cost, so they stay together."""
        accumulation = getattr(batch_sampler_of(self.inner), "grad_accum", None)
        return accumulation if isinstance(accumulation, int) and (self.repeats or 1) == 1 else super()._together()

    def _drops(self) -> bool:
        """As under torchrun. TRL's `RepeatSampler` drops the prompts that do not fill a batch in every process."""
        by_sampler = getattr(self.sampler(), "drop_last", False) or hasattr(row_sampler_of(self.inner), "repeat_count")
        return super()._drops() or bool(self.repeats and by_sampler)

    def _order(self, address: Address, sampler: Any) -> Iterator[Any]:
        rows = row_sampler_of(self.inner)
        if self.repeats and is_seedable(rows):  # The sampler's epoch count restarts in a new process.
            rows.initial_seed = seed_of(*address) - rows.epoch
        elif isinstance(self.sharing.seed, Secret) and isinstance(rows, DistributedSampler):
            rows.seed = seed_of(self.sharing.seed)
        return self._turns(self.common(sampler, address))

    def _skips_unloaded(self, exactly: bool) -> bool:
        proxy = _proxies.get(self.inner)
        surely_sampled = type(self.loader) is DataLoader or proxy is not None and proxy.used
        return surely_sampled and self.count() is not None and not (exactly and self.inner.num_workers)

    def _batches(self, address: Address, unloaded: int) -> Iterator[Any]:
        proxy = _proxies.setdefault(self.inner, SamplerProxy(self.sampler()))
        # A wrapper may go through the loader several times.
        orders = (islice(self._order((*address, k), proxy.original), 0 if k else unloaded, None) for k in count())
        size = length(self.inner) and (self.count() or -(-len(self.inner) // self.sharing.ways[1]))
        with proxy.installed(self.inner, orders, size):
            iterator = iter(self.loader)
            batch = list(islice(iterator, 1))
        if not proxy.used:  # The loader took its sampler earlier, as one with persistent workers does.
            if self.sharing.split in FIXED:
                raise _needs_numbers(self.sharing)
            yield from self._turns(self.common(self.loader, address))
            return
        while batch:
            yield batch.pop()
            with proxy.installed(self.inner, orders, size):
                batch = list(islice(iterator, 1))


class FixedRows(Sampled):
    """The same rows in every pass, as `split` chooses them.

    Smaller shares repeat rows up to the size of the largest.
    """

    def _rows(self) -> tuple[np.ndarray, int]:
        """This worker's rows, and the number of rows in a pass."""
        data: Any = self.inner.dataset
        if _shares.get(id(data), (None, None))[0] is not data:
            _, workers, split, alpha, seed, *_ = self.sharing
            if len(data) < workers:
                raise UsageError(
                    f"{workers} workers cannot share {len(data)} rows of training data: take fewer workers"
                )
            if len(_shares) > 3:
                _shares.clear()
            _shares[id(data)] = data, Rows(len(data), 1, workers, split, seed, lambda: labels(data), alpha).shares
        shares = _shares[id(data)][1]
        size, sampler = max(map(len, shares)), self.sampler()
        sampler = getattr(sampler, "original", sampler)
        if sampler.drop_last:
            size -= size % sampler.batch_size
        elif size % sampler.batch_size == 1 and size > min(map(len, shares)):
            size += 1  # Batch norm refuses a batch of one row.
        return np.sort(shares[max(0, self.sharing.worker)]), size

    def count(self) -> int | None:
        return -(-self._rows()[1] // (self.batch_size() or 1))

    def _order(self, address: Address, sampler: Any) -> Iterator[Any]:
        rows, size = self._rows()
        row_sampler = row_sampler_of(self.inner)
        if isinstance(row_sampler, RandomSampler) or getattr(row_sampler, "shuffle", False):
            rows = generator(seed_of(*address, self.sharing.worker)).permutation(rows)
        rows = np.resize(rows, size)
        for at in range(0, size, sampler.batch_size):
            yield rows[at : at + sampler.batch_size].tolist()


_proxies: WeakKeyDictionary[DataLoader[Any], SamplerProxy] = WeakKeyDictionary()
_shares: dict[int, tuple[Any, list[np.ndarray]]] = {}
"""The labels by the data set's id. Reading them may take long, and a script may make a new loader for each epoch."""


def _copied(item: Any) -> Any:
    """Laconic reads ahead, and a loader such as FFCV's writes later batches into the same memory."""
    if isinstance(item, torch.Tensor):
        return _device.clone(item)
    if isinstance(item, np.ndarray) or type(item) is list and item and type(item[0]) is type(item[-1]) is int:
        return copy.copy(item)
    if type(item) in (list, tuple) or isinstance(item, tuple) and hasattr(item, "_make"):
        return getattr(item, "_make", type(item))(map(_copied, item))
    if isinstance(item, (dict, UserDict)):
        item = copy.copy(item)
        for key in list(item):
            item[key] = _copied(item[key])
    return item
