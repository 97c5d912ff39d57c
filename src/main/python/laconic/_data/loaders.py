"""Looks into a script's loader: its length, its wrappers, its samplers, and whether these share the rows already."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from torch.utils.data import (
    BatchSampler,
    DataLoader,
    DistributedSampler,
    RandomSampler,
    SequentialSampler,
)

from laconic._data.sharing import Sharing
from laconic.errors import UsageError


def length(items: Any) -> int | None:
    """`len`, or None where that is not known."""
    try:
        return len(items)
    except (TypeError, NotImplementedError):
        return None


class SamplerProxy:
    """Replaces a DataLoader's sampler while Laconic fetches a batch. At other times it delegates to the original."""

    def __init__(self, original: Any) -> None:
        self.original = original
        self.used = False
        self._orders: Iterator[Iterator[Any]] | None = None
        self._size: int | None = None

    @contextmanager
    def installed(self, loader: DataLoader[Any], orders: Iterator[Iterator[Any]], size: int | None) -> Iterator[None]:
        name = sampler_name(loader)
        self._orders, self._size = orders, size
        vars(loader)[name] = self  # A DataLoader refuses the assignment.
        if getattr(loader, "_iterator", None) is not None:  # the iterator of persistent workers has its own reference
            vars(loader._iterator)["_index_sampler"] = self
        try:
            yield
        finally:
            vars(loader)[name] = self.original
            self._orders = None

    def __iter__(self) -> Iterator[Any]:
        # A generator: a DataLoader with processes asks for two iterators, and uses the second.
        if self._orders is None:
            yield from self.original
        else:
            self.used = True
            yield from next(self._orders)

    def __len__(self) -> int:
        return len(self.original) if self._orders is None or self._size is None else self._size

    def __getattr__(self, name: str) -> Any:
        return getattr(object.__getattribute__(self, "original"), name)


def sampler_name(loader: DataLoader[Any]) -> str:
    return "sampler" if loader.batch_sampler is None else "batch_sampler"


def row_sampler_of(loader: DataLoader[Any]) -> Any:
    """With a batch sampler of the script's, `loader.sampler` is not used."""
    return loader.sampler if loader.batch_sampler is None else getattr(batch_sampler_of(loader), "sampler", None)


def batch_sampler_of(loader: DataLoader[Any]) -> Any:
    """The batch sampler without the wrappers of Laconic, and of Accelerate in a group of processes."""
    sampler: Any = loader.batch_sampler
    sampler = sampler.original if isinstance(sampler, SamplerProxy) else sampler
    return sampler.batch_sampler if type(sampler).__name__ == "BatchSamplerShard" else sampler


def is_seedable(sampler: Any) -> bool:
    """Whether this is Accelerate's shuffle, which Hugging Face's trainers use."""
    return type(sampler).__name__ == "SeedableRandomSampler"


def is_shared_among_workers(sampler: Any, sharing: Sharing) -> bool:
    """Whether a DistributedSampler or its like, such as timm's `RepeatAugSampler`, gives only this worker's rows."""
    name, rank, ranks = type(sampler).__name__, getattr(sampler, "rank", None), getattr(sampler, "num_replicas", None)
    if rank is None or ranks is None:
        return False
    if ranks == sharing.processes:
        if rank != sharing.process:
            raise UsageError(f"the {name} is not that of the worker's process group: make it without rank=")
        return False
    if ranks > 1 and (rank, ranks) != (sharing.worker, sharing.workers):
        raise UsageError(
            f"the {name} is that of rank {rank} of {ranks}, this is worker {sharing.worker} of {sharing.workers}: "
            "leave it out, because Laconic shares the rows"
        )
    return bool(ranks > 1)


def is_shared_in_group(loader: Any, inner: DataLoader[Any] | None, processes: int) -> bool:
    """Whether a DistributedSampler or Accelerate gives each process of a worker other rows."""
    if inner is None:
        return False
    parts = (
        row_sampler_of(inner),
        inner.batch_sampler,
        batch_sampler_of(inner),
        inner.dataset,
        getattr(loader, "state", None),
    )
    return any(
        getattr(part, name, None) == processes
        for part in parts
        for name in ("num_replicas", "num_processes", "dp_size")
    )


def is_plain(loader: DataLoader[Any]) -> bool:
    """Whether a pass has every row once, in batches of one size. The pass may be shared among processes."""
    sampler = row_sampler_of(loader)
    rows = sampler.dataset if type(sampler) is DistributedSampler else sampler
    return (
        type(batch_sampler_of(loader)) is BatchSampler
        and not getattr(loader.batch_sampler, "split_batches", False)
        and (type(sampler) in (SequentialSampler, RandomSampler, DistributedSampler) or is_seedable(sampler))
        and not getattr(sampler, "replacement", False)
        and length(rows) == length(loader.dataset)
    )


def loaders_in(owner: Any, depth: int) -> list[DataLoader[Any]]:
    found: list[DataLoader[Any]] = []
    for name, value in getattr(owner, "__dict__", {}).items() if depth else ():
        parts = [*value.values()] if type(value) is dict else value if type(value) in (list, tuple) else [value]
        if name not in ("dataset", "_iterator") and len(parts) <= 8:
            found += [each for part in parts if hasattr(type(part), "__iter__") for each in loaders_in(part, depth - 1)]
    return found or ([owner] if issubclass(type(owner), DataLoader) else [])
