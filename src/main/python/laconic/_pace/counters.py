"""Says how often a script would have called a `step()` on one GPU, although this worker gets only some of the batches.

Suppose the script calls `schedule.step()` after every fourth of its batches. On one GPU it would have made 25 calls
before batch 100. One `Counter` does this for the optimizer, which gives the position, and one for each schedule. All
fields are saved.
"""

from __future__ import annotations

import math
from dataclasses import dataclass, field
from typing import Any

SURE_GAPS = 8
"""After so many gaps, later passes no longer change what an ended pass counts for."""

LOOPS_MAX = 16

# in the states of earlier releases
RENAMED = {"opening": "first_gap", "carries": "gaps_span_passes", "bursts": "batches_with_call"}

IRREGULAR_GAPS, IRREGULAR_SHARE = 20, 0.3
"""Calls are irregular if so many gaps, and such a share of all gaps, are not the usual one."""


@dataclass
class Clock:
    """This worker's place in a pass."""

    loop: str  # equal for the passes of one loop of the script
    end: int | None = None  # the batches of all workers, if known
    accumulation: int = 0  # a trainer's; 0 if only the script's calls show it
    is_threaded: bool = False  # whether another thread fetches the batches, at any time before their steps
    has_loader: bool = False  # a wrapper around it may fetch ahead
    is_open: bool = True
    index: int = 0  # the highest batch that this worker has received, from 0
    batches: int = 0  # this worker's
    cycles: int = 0  # those of its finished batches that have had an optimizer step
    cycle_began: int = 0  # `batches` at the last of these
    cycle_index: int = 0  # `index` then


