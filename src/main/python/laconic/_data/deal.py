"""Picks this worker's batches from a pass, by the numbers that it draws: `pace="own"`."""

from __future__ import annotations

import copy
import math
from collections import deque
from collections.abc import Callable, Iterator
from itertools import batched, islice
from typing import Any

import torch

from laconic._data.comparison import fields_of
from laconic._data.pooled import ELSEWHERE

KEPT_MAX, KEPT_BYTES = 1 << 14, 1 << 27
"""Limit the batches that are kept after their turn.

A lost worker's numbers come back, and a stream cannot be rewound.
"""

Draw = Callable[[int, "int | None", int], "int | None"]
"""Takes the lowest number that can be picked, the count of numbers if known, and the batches of a number.

None ends the pass.
"""

END = object()


class Deal:
    """One pass.

    An index counts all workers' batches from 0. A number stands for some batches in a row, which go to one worker.
    """

    def __init__(
        self, draw: Draw, length: int | None, together: int = 1, stop: int | None = None, found: Callable[[], int] = int
    ) -> None:
        """
        length: of the pass, if known. together: the batches of a step. stop: the index at which the training ends.
        found: gives the count of numbers in a pass that is over, as the workers have found it; 0 if they have not.
        """
        self._draw, self.length, self.together, self._stop, self._found = draw, length, together, stop, found
        self.is_over = False  # whether the workers have drawn all numbers
        self.short_end: int | None = None  # the last index of a number that has fewer batches than the others
        self.lingers: Callable[[], bool] = bool
        """Is called after the script's last batch. Returns whether the pass has numbers again."""
        self._is_picking = False
        self._items: Iterator[Any] | None = None  # all workers'
        self._kept, self._read = _Kept(), 0
        self._load_further: Callable[[], Callable[[], Any]] = lambda: self._load
        self._picked: deque[int] = deque()  # the indexes that the loader has taken, and the script has not received
        self._load: Callable[[], Any] = lambda: END
        self._loaded: list[Any] = []

    @property
    def end(self) -> int | None:
        """The index after the last one that is trained, if known."""
        return min((each for each in (self.length, self._stop) if each is not None), default=None)

    @property
    def has_batch(self) -> bool:
        """Whether this worker has drawn a batch to train, which its script has not received."""
        return bool(self._picked) and (self.end is None or self._picked[0] < self.end)

    def pick(self, items: Iterator[Any], together: int) -> Iterator[Any]:
        """This worker's items.

        They are batches, or the row numbers of batches. together: how many in a row belong together.
        """
        if self._is_picking:  # An evaluation reads the training's loader while this pass waits for a number.
            yield from items
            return
        self._is_picking, self.together = True, math.lcm(self.together, together)
        self._items = items = items if self._items is None else self._items  # A second call goes on with the first's.
        kept, self.is_over = self._kept, False
        while (number := self._draw(kept.first, self.end and -(-self.end // self.together), self.together)) is not None:
            while self._read <= number * self.together and self._read != self.length:
                group = list(islice(items, self.together))
                self._read += len(group)
                self.length = self._read if len(group) < self.together else self.length
                kept.add(group)
            own = [each for each in kept.get(number) if each is not ELSEWHERE]
            if 0 < len(own) < self.together:
                self.short_end = number * self.together + len(own) - 1
            for index, item in enumerate(own, number * self.together):
                self._picked.append(index)
                yield item
        self.is_over = True
        if self.length is None:
            self._find_length(items)
        elif self.end == self.length:  # A sampler may count its passes at its end.
            self._read_on(items, self.length + 1)

    def _read_on(self, items: Iterator[Any], end: int) -> None:
        for group in batched(islice(items, max(0, end - self._read)), self.together):
            self._read += len(group)
            self._kept.add(list(group))

    def _find_length(self, items: Iterator[Any]) -> None:
        """Another worker may have come to the stream's end.

        This one reads on to it, because the next pass's steps count from there.
        """
        if most := self._found() * self.together:
            self._read_on(items, most + 1)
            self.length = self._read if self._read <= most else None

    def read_from(self, load: Callable[[], Any], further: Callable[[], Callable[[], Any]]) -> None:
        """load: gives the loader's next batch, or `END`. The loader takes its items from `pick`.

        further: starts that loader again, for numbers that come back after its end.
        """
        self._load, self._load_further = load, further

    def read_numbers(self) -> None:
        """For a pass without a loader: its batches are the numbers themselves."""

        def load() -> Any:
            number = None if self.is_over else self._draw(0, self.end, 1)
            self.is_over = number is None
            self._picked.extend([] if number is None else [number])
            return END if number is None else number

        def further() -> Callable[[], Any]:
            self.is_over = False
            return load

        self.read_from(load, further)

    def _next(self) -> Any:
        while (batch := self._load()) is END and self.is_over and self.lingers():
            self._is_picking = False
            self._load = self._load_further()
        return batch

    def upcoming(self) -> int | None:
        """The index of the script's next batch; None if it gets no more. It may load that batch."""
        if not self._picked and not self._loaded:
            self._loaded.append(self._next())
        return self._picked[0] if self._picked else None

    def load(self) -> Any:
        """The script's next batch, or `END`."""
        return self._loaded.pop() if self._loaded else self._next()

    def take_index(self) -> int | None:
        """The index of the batch that `load` has given last. None if a wrapper gives more batches than its loader."""
        return self._picked.popleft() if self._picked else None


class _Kept:
    """The items of the latest numbers."""

    def __init__(self) -> None:
        self.first = 0  # the lowest number that is kept
        self._groups: deque[tuple[list[Any], int]] = deque()
        self._bytes = 0

    def add(self, group: list[Any]) -> None:
        fields = list(fields_of([each for each in group if each is not ELSEWHERE]))
        size = sum(map(_bytes_of, fields))
        if any(torch.is_tensor(each) and each.is_shared() for each in fields):  # type: ignore[no-untyped-call]  # Each holds a file open.
            group = copy.deepcopy(group, {id(ELSEWHERE): ELSEWHERE})
        self._groups.append((group, size))
        self._bytes += size
        while len(self._groups) > 1 and (len(self._groups) > KEPT_MAX or self._bytes > KEPT_BYTES):
            self._bytes -= self._groups.popleft()[1]
            self.first += 1

    def get(self, number: int) -> list[Any]:
        """Empty for a number beyond the end."""
        return self._groups[number - self.first][0] if number - self.first < len(self._groups) else []


def _bytes_of(field: Any) -> int:
    if isinstance(field, torch.Tensor):
        return field.numel() * field.element_size()
    return (
        len(field)
        if isinstance(field, str)
        else 8 * len(field)
        if isinstance(field, list)
        else getattr(field, "nbytes", 8)
    )
