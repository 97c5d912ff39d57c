"""Shares the loaders of an Accelerate script among the workers, and follows their passes.

Accelerate itself splits a loader with row numbers, in an order that all workers draw. Laconic splits a stream, and the
first loader if the run has another `split` than `shuffled`.
"""

from __future__ import annotations

import dis
import sys
import threading
from collections.abc import Iterator
from dataclasses import dataclass
from importlib import import_module
from types import FrameType
from typing import Any

from torch.utils.data import DataLoader, IterableDataset

from laconic._channel import group
from laconic._data.deal import END
from laconic._data.loaders import length
from laconic._data.shard import Shard, Whole, shard_of
from laconic._data.sized_iterable import SizedIterable
from laconic._loop.passes import in_closing_generator
from laconic._trainers.accelerate_meetings import AccelerateMeetings
from laconic._trainers.trainer_loop import Method, override, rows_of, wrap


@dataclass(eq=False)
class Loader:
    """One loader that the script has given to `accelerator.prepare`."""

    number: int
    original: DataLoader[Any]
    prepared: Any
    passes: int = 0  # Passes that begin at the same step count once: a script may peek at a batch in only one process.
    begun_at: int = -1
    trains: bool = False
    by_laconic: bool | None = None  # whether Laconic splits it; None until the run's split is known
    early_length: int | None = None  # what `len` has returned until then


