"""Implements `laconic.steps` in a worker.

A round counts iterations, and the script's source shows whether there are epochs.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import closing
from types import FrameType
from typing import Any

from laconic._data.sized_iterable import SizedIterable
from laconic._loop import loop as loops
from laconic._loop.loop import Loop
from laconic._loop.passes import Passes, in_closing_generator
from laconic._loop.settings import LoopSettings
from laconic._rounds.common_model import Evaluate
from laconic._rounds.worker_state import Phase
from laconic._script import object_states, source
from laconic._script.script_model import modules_of
from laconic.errors import UsageError

REPEATED = "the loop is in no loop over epochs, so its batches are repeated until stop ends the run"

_steps: Steps | None = None


def steps(
    model: Any, loader: Iterable[Any], evaluate: Evaluate | None, state: Mapping[str, Any] | None, caller: FrameType
) -> Iterable[Any]:
    global _steps
    if _steps is None:
        if loops.current:
            raise UsageError(
                "the script has both laconic.sync and laconic.steps: inside the block take run.shard(loader)"
            )
        loop = loops.connect(model, state, LoopSettings("laconic.steps", evaluate))
        if loop is None:
            return loader
        _steps = Steps(loop)
    elif not _steps.loop.ended:
        with _steps.loop.reporting_errors():
            _steps.check_model(model)
            # A script may make a new optimizer for each epoch.
            _steps.loop.objects.named.update(object_states.check(state))
    return _Loader(_steps, loader, source.in_loop(caller))


class _Loader(SizedIterable[Any]):
    """The result of `laconic.steps`.

    A script may also create it once, before its epochs, or take single batches with `next`.
    """

    def __init__(self, owner: Steps, loader: Iterable[Any], in_loop: bool) -> None:
        def items() -> Iterator[Any]:
            if self._single:
                return self._single
            # Released scripts rely on the frame: it shows whether they have epochs, and its variables name a second
            # model.
            caller = sys._getframe(1)
            return owner.batches(loader, in_loop or source.in_loop(caller), caller)

        super().__init__(loader, items, lambda: owner.passes.shard(loader).count())
        self._single: Iterator[Any] | None = None
        self._make_single: Callable[[], Iterator[Any]] = lambda: owner.batches(loader, in_loop, sys._getframe(2))

    def __next__(self) -> Any:
        self._single = self._single or self._make_single()
        return next(self._single)


class Steps:
    """The state that all calls of `laconic.steps` in a process share."""

    def __init__(self, loop: Loop) -> None:
        self.loop, self.passes = loop, Passes(loop)
        self._has_raised = False  # whether an exception has left the last pass

    def check_model(self, model: Any) -> None:
        """Refuses another model than the first call's, such as a new one for each fold."""
        known = {id(p) for p in [*self.loop.model.parameters(), *self.loop.objects.outside.values()]}
        if any(id(p) not in known for module in modules_of(model) for p in module.parameters()):
            raise UsageError(
                "laconic.steps has got another model than at its first call: a run trains one model, "
                "so start a run for each, or give the first call a list of all modules"
            )

    def batches(self, loader: Iterable[Any], in_epochs: bool, caller: FrameType | None) -> Iterator[Any]:
        """One pass if the script repeats the loop; else passes until the run is over."""
        loop, position = self.loop, self.loop.position
        if not loop.started:
            loop.start(in_epochs, caller)
            if not in_epochs and isinstance(loader, range) and loader.step == 1 and loop.sharing.workers > 1:
                loop.warn(
                    f"Each worker repeats its own part of {loader} until stop ends the run. "
                    "If these numbers count steps, as for a schedule, write `for step in range(run.step, "
                    f"{loader.stop})` inside laconic.sync."
                )
        del caller  # A frame keeps its variables alive, and so this generator after a break.
        if loop.ended:
            self.passes.count_empty()
        elif self._has_raised:  # The script has caught that exception.
            self._has_raised = False
            loop.average(waits=False)
        while not loop.ended:
            loop.recovery.catch_up(lambda other: other.passes > position.passes)
            skipped, before, index = loop.state.target is not None, position.step, position.passes
            try:
                with closing(self.passes.batches(loader)) as batches:
                    for batch in batches:
                        loop.count_step()
                        self.passes.describe("batches", "the script's epochs end the run" if in_epochs else REPEATED)
                        yield batch
            except GeneratorExit:
                if position.passes == index + 1:  # Else Python has collected a loop that the script left long ago.
                    self._on_left()
                raise
            if in_epochs or position.step == before and not skipped:  # Or no steps: a stream can be read only once.
                if not loop.ended and not loop.state.target:
                    loop.average()
                return

    def _on_left(self) -> None:
        if self.loop.ended or self.loop.state.is_in(Phase.LEFT, Phase.FAILED):
            return
        # After an exchange, a checkpoint would count the whole pass as trained.
        if source.is_raising(sys._getframe(1)):
            self._has_raised, self.loop.left_by = True, "An exception"
        else:
            in_closing_generator(lambda: self.loop.average(waits=False))
