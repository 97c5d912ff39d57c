"""The sizes of the models and their batches."""

from __future__ import annotations

from typing import NamedTuple


class Size(NamedTuple):
    width: int
    layers: int
    rows: int
    length: int
    rate: float

    def options(self) -> list[str]:
        return [f"--{name}={value}" for name, value in self._asdict().items()]


TINY = Size(width=64, layers=1, rows=2, length=16, rate=4e-3)
SMALL = Size(width=256, layers=4, rows=8, length=256, rate=1e-3)
GPT_124M = Size(width=768, layers=12, rows=16, length=1024, rate=6e-4)
GPT_1B = Size(width=1792, layers=24, rows=8, length=1024, rate=3e-4)
