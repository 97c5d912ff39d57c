"""Implements the `with laconic.sync(…)` block in a worker: counts optimizer steps, splits loaders and triggers
exchanges."""

from __future__ import annotations

import sys
from collections.abc import Generator, Hashable, Iterable, Iterator, Sequence
from contextlib import closing, contextmanager, nullcontext
from types import FrameType
from typing import Any, Self, SupportsFloat

import torch
from torch.optim import Optimizer
from torch.utils.data import DataLoader

from laconic import _device
from laconic._channel import duty, group
from laconic._checks import own_counts
from laconic._checks.plan_comparison import Length
from laconic._checks.step_check import REMEDY
from laconic._checks.unseen_steps import UnseenSteps
from laconic._data.loaders import length
from laconic._data.shard import shard_of
from laconic._data.sized_iterable import SizedIterable
from laconic._exchange import sharded
from laconic._loop.block import Block, Range
from laconic._loop.closure_steps import Arguments, learning_rate
from laconic._loop.loop import Loop
from laconic._loop.means import Means
from laconic._loop.passes import Passes
from laconic._loop.saved_files import SavedFiles
from laconic._pace.own_pace import OwnPace
from laconic._script import closures, source
from laconic._script.optimizers import variables
from laconic._script.position import Position
from laconic.errors import UsageError

BEHIND_MAX = 3
"""A slow worker may make up for fewer multiples of `run.every` in its next iterations."""


class Stopped(BaseException):
    """Leaves the block when the run is over. A script's `except Exception` does not catch it."""


