"""Feeds a training loop its share of each pass over a loader, and exchanges between two batches when a round is due.

Inside a pass each worker has its own random numbers, for augmentation and dropout. Between passes all have the same, so
a script may shuffle its data there.
"""

from __future__ import annotations

import os
import sys
import threading
from collections.abc import Callable, Generator, Iterator
from functools import partial
from itertools import chain, islice
from typing import Any

import torch

from laconic._channel import group, sigterm
from laconic._data import generators
from laconic._data.comparison import DataComparison, Facts
from laconic._data.deal import END
from laconic._data.loaders import length
from laconic._data.pooled import Pooled
from laconic._data.shard import Address, Consecutive, Shard, Whole, check_unshared, shard_of
from laconic._loop.loop import Loop
from laconic._pace.own_pace import Pass
from laconic._rounds.rounds import AUTO
from laconic._script import source
from laconic._script.position import Position
from laconic.errors import UsageError

EMPTY_PASSES_MAX = 100_000


class Passes:
    """Iterates over a script's loaders, seeds each pass, and resumes a pass after a restart."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._comparison = DataComparison(loop.peers.gather, loop.warn, group.current.from_leader)
        self._thread = threading.current_thread()
        self._newest: Shard | None = None
        self._facts: Facts = {}  # of that shard
        self._described, self._empty, self._has_checked_schedules = False, 0, False
        # Python may close an unfinished pass when this module's names are gone.
        self._is_finalizing = sys.is_finalizing
        self.open = 0  # passes that the training thread has begun, and not ended
        self.is_read_by_next = False
        """Whether the script takes batches by `next(…)`.

        That may be between a forward and a backward pass, where no weight may change.
        """
        self.was_shortened = False  # whether a pass has left out the batches before a restart
        self.has_common_seed = False  # whether all workers draw the same random numbers now

    @property
    def is_between_passes(self) -> bool:
        """False in a prefetching thread, which may run during a step."""
        return not self.open and threading.current_thread() is self._thread

    @property
    def exchanges_in_step(self) -> bool:
        """Whether rounds end in the optimizer's step, and not before a batch."""
        return self.is_read_by_next or self._loop.closure is not None

    def shard(self, loader: Any, begins_pass: bool = False) -> Shard:
        """Chooses how a loader is shared. Once the rounds have begun, the workers agree on the choice."""
        with self._loop.reporting_errors():
            self._newest = shard = shard_of(loader, self._loop.sharing)
            shard.count()
            if self._loop.sites and shard.sharing.dealt_to:
                if self._loop.started and (self._loop.sites.shares or not self._loop.ended):
                    self._newest = self._loop.sites.pooled(shard, self._loop.admission.accumulation or 1)
                return self._newest
            if isinstance(shard, Whole) and shard.sharing.dealt_to:
                raise UsageError(
                    "the loader's sampler has only this worker's rows, and pace=\"own\" deals all rows: "
                    "leave that sampler out"
                )
            if self._loop.started and not self._loop.ended:
                self._loop.refuse_absent()
                if not any(each["own"] for each in self._loop.position.verdicts) or isinstance(shard, Whole):
                    self._facts = self._loop.admission.check(shard, begins_pass)
                    self._facts["open"] |= begins_pass
                self._newest = shard = self._comparison.agreed_shard(shard, self._loop.position.verdicts)
        return shard

    def batches(self, loader: Any, place: str = "") -> Generator[Any]:
        """This worker's batches of one pass; fewer after a restart within the pass, or if the run ends. place: in the
        script."""
        loop, position, places = self._loop, self._loop.position, self._loop.objects.places
        index = position.passes
        position.passes += 1
        address = loop.sharing.seed, position.epoch, index
        # A prefetching thread must not exchange the model while the training thread computes with it.
        trains = threading.current_thread() is self._thread
        if trains and loop.interface == "laconic.sync" and not source.is_in_for_loop(sys._getframe()):
            self._note_next()
        done, rng_states = loop.resumption.on_pass(index)
        if done is None or loop.ended:
            self.seed_common(*address, "after")
            return
        position.batches[index] = done
        self.open += trains
        self.was_shortened |= done > 0
        dealt: Pass | None = None
        facts: Facts = {}
        try:
            shard, facts = self.shard(loader, begins_pass=True), self._facts
            count = shard.count()
            self.seed_own(*address)
            sources = places.sources(loader)
            load, dealt = self._remaining(shard, sources, address, done, place, exactly=rng_states is not None)
            first: dict[str, Any] | None = None  # the sources' states after this pass's first batch
            if done and rng_states:
                generators.restore(rng_states)
            while True:
                due = trains and loop.rounds.due
                # With the automatic settings most steps are due, and a restart repeats no random numbers anyway.
                is_repeatable = due and loop.rounds.delay != AUTO
                self._loop.recovery.snapshots.rng_states = generators.states() if is_repeatable else None
                places.before_batch = places.states(sources if due else ())
                batch = load()
                if batch is END:
                    break
                if first is None:
                    first = places.begin(sources)
                elif due or done == 1:
                    places.compare(first)
                    self._check_places()
                if not done:  # A loader draws a seed for new processes, but none for persistent ones.
                    self.seed_own(*address, "begun")
                self._loop.recovery.saves.before_batch()
                if due and not self.is_read_by_next:
                    loop.rounds.exchange()
                self._loop.recovery.snapshots.rng_states, places.before_batch = None, {}
                # An epoch keeps its first batch, because the script may divide by their number.
                if (due or trains and self.exchanges_in_step) and done and self._catch_up(index):
                    done = loop.resumption.on_pass(index)[0]
                    if done is None or loop.ended:
                        return
                    position.batches[index] = done
                    (load, dealt), first = self._remaining(shard, sources, address, done, place), None
                    continue
                if loop.ended:
                    return
                if trains and done and position.step == 2 and not dealt:
                    self._check_schedules(shard, done)
                done += 1
                position.batches[index] = done
                if dealt and loop.pace:
                    loop.pace.receive(dealt)
                self._note_progress(
                    index,
                    loop.pace.lanes[dealt.lane].reached if dealt and loop.pace else done,
                    count,
                    shard.batch_size(),
                )
                if done == count and not dealt:
                    del position.batches[index]
                if trains:
                    self.count_batch()
                yield batch
            if not loop.ended:  # Another worker may have had the last batch, and a stream has no count.
                self._note_progress(index, 1, 1, 0)
            if not (dealt.deal.end if dealt else done) and not index and not loop.ended:
                loop.fail(
                    UsageError(
                        f"there is no batch for worker {loop.sharing.worker}: look at what the loop gets, "
                        "and at the batch size where drop_last is set"
                    )
                )
        finally:
            self._loop.recovery.snapshots.rng_states, places.before_batch = None, {}
            if dealt and loop.pace and not loop.ended:
                loop.pace.close(dealt)
            self.open, facts["open"] = self.open - trains, False
            position.batches.pop(index, None)
            if trains and not self.open and not self._is_finalizing():
                self.seed_common(*address, "after")

    def _check_schedules(self, shard: Shard, done: int) -> None:
        """done: the batches of the run's first two steps. Later a refusal would cost training."""
        loop, own, whole = self._loop, shard.count(), length(shard.loader)
        is_first_pass = loop.position.passes == 1 and not self._has_checked_schedules
        self._has_checked_schedules = True
        if is_first_pass and own and whole and loop.status.epochs and (loop.status.epoch or 0) < 1:
            with loop.reporting_errors():
                loop.parts.script_checks.check_planned_schedules(
                    2, loop.status.epochs, 2 * own / done, 2 * whole / done
                )

    def count_empty(self) -> None:
        """Limits the empty passes after the run's end, because a script with `while True` would never finish them."""
        self._empty += 1
        if self._empty > EMPTY_PASSES_MAX:
            raise SystemExit(0)

    def _note_next(self) -> None:
        """The script may be in the middle of an iteration whenever it takes a batch."""
        self.is_read_by_next, self._loop.resumption.may_freeze = True, False
        if self._loop.pace:
            self._loop.pace.lanes.may_exchange = False

    def _remaining(
        self, shard: Shard, sources: list[str], address: Address, done: int, place: str, exactly: bool = False
    ) -> tuple[Callable[[], Any], Pass | None]:
        """A function that gives a pass's batches after those that are done, and then `END`.

        With `pace="own"` also the dealt pass.
        """
        if self._loop.pace:
            dealt = self._loop.pace.open(
                shard, address, self.next, f"{place} {torch.is_grad_enabled()} {self._loop.model.training}"
            )
            return partial(self._loop.pace.load, dealt), dealt
        has_place = not self._loop.objects.places.known.isdisjoint(sources)
        return partial(
            self.next, _from_own_place(shard, address, done) if has_place else shard.batches(address, done, exactly)
        ), None

    def _check_places(self) -> None:
        names = ", ".join(sorted(self._loop.objects.places.known))
        if names and self._loop.pace:
            self._loop.fail(
                UsageError(
                    'with pace="own" Laconic keeps the place in the data, so a restart must not: '
                    f"take {names} out of state"
                )
            )

    def _catch_up(self, index: int) -> bool:
        """Whether this worker had missed rounds, and now has a later position as its target.

        A pass within a pass goes on.
        """
        position, recovery = self._loop.position, self._loop.recovery

        def is_ahead(other: Position) -> bool:
            return other.step > position.step and (other.epoch or (), other.passes) >= (
                position.epoch or (),
                position.passes,
            )

        if self.open > 1 or index != position.passes - 1 or not recovery.catch_up(is_ahead):
            return False
        self._loop.resumption.on_caught_up_in_pass()
        return True

    def count_batch(self) -> None:
        """Counts a batch for the step check. `laconic.steps` needs no check, because it counts each batch as a step."""
        if self._loop.interface == "laconic.sync" and self._loop.peers.others:
            with self._loop.reporting_errors():
                self._loop.parts.step_check.count_batch()

    def _note_progress(self, index: int, done: int, count: int | None, size: int | None) -> None:
        """Without `run.epochs` each pass is an epoch. With it only an epoch's first pass counts."""
        status, epoch = self._loop.status, self._loop.position.epoch
        if not epoch or not index:
            status.epoch = (epoch[1] if epoch else index) + (done / count if count else 0)
            status.samples += size or 0

    def next(self, batches: Any) -> Any:
        """The next batch, or `END`."""
        try:
            return next(batches, END)
        except UsageError as error:
            self._loop.fail(error)
        except Exception:
            # The signal has killed the loader's processes.
            if sigterm.received and threading.current_thread() is self._thread:
                self._loop.depart()
            raise

    def seed_common(self, *address: object) -> None:
        generators.seed_all(*address)
        self.has_common_seed = True

    def seed_own(self, *address: object) -> None:
        generators.seed_all(*address, self._loop.sharing.rank, *self._loop.recovery.salt)
        self.has_common_seed = False

    def describe(self, steps: str, end: str) -> None:
        """Reports once how Laconic has understood the script. steps: what a round counts. end: what ends the run."""
        if self._described:
            return
        self._described = True
        loop, shard = self._loop, self._newest
        if not shard and not self.has_common_seed:  # With a common seed, the script has a run.shard still to come.
            with loop.reporting_errors():
                check_unshared(loop.sharing)
        exchanged, total = loop.tensors.count_exchanged(loop.model), len(list(loop.model.parameters()))
        buffers = sum(buffer.is_floating_point() for buffer in loop.model.buffers())
        parts = [
            (f"{loop.connection.workers_min} to " if loop.connection.workers_min < loop.sharing.workers else "")
            + f"{loop.sharing.workers} worker{'s' * (loop.sharing.workers > 1)}"
            + (
                f", and worker {loop.sharing.worker} has {loop.sharing.processes} processes"
                if loop.sharing.processes > 1
                else ""
            ),
            _batches(shard) if shard else "each draws its own batches",
            ""
            if not loop.pace or loop.sites
            else "steps are dealt by speed"
            if loop.rounds.delay == AUTO
            else "steps are dealt in turn, as the settings are fixed",
            f"{'1 tensor is' if exchanged == total == 1 else f'{exchanged} of {total} tensors are'} exchanged, "
            + loop.rounds.describe(steps),
            "the learning rate follows the workers" if loop.settings.scales_rate else "",
            "buffers are shared if they change" if buffers else "",
            f"averaged as an EMA if it changes: {', '.join(loop.tensors.mirrors)}" if loop.tensors.mirrors else "",
            f"saved for a restart: {', '.join(loop.objects.all)}" if loop.objects.all else "",
            loop.plan.describe(),
            end,
        ]
        loop.connection.tell({"understood": "; ".join(filter(None, parts))})


