"""Makes Accelerate's schedules reach their end in a script with `laconic.sync` or `laconic.steps`, where Accelerate
counts one worker."""

from __future__ import annotations

import linecache
import sys
from importlib import import_module
from typing import Any
from weakref import WeakSet

from laconic._loop.loop import Loop
from laconic._loop.passes import Passes
from laconic._script import optimizers, source
from laconic.errors import UsageError


def step_for_all_workers(loop: Loop, passes: Passes) -> None:
    """Repeats each step of a prepared schedule for each worker, as `accelerate launch` does.

    A schedule stays as it is if its length can come from this worker's share: if the script makes it later, or reads
    LACONIC_WORKERS. So does a schedule by epochs, and one whose script has data of its own in each worker.
    """
    script = getattr(sys.modules["__main__"], "__file__", None) or ""
    if (
        loop.sharing.workers == 1
        or loop.sharing.split == "own"
        or any("LACONIC_WORKERS" in line for line in linecache.getlines(script))
    ):
        return
    of_whole_loader = WeakSet(optimizers.in_process()[1])
    is_ambiguous = ".num_processes" in source.names_used(script)
    kind = import_module("accelerate.scheduler").AcceleratedScheduler
    step = kind.step

    def step_for_all(schedule: Any, *arguments: Any, **named: Any) -> None:
        by_steps = passes.open and schedule.step_with_optimizer and schedule.gradient_state.sync_gradients
        repeats = by_steps and schedule.scheduler in of_whole_loader
        if repeats and is_ambiguous:
            loop.fail(
                UsageError(
                    "the script prepares a schedule and reads num_processes, "
                    f"which counts one worker with {loop.interface}, so the schedule's length is unclear: "
                    "use accelerator = laconic.prepare(accelerator) instead, "
                    "or make the schedule inside laconic.sync with the length of run.shard(loader)"
                )
            )
        for _ in range(loop.sharing.workers if repeats else 1):
            step(schedule, *arguments, **named)

    kind.step = step_for_all
