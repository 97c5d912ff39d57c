"""Begins the run of an Accelerate script, counts its steps, and lets its workers meet: the base of
`accelerate_loop`."""

from __future__ import annotations

import ast
import linecache
import sys
from contextlib import ExitStack
from dataclasses import replace
from functools import cache
from types import FrameType, ModuleType
from typing import Any

import torch

from laconic._channel import group
from laconic._exchange.mirrors import Mirrors
from laconic._exchange.model_file import unwrapped
from laconic._loop.settings import LoopSettings
from laconic._script.optimizers import parameters, variables
from laconic._trainers.trainer_loop import INTERFACE, TrainerLoop
from laconic.errors import UsageError

MEETINGS_IN_A_ROW = 20
"""The user gets a warning after meetings at this many consecutive steps."""

NO_RETURN = (
    f"Laconic cannot restore the counters of a script with {INTERFACE}(accelerator);"
    " start a new run, or use laconic.sync, which continues after a crash"
)
PREPARE_FIRST = "give accelerator.prepare all models and optimizers before the first batch"


class AccelerateMeetings(TrainerLoop):
    """Each meeting has a name, so workers that make different calls are refused."""

    resumes = False

    def __init__(self, accelerator: Any, settings: LoopSettings) -> None:
        super().__init__(accelerator, replace(settings, why_no_return=NO_RETURN))
        self.in_step = False  # whether the script has a training batch, and has not called the optimizer yet
        self.steps = 0  # all steps, including those that the loop has not counted yet
        self._uncounted = False
        self._turn = ExitStack()  # the turn in `main_process_first`; it must end before this worker waits for others
        self._models: list[torch.nn.Module] = []
        self._met_at = self._meetings_in_a_row = 0
        self._gone: set[int] = set()  # workers

    def is_prepared(self) -> bool:
        return bool(self._trained_models())

    def _trained_models(self) -> list[torch.nn.Module]:
        held = {id(p) for optimizer in self.trainer._optimizers for p in parameters(optimizer)}
        models = dict.fromkeys(map(unwrapped, self.trainer._models))
        return [model for model in models if any(id(p) in held for p in model.parameters())]

    def model(self) -> torch.nn.Module:
        self._turn.close()
        self._models = models = self._trained_models()
        if not models:
            raise UsageError(PREPARE_FIRST)
        return models[0] if len(models) == 1 else torch.nn.ModuleList(models)

    def trainer_state(self) -> dict[str, Any]:
        return {}

    def stops_early(self) -> bool:
        return False

    def begin(self) -> None:
        """Takes part in the run from now on."""
        loop = self.loop
        if loop.started:
            return
        self._turn.close()
        if self._trained_models() != self._models:
            self.refuse(
                "give accelerator.prepare all models and optimizers before the script takes the length of a loader"
            )
        self._add_mirrors()
        self.enter_run(None, {})
        if loop.ended:
            self.refuse(f"worker {loop.sharing.worker} has come after the run's end: {NO_RETURN}")
        absent = (
            [worker for worker, each in enumerate(loop.peers.gathered("start")) if not each]
            if loop.peers.others
            else []
        )
        if absent:
            self.refuse(
                f"worker {absent[0]} is absent, and {INTERFACE}(accelerator) needs all workers from the start: "
                "give --members one number, or use laconic.sync, which takes in late machines"
            )
        self.after_begin()

    def after_begin(self) -> None:
        """The run has just begun."""

    def _add_mirrors(self) -> None:
        """An EMA among the script's variables is averaged at each meeting."""
        held = {id(p) for optimizer in self.trainer._optimizers for p in parameters(optimizer)}
        # A script gives its EMA to no call of Accelerate, so only the frames show it.
        objects = {
            name: each
            for name, each in variables(sys._getframe(), {})
            if not issubclass(type(each), (ModuleType, type))
        }
        for name, mirror in (
            Mirrors(self._models, held).among(objects).items() if self.loop.sharing.split != "own" else ()
        ):
            self.mirrors[name] = mirror

    def count_step(self) -> None:
        """Exchanges if that is due.

        In a pass this waits for the next batch, so that the script can finish its iteration.
        """
        if self._uncounted:
            self._uncounted = False
            self.after_step()

    @property
    def is_common(self) -> bool:
        """Whether the model is the same in all workers."""
        return self._met_at == self.steps or not self.training or self.loop.ended

    def meet(self, place: str) -> None:
        """Gives the script the common model. Refuses a script whose workers are not all at this place."""
        if self.is_common:
            return
        # Without this look at the frames, a script that saves only in its main process would hang.
        if self.trainer.num_processes > 1 and _is_in_main_process(sys._getframe(1)):
            self.refuse(
                f"only the main process reaches {place}, which needs the common model: "
                "call accelerator.wait_for_everyone() in all processes before that `if`"
            )
        self._meetings_in_a_row = self._meetings_in_a_row + 1 if self._met_at == self.steps - 1 else 0
        if self._meetings_in_a_row == MEETINGS_IN_A_ROW:
            self.loop.warn(f"The script reaches {place} after every step, so the workers exchange after every step.")
        self.count_step()
        self._met_at = self.steps
        self.gather(place, None)

    def gather(self, place: str, value: Any) -> list[Any]:
        """The values of all processes of all workers; after the run's end, of this worker's processes."""
        self.meet(place)
        here = f"{place} after step {self.steps}"
        found = self.meeting([here, value])
        for process, each in enumerate(found):
            worker = process // group.current.size
            if each[0] != here if each else not self._is_gone(worker):
                self.refuse(
                    f"worker {self.loop.sharing.worker} is at {here}, and worker {worker} is at "
                    f"{each[0] if each else 'its end'}: as under accelerate launch, "
                    "all workers must make the same calls of the accelerator"
                )
        first = next(filter(None, found))  # It stands in for the absent ones, so all workers get the same values.
        return [(each or first)[1] for each in found]

    def _is_gone(self, worker: int) -> bool:
        """Whether an absent worker has departed or died, in contrast to one whose script has ended.

        Warns once of that worker.
        """
        if worker not in self._gone and not self.loop.peers.fetch(worker, "script ended"):
            self._gone.add(worker)
            self.loop.warn(
                f"Worker {worker} is gone, and the others go on without its rows. "
                "In the accelerator's gather and reduce another worker's values stand for its values, "
                "so an evaluation lacks its rows, too."
            )
        return worker in self._gone


def _is_in_main_process(frame: FrameType | None) -> bool:
    """Whether this frame or a caller is inside `if accelerator.is_main_process`.

    A worker's other processes would never arrive.
    """
    while frame:
        if "site-packages" not in frame.f_code.co_filename and frame.f_lineno in _lines_of_main_process(
            frame.f_code.co_filename
        ):
            return True
        frame = frame.f_back
    return False


@cache
def _lines_of_main_process(file: str) -> set[int]:
    lines: set[int] = set()
    for node in ast.walk(ast.parse("".join(linecache.getlines(file)))):
        if isinstance(node, ast.If):
            tests = (
                node.test.values
                if isinstance(node.test, ast.BoolOp) and isinstance(node.test.op, ast.And)
                else [node.test]
            )
            if any(getattr(test, "attr", None) == "is_main_process" for test in tests):
                lines.update(range(node.body[0].lineno, (node.body[-1].end_lineno or 0) + 1))
    return lines
