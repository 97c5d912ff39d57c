"""A model of what docs/guide/failures.md promises, with the rules of "Which run continues" in
docs/reference/stopping.md."""

from __future__ import annotations

import math
import re
from dataclasses import dataclass, field

from histories.machines import Command, Outcome, Script


class Violation(AssertionError):
    pass


def require(holds: object, promise: str) -> None:
    if not holds:
        raise Violation(promise)


@dataclass(eq=False)
class Directory:
    """An unfinished run directory. Each has its own token."""

    run: str
    members: str


@dataclass
class Checkpoint:
    """What one machine has of one run."""

    directories: list[Directory] = field(default_factory=list)  # under which it has trained, the newest last
    step: int = 0  # the run goes on from here, or later
    announced: int = 0  # the lowest step that the machines have named for the checkpoint of a stop
    is_over: bool = False
    is_old: bool = False
    is_removed: bool = False


class Promises:
    def __init__(self, turn: int) -> None:
        self._turn = turn
        self._directories: list[list[Directory]] = [[], []]  # by machine, the newest first
        self._checkpoints: list[dict[str, Checkpoint]] = [{}, {}]  # by machine and run

    def kept(self, machine: int) -> dict[str, Checkpoint]:
        return {run: each for run, each in self._checkpoints[machine].items() if not each.is_removed}

    def on_month(self) -> None:
        for each in *self.kept(0).values(), *self.kept(1).values():
            each.is_old = True

    def on_remove(self, machine: int, run: str) -> None:
        self._checkpoints[machine][run] = Checkpoint(
            self._checkpoints[machine][run].directories, is_over=True, is_removed=True
        )

    def check_kept(self, machine: int, printed: str) -> None:
        listed = {run: state == "finished" for run, state in re.findall(r"\b([0-9a-f]{8})  (\w+)", printed)}
        for run, each in self.kept(machine).items():
            if run not in listed:
                require(each.is_over and each.is_old, f"only a finished run expires, after a month: {run} is gone")
                self.on_remove(machine, run)
        require(
            listed == {run: each.is_over for run, each in self.kept(machine).items()},
            f"laconic kept has each run's state: {printed}",
        )

    def _meant(self, command: Command) -> Directory | None:
        """The directory in which the command trains; None if the command is refused. A new run has no name yet."""
        checkpoints = self._checkpoints[command.first]
        own = [each for each in self._directories[command.first] if each.members == command.members]
        if command.option == "--continue":
            runs = [run for run in self.kept(command.first) if command.name in (None, run)]
            if len(runs) != 1:
                return None
            former = checkpoints[runs[0]].directories[:-1]
            return next(
                (each for each in own if each.run == runs[0] and each not in former),
                Directory(runs[0], command.members),
            )
        for each in own if command.option != "--new" else ():
            checkpoint = checkpoints[each.run]
            if each in checkpoint.directories and not checkpoint.is_over:
                return each if each is checkpoint.directories[-1] else None
        return Directory("", command.members)

    def _is_outdated_for_other(self, command: Command, directory: Directory) -> bool:
        return (
            command.other != "stays away"
            and directory in self.kept(1 - command.first).get(directory.run, Checkpoint()).directories[:-1]
        )

    def check(self, command: Command, script: Script, outcome: Outcome) -> None:
        directory = self._meant(command)
        if not directory or self._is_outdated_for_other(command, directory):
            require(outcome.is_refused, "a command that may mean several runs, or an outdated one, is refused")
            require(re.search("--from|--new|no checkpoint", outcome.printed), "a refusal says what to type")
            return
        require(not outcome.is_refused, "the command trains")
        require(
            ("a new run begins" in outcome.printed) == (not directory.run),
            f"the command says that it means {directory.run or 'a new run'}",
        )
        own = self._directories[command.first]
        own[:] = [each for each in own if command.option != "--new" or each.members != command.members]
        own[:0] = [directory] * (directory not in own)
        if command.end == "stop before the other comes":
            return
        known = {*self._checkpoints[0], *self._checkpoints[1]}
        require(
            outcome.run == directory.run if directory.run else outcome.run not in known,
            f"the command means {directory.run or 'a new run'}",
        )
        directory.run = outcome.run
        checkpoints = [self._checkpoints[each].setdefault(outcome.run, Checkpoint()) for each in command.machines]
        start = checkpoints[0].step if command.other == "comes late" else max(each.step for each in checkpoints)
        self._check_training(command, script, outcome, start)
        for step in re.findall(r"The run goes on from step (\d+)", outcome.printed):
            require(
                int(step) >= min(each.announced for each in checkpoints),
                f"the run goes on from the announced checkpoint, not from step {step}",
            )
        announced = (
            re.findall(r"the checkpoint of step (\d+) is written", outcome.printed) if command.end == "stop" else []
        )
        reached = max(start, self._safe_step(command, script, outcome))
        killed = 0 if outcome.has_finished else {"kill the first": 1, "kill all": 2}.get(command.end, 0)
        for index, each in enumerate(checkpoints):
            each.directories = [*(other for other in each.directories if other is not directory), directory]
            each.step = min(start, each.step) if index < killed else reached
            each.announced = min(map(int, announced), default=0)
            each.is_over, each.is_old, each.is_removed = outcome.has_finished, False, False
        if outcome.has_finished:
            own.remove(directory)

    def _safe_step(self, command: Command, script: Script, outcome: Outcome) -> int:
        """An early end repeats the last turn.

        Without rounds, a script that has just left a pass keeps its last periodic state instead.
        """
        if outcome.has_finished:
            return script.steps
        last = (
            max((each.number for each in outcome.steps), default=0)
            if outcome.stopped_at is None
            else outcome.stopped_at
        )
        is_at_pass_end = (last + 1) % (script.epoch or script.steps) <= self._turn // 3
        return 0 if is_at_pass_end and command.end != "stop" else last - self._turn * len(command.machines)

    def _check_training(self, command: Command, script: Script, outcome: Outcome, start: int) -> None:
        for step in outcome.steps:
            require(
                step.number >= start or script.bad and step.number >= min(script.bad) - 2 * self._turn,
                f"the run goes on from step {start}: {step}",
            )
            require(
                math.isclose(step.rate, script.rate_in_block or script.rate),
                f"the script's learning rate holds: {step}",
            )
            require(step.has_layout, f"the moments fit their weights: {step}")
        require(outcome.has_finished or command.end != "finish", "an undisturbed run finishes")
        require(not outcome.missing, f"a finished model has all steps but the bad ones: {outcome.missing} are missing")