class WorkerBlock(Block):
    """A worker's `run`.

    A round ends before the next batch of a `for` loop over `shard`, and else in the optimizer's step. A round that
    needs the closure always ends in that step, because the closure's variables may change afterwards.
    """

    def __init__(self, loop: Loop, optimizer: Optimizer | Sequence[Optimizer], own_pace: bool) -> None:
        with loop.reporting_errors():
            super().__init__(loop.model, optimizer, own_pace)
        self._loop, self._passes, self._means = loop, Passes(loop), Means(loop)
        self._multiples = loop.multiples
        self._files = SavedFiles(self._has_duty, loop.warn)
        self._unseen = UnseenSteps(loop.connection, self._counted_optimizer, loop.sites is not None)
        self._epoch_loops = self._step_loops = 0
        self._unfinished = ""  # the place in the last loop over `steps` or `epochs`, unless that is its last iteration
        self._finished_site: str | None = None  # as of the last batch
        self._places: set[str] = set()
        self._inside = self._shards = False
        self._step_read = 0  # what `run.step` has given the script since the last step

    @property
    def rank(self) -> int:
        sharing = self._loop.sharing
        # Scripts save under `if run.rank == 0`. A site keeps its rank, by which it may choose its rows.
        if self._loop.ended and not self._loop.sites and duty.current().stand_in == sharing.worker > 0:
            return sharing.process
        return max(0, sharing.rank)

    @property
    def writes_files(self) -> bool:
        caller = sys._getframe(1)
        is_training = self._inside and not self._is_outside_training()
        return self._files.writes_at(source.line_name(caller.f_code.co_filename, caller.f_lineno), is_training)

    def _has_duty(self) -> bool:
        sharing = self._loop.sharing
        return duty.current().writer == max(0, sharing.worker) and not sharing.process

    @property
    def workers(self) -> int:
        return self._loop.sharing.among_processes().workers

    @property
    def step(self) -> int:
        if self._inside:
            self._loop.resumption.on_step_read()
        if self._loop.pace and self._inside:
            self._loop.pace.update()
        self._step_read = self._loop.position.step
        return self._step_read

    def _move_to(self, step: int) -> None:
        self._loop.position.step = step

    def __enter__(self) -> Self:
        if self._loop.started:
            raise UsageError("a script has one block of laconic.sync: put all of its training into that block")
        # Released scripts rely on two guesses: their variables name a second model, and their source shows whether they
        # call `shard`.
        caller = sys._getframe(1)
        files = {caller.f_code.co_filename, getattr(sys.modules["__main__"], "__file__", None) or ""}
        self._shards = any(".shard" in source.names_used(file) for file in files)
        has_closure = self._has_one_optimizer and closures.are_used(files, caller)
        self._loop.start(True, caller, closure_rate=learning_rate(self._counted_optimizer) if has_closure else None)
        self._inside = True
        if self._loop.sharing.split != "own" and not self._loop.sites and not self._loop.sharing.process:
            self._files.start()  # A site's files stay there.
        if self._shards:
            self._passes.seed_common(self._loop.sharing.seed, "block")
        else:
            self._warn_of_unshared_loader(caller)
        if self._loop.pace:
            for warning in own_counts.warnings(files):
                self._loop.warn(warning)
            if not self._shards and not self._loop.sites:
                self._loop.first_steps.watch_batches(any(".compile" in source.names_used(file) for file in files))
        return super().__enter__()

    def _warn_of_unshared_loader(self, caller: FrameType) -> None:
        loaders = [name for name, value in variables(caller, {}) if issubclass(type(value), DataLoader)]
        if loaders and self.workers > 1 and self._loop.sharing.split != "own":
            self._loop.warn(
                f"The script has the DataLoader {loaders[0]} and no run.shard. If it trains on that loader, "
                "every worker goes through all of it: write run.shard(…) around it."
            )

    def _on_exit(self, error: BaseException | None) -> bool:
        loop, self._inside = self._loop, False
        if loop.state.failed or loop.channel.disconnected:
            return False
        if error and not isinstance(error, (Stopped, SystemExit)):
            if not loop.channel.is_child:  # In a notebook no launcher sees the cell's error.
                loop.fail(error)
            loop.left_by = type(error).__name__
            if isinstance(error, StopIteration) and (loop.pace or self._passes.was_shortened):
                loop.warn(
                    "The script has asked run.shard for more batches than it has. After a restart, "
                    'and with pace="own", a pass is shorter than its len: write next(batches, None), '
                    "and leave the pass at None."
                )
            return False
        self._files.settle()
        loop.resumption.on_step_read()
        if not self.step and not error:
            idle = f"{type(self._counted_optimizer).__name__} that laconic.sync got has taken no step"
            if not loop.ended and loop.peers.others and loop.rounds.is_changed():
                loop.fail(
                    UsageError(
                        f"the weights have changed, but the {idle}: give it the optimizer that trains the model; "
                        f"{REMEDY}"
                    )
                )
            loop.warn(f"The {idle}, so nothing was exchanged.")
        if loop.pace and not self._unfinished:
            self._check_multiples(loop.position.step, 1)
        if not error and not loop.ended:
            self._means.check_end("" if self._finished_site else self._unfinished)
        own = self._weights_set_by_script()
        loop.leave(f"the script has left its loop {self._unfinished}" if self._unfinished else "")
        with torch.no_grad():
            for tensor, value in own:
                sharded.local(tensor).copy_(value)
        self._files.install()
        return isinstance(error, Stopped)

    def _weights_set_by_script(self) -> list[tuple[torch.Tensor, torch.Tensor]]:
        """The model's tensors with their values, if the script has set them after the last exchange, such as to its
        best epoch's."""
        loop = self._loop
        if loop.ended or not loop.position.step:
            return []
        if self._watches_weights() and group.current.from_leader(loop.parts.step_check.are_replaced):
            loop.rounds.drop_steps()
        elif loop.rounds.taken or not loop.rounds.is_changed():
            return []
        loop.warn(
            "The script has changed the model after its last step. It keeps these weights behind the block, and"
            " model.safetensors has those of the last exchange."
        )
        loop.tensors.trained.reshard()
        return [
            (tensor, _device.to_host(sharded.local(tensor), copy=True))
            for tensor in [*loop.model.parameters(), *loop.model.buffers()]
        ]

    def _watches_weights(self) -> bool:
        """Whether to watch for loaded weights.

        Without merges they are averaged, and an optimizer with copies may switch them itself.
        """
        return self._loop.tensors.exchange.merges and not self._loop.tensors.exchange.copies

    @contextmanager
    def _in_pass(self) -> Iterator[None]:
        check, watches = self._loop.parts.step_check, self._watches_weights() and self._passes.is_between_passes
        if watches:
            check.begin_pass()
        try:
            yield
        finally:
            if watches and not self._loop.ended:  # Python may close an unfinished pass as late as at its exit.
                check.end_pass()

    def _check(self) -> None:
        if not self._inside:
            self._loop.fail(
                UsageError("the training must be inside a block: with laconic.sync(model, optimizer) as run: …")
            )
        if self._loop.ended:
            raise Stopped

    def _check_sites(self) -> None:
        """Call it when the script is about to get a batch. The model would forget a site that has finished."""
        if self._finished_site and self._loop.pace:
            self._loop.pace.give_back_batch()
            self._unfinished = f"at step {self._loop.position.step}, because {self._finished_site} has left its own"
            raise Stopped
        self._finished_site = self._loop.pace.lanes.finished_site if self._loop.pace else None

    def _is_after_block(self) -> bool:
        return self._loop.started and not self._inside

    def _is_outside_training(self) -> bool:
        return self._loop.started and (not self._inside or self._loop.parts.common.evaluating)

    def _pre_hook(self, optimizer: Optimizer, *arguments: Any) -> Arguments | None:
        self._check()
        self._files.before_step()
        self._unseen.before_step(optimizer)
        self._loop.rounds.before_step()
        if self._loop.pace and optimizer is self._counted_optimizer:
            self._loop.pace.before_step()
            self._loop.first_steps.before_step(optimizer, self._loop.pace.timeline.optimizer_steps)
        self._loop.hooks.scale_rate(optimizer)
        closure = self._loop.closure if optimizer is self._counted_optimizer and not self._stepping else None
        super()._pre_hook(optimizer)
        return closure.begin(optimizer, arguments) if closure else None

    def _on_step(self) -> None:
        loop, passes = self._loop, self._passes
        loop.resumption.on_step()
        loop.count_step()
        passes.describe(f"steps of {type(self._counted_optimizer).__name__}", "")
        if passes.has_common_seed:  # The script draws these batches itself.
            passes.seed_own(loop.sharing.seed, "step", self.step)
        self._step_read = 0
        if loop.rounds.taken > loop.rounds.steps or loop.rounds.due and (passes.exchanges_in_step or not passes.open):
            self._loop.position.unfinished = "iteration"
            loop.rounds.exchange()
            if loop.closure:
                loop.closure.end()
            self._check()

    def steps(self, count: int) -> Iterable[int]:
        self._loop.status.steps = count
        length = self._length_to_compare(Length(count, "steps", self._step_read), sys._getframe(1))
        steps, place = range(self.step, count), self._place_of(sys._getframe(1))
        self._step_read = 0
        if self._is_after_block():
            return steps
        return Range(steps, lambda: self._planned(place, length, self._steps(steps, place)), lambda: len(steps))

    def _length_to_compare(self, length: Length, caller: FrameType) -> Length | None:
        """None for a loop within a loop, unless the run begins: a returning worker skips the first such loops."""
        return None if self._loop.position.step and source.in_loop(caller) else length

    def _planned(self, place: str, length: Length | None, loop: Iterator[int]) -> Iterator[int]:
        """Compares the length of a loop that is about to begin with the other machines'."""
        if length and self._inside and not self._is_outside_training():
            self._loop.plan.on_loop(place, length._replace(end=int(length.end)))
        return loop

    def _place_of(self, caller: FrameType) -> str:
        """Names a loop of the script. The script may have made an EMA before that loop."""
        place = source.line_name(caller.f_code.co_filename, caller.f_lineno)
        if self._loop.pace and place not in self._places:
            self._places.add(place)
            self._multiples.begin_pass()
            self._loop.tensors.averages.find(value for _, value in variables(caller, {}))
        return place

    def _dealt_numbers(self, pace: OwnPace, stop: int, place: str) -> Generator[int]:
        state, self._step_loops = self._loop.state, self._step_loops + 1
        self._loop.resumption.on_dealt_steps(has_begun=self._step_loops <= pace.phases.last)
        if not state.target and 0 < stop <= self.step and pace.phases.last not in pace.phases.broken:
            self._loop.warn(
                f"run.steps({stop}) has no step, because the run is at step {self.step}. "
                f"Its argument is the step at which the loop ends: for {stop} further steps, "
                f"write run.steps({self.step + stop})."
            )
        if self._loop.sites:
            with self._loop.reporting_errors():
                self._loop.sites.enter()
        elif self._step_loops == 1 and not self.step and not state.target:
            # A worker that began later might miss a whole warm-up.
            self._loop.peers.gather("first loop", True)
        self._multiples.begin_pass()
        with closing(pace.steps(self._step_loops, stop, place)) as dealt:
            for step in dealt:
                self._check_sites()
                self._unseen.before_batch()
                yield step
                self._unseen.after_batch()
                self._catch_up()
        self._check()
        if not state.target:
            self._check_multiples(stop, 1)

    def _numbers(self, steps: range, place: str) -> Generator[int]:
        """A worker that has missed rounds leaves out the steps that the others have taken meanwhile."""
        loop = self._loop
        if loop.pace and not self._is_outside_training():
            yield from self._dealt_numbers(loop.pace, steps.stop, place)
            return
        skipped = loop.recovery.skipped if self._inside else 0
        for step in self._as_positions(steps) if self._has_own_pace and not self._is_outside_training() else steps:
            if self._inside:
                self._catch_up()
                step += loop.recovery.skipped - skipped
            if step >= steps.stop:
                return
            yield step

    def _steps(self, steps: range, place: str) -> Iterator[int]:
        with self._in_pass() if self._inside else nullcontext(), closing(self._numbers(steps, place)) as numbers:
            for step in numbers:
                if self._inside:
                    self._passes.count_batch()
                self._unfinished = f"at step {step + 1} of {steps.stop}" * (step + 1 < steps.stop)
                yield step
        self._unfinished = ""

    def _catch_up(self) -> None:
        """Catches up with a worker that is ahead. A loop with epochs or passes catches up there instead."""
        recovery, position = self._loop.recovery, self._loop.position
        if not position.epoch and not position.passes:
            if recovery.catch_up(lambda other: other.step > position.step):
                self._loop.resumption.on_caught_up_in_steps()
            self._check()

    def epochs(self, *bounds: int) -> Iterable[int]:
        epochs = range(*bounds)
        if self._is_after_block():
            return epochs
        self._epoch_loops += 1
        which, caller = self._epoch_loops, sys._getframe(1)
        place = source.line_name(caller.f_code.co_filename, caller.f_lineno)
        length = self._length_to_compare(Length(len(epochs), "epochs"), caller)
        return SizedIterable(
            epochs, lambda: self._planned(place, length, self._epochs(which, epochs)), lambda: len(epochs)
        )

    def _epochs(self, which: int, epochs: range) -> Iterator[int]:
        self._check()
        recovery, state, position = self._loop.recovery, self._loop.state, self._loop.position
        self._loop.status.epochs = len(epochs)
        self._loop.resumption.on_epochs()
        for index, epoch in enumerate(epochs):
            here = which, index
            recovery.catch_up(lambda other, here=here: other.epoch is not None and other.epoch >= here)  # type: ignore[misc]
            self._check()
            if state.target and _is_completed(here, state.target):
                continue
            position.passes_before = state.target.passes_before if state.target else position.passes
            position.epoch, position.passes = here, 0
            position.batches.clear()
            if self._shards:
                self._passes.seed_common(self._loop.sharing.seed, here)
            self._unfinished = f"in epoch {index + 1} of {len(epochs)}" * (index + 1 < len(epochs))
            yield epoch
            self._unfinished = ""
            self._loop.resumption.on_epoch_end()

    def shard[T](self, loader: Iterable[T]) -> Iterable[T]:
        if self._is_after_block():
            return loader
        place = self._place_of(sys._getframe(1))
        return SizedIterable(loader, lambda: self._batches(loader, place), lambda: self._length(loader))

    def _is_only_of_site(self) -> bool:
        """Whether a pass is no part of the pooled one: a validation, or a loader inside the loop that the dealer
        paces."""
        loop = self._loop
        return bool(loop.sites and loop.pace and (loop.pace.has_open_pass or not torch.is_grad_enabled()))

    def _length(self, loader: Iterable[Any]) -> int | None:
        sites = self._loop.sites
        if (
            sites
            and sites.shares
            and shard_of(loader, self._loop.sharing).count() != sites.roster[sites.shares.site]["steps"]
        ):
            return length(loader)
        return self._passes.shard(loader).count()

    def _batches[T](self, loader: Iterable[T], place: str) -> Iterator[T]:
        if self._is_outside_training() or self._is_only_of_site():
            yield from loader
            return
        self._check()
        with self._in_pass(), closing(self._passes.batches(loader, place)) as batches:
            for batch in batches:
                self._check_sites()
                self._unseen.before_batch()
                yield batch
                self._unseen.after_batch()
        self._check()

    def average(self) -> None:
        if self._is_outside_training():
            return
        mark = self._arrive()
        highest = self._loop.average(mark=mark)
        self._loop.evaluations.on_average()
        self._files.on_met(self._loop.connection.round)
        if mark:
            self._multiples.skip_to(highest)
        self._check()

    def _arrive(self) -> int:
        """The script has come to a meeting's place. Returns `Meetings.mark`."""
        self._check()
        self._files.settle()
        position = self._loop.position
        position.unfinished = "epoch" if position.passes and not self._passes.open else "iteration"
        mark = self._loop.pace.mark if self._loop.pace else 0
        # The lower steps are done, and workers that meet are at one step.
        position.step = max(self.step if mark else position.step, mark)
        return mark

    def freeze_norms(self, at: int) -> None:
        self._check()
        with self._loop.reporting_errors():
            if not self._loop.sites:
                raise UsageError('run.freeze_norms needs data="own"')
            super().freeze_norms(at)
            assert self._norms
            self._loop.recovery.snapshots.norms.follow(self._norms)

    def _is_alone(self) -> bool:
        return not self._loop.peers.others

    def mean(self, value: SupportsFloat) -> float:
        number, caller = float(value), sys._getframe(1)
        if self._is_outside_training():
            raise UsageError(
                "run.mean needs the other workers: call it inside the block of laconic.sync, and not in evaluate"
            )
        self._arrive()
        mean = self._means.mean(number, source.line_name(caller.f_code.co_filename, caller.f_lineno), self.average)
        self._files.on_met(self._loop.connection.round)
        self._check()
        return mean

    def _is_due(self, interval: int, line: Hashable) -> bool:
        pace = self._loop.pace
        with self._loop.reporting_errors() if self._inside else nullcontext():
            if not pace or self._is_outside_training():
                return super()._is_due(interval, line)
            is_due = self._multiples.is_due(
                interval, line, pace.timeline.before, pace.upcoming(), pace.timeline.is_in_iteration
            )
        if is_due and self._multiples.last:
            pace.mark = self._multiples.last[1]
            self._check_multiples(pace.timeline.before, BEHIND_MAX)
            if interval > 1:
                pace.timeline.begin_event()
        return is_due

    def _check_multiples(self, position: int, multiples: int) -> None:
        if interval := self._multiples.behind(position, multiples):
            self._loop.connection.warn_once(
                f"A worker has too few iterations to see each multiple of run.every({interval}). To see all, write"
                f" `while run.every({interval}):` as the last lines of the loop."
            )


def _is_completed(epoch: tuple[int, int], at: Position) -> bool:
    return at.epoch is not None and (epoch < at.epoch or epoch == at.epoch and at.skips_epoch())