@dataclass
class Rhythm:
    """The calls in one loop of the script.

    A **gap** is the number of this worker's batches from one call to the next.
    """

    follows: bool = False  # whether the script makes the call in every step; else only its own calls count
    calls: int = 0
    batches: int = 0  # the sum of all gaps
    batches_with_call: int = 0
    gaps: dict[int, int] = field(default_factory=dict)  # how often each has come inside a pass
    # the shortest gap that has begun with a pass. A GradScaler, or a wrapper that fetches ahead, lengthens it
    first_gap: int = 0
    left_over: int = 0  # this worker's batches after the last call of its last pass
    gaps_span_passes: bool = False  # whether those count for the first gap of the next pass
    is_threaded: bool = False
    ended: dict[int, int] = field(default_factory=dict)  # by their length, the number of ended passes
    whole_burst = 0  # `burst` before the batch in hand, whose calls may not all have come; not saved

    @property
    def gap(self) -> int:
        """The shortest gap that is frequent, because a skipped step only lengthens a gap.

        Without such a gap, the mean.
        """
        # The thread has fetched a few batches ahead. After enough calls, rounding down removes these.
        if self.is_threaded:
            return max(1, self.batches // max(1, self.calls))
        seen = (
            {**self.gaps, self.first_gap: self.gaps.get(self.first_gap, 0) + 1}
            if self.first_gap
            else self.gaps or {1: 1}
        )
        total, shortest = sum(seen.values()), min(seen)
        frequent = [gap for gap, times in seen.items() if (3 if gap == shortest else 2) * times >= total]
        return min(frequent, default=round(sum(gap * times for gap, times in seen.items()) / total))

    @property
    def burst(self) -> int:
        """The calls after each gap."""
        return max(1, self.calls // max(1, self.batches) if self.is_threaded else self.whole_burst or self.mean_burst)

    @property
    def mean_burst(self) -> int:
        """Rounded, because a stop may cut a burst short."""
        return math.ceil(self.calls / max(1, self.batches_with_call) - 0.5)

    @property
    def is_irregular(self) -> bool:
        total = sum(self.gaps.values())
        return (
            self.follows
            and not self.is_threaded
            and total - self.gaps.get(self.gap, 0) >= max(IRREGULAR_GAPS, IRREGULAR_SHARE * total)
        )

    def count(self, batches: int = 0) -> int:
        """The calls of the ended passes, and of so many further batches."""
        if not self.follows:
            return self.calls
        gap = self.gap
        whole = sum(
            (length if self.gaps_span_passes else length - length % gap) * passes
            for length, passes in self.ended.items()
        )
        return (whole + batches) // gap * self.burst


@dataclass
class Counter:
    base: int = 0  # the calls that no rhythm accounts for
    rhythms: dict[str, Rhythm] = field(default_factory=dict)  # by `Clock.loop`
    origin: int = 0  # the index in the pass from which on the script makes the call
    calls: int = 0  # this worker's since then
    called_at: int = 0  # `Clock.batches` at the last call
    in_hand: int = 0  # the calls at that batch
    cycle: int | None = None  # `Clock.cycles` then
    is_stretched: bool = False  # for a schedule; see `site_schedules`
    is_placed: bool = False  # whether the script or a trainer sets the count itself, as by `schedule.step(epoch)`

    @staticmethod
    def restored(saved: dict[str, Any]) -> Counter:
        rhythms = {
            loop: Rhythm(**{RENAMED.get(key, key): each[key] for key in each})
            for loop, each in saved["rhythms"].items()
        }
        return Counter(
            saved["base"],
            rhythms,
            saved["origin"],
            saved["calls"],
            **{key: saved.get(key, False) for key in ("is_stretched", "is_placed")},
        )

    def rhythm(self, clock: Clock) -> Rhythm:
        if clock.loop not in self.rhythms:
            self.rhythms[clock.loop] = Rhythm(first_gap=clock.accumulation, is_threaded=clock.is_threaded)
        return self.rhythms[clock.loop]

    def at(self, clock: Clock, index: int) -> int:
        """The count before a batch of the pass."""
        return self.base + sum(
            each.count(max(0, index - self.origin) * (loop == clock.loop)) for loop, each in self.rhythms.items()
        )

    def now(self, clock: Clock, before_step: bool = False) -> int:
        """The count for the batch in hand. before_step: whether a call is still to come, so that the count must stay
        below the pass's end."""
        rhythm = self.rhythm(clock)
        if not rhythm.follows:
            return self.at(clock, 0)
        in_hand = self.in_hand if self.called_at == clock.batches and clock.is_open and not clock.is_threaded else 0
        if clock.end is None:
            return self.at(clock, clock.index) + in_hand
        end = self.at(clock, clock.end)
        if not clock.is_open and not before_step:
            return end
        last = end if rhythm.gaps_span_passes else max(self.at(clock, 0), end - rhythm.burst)
        return min(self.at(clock, clock.index), last) + in_hand

    def owes_call(self, clock: Clock) -> bool:
        """Whether the script has not made the calls of all its batches, as while a wrapper holds the last ones."""
        rhythm = self.rhythm(clock)
        return (
            rhythm.follows
            and clock.has_loader
            and not self.origin
            and self.calls < clock.batches // rhythm.gap * rhythm.burst
        )

    def note(self, calls: int, clock: Clock, is_in_step: bool) -> None:
        """The script has made these calls. is_in_step: false if they may belong to a periodic event."""
        rhythm = self.rhythm(clock)
        if not rhythm.follows and not self.calls and clock.cycles and not clock.accumulation:
            self.origin, self.called_at = clock.index, clock.cycle_began
        if self.called_at != clock.batches or not clock.is_open:
            rhythm.whole_burst, rhythm.batches_with_call, self.in_hand = (
                rhythm.mean_burst,
                rhythm.batches_with_call + 1,
                0,
            )
        if self.called_at < clock.batches and not clock.accumulation:
            self._note_gap(rhythm, clock.batches - self.called_at, clock)
        self.cycle = clock.cycles
        rhythm.follows |= is_in_step and (not self.origin or self.calls > 0)
        rhythm.calls, self.calls, self.in_hand, self.called_at = (
            rhythm.calls + calls,
            self.calls + calls,
            self.in_hand + calls,
            clock.batches,
        )

    def _note_gap(self, rhythm: Rhythm, gap: int, clock: Clock) -> None:
        rhythm.batches += gap
        if not clock.is_open:
            return
        if self.calls:
            rhythm.gaps[gap] = rhythm.gaps.get(gap, 0) + 1
        elif rhythm.left_over and rhythm.follows:
            rhythm.gaps_span_passes |= not clock.is_threaded and rhythm.left_over + gap == rhythm.gap
        else:
            rhythm.first_gap = min(gap, rhythm.first_gap or gap)

    def set(self, clock: Clock, index: int, count: int) -> None:
        """Says what the count is before a batch."""
        self.base += count - self.at(clock, index)

    def stop(self, clock: Clock, count: int) -> None:
        """The script has taken a step without the call. The count stays at this value."""
        self.rhythms.pop(clock.loop, None)
        self.origin = self.calls = 0
        self.set(clock, 0, count)

    def end_pass(self, clock: Clock) -> None:
        """Call it when the next pass begins."""
        rhythm, length = self.rhythm(clock), max(0, (clock.end or 0) - self.origin)
        count = self.at(clock, clock.end or 0)
        rhythm.ended[length] = rhythm.ended.get(length, 0) + 1
        rhythm.left_over = clock.batches - self.called_at + rhythm.left_over * (not self.calls)
        if clock.cycles and not rhythm.follows:
            del self.rhythms[clock.loop]
        elif sum(rhythm.gaps.values()) >= SURE_GAPS and not clock.is_threaded:
            rest = sum(each * passes for each, passes in rhythm.ended.items()) % rhythm.gap
            rhythm.first_gap, rhythm.gaps, rhythm.ended = rhythm.gap, {}, {rest: 1}
        if len(self.rhythms) > LOOPS_MAX:
            del self.rhythms[next(iter(self.rhythms))]
        self.origin = self.calls = self.called_at = self.in_hand = 0
        self.cycle = None
        self.set(clock, 0, count)