def in_closing_generator(work: Callable[[], object]) -> None:
    try:
        work()
    except SystemExit:  # Python ignores what a closing generator raises, and the script would continue.
        sys.stdout.flush()
        os._exit(1)


def _from_own_place(shard: Shard, address: Address, done: int) -> Iterator[Any]:
    count, batches = shard.count(), shard.batches(address)
    first = list(islice(batches, 1))
    if not first and not done:  # The source has restored the end of the previous pass.
        batches = shard.batches(address)
    # A source may reset its place only when it is read to the end.
    for at, batch in enumerate(chain(first, batches), done):
        if not count or at < count:
            yield batch


def _batches(shard: Shard) -> str:
    count, size = shard.count(), shard.batch_size()
    batches = "1 batch" if count == 1 else f"{count or 'all'} batches"
    if isinstance(shard, Pooled):
        shares = ", ".join(map(str, shard.shares.counts))
        return (
            f"the sites keep their rows, and take {shares} steps in each epoch"
            if count
            else f"the sites keep their streams, with the weights {shares}"
        )
    if shard.sharing.dealt_to:
        span = "epoch" if count else "pass"
        return f"{batches}{f' of {size}' if size else ''} in each {span}, for all workers together"
    if isinstance(shard, Consecutive):
        return f"{count} consecutive items of {len(shard.loader)} in each epoch"
    of_size = f" of {size}" if size else ""
    if isinstance(shard, Whole) and shard.sharing.workers > 1:
        return f"{batches}{of_size} of the worker's own loader in each epoch"
    if count is None:
        return f"each takes one in {shard.sharing.workers} batches{of_size} of a stream"
    return f"{batches}{of_size} in each epoch"
