"""Keeps the run's position in a script with `pace="own"`, where each worker trains the steps that are dealt to it."""

from __future__ import annotations

import math
import threading
from collections.abc import Generator, Iterator
from itertools import count
from typing import Any, Callable

from laconic._data.deal import END, Deal
from laconic._data.shard import Address, Shard
from laconic._loop.checkpoint import Position
from laconic._loop.lanes import PASS, Lanes
from laconic._loop.schedules import Schedules
from laconic._loop.step_rates import Kind, Rate, StepRates
from laconic.errors import UsageError

STEPS, FIRST_LOADER = 0, 1
"""The lanes that can move the position: `run.steps`, and else the outermost `run.shard`."""


class Pass:
    """A dealt pass over a loader, or over the steps of `run.steps`."""

    def __init__(self, lane: int, deal: Deal, rate: Rate | None) -> None:
        """rate: None if only the script's steps can show it."""
        self.lane, self.deal, self.rate = lane, deal, rate
        self.kind: Kind = deal.length
        self.is_prefetched = False  # whether another thread than the training's reads the batches
        self.batches = self.steps = 0  # this worker's


class OwnPace:
    """The position is the step that the batch in hand would be on one machine. It jumps, and never goes back."""

    def __init__(self, lanes: Lanes, schedules: Schedules, position: Position) -> None:
        self.lanes, self._schedules, self._position = lanes, schedules, position
        self._open: dict[int, Pass] = {}
        self._leading: Pass | None = None  # the pass that moves the position; a closed one while a wrapper still has its batches
        self._began = 0  # the position at the beginning of that pass
        self._scheduled = 0  # the position for the schedules; it stays below the pass's end, where a schedule may end
        self._own_steps = 0
        self._rates = StepRates()
        self._unsure: dict[tuple[Kind, int], tuple[int, int]] = {}
        """By kind and length, the passes that have ended before their rate was known: how many, and the steps counted for them."""
        self._lock = threading.Lock()  # A prefetching thread moves the position, too.
        self._has_dealt = False
        self.before = 0  # the position before the batch in hand

    def steps(self, stop: int) -> Generator[int, None, None]:
        """This worker's numbers among the steps up to `stop`. A lost worker's numbers come out of order."""
        number = min(stop, PASS // 4)
        if self.lanes[STEPS].current != number:
            self._began = self._position.step
        self.lanes.enter(STEPS, number)
        first = self._began

        def draw(*_: Any) -> int | None:
            return self.lanes.draw(STEPS, first, min(stop, PASS - 1), 1)

        deal = Deal(draw, stop)
        deal.read_numbers()
        dealt = self._begin(Pass(STEPS, deal, (1, 1)))
        try:
            while (step := deal.load()) is not END:
                self.receive(dealt)
                yield step
        finally:
            self.close(dealt)

    def open(self, shard: Shard, address: Address, load: Callable[[Iterator[Any]], Any]) -> Pass:
        """Begins a script's pass over a loader. load: gives an iterator's next batch, or `END`."""
        lane = next(each for each in count(FIRST_LOADER) if each not in self._open)
        return self._open_loader(Pass(lane, self._deal(lane, shard.count()), None), shard, address, load)

    def open_epoch(
        self, shard: Shard, address: Address, load: Callable[[Iterator[Any]], Any], epoch: int, steps: range, accumulation: int
    ) -> Pass:
        """As `open` for a trainer, which knows its place. steps: from the epoch's first one to the end of the training."""
        self.lanes.enter(FIRST_LOADER, epoch)
        self._began = steps.start
        deal = self._deal(FIRST_LOADER, shard.count(), accumulation, len(steps) * accumulation)
        return self._open_loader(Pass(FIRST_LOADER, deal, (accumulation, 1)), shard, address, load)

    def _deal(self, lane: int, length: int | None, together: int = 1, stop: int | None = None) -> Deal:
        return Deal(lambda *wanted: self.lanes.draw(lane, *wanted), length, together, stop, lambda: self.lanes.found.pop(lane, 0))

    def _open_loader(self, dealt: Pass, shard: Shard, address: Address, load: Callable[[Iterator[Any]], Any]) -> Pass:
        shard.pick = dealt.deal.pick
        self._begin(dealt)
        batches = shard.batches(address)
        dealt.deal.read_from(lambda: load(batches))
        return dealt

    def _begin(self, dealt: Pass) -> Pass:
        self._open[dealt.lane], self._has_dealt = dealt, True
        dealt.is_prefetched = not self.lanes.is_training_thread
        if dealt.lane == min(self._open) <= FIRST_LOADER:
            with self._lock:
                self._leading, self._scheduled = dealt, self._position.step
                self._schedules.begin_pass(self._position.step, self._own_steps)
        return dealt

    def receive(self, dealt: Pass) -> None:
        """The script gets the batch that the pass has loaded last."""
        index = dealt.deal.take_index()
        if index is None:
            return
        dealt.batches += 1
        self.lanes.receive(dealt.lane, index, dealt.deal.together)
        if dealt is self._leading:
            with self._lock:
                self._rates.count_batch(dealt.kind)
                self.before = self._position.step
                if rate := self._rate(dealt):
                    self._advance(dealt, rate)
            if self.lanes.is_training_thread:
                self.before_step()

    def _advance(self, dealt: Pass, rate: Rate) -> int:
        """Moves the position to the highest batch that the script has received, and returns that batch's step."""
        last = math.inf if dealt.deal.end is None else max(self._began, self._end_of(dealt, rate) - rate[1])
        step = int(min(self._step_of(dealt, self.lanes[dealt.lane].reached - 1, rate), last))
        self._position.step = max(self._position.step, step)
        self._scheduled = int(min(self._position.step, last))
        return step

    def _step_of(self, dealt: Pass, index: int, rate: Rate) -> int:
        return index if dealt.lane == STEPS else self._began + index // rate[0] * rate[1]

    def _end_of(self, dealt: Pass, rate: Rate) -> int:
        """The position after the whole pass. A trainer takes a step with its last few batches, and a script's loop may not."""
        end = self.lanes[dealt.lane].reached if dealt.deal.end is None else dealt.deal.end
        return self._step_of(dealt, end + (rate[0] - 1 if dealt.rate else 0), rate)

    def _rate(self, dealt: Pass) -> Rate | None:
        return dealt.rate or (self._rates.lowest if dealt.is_prefetched else self._rates.most_frequent)(dealt.kind)

    def before_step(self) -> None:
        with self._lock:
            if self._leading and self._rate(self._leading):
                self._schedules.move_to(self._scheduled, self._own_steps)

    def count_step(self) -> None:
        """Moves the position past the step in hand, unless that step is a repeated one."""
        if not self._has_dealt:
            raise UsageError('pace="own" deals run.steps(n) or run.shard(loader), and the script has taken a step outside of both')
        with self._lock:
            if self._leading:
                self._count_step(self._leading)

    def _count_step(self, dealt: Pass) -> None:
        position, is_open = self._position, self._open.get(dealt.lane) is dealt
        self._own_steps, dealt.steps = self._own_steps + 1, dealt.steps + 1
        if is_open or dealt.is_prefetched:
            self._rates.count_step(dealt.kind)
            self._count_unsure(dealt)
        if not is_open:
            position.step = max(position.step, self._began) if dealt.is_prefetched else position.step
            self._leading = dealt if self._awaits_steps(dealt) else None
        elif rate := self._rate(dealt):
            after = self._advance(dealt, rate) + rate[1]
            position.step = max(position.step, min(position.step + 1, after))

    def _count_unsure(self, dealt: Pass) -> None:
        """Adds the steps that earlier passes of this kind have had by the present rate. Only a prefetched pass's rate can still grow."""
        rate = self._rate(dealt)
        for (kind, length), (passes, counted) in list(self._unsure.items()):
            if rate and kind == dealt.kind:
                steps = max(counted, passes * (length // rate[0] * rate[1]))
                self._began += steps - counted
                self._unsure[kind, length] = (passes, steps) if dealt.is_prefetched else (0, 0)

    def _awaits_steps(self, dealt: Pass) -> bool:
        """Whether the script still has batches of a closed pass, as with a wrapper that fetches ahead."""
        batches, steps = self._rate(dealt) or (1, 0)
        if dealt.is_prefetched and not dealt.rate:  # Its rate may be too low.
            return True
        return dealt.lane != STEPS and dealt.steps < (dealt.batches + (batches - 1 if dealt.rate else 0)) // batches * steps

    def upcoming(self) -> int:
        """The position at this worker's next batch. All lower steps are with other workers, or done."""
        dealt = self._leading
        rate = dealt and self._rate(dealt)
        if not dealt or not rate or dealt.lane not in self._open or not self.lanes.is_training_thread:
            return self._position.step
        index = dealt.deal.upcoming()
        if index is None and not dealt.deal.is_over:
            return self._position.step
        return max(self._position.step, self._end_of(dealt, rate) if index is None else self._step_of(dealt, index, rate))

    def close(self, dealt: Pass) -> None:
        """The script has left a pass."""
        if self._open.get(dealt.lane) is not dealt:
            return
        with self._lock:
            if dealt is self._leading:
                self._close_leading(dealt)
            del self._open[dealt.lane]
        self.lanes.close(dealt.lane)

    def _close_leading(self, dealt: Pass) -> None:
        rate = self._rate(dealt)
        if not dealt.deal.is_over:
            self._began = self._position.step
        elif rate and (dealt.rate or not dealt.is_prefetched):
            self._began = self._end_of(dealt, rate)
        else:
            passes, counted = self._unsure.get((dealt.kind, dealt.deal.end or 0), (0, 0))
            self._unsure[dealt.kind, dealt.deal.end or 0] = passes + 1, counted
            self._count_unsure(dealt)
        if dealt.rate is None or dealt.lane == STEPS:  # A trainer still has to pass its evaluations.
            self._position.step = max(self._position.step, self._began)
        if not self._awaits_steps(dealt):
            self._leading = None
            if rate and self.lanes.is_training_thread:
                self._schedules.move_to(self._began, self._own_steps)

    def saved(self) -> dict[str, Any]:
        counts = {"began": self._began, "own_steps": self._own_steps, "unsure": self._unsure, **self._rates.saved()}
        return {**counts, "lanes": self.lanes.saved(), "schedules": self._schedules.saved()}

    def restore(self, saved: dict[str, Any]) -> None:
        """An open `run.steps` goes on. Passes over loaders are opened anew."""
        self._began, self._own_steps, self._unsure = saved["began"], saved["own_steps"], dict(saved["unsure"])
        self._rates.restore(saved)
        self._open = {lane: each for lane, each in self._open.items() if lane == STEPS}
        self._leading, self.before, self._has_dealt = self._open.get(STEPS), self._position.step, True
        self.lanes.restore(saved["lanes"])
        self._schedules.restore(saved["schedules"])

    def resume_steps(self) -> None:
        """The schedules have been restored inside `run.steps`."""
        self._schedules.begin_pass(self._position.step, self._own_steps)
