"""A training loop's passes over its loaders.

Inside a pass each worker draws its own random numbers, for augmentation and dropout. Between passes all draw the same, so
a script may shuffle its data there.
"""

from __future__ import annotations

import threading
from collections.abc import Generator
from typing import Any

from laconic import generators
from laconic.comparison import Comparison
from laconic.errors import UsageError
from laconic.loop import Loop
from laconic.shard import Block, Shard, Whole, shard_of

END = object()


class Passes:
    """Gives the script its batches, and ends a round between two of them."""

    def __init__(self, loop: Loop) -> None:
        self._loop, self._recovery = loop, loop.recovery
        self._comparison = Comparison(loop.peers.gather, loop.warn)
        self._thread = threading.current_thread()
        self._newest: Shard | None = None
        self._described = False
        self.open = 0
        """Passes that the training thread has begun, and not ended."""
        self.draws_alike = False
        """Whether all workers draw the same random numbers at this moment."""

    def shard(self, loader: Any) -> Shard:
        """How a loader is shared. Once the rounds have begun, the workers agree on that."""
        with self._loop.refusing():
            self._newest = shard = shard_of(loader, self._loop.sharing)
            shard.count()
            if self._loop.started and not self._loop.over:
                self._newest = shard = self._comparison.agreed(shard, self._recovery.position.verdicts)
        return shard

    def batches(self, loader: Any) -> Generator[Any, None, None]:
        """This worker's batches of one pass; fewer if an earlier process has had some, or the run ends."""
        loop, position = self._loop, self._recovery.position
        index = position.passes
        position.passes += 1
        address = loop.sharing.seed, position.epoch, index
        done, drawn = self._resumed(index)
        if done is None or loop.over:
            self.draw_alike(*address, "after")
            return
        # A thread that loads ahead must not exchange the model while the training thread computes with it.
        trains = threading.current_thread() is self._thread
        position.batches[index] = done
        self.open += trains
        try:
            shard = self.shard(loader)
            count = shard.count()
            self.draw_own(*address)
            batches = shard.batches(address, done, exactly=drawn is not None)
            if done and drawn:
                generators.restore(drawn)
            while True:
                due = trains and loop.rounds.due
                self._recovery.drawn = generators.states() if due else None
                batch = self.next(batches)
                if batch is END:
                    break
                if not done:  # A loader draws a seed for new processes, but none for those that it has kept.
                    self.draw_own(*address, "begun")
                self._recovery.before_batch()
                if due:
                    loop.rounds.exchange()
                self._recovery.drawn = None
                if loop.over:
                    return
                done += 1
                position.batches[index] = done
                self._note_progress(index, done, count, shard.batch_size())
                if done == count:
                    del position.batches[index]
                yield batch
            if not done and not index:
                loop.fail(
                    UsageError(
                        f"there is no batch for worker {loop.sharing.worker}: look at what the loop gets, and at the batch"
                        " size where drop_last is set"
                    )
                )
        finally:
            self._recovery.drawn = None
            self.open -= trains
            position.batches.pop(index, None)
            if trains and not self.open:
                self.draw_alike(*address, "after")

    def _note_progress(self, index: int, done: int, count: int | None, size: int | None) -> None:
        """Without `run.epochs` each pass is an epoch. With it only an epoch's first pass counts."""
        status, epoch = self._loop.status, self._recovery.position.epoch
        if not epoch or not index:
            status.epoch = (epoch[1] if epoch else index) + (done / count if count else 0)
            status.samples += size or 0

    def next(self, batches: Any) -> Any:
        """The next batch, or `END`."""
        try:
            return next(batches, END)
        except UsageError as error:
            self._loop.fail(error)

    def _resumed(self, index: int) -> tuple[int | None, tuple[Any, ...] | None]:
        """How many batches of a pass an earlier process has had, None for all; and its generators after them."""
        recovery, target = self._recovery, self._recovery.target
        if not target:
            return 0, None
        if recovery.position.epoch != target.epoch or index >= target.passes:
            recovery.arrived()
            return 0, None
        if index < target.passes - 1:
            return target.batches.get(index), None
        recovery.load_again()
        return target.batches.get(index), recovery.arrived()

    def draw_alike(self, *address: object) -> None:
        generators.seed_all(*address)
        self.draws_alike = True

    def draw_own(self, *address: object) -> None:
        generators.seed_all(*address, self._loop.sharing.rank)
        self.draws_alike = False

    def describe(self, steps: str, end: str) -> None:
        """Says once what Laconic has understood.

        steps: what a round counts. end: what ends the run.
        """
        if self._described:
            return
        self._described = True
        loop, shard = self._loop, self._newest
        exchanged, total = len(loop.trained.parameters), len(list(loop.model.parameters()))
        buffers = sum(buffer.is_floating_point() for buffer in loop.model.buffers())
        parts = [
            f"{loop.sharing.workers} worker{'s' * (loop.sharing.workers > 1)}"
            + (f" of {loop.sharing.processes} processes" if loop.sharing.processes > 1 else ""),
            _batches(shard) if shard else "each draws its own batches",
            f"{exchanged} of {total} tensors are exchanged, {loop.rounds.in_words(steps)}",
            "buffers are averaged if they change" if buffers else "",
            f"saved for a restart: {', '.join(self._recovery.objects)}" if self._recovery.objects else "",
            end,
        ]
        loop.tell("understood", "; ".join(filter(None, parts)))


def _batches(shard: Shard) -> str:
    count, size = shard.count(), shard.batch_size()
    if isinstance(shard, Block):
        return f"{count} consecutive items of {len(shard.loader)} in each epoch"
    of_size = f" of {size}" if size else ""
    if isinstance(shard, Whole) and shard.sharing.workers > 1:
        return f"{count or 'all'} batches{of_size} of the worker's own loader in each epoch"
    if count is None:
        return f"each takes one in {shard.sharing.workers} batches{of_size} of a stream"
    return f"{count} batches{of_size} in each epoch"
