"""Keeps a large state once on the disk, and twice only while the next one is written.

It applies where the JVM stores the model beside the states. A checkpoint then has this order:

1. The JVM writes the model to a new file, which replaces the old one.
2. The script writes the state to a new file.
3. The script deletes its other states.

So the disk never has two models and two states at once. It always has a model, and a state that is not ahead of it.
"""

from __future__ import annotations

import os
import threading
import time
from collections.abc import Callable
from contextlib import suppress

LARGE_BYTES = 64 << 20
"""As in `DiskPlan.java`."""

MODEL_SECONDS, POLL_SECONDS = 600, 0.05
"""A state waits at most so long for its model."""

FORMAT, ROUND_AT, ROUND_BYTES_MAX = b"laconic ", 25, 10
"""A model's file begins with its format. Its first record begins with the round: see `RecordFile.java`."""


class LargeStates:
    def __init__(self, periodic: str, files: Callable[[], list[str]]) -> None:
        """periodic: the path of a worker's periodic state. files: lists the paths that its states may have."""
        self._periodic, self._files = periodic, files
        self._model = periodic.removesuffix(".state") + ".model"

    def have_checkpoint(self) -> bool:
        """Whether a model is stored, with a large state. After a kill that state may be of an earlier round."""
        return stored_round(self._model) is not None and any(map(_is_large, self._files()))

    def await_model(self) -> None:
        """For a second thread. The wait also ends with the script, because a JVM that was killed leaves its file."""
        deadline = time.monotonic() + MODEL_SECONDS * any(map(_is_large, self._files()))
        while os.path.exists(f"{self._model}.new") and threading.main_thread().is_alive():
            if time.monotonic() >= deadline:
                return
            time.sleep(POLL_SECONDS)

    def remove_needless(self, round: int) -> None:
        """Call it before and after a save of this round. That state stays, and the one that fits the stored model."""
        stored = stored_round(self._model)
        saving, fitting = f"{self._periodic}-{round}", f"{self._periodic}-{stored}"
        with suppress(OSError):
            files = list(filter(os.path.exists, self._files()))
            if stored == round and fitting not in files:
                fitting = max(files, key=os.path.getmtime, default=fitting)
            for file in files if fitting in files else ():
                if file not in (saving, fitting) and _is_large(file):
                    os.remove(file)


def stored_round(model: str) -> int | None:
    """None if there is no such file. The round is stored doubled, in groups of seven bits."""
    with suppress(OSError), open(model, "rb") as file:
        head, doubled = file.read(ROUND_AT + ROUND_BYTES_MAX), 0
        for index, byte in enumerate(head[ROUND_AT:] if head.startswith(FORMAT) else b""):
            doubled |= (byte & 0x7F) << 7 * index
            if byte < 0x80:
                return doubled // 2
    return None


def _is_large(file: str) -> bool:
    with suppress(OSError):
        return os.path.getsize(file) > LARGE_BYTES
    return False
