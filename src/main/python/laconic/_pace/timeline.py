"""Moves the position, the schedules and the EMAs of a script with `pace="own"` to the batch in hand.

A prefetching thread only queues its events. The training's thread applies them.
"""

from __future__ import annotations

import copy
from collections import deque
from collections.abc import Callable
from dataclasses import asdict
from typing import Any

from laconic._pace.averages import Averages
from laconic._pace.counters import Clock, Counter, Rhythm
from laconic._pace.schedules import Counts, Schedules
from laconic._script.position import Position

HELD_MAX = 16
"""The most steps that a script is expected to take after the end of a pass."""


class Timeline:
    """The position is the step that the batch in hand would be on one machine. It jumps, and never goes back."""

    def __init__(
        self, position: Position, schedules: Schedules, averages: Averages, warn: Callable[[str], None]
    ) -> None:
        self._position, self.schedules, self.averages, self._warn = position, schedules, averages, warn
        self.clock: Clock | None = None  # of the open pass, or else of the last one
        self._earlier: int | None = None  # the index of the present batch, if it has come out of order
        self.first: int | None = None  # the position at the beginning of that pass, if each of its numbers is a step
        self.before = 0  # the position before the batch in hand
        self.has_stepped = False  # whether the optimizer has taken a step with that batch
        self.leapt = 0  # the steps that the position has left out, because the epochs have become longer
        self._steps = Counter()
        self._late_steps = 0  # since the pass has ended
        self._is_in_event = False  # whether `run.every` has been true for that batch
        self._events: deque[tuple[Any, ...]] = deque()

    def queue(self, *event: Any) -> None:
        """Takes `("begin", clock, first)`, `("batch", index)` or `("end", length, is_whole)`.

        Any thread may call this.
        """
        self._events.append((*event, self.schedules.counts()) if event[0] == "begin" else event)

    def update(self) -> None:
        """Notes the script's calls, and applies the queued events."""
        self._observe()
        handlers: dict[str, Callable[..., None]] = {"begin": self._begin, "batch": self._receive, "end": self._end}
        while self._events:
            name, *arguments = self._events.popleft()
            handlers[name](*arguments)
        self._observe()

    def _observe(self) -> None:
        """Calls that have followed a queued beginning belong to that pass."""
        clock, counts = (
            self.clock,
            next((each[-1] for each in list(self._events) if each[0] == "begin" and each[1]["is_threaded"]), None),
        )
        is_in_step = bool(clock and (clock.is_open or clock.is_threaded and clock.cycles)) and not self._is_in_event
        self.schedules.observe(clock, self.is_in_iteration, is_in_step, counts)

    def _begin(self, fields: dict[str, Any], first: int | None, counts: Counts) -> None:
        clock, last = Clock(**fields), self.clock
        # After a restart the script resumes its pass, perhaps in another line. A trainer that trains longer resumes an
        # ended pass.
        if last and (first == self.first if clock.accumulation else last.is_open):
            for counter in self._steps, *self.schedules.counters:
                counter.rhythms = {
                    clock.loop if loop == last.loop else loop: each for loop, each in counter.rhythms.items()
                }
            last.loop, last.end, last.accumulation, last.is_open, self.first = (
                clock.loop,
                clock.end,
                clock.accumulation,
                True,
                first,
            )
        else:
            if last:
                self._leave(last)
            self.clock, self.first, self.has_stepped = clock, first, False
        self.schedules.find(self.clock or clock, counts)
        if not last:
            self.schedules.agree()
        self.schedules.remember()

    def _leave(self, last: Clock) -> None:
        if not last.is_threaded and not self.schedules.has_new:
            self.schedules.move(last, before_step=False)
        for counter in self._steps, *self.schedules.counters:
            counter.end_pass(last)
        if self.first is not None:
            self._steps.set(last, 0, self.step_at(last.end or 0))
        if (
            self.schedules
            and self.first is not None
            and last.end
            and not last.accumulation
            and not self._steps.rhythm(last).follows
        ):
            self._warn(
                f"A worker has taken no step in run.steps({self.first + last.end}), "
                "so its learning rate may lack the schedule of that loop. Write one loop, "
                "with SequentialLR(optimizer, [first, second], milestones=[…])."
            )

    def _receive(self, index: int) -> None:
        clock = self.clock
        assert clock
        if not clock.is_threaded:
            self._end_cycle(clock)
        self.averages.count(skipped=max(0, index - clock.index - bool(clock.batches)))
        self._earlier = index if index < clock.index else None
        clock.index, clock.batches, self.before = max(clock.index, index), clock.batches + 1, self._position.step
        self._reach(self._steps.now(clock) if self.first is None else self.step_at(clock.index))
        if not clock.is_threaded:
            # During an accumulation a schedule may be one call ahead. The next step's batch makes up for that.
            gap = self._steps.rhythm(clock).gap
            self.schedules.move(
                clock, True, may_undo=bool(clock.accumulation) or (clock.batches - clock.cycle_began) % gap == 0
            )
            self.averages.watch()

    def _end(self, length: int, is_whole: bool) -> None:
        clock = self.clock
        assert clock
        if not clock.is_threaded and is_whole:
            self._end_cycle(clock)
        self.averages.count(skipped=max(0, length - clock.index - bool(clock.batches)), own=0)
        clock.end, clock.is_open = length, False
        if not clock.accumulation:  # A trainer still has to pass its evaluations.
            self._reach(self.step_at(length))
        if not clock.is_threaded:
            self.has_stepped = False
            self.schedules.move(
                clock, before_step=is_whole and not clock.accumulation and self.schedules.owe_calls(clock)
            )

    def _end_cycle(self, clock: Clock) -> None:
        if self.has_stepped:
            if clock.is_open and not clock.accumulation and clock.batches > clock.cycle_began:
                self.schedules.end_cycle(clock)
            clock.cycles, clock.cycle_began, clock.cycle_index = clock.cycles + 1, clock.batches, clock.index
        self.has_stepped = self._is_in_event = False

    def _reach(self, step: int) -> None:
        self._position.step = max(self._position.step, step)

    @property
    def counters(self) -> list[Counter]:
        """Of the position, and of the schedules in the saved state."""
        return [self._steps, *self.schedules.restored.values()]

    def leap(self, step: int, left_out: int) -> None:
        """Moves the position into longer epochs. left_out: how many of the new steps before it nobody takes."""
        self.leapt += left_out
        self._reach(step)
        self.before = self._position.step

    def step_of_batch(self) -> int:
        """The position never goes back, but a lost worker's batch may belong to an earlier step."""
        return self._position.step if self._earlier is None else self.step_at(self._earlier)

    def step_at(self, index: int) -> int:
        """The position before a batch of the pass."""
        assert self.clock
        return (
            self._steps.at(self.clock, index)
            if self.first is None
            else self.first + index // (self.clock.accumulation or 1)
        )

    @property
    def batches_in_step(self) -> float:
        """How many of the pass's numbers move the position by one."""
        rhythm = self._steps.rhythm(self.clock) if self.clock and self.first is None else Rhythm()
        return rhythm.gap / rhythm.burst

    @property
    def optimizer_steps(self) -> int:
        """On one GPU so far.

        That is less than the position if `run.steps` counts batches that the script accumulates.
        """
        return self._steps.now(self.clock) if self.clock else 0

    @property
    def is_in_iteration(self) -> bool:
        return bool(self.clock and (self.clock.is_open or self.has_stepped))

    def begin_event(self) -> None:
        """What the script does from here to its next batch may belong to a `run.every`."""
        self.update()
        self.averages.complete()
        self._is_in_event = True

    def before_step(self) -> None:
        if self.clock and self.clock.is_threaded:
            self._observe()
            self._end_cycle(self.clock)
            self.averages.complete()
            self.averages.watch()
        self.update()
        if self.clock and self.schedules.has_new:
            self.schedules.find(self.clock)
        if self.clock and self._has_batch(self.clock):
            self.schedules.move(self.clock, before_step=True)

    def _has_batch(self, clock: Clock) -> bool:
        """A wrapper may still hold batches of an ended pass, or the script may finish an accumulation."""
        return clock.is_open or clock.is_threaded or self._late_steps < HELD_MAX

    def count_step(self) -> None:
        """Moves the position past the step in hand, unless that step is a repeated one."""
        clock = self.clock
        assert clock
        self.has_stepped, self._late_steps = self._has_batch(clock), 0 if clock.is_open else self._late_steps + 1
        if not self.has_stepped:
            self._warn(
                'The script takes steps outside run.steps and run.shard. With pace="own" every worker takes all of '
                "them, and they do not move the global step. Write `for step in run.steps(…)`."
            )
            return
        self._steps.note(1, clock, is_in_step=True)
        self.schedules.tell(clock)
        self._reach(self._steps.now(clock) if self.first is None else self.step_at(clock.index) + clock.is_open)
        if any(
            each.rhythm(clock).is_irregular
            for each in [*self.schedules.counters, *[self._steps] * (self.first is None)]
        ):
            self._warn(
                'The script steps after unequal numbers of batches, so with pace="own" its schedule and run.step are '
                "only estimates. To accumulate, write `for i, batch in enumerate(…)` and `if (i + 1) % 4 == 0:`."
            )

    def finish(self) -> None:
        """The script takes no more steps."""
        self.update()
        if self.clock and not self.clock.is_open:
            self.schedules.move(self.clock, before_step=False)

    def saved(self) -> dict[str, Any]:
        self.update()
        clock = self.clock and asdict(self.clock)
        return {
            "clock": clock,
            "first": self.first,
            "leapt": self.leapt,
            "steps": asdict(self._steps),
            "schedules": self.schedules.saved(),
        }

    def restore(self, saved: dict[str, Any]) -> None:
        saved = copy.deepcopy(saved)
        self.clock, self.first, self._steps = (
            saved["clock"] and Clock(**saved["clock"]),
            saved["first"],
            Counter.restored(saved["steps"]),
        )
        self.before, self.has_stepped, self.leapt = self._position.step, False, saved.get("leapt", 0)
        if self.clock:  # The script's accumulation begins anew.
            self.clock.batches = self.clock.cycle_began = 0
        self._events.clear()
        self.schedules.restore({name: Counter.restored(each) for name, each in saved["schedules"].items()})

    def on_loaded(self) -> None:
        self.schedules.on_loaded(self.clock)
