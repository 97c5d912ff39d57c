"""One part's folder and clock."""

from __future__ import annotations

import time
from pathlib import Path

GPU_SECONDS = 520
"""With the start and the archive, a part ends within nine minutes."""

TINY_SECONDS = 3600
"""A small computer runs the jobs one after the other."""


class Part:
    def __init__(self, folder: Path, is_tiny: bool, billions: float = 0, limit: float = GPU_SECONDS) -> None:
        """billions: the parameters of the part `large`; 0 for as many as fit. limit: in seconds."""
        self.folder, self.is_tiny, self.billions = folder, is_tiny, billions
        self._began = time.monotonic()
        self._limit = TINY_SECONDS if is_tiny else limit

    def seconds(self) -> float:
        return time.monotonic() - self._began

    def is_over(self) -> bool:
        return self.seconds() > self._limit

    def end(self) -> None:
        """Ends the jobs of all threads."""
        self._limit = 0

    def say(self, line: str) -> None:
        print(f"{self.seconds():4.0f} s  {line}\n", end="", flush=True)  # One write keeps the threads' lines apart.
