"""Keeps each learning-rate schedule of a script with `pace="own"` at the count that it would have on one GPU."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from dataclasses import asdict, dataclass
from typing import Any
from weakref import WeakKeyDictionary

from laconic._pace.counters import Clock, Counter
from laconic._pace.site_schedules import SiteSchedules
from laconic._script import schedulers
from laconic._script.saved_objects import SavedObjects

SNAPSHOTS = 64

Counts = dict[int, tuple[int, int]]
"""The result of `_counts` by the id of a scheduler."""


@dataclass
class _Followed:
    counter: Counter
    seen: tuple[int, int]  # the last result of `_counts`
    is_loaded: bool = False  # whether a stretched schedule may still have another site's count
    is_called_in_step: bool = False  # false if the last call may belong to a `run.every`
    lone_calls: int = 0  # the calls in a step, of which the steps before and after had none


class Schedules:
    """A schedule follows the position while the script steps it in every step.

    Other schedules stay as the script steps them.
    """

    def __init__(self, objects: SavedObjects, warn: Callable[[str], None], sites: SiteSchedules | None = None) -> None:
        self._objects, self._warn, self._sites = objects, warn, sites
        self._followed: WeakKeyDictionary[Any, _Followed] = WeakKeyDictionary()
        self.restored: dict[str, Counter] = {}  # by name, until the script has made their schedulers
        self._snapshots: deque[schedulers.Snapshot] = deque(maxlen=SNAPSHOTS)
        self.has_new = False  # whether the script has made a scheduler since the last search
        schedulers.on_creation(self._on_creation)

    def _on_creation(self, scheduler: Any) -> None:
        self.has_new = True
        self._objects.note_creation(scheduler)
        if self._sites:
            self._sites.on_creation()

    def __bool__(self) -> bool:
        return bool(self._followed)

    @property
    def counters(self) -> list[Counter]:
        return [each.counter for each in self._followed.values()]

    def counter_of(self, scheduler: Any) -> Counter | None:
        followed = self._followed.get(scheduler)
        return followed.counter if followed else None

    def _named(self) -> dict[str, Any]:
        unwrapped = {name: getattr(each, "scheduler", each) for name, each in self._objects.all.items()}
        return {name: each for name, each in unwrapped.items() if schedulers.counts_steps(each)}

    def find(self, clock: Clock, counts: Counts | None = None) -> None:
        """Follows the schedulers that the script has made since. counts: at the beginning of a pass; None inside
        one."""
        self._snapshots.clear()
        if self.has_new:
            self.has_new = False
            self._objects.search_again(always=counts is not None)
        for new in [each for each in self._named().values() if each not in self._followed]:
            for scheduler, each in self._followed.items():
                # The script's next step shows whether it is replaced.
                if scheduler.optimizer is new.optimizer and not clock.batches:
                    each.counter.stop(clock, schedulers.count(scheduler))
            seen = (counts or {}).get(id(new), _counts(new))
            self._followed[new] = _Followed(Counter(seen[0]), seen)

    def agree(self) -> None:
        """The run's first pass begins."""
        named = self._named()
        for name in self._sites.to_stretch(named) if self._sites else ():
            self._followed[named[name]].counter.is_stretched = True

    def hand_over(self) -> bool:
        """Leaves the schedules to a trainer that steps them for all workers' steps.

        Returns false if one needs stretching instead.
        """
        is_handed = not any(each.is_stretched for each in self.counters)
        for counter in self.counters:
            counter.is_placed |= is_handed
        return is_handed

    def stretched(self) -> list[str]:
        return [name for name, each in self.restored.items() if each.is_stretched]

    def tell(self, clock: Clock) -> None:
        for scheduler, each in self._followed.items():
            if self._sites and each.counter.rhythm(clock).follows and not each.counter.is_placed:
                self._sites.tell(scheduler, each.counter.now(clock), each.counter.is_stretched)

    def _target(self, scheduler: Any, clock: Clock, before_step: bool) -> int:
        each = self._followed[scheduler]
        count = each.counter.now(clock, before_step)
        if not self._sites or not each.counter.is_stretched:
            return count
        own = self._sites.stretched(count) if each.counter.rhythm(clock).follows else None
        if own is None:
            return schedulers.count(scheduler)
        if each.is_loaded and own < schedulers.count(scheduler):
            self._snapshots.clear()
            schedulers.replay(scheduler, {"last_epoch": own})
        each.is_loaded = False
        return own

    def counts(self) -> Counts:
        """Any thread may call this."""
        return {id(each): _counts(each) for each in self._objects.schedulers if schedulers.counts_steps(each)}

    def observe(self, clock: Clock | None, is_in_pass: bool, is_in_step: bool, up_to: Counts | None = None) -> None:
        """Notes the script's calls since the last time. up_to: the `counts` of an earlier moment, whose later calls are
        to wait."""
        for scheduler, each in self._followed.items():
            before = each.seen
            each.seen = _counts(scheduler) if up_to is None else max(before, up_to.get(id(scheduler), before))
            moved, calls = each.seen[0] - before[0], each.seen[1] - before[1]
            if not clock or not is_in_pass and not each.counter.owes_call(clock):
                each.counter.base += moved
            elif moved < 0 or 0 < calls != moved:
                each.counter.is_placed = True
            elif moved:
                each.counter.note(moved, clock, is_in_step)
                each.is_called_in_step = is_in_step

    def end_cycle(self, clock: Clock) -> None:
        """The script has finished a batch with an optimizer step.

        A schedule without a call since the step before has stopped.
        """
        for scheduler, each in self._followed.items():
            counter = each.counter
            if counter.cycle != clock.cycles and not counter.is_placed:
                if counter.calls and each.is_called_in_step and not counter.rhythm(clock).follows:
                    self._note_lone_call(scheduler, clock)
                counter.stop(clock, self._last_count(scheduler, counter, clock))

    def _note_lone_call(self, scheduler: Any, clock: Clock) -> None:
        """As under `if (i + 1) % 100 == 0`. A site counts the batches that it would count alone."""
        followed = self._followed[scheduler]
        followed.lone_calls += 1
        if followed.lone_calls == 2 and not self._sites and not clock.is_threaded:
            self._warn(
                f'The script steps {type(scheduler).__name__} in only some steps. With pace="own" such a schedule '
                "counts only this worker's calls. Write `while run.every(k): schedule.step()`."
            )

    def _last_count(self, scheduler: Any, counter: Counter, clock: Clock) -> int:
        """The last call on one GPU lies between this worker's last two steps.

        Only the schedule's own end can say where.
        """
        rhythm, count, end = counter.rhythm(clock), counter.at(clock, clock.index), schedulers.end(scheduler)
        if not rhythm.follows:
            return count
        if end and counter.at(clock, clock.cycle_index) <= end <= count:
            for other in self.counters:
                if (
                    other is not counter
                    and other.calls
                    and (other.rhythm(clock).batches_with_call == 1 or other.origin > clock.cycle_index)
                ):
                    other.origin, other.rhythm(clock).follows = (
                        (clock.index // rhythm.gap - count + end) * rhythm.gap,
                        True,
                    )
            return end
        if counter.calls:
            self._warn(
                f"The script stops stepping {type(scheduler).__name__} inside its loop. "
                'With pace="own" a worker cannot see at which step, so the learning rate may be some steps off. '
                "Write SequentialLR(optimizer, [first, second], milestones=[…])."
            )
        return count if counter.calls > 1 else counter.at(clock, 0) + counter.calls

    def owe_calls(self, clock: Clock) -> bool:
        return any(each.owes_call(clock) for each in self.counters)

    def move(self, clock: Clock, before_step: bool, may_undo: bool = True) -> None:
        """A repeated step must not move a schedule.

        So a snapshot undoes the script's call, unless `may_undo` is false.
        """
        moved = {scheduler: each for scheduler, each in self._followed.items() if not each.counter.is_placed}
        targets = {scheduler: self._target(scheduler, clock, before_step) for scheduler in moved}
        for scheduler in targets if before_step else ():
            if getattr(scheduler, "total_steps", None) and moved[scheduler].counter.rhythm(clock).follows:
                targets[scheduler] = min(targets[scheduler], scheduler.total_steps - 1)
        if may_undo and any(schedulers.count(each) > target for each, target in targets.items()):
            self._undo(targets)
        for scheduler in sorted(moved, key=lambda each: moved[each].counter.rhythm(clock).follows):
            schedulers.advance(scheduler, targets[scheduler])
            moved[scheduler].seen = _counts(scheduler)
        self.remember()

    def _undo(self, targets: dict[Any, int]) -> None:
        """Returns to the newest snapshot that is not beyond these counts, or else to the oldest one."""
        while len(self._snapshots) > 1 and any(
            count > target for count, target in zip(self._snapshots[-1].counts, targets.values())
        ):
            self._snapshots.pop()
        if self._snapshots and self._snapshots[-1].counts != list(map(schedulers.count, targets)):
            self._snapshots[-1].restore()

    def remember(self) -> None:
        moved = [scheduler for scheduler, each in self._followed.items() if not each.counter.is_placed]
        if self._snapshots and len(self._snapshots[-1].counts) != len(moved):
            self._snapshots.clear()
        if moved and (not self._snapshots or self._snapshots[-1].counts != list(map(schedulers.count, moved))):
            self._snapshots.append(schedulers.Snapshot(moved))

    def saved(self) -> dict[str, dict[str, Any]]:
        return {
            name: asdict(self._followed[each].counter) for name, each in self._named().items() if each in self._followed
        }

    def restore(self, counters: dict[str, Counter]) -> None:
        self.restored = counters

    def on_loaded(self, clock: Clock | None) -> None:
        """The schedulers have loaded their saved states."""
        self._snapshots.clear()
        self._followed.clear()
        for name, scheduler in self._named().items():
            counter = self.restored.get(name) or Counter(schedulers.count(scheduler))
            if clock and not counter.rhythm(clock).follows:
                counter.set(clock, 0, schedulers.count(scheduler))
            self._followed[scheduler] = _Followed(counter, _counts(scheduler), is_loaded=True)


def _counts(scheduler: Any) -> tuple[int, int]:
    """A scheduler's count, and the calls of its `step`. Some classes do not count the latter."""
    return schedulers.count(scheduler), getattr(scheduler, "_step_count", 0)
