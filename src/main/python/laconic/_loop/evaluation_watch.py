"""Tells the run that the script evaluates, so that the progress line does not take the pause for a standstill."""

from __future__ import annotations

import threading
import time
from contextlib import suppress
from typing import Any

from laconic._rounds.connection import Connection

LOOK_SECONDS = 3


class EvaluationWatch:
    """A script evaluates if it has called `model.eval()` or `run.average()` since its last step.

    A thread looks, because a hook would change what `torch.compile` and `pickle` see of the model.
    """

    def __init__(self, model: Any, connection: Connection) -> None:
        self._model, self._connection = model, connection
        self._steps = self._steps_seen = 0
        self._was_training = self._has_averaged = self._told = False

    def start(self) -> None:
        threading.Thread(target=self._watch, daemon=True).start()

    def on_step(self) -> None:
        self._steps += 1
        self._was_training, self._has_averaged = self._model.training, False

    def on_average(self) -> None:
        self._has_averaged = True

    def look(self) -> None:
        """An evaluation is news only if no step was taken since the last look."""
        pauses, self._steps_seen = self._steps == self._steps_seen, self._steps
        evaluates = pauses and (self._has_averaged or self._was_training and not self._model.training)
        if evaluates != self._told:
            self._told = evaluates
            self._connection.tell({"evaluates": int(evaluates)})

    def _watch(self) -> None:
        with suppress(OSError):  # The channel is closed.
            while not self._connection.ended:
                time.sleep(LOOK_SECONDS)
                self.look()
