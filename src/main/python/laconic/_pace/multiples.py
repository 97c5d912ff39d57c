"""Implements `run.every`: tells a script of each multiple that the run's position has reached, although the position
may jump."""

from __future__ import annotations

from collections.abc import Hashable

from laconic.errors import UsageError


class Multiples:
    def __init__(self) -> None:
        self.told: dict[int, int] = {}  # by interval, the highest multiple for which a call was true; it is saved
        self.last: tuple[int, int] | None = None  # the interval and the multiple of the last true call
        self._inherited: dict[int, int] = {}  # `told` of an earlier process or of another worker
        self._calls: dict[tuple[int, Hashable], int] = {}  # by interval and line, its last multiple
        self._told_earlier: dict[int, int] = {}  # in other loops, which a `break` may have left just before a multiple
        self._in_pass: set[tuple[int, Hashable]] = set()  # the calls inside the open pass

    def is_due(self, interval: int, line: Hashable, before: int, now: int, is_in_pass: bool = False) -> bool:
        """line: the place of the call in the script. before, now: the position before this iteration, and after it."""
        if type(interval) is not int or interval < 1:
            raise UsageError(f"run.every got {interval!r}: it takes a whole number of steps, from 1")
        passed = max(before - before % interval, self._told_earlier.get(interval, 0))
        told = self._calls.setdefault(
            (interval, line), min(passed, self.told[interval]) if interval in self._inherited else passed
        )
        self.told.setdefault(interval, told)  # A state may be saved between the first multiple's step and its call.
        if is_in_pass:
            self._in_pass.add((interval, line))
        if (multiple := max(told, self._inherited.get(interval, 0)) + interval) <= now:
            self._calls[interval, line], self.last = multiple, (interval, multiple)
            self.told[interval] = max(self.told.get(interval, 0), multiple)
        return multiple <= now

    def begin_pass(self) -> None:
        self._in_pass, self._told_earlier = set(), dict(self.told)

    def behind(self, position: int, multiples: int) -> int | None:
        """The interval of a call in the pass that lacks so many multiples up to a position.

        An `if` hears of one in each iteration.
        """
        told = [
            (key[0], max(self._calls[key], self._inherited.get(key[0], 0)))
            for key in self._in_pass
            if key in self._calls
        ]
        return min(
            (interval for interval, last in told if interval > 1 and last + multiples * interval <= position),
            default=None,
        )

    def restore(self, told: dict[int, int]) -> None:
        self.told, self._inherited, self._calls, self.last = dict(told), dict(told), {}, None

    def leap(self, before: int, now: int) -> None:
        """The position has left out the steps between these two. The script hears of none of their multiples."""
        self.restore(
            {interval: told + (now // interval - before // interval) * interval for interval, told in self.told.items()}
        )

    def skip_to(self, multiple: int) -> None:
        """The last true call has met workers that were at this multiple.

        A worker that stayed behind would wait at every step.
        """
        if self.last and multiple > self.last[1]:
            self._inherited[self.last[0]] = self.told[self.last[0]] = multiple - multiple % self.last[0]
