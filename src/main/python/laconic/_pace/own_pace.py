"""Deals the passes of a script with `pace="own"`, and tells the `Timeline` of each batch that moves the position."""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterator
from dataclasses import asdict, dataclass, field
from functools import partial
from itertools import count
from typing import Any

from laconic._data.deal import END, Deal
from laconic._data.shard import Address, Shard
from laconic._pace.counters import Clock
from laconic._pace.lanes import FIRST_LOADER, PASS, STEPS, Lanes
from laconic._pace.timeline import Timeline
from laconic._script.position import Position
from laconic.errors import UsageError

Load = Callable[[Iterator[Any]], Any]
"""Gives an iterator's next batch, or `END`."""


@dataclass
class Pass:
    """A dealt pass over a loader, or over the steps of `run.steps`."""

    lane: int
    deal: Deal
    offset: int = 0  # the index of its first batch
    accumulation: int = 0  # a trainer's
    batches: int = 0  # this worker's

    def length(self, end: int) -> int:
        """Its batches up to an index.

        A trainer takes a step with its last few batches, so they count as a whole accumulation.
        """
        return max(0, end - self.offset + -end % (self.accumulation or 1))


@dataclass
class Phases:
    """The script's loops over `run.steps`, which are numbered from 1. The fields are saved."""

    last: int = 0  # the last one that has begun
    floor: int = 0  # its lowest number
    broken: list[int] = field(default_factory=list)  # those that the script has left early


