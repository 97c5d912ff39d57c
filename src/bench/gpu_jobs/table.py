"""A part's table, with the causes of its failed rows."""

from __future__ import annotations

import traceback
from collections.abc import Iterator
from contextlib import contextmanager

from gpu_jobs.part import Part


class Failure(Exception):
    """The message says what a row has got wrong."""


def require(holds: object, otherwise: str) -> None:
    if not holds:
        raise Failure(otherwise)


class Table:
    def __init__(self, part: Part, rows: list[str], columns: list[str]) -> None:
        self._part, self._columns = part, [*columns, "verdict"]
        self._rows: dict[str, dict[str, str]] = {name: {} for name in rows}
        self.failures: list[str] = []

    @contextmanager
    def row(self, name: str) -> Iterator[dict[str, str]]:
        """Yields the row's cells, by their columns. After a failure the row keeps the cells that it has."""
        cells = self._rows[name]
        self._part.say(f"{name} begins")
        try:
            yield cells
        except Exception as error:  # noqa: BLE001 (the other rows go on)
            if not isinstance(error, Failure):
                traceback.print_exc()
            cells["verdict"] = "FAILED"
            self.failures.append(f"{name}: {error if isinstance(error, Failure) else repr(error)}")
            self._part.say(self.failures[-1])
        else:
            cells["verdict"] = "ok"
            self._part.say(f"{name} has passed")

    def __str__(self) -> str:
        lines = [["", *self._columns]]
        lines += [[name, *(cells.get(column, "") for column in self._columns)] for name, cells in self._rows.items()]
        first, *widths = (max(map(len, column)) for column in zip(*lines))
        rows = ["  ".join([name.ljust(first), *map(str.rjust, cells, widths)]) for name, *cells in lines]
        return "\n".join([*rows, *(f"\n{failure}" for failure in self.failures)])
