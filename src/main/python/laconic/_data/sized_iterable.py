"""Wraps a script's loader or range, so that iteration and `len` give this worker's share."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Any


class SizedIterable[T](Iterable[T]):
    """Can be iterated several times, has a length, and forwards other attributes, such as `dataset`, to the
    original."""

    def __init__(self, original: Any, items: Callable[[], Iterator[T]], count: Callable[[], int | None]) -> None:
        self._original, self._items, self._count = original, items, count

    def __iter__(self) -> Iterator[T]:
        return self._items()

    def __len__(self) -> int:
        if (count := self._count()) is None:
            raise TypeError(f"the {type(self._original).__name__} has no len(), so this worker's share has none")
        return count

    def __bool__(self) -> bool:
        return True

    def __getattr__(self, name: str) -> Any:
        return getattr(object.__getattribute__(self, "_original"), name)
