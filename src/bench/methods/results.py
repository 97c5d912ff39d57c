"""Stores each run's outcome, so that no run is repeated, and tunes a side's learning rate."""

from __future__ import annotations

import json
import shutil
from collections.abc import Callable, Sequence
from pathlib import Path

from methods.sides import Outcome, Training

TUNING_SEED, SEED = 1, 2

Runner = Callable[[Training, Path], Outcome]


class Results:
    def __init__(self, out: Path) -> None:
        self._out = out

    def of(self, side: str, training: Training, run: Runner) -> Outcome:
        name = f"{side}_workers{training.workers}_steps{training.steps}_rate{training.rate:g}_seed{training.seed}"
        file = self._out / f"{name}.json"
        if not file.exists():
            print(f"training {name}", flush=True)
            file.write_text(json.dumps(run(training, self._out / name)._asdict()))
            for state in [*(self._out / name).glob("**/state"), *(self._out / name).glob("**/checkpoint")]:
                shutil.rmtree(state, ignore_errors=True)
        return Outcome(**json.loads(file.read_text()))

    def tuned(self, side: str, training: Training, run: Runner, rates: Sequence[float]) -> Training:
        """With the rate that ends at the lowest loss on another seed."""

        def loss(rate: float) -> float:
            return self.of(side, training._replace(rate=rate, seed=TUNING_SEED), run).loss

        return training._replace(rate=min(rates, key=loss) if len(rates) > 1 else rates[0])
