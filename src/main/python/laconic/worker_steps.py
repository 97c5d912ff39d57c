"""`laconic.steps` in a worker. A round counts iterations, and the script's source says whether there are epochs."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable, Iterator, Mapping
from contextlib import closing
from types import FrameType
from typing import Any, Callable

from laconic import checkpoint, source
from laconic import loop as loops
from laconic.common_model import Evaluate
from laconic.errors import UsageError
from laconic.loop import Loop
from laconic.passes import Passes
from laconic.sized import Sized

EMPTY_PASSES_MAX = 100_000
"""After the run's end the remaining epochs have no batches. A script with `while True` would never finish them."""

REPEATED = "the loop is in no loop over epochs, so its batches are repeated until stop ends the run"

_steps: Steps | None = None


def steps(
    model: Any, loader: Iterable[Any], evaluate: Evaluate | None, state: Mapping[str, Any] | None, caller: FrameType
) -> Iterable[Any]:
    """As `laconic.steps`."""
    global _steps
    if _steps is None:
        if loops.current:
            raise UsageError("the script has both laconic.sync and laconic.steps: inside the block take run.shard(loader)")
        loop = loops.connected(model, state, evaluate, "laconic.steps")
        if loop is None:
            return loader
        _steps = Steps(loop)
    elif not _steps.loop.over:
        with _steps.loop.refusing():
            _steps.loop.recovery.named.update(checkpoint.check(state))  # A script may make a new optimizer for each epoch.
    return _Loader(_steps, loader, source.in_loop(caller))


class _Loader(Sized[Any]):
    """A script may also make this once, above its epochs, or take single batches with `next`."""

    def __init__(self, of: Steps, loader: Iterable[Any], in_loop: bool) -> None:
        def items() -> Iterator[Any]:
            if self._single:
                return self._single
            caller = sys._getframe(1)
            return of.batches(loader, in_loop or source.in_loop(caller), caller)

        super().__init__(loader, items, lambda: of.passes.shard(loader).count())
        self._single: Iterator[Any] | None = None
        self._make_single: Callable[[], Iterator[Any]] = lambda: of.batches(loader, in_loop, sys._getframe(2))

    def __next__(self) -> Any:
        self._single = self._single or self._make_single()
        return next(self._single)


class Steps:
    """All calls of `laconic.steps` in a process."""

    def __init__(self, loop: Loop) -> None:
        self.loop, self.passes = loop, Passes(loop)
        self._empty_passes = 0

    def batches(self, loader: Iterable[Any], in_epochs: bool, caller: FrameType | None) -> Iterator[Any]:
        """One pass if the script repeats the loop; else passes until the run is over."""
        loop, position = self.loop, self.loop.recovery.position
        if not loop.started:
            loop.start(in_epochs, caller)
            if not in_epochs and isinstance(loader, range) and loader.step == 1 and loop.sharing.workers > 1:
                loop.warn(
                    f"Each worker repeats its own part of {loader} until stop ends the run. If these numbers count steps,"
                    f" as for a schedule, write `for step in range(run.step, {loader.stop})` inside laconic.sync."
                )
        del caller  # A frame keeps its variables alive, and so this generator after a break.
        self._empty_passes += loop.over
        if self._empty_passes > EMPTY_PASSES_MAX:
            raise SystemExit(0)
        while not loop.over:
            loop.recovery.catch_up(lambda other: other.passes > position.passes)
            skipped, before, index = loop.recovery.target is not None, position.step, position.passes
            try:
                with closing(self.passes.batches(loader)) as batches:
                    for batch in batches:
                        self.passes.describe("batches", "the script's epochs end the run" if in_epochs else REPEATED)
                        loop.count_step()
                        yield batch
            except GeneratorExit:
                if position.passes == index + 1:  # Else Python has collected a loop that the script left long ago.
                    self._after_break()
                raise
            if in_epochs or position.step == before and not skipped:  # The latter: a stream can be read only once.
                if not loop.over and not loop.recovery.target:
                    loop.average()
                return

    def _after_break(self) -> None:
        loop = self.loop
        if loop.over or loop.left or loop.failed:
            return
        try:
            loop.average()
        except SystemExit:  # Python ignores what a generator raises when it is closed, and the script would go on.
            sys.stdout.flush()
            os._exit(1)