class OwnPace:
    """`run.steps` moves the position, and else the outermost `run.shard`."""

    def __init__(self, lanes: Lanes, timeline: Timeline, position: Position) -> None:
        self.lanes, self.timeline, self._position = lanes, timeline, position
        self.phases = Phases()
        self.mark = 0  # the multiple for which `run.every` has been true with the batch in hand; else 0
        self._open: dict[int, Pass] = {}
        self._leading: Pass | None = None

    @property
    def has_open_pass(self) -> bool:
        return bool(self._open)

    def is_leading(self, lane: int) -> bool:
        return self._leading is not None and self._leading.lane == lane

    def is_past(self, phase: int, stop: int) -> bool:
        """Whether a loop over `run.steps` is over, as after a restart in a later one."""
        if phase in self.phases.broken and phase < self.phases.last:
            return True
        return stop <= self._first_step()

    def _first_step(self) -> int:
        """Of the open loop over `run.steps`, or else of the next one."""
        clock = self.timeline.clock
        if not clock or self.timeline.first is None:
            return self._position.step
        return self.timeline.step_at(0 if clock.is_open else clock.end or 0)

    def _is_in_steps(self) -> bool:
        return bool(self.timeline.clock and self.timeline.clock.is_open and self.timeline.first is not None)

    def steps(self, phase: int, stop: int, loop: str) -> Generator[int]:
        """This worker's numbers among the steps up to `stop`. A lost worker's numbers come out of order."""
        while not self.is_past(phase, stop):
            dealt = self._open_steps(phase, stop, loop)
            try:
                while self._leading is dealt and (step := self.load(dealt)) is not END:
                    self.receive(dealt)
                    yield step
                if self._leading is dealt:  # Else this worker has taken another one's state.
                    return
            finally:
                if self._leading is dealt and not dealt.deal.is_over:
                    self.phases.broken.append(phase)
                self.close(dealt)

    def _open_steps(self, phase: int, stop: int, loop: str) -> Pass:
        """The workers leave a loop by `break` at different numbers.

        The next loop takes up those that none has trained.
        """
        first = self._first_step()
        if not self._is_in_steps() and (self.phases.last not in self.phases.broken or self.timeline.first is None):
            self.phases.floor = first
        self.phases.last, self.phases.broken = phase, [each for each in self.phases.broken if each < phase]
        deal = Deal(lambda *_: self.lanes.draw(STEPS, self.phases.floor, min(stop, PASS - 1), 1), stop)
        deal.read_numbers()
        return self._begin(Pass(STEPS, deal, first), loop, first)

    def open(self, shard: Shard, address: Address, load: Load, loop: str) -> Pass:
        """Begins a script's pass over a loader. loop: as `Clock.loop`."""
        lane = next(each for each in count(FIRST_LOADER) if each not in self._open)
        dealt = self._begin(Pass(lane, self._deal(lane, shard.count())), f"{loop} {shard.count()}", None)
        return _reading(dealt, shard, address, load)

    def open_epoch(
        self, shard: Shard, address: Address, load: Load, epoch: int, steps: range, accumulation: int
    ) -> Pass:
        """As `open` for a trainer, which knows its place. steps: from the epoch's first one to the end of the
        training."""
        self.lanes.enter(FIRST_LOADER, epoch)
        deal = self._deal(FIRST_LOADER, shard.count(), accumulation, len(steps) * accumulation)
        return _reading(
            self._begin(Pass(FIRST_LOADER, deal, 0, accumulation), "trainer", steps.start), shard, address, load
        )

    def _deal(self, lane: int, length: int | None, together: int = 1, stop: int | None = None) -> Deal:
        return Deal(
            lambda *wanted: self.lanes.draw(lane, *wanted),
            length,
            together,
            stop,
            lambda: self.lanes.found.get(lane, 0),
        )

    def _begin(self, dealt: Pass, loop: str, first: int | None) -> Pass:
        self._open[dealt.lane] = dealt
        dealt.deal.lingers = lambda: self.lanes.linger(dealt.lane, dealt is self._leading and self.timeline.has_stepped)
        if dealt.lane == min(self._open) <= FIRST_LOADER and (
            dealt.lane == STEPS or dealt.accumulation or not self._is_in_steps()
        ):
            if self._leading:  # The script has begun to read a loader before its loop over `run.steps`.
                self._tell("end", 0, False)
            self._leading, end = dealt, dealt.deal.end and dealt.length(dealt.deal.end)
            self._tell(
                "begin",
                asdict(Clock(loop, end, dealt.accumulation, not self.lanes.is_training_thread, dealt.lane != STEPS)),
                first,
            )
        return dealt

    def _tell(self, *event: Any) -> None:
        self.timeline.queue(*event)
        self.update()

    def update(self) -> None:
        if self.lanes.is_training_thread:
            self.timeline.update()

    def load(self, dealt: Pass) -> Any:
        """The script asks for its next batch. Returns that, or `END`."""
        if dealt is self._leading and self.lanes.is_training_thread:
            self.timeline.averages.complete()
        return dealt.deal.load()

    def receive(self, dealt: Pass) -> None:
        """The script gets the batch that the pass has loaded last."""
        index = dealt.deal.take_index()
        if index is None:
            return
        dealt.batches += 1
        self.lanes.receive(dealt.lane, index, dealt.deal.together)
        if dealt is self._leading:
            self.mark = 0 if self.lanes.is_training_thread else self.mark
            self._tell("batch", index - dealt.offset)

    def give_back_batch(self) -> None:
        """The script will not get the batch that its loader has just received, so that batch is not trained."""
        dealt = self._leading
        if dealt and dealt.lane != STEPS and not self.timeline.has_stepped:  # `close` gives back a step.
            self.lanes.give_back(dealt.lane, 1)

    def before_step(self) -> None:
        self.mark = 0
        self.timeline.before_step()

    def count_step(self) -> None:
        if not self.timeline.clock:
            raise UsageError(
                'pace="own" deals run.steps(n) or run.shard(loader), and the script has taken a step outside of both'
            )
        self.timeline.count_step()

    def upcoming(self) -> int:
        """The position at this worker's next batch. All lower steps are with other workers, or done."""
        self.update()
        dealt, clock = self._leading, self.timeline.clock
        if not dealt or not clock or clock.is_threaded:
            return self._position.step
        # A draw might wait for a site that waits for this one at a meeting.
        if self.lanes.shares and not dealt.deal.is_over:
            lane = self.lanes[dealt.lane]
            # A trainer that trains longer enters its last pass again.
            trained = lane.ended % PASS if dealt.accumulation and lane.ended // PASS == lane.current else 0
            following = self.lanes.shares.following(
                max(trained, -(-max(dealt.offset, lane.reached) // dealt.deal.together))
            )
            end = following * dealt.deal.together
            return max(self._position.step, self.timeline.step_at(dealt.length(min(end, dealt.deal.end or end))))
        index = dealt.deal.upcoming()
        if index is None and not self._is_whole(dealt):
            return self._position.step
        return max(
            self._position.step, self.timeline.step_at(self._length(dealt) if index is None else index - dealt.offset)
        )

    def _is_whole(self, dealt: Pass) -> bool:
        """Whether the workers have drawn all of a pass.

        The dealer also ends a pass that another worker has left by `break`.
        """
        found, deal = self.lanes.found.get(dealt.lane, 0), dealt.deal
        return deal.is_over and not self.lanes.has_ended and not (deal.end and 0 < found * deal.together < deal.end)

    def _length(self, dealt: Pass) -> int:
        return dealt.length(self.lanes[dealt.lane].reached if dealt.deal.end is None else dealt.deal.end)

    def close(self, dealt: Pass) -> None:
        """The script has left a pass."""
        if self._open.get(dealt.lane) is not dealt:
            return
        self.lanes.stop_lingering(dealt.lane)
        is_whole = self._is_whole(dealt) and dealt.deal.upcoming() is None
        if dealt is self._leading:
            self._tell("end", self._length(dealt) if is_whole else self._length_at_break(dealt), is_whole)
            self._leading = None
        del self._open[dealt.lane]
        self.lanes.close(dealt.lane, -(-dealt.deal.end // dealt.deal.together) if is_whole and dealt.deal.end else None)

    def _length_at_break(self, dealt: Pass) -> int:
        """`run.steps` takes back a number with which the script has not stepped."""
        timeline, reached = self.timeline, self.lanes[dealt.lane].reached
        if self.mark:
            return max(dealt.length(reached), round((self.mark - timeline.step_at(0)) * timeline.batches_in_step))
        if dealt.lane == STEPS and dealt.batches and not timeline.has_stepped and not dealt.deal.is_over:
            self.lanes.give_back(STEPS, 1)
            self.lanes[STEPS].reached = reached = reached - 1
        return dealt.length(reached)

    def scale(self) -> list[float] | None:
        """Turns a dealer's numbers into steps: the leading lane, a number of its pass, that number's step, and the
        steps for each further number. None outside a pass."""
        if not (dealt := self._leading):
            return None
        if dealt.lane == STEPS:
            return [STEPS, 0, 0, 1]
        number = self.lanes[dealt.lane].reached // dealt.deal.together
        step = self.timeline.step_at(number * dealt.deal.together)
        return [dealt.lane, number, step, 1 / self.timeline.batches_in_step]

    def saved(self) -> dict[str, Any]:
        return {"lanes": self.lanes.saved(), "timeline": self.timeline.saved(), "phases": asdict(self.phases)}

    def restore(self, saved: dict[str, Any]) -> None:
        """The script opens its passes anew."""
        self._open, self._leading, self.phases = {}, None, Phases(**saved["phases"])
        self.lanes.restore(saved["lanes"])
        self.timeline.restore(saved["timeline"])


def _reading(dealt: Pass, shard: Shard, address: Address, load: Load) -> Pass:
    shard.pick = dealt.deal.pick
    dealt.deal.read_from(partial(load, shard.batches(address)), lambda: partial(load, shard.further_batches(address)))
    return dealt