class Loaders:
    """All loaders of one accelerator."""

    def __init__(self, owner: AccelerateMeetings) -> None:
        self._owner, self._all = owner, list[Loader]()
        self._thread = threading.current_thread()
        self.open: list[Loader] = []  # in the training thread, the innermost pass last
        owner.trainer.dataloader_config.dispatch_batches = False  # No worker sends its rows to another.
        wrap(owner.trainer, "prepare_data_loader", self._prepare)
        wrap(owner.trainer, "skip_first_batches", self._skip)

    def _prepare(self, prepare: Method, original: Any, *arguments: Any, **named: Any) -> Any:
        if getattr(original, "_is_accelerate_prepared", False):
            return original
        loader = Loader(len(self._all), original, prepare(original, *arguments, **named))
        loader.prepared._is_accelerate_prepared = True
        self._all.append(loader)
        return SizedIterable(loader.prepared, lambda: self._batches(loader), lambda: self._length(loader))

    def _skip(self, _: Method, dataloader: Any, num_batches: int = 0) -> Any:
        if num_batches:
            self._owner.refuse(
                "the script resumes with accelerator.skip_first_batches, which Laconic cannot do: leave that out"
            )
        return dataloader

    def _length(self, loader: Loader) -> int | None:
        if loader.by_laconic is None and not self._owner.is_prepared():
            loader.early_length = length(loader.prepared)
            return loader.early_length
        self._share(loader)
        return length(loader.prepared)

    def _share(self, loader: Loader) -> None:
        if loader.by_laconic is not None:
            return
        owner, original = self._owner, loader.original
        sharing = owner.loop.sharing
        loader.by_laconic = (
            isinstance(original.dataset, IterableDataset) or sharing.split != "shuffled" and not loader.number
        )

        def address() -> tuple[int, ...]:
            return sharing.seed, loader.number, loader.passes

        if not loader.by_laconic:
            if split := _split_sampler(loader):
                whole, order = split.batch_sampler, Shard(original, original, sharing)
                split.batch_sampler = SizedIterable(
                    whole, lambda: order.common(whole, address()), lambda: length(whole)
                )
            return
        if owner.trainer.split_batches:
            owner.refuse("split_batches needs a data set with row numbers, and problem.split = shuffled")
        if sharing.split == "own":  # The workers agree on the length.
            owner.begin()

        def shard() -> Shard:
            is_training = sharing.split == "shuffled" or not loader.number
            return (
                owner.passes.shard(original)
                if is_training
                else shard_of(original, sharing._replace(split="own" if sharing.split == "own" else "shuffled"))
            )

        loader.prepared.base_dataloader = SizedIterable(
            original, lambda: shard().batches(address()), lambda: shard().count()
        )
        if loader.early_length not in (None, length(loader.prepared)):
            owner.refuse(
                f"with split = {sharing.split} the loader's length is known only after accelerator.prepare has had "
                "the model"
            )

    def mark_training(self) -> None:
        """Marks the open passes as training passes, because an optimizer has taken a step."""
        owner = self._owner
        for loader in [each for each in self.open if not each.trains]:
            if (split := owner.loop.sharing.split) != "shuffled" and loader.number:
                owner.refuse(
                    f"split = {split} applies to the first loader that accelerator.prepare gets, "
                    f"and the script trains on loader {loader.number + 1}: train on one loader, and prepare it first"
                )
            loader.trains = True
            if not loader.by_laconic and owner.is_common:
                self._compare_data(loader)

    def _compare_data(self, loader: Loader) -> None:
        """Refuses workers whose rows or samplers differ."""
        owner = self._owner
        shard = owner.passes.shard(loader.original)
        if isinstance(shard, Whole) and owner.loop.sharing.workers > 1:
            owner.refuse(
                "the loader's sampler gives each worker other rows, which Accelerate would split again: "
                "set problem.split = own"
            )
        override(shard, count=lambda _: length(loader.prepared))  # for the description of the run

    def describe(self) -> str:
        numbers = [str(loader.number + 1) for loader in self._all if loader.trains]
        return (
            f"the optimizer steps in prepared loader {' and '.join(numbers)} of {len(self._all)}"
            if numbers
            else "no prepared loader trains"
        )

    def _batches(self, loader: Loader) -> Iterator[Any]:
        owner = self._owner
        owner.begin()
        self._share(loader)
        is_prefetched = threading.current_thread() is not self._thread
        loader.passes += is_prefetched or loader.begun_at != owner.steps
        loader.begun_at = owner.steps
        if is_prefetched:  # That thread must not exchange the model while the script computes with it.
            yield from loader.prepared
            return
        if not loader.trains:
            owner.meet(f"a pass over loader {loader.number + 1}")
        if owner.loop.ended:
            if loader.trains and owner.loop.model.training:
                owner.passes.count_empty()
                return
            # Splits the loader only among this worker's processes, so that the worker goes through the whole loader.
            if sampler := _split_sampler(loader):
                sampler.num_processes, sampler.process_index = group.current.size, group.current.process
        if not self.open:
            owner.passes.seed_own(owner.loop.sharing.seed, loader.number, loader.passes)
        self.open.append(loader)
        try:
            yield from self._pass(loader)
        except GeneratorExit:
            self._after_break(loader)
            raise
        self._end(loader)

    def _pass(self, loader: Loader) -> Iterator[Any]:
        owner, loop = self._owner, self._owner.loop
        batches, count, done, ended = iter(loader.prepared), length(loader.prepared), 0, loop.ended
        while (batch := owner.passes.next(batches)) is not END:
            owner.count_step()
            if loop.ended and not ended:
                return
            done += 1
            if loader.trains or not owner.steps:
                owner.in_step = True
            if loader.trains and not loop.ended:
                loop.logged.add({"samples": rows_of(batch)})
                loop.status.epoch = loader.passes - 1 + (done / count if count else 0)
            elif not loop.ended:
                loop.channel.progress()
            yield batch
        if loader.trains and not loop.ended:  # A stream has no count.
            loop.status.epoch = loader.passes

    def _end(self, loader: Loader, meets: bool = True) -> None:
        owner = self._owner
        self.open.remove(loader)
        if loader.prepared in loader.prepared.gradient_state.dataloader_references:  # Accelerate misses a `break`.
            loader.prepared.end()
        owner.in_step = False
        if loader.trains and meets:
            owner.meet("the end of a pass")
        if not self.open:
            owner.passes.seed_common(owner.loop.sharing.seed, loader.number, loader.passes, "after")

    def _after_break(self, loader: Loader) -> None:
        loop = self._owner.loop
        # The workers must meet after a `break`, but not after an error. Only the script's frame tells the two apart.
        meets = not (loop.state.failed or loop.channel.disconnected or _may_be_raising(sys._getframe()))
        in_closing_generator(lambda: self._end(loader, meets))


def _may_be_raising(frame: FrameType | None) -> bool:
    """Whether an error may have left the script's loop. A meeting would then hide that error.

    A closing generator is not told why. So this checks whether the script's instruction is a `break`, `return` or
    assignment, or the loop's own, in which `islice` or `zip` ends. Unlike `source.is_raising` it also holds for
    `next(iter(loader))`, which one worker may run.
    """
    while frame and (
        frame.f_globals.get("__name__", "").startswith("laconic.") or "-packages" in frame.f_code.co_filename
    ):
        frame = frame.f_back
    ends = "POP_", "RETURN_", "STORE_", "DELETE_", "FOR_ITER", "END_FOR"
    return not frame or not dis.opname[frame.f_code.co_code[frame.f_lasti]].startswith(ends)


def _split_sampler(loader: Loader) -> Any:
    """Accelerate's sampler that takes this process's batches; None with one process."""
    kind = import_module("accelerate.data_loader").BatchSamplerShard
    return next(
        (each for each in (loader.prepared.batch_sampler, loader.prepared.sampler) if isinstance(each, kind)), None
    )
