"""A host's part in a run: the common start, steps of a fixed duration, and its report. It talks to run.py by files."""

from __future__ import annotations

import json
import time
from pathlib import Path

from letters.model import Trainer
from letters.terms import FORWARD_SECONDS, FREE, SPEEDS, STEP_SECONDS, UNEQUAL

START_TIMEOUT = 600


class Host:
    def __init__(self, folder: Path, rank: int) -> None:
        order = json.loads((folder / "order.json").read_text())
        self.side: str = order["side"]
        self.settings: dict[str, str] = order["settings"]
        self.trainer = Trainer(Path(order["text"]), order["seed"], order["steps"], rank)
        self.rank = rank
        self._speed = SPEEDS[rank] if order["link"] == UNEQUAL else 1
        self._folder = folder
        self._padded = order["link"] != FREE
        self._start = self._overrun = 0.0
        self._step_ends: list[float] = []

    def start(self) -> None:
        """Waits until all hosts are ready, and starts the clock."""
        (self._folder / f"ready-{self.rank}").touch()
        deadline = time.monotonic() + START_TIMEOUT
        while not (self._folder / "go").exists():
            if time.monotonic() > deadline:
                raise TimeoutError(f"the other hosts were not ready within {START_TIMEOUT} s")
            time.sleep(0.01)
        self._start = time.monotonic()

    def step(self, exchanges_in_backward: bool = False) -> None:
        """A step as on a device of its own, which needs STEP_SECONDS at speed 1.

        The padding comes before the optimizer's step, so it hides no exchange that the optimizer's hooks wait for.
        An exchange in the backward pass may use all of the step's time except that of the forward pass.
        """
        began = time.monotonic()
        loss = self.trainer.loss()
        if exchanges_in_backward:
            self._sleep_until(began + FORWARD_SECONDS / self._speed)
        self.trainer.backward(loss)
        self._sleep_until(began + STEP_SECONDS / self._speed)
        self._overrun += max(0.0, time.monotonic() - began - STEP_SECONDS / self._speed)
        self.trainer.update()
        self._step_ends.append(round(time.monotonic() - self._start, 3))

    def _sleep_until(self, moment: float) -> None:
        if self._padded:
            time.sleep(max(0.0, moment - time.monotonic()))

    def finish(self, exchange_bytes: int = 0) -> None:
        """Stops the clock: this host has the final model. A rival says how large the tensors of one exchange are."""
        end = time.monotonic()
        report = {
            "start": self._start,
            "end": end,
            "overrun": self._overrun,
            "step_ends": self._step_ends,
            "exchange_bytes": exchange_bytes,
            "digest": self.trainer.digest(),
            "loss": self.trainer.test_loss() if self.rank == 0 else None,
        }
        draft = self._folder / f"draft-{self.rank}"
        draft.write_text(json.dumps(report))
        draft.rename(self._folder / f"report-{self.rank}")
