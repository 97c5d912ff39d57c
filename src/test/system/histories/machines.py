"""What a user can do with two machines, and what the user sees."""

from __future__ import annotations

import json
import os
import re
import time
from abc import ABC, abstractmethod
from dataclasses import dataclass, field
from pathlib import Path
from typing import Literal, NamedTuple

End = Literal[
    "finish", "stop", "stop while the rounds stand still", "kill the first", "kill all", "stop before the other comes"
]


@dataclass(frozen=True)
class Script:
    steps: int
    epoch: int | None  # its batches; None for `run.steps`
    rate: float = 0.01
    rate_in_block: float | None = None
    bad: tuple[int, ...] = ()  # the steps whose batches give a NaN

    def text(self, step_seconds: float) -> str:
        text = Path(__file__).with_name("train.py").read_text()
        for name, value in {**vars(self), "step_seconds": step_seconds}.items():
            text = re.sub(f"(?m)^{name.upper()} = .*", f"{name.upper()} = {value}", text)
        return text


@dataclass(frozen=True)
class Command:
    """A command on the first machine, and what happens until its end."""

    first: int
    members: str
    option: Literal["", "--new", "--continue"]
    name: str | None  # for --from
    other: Literal["comes", "comes late", "stays away"]
    end: End
    rounds: int  # until an early end
    trains: bool  # if not, stand-ins start no scripts

    @property
    def words(self) -> list[str]:
        members = self.members[0] if self.option == "--continue" else self.members
        return ["--members", members, *self.option.split(), *(["--from", self.name] if self.name else [])]

    @property
    def machines(self) -> list[int]:
        return [self.first] if self.other == "stays away" else [self.first, 1 - self.first]


class Step(NamedTuple):
    number: int
    rate: float
    has_layout: bool  # whether the moments lie in memory as the weights do, which a fused optimizer assumes


@dataclass
class Outcome:
    printed: str
    is_refused: bool = False
    run: str = ""  # its name, if it has trained
    has_finished: bool = False
    steps: list[Step] = field(default_factory=list)
    missing: int = 0  # the steps that a finished model lacks, without the bad ones
    stopped_at: int | None = None  # the highest step at the signal, if the scripts train on after a signal


class Machines(ABC):
    scale: int
    """A history's numbers of steps are multiplied by it."""

    turn: int
    """At most so many steps of a worker are on their way to the model."""

    def __init__(self, folder: Path) -> None:
        self.homes = [folder / f"machine-{number}" for number in (0, 1)]
        for home in self.homes:
            home.mkdir(parents=True)

    @abstractmethod
    def type(self, command: Command, script: Script) -> Outcome: ...

    @abstractmethod
    def kept(self, machine: int) -> str:
        """What `laconic kept` prints."""

    @abstractmethod
    def remove(self, machine: int, run: str) -> None: ...

    def wait_a_month(self) -> None:
        for home in self.homes:
            for path in home.rglob("*"):
                os.utime(path, (time.time(), path.stat().st_mtime - 31 * 86400))

    def _prepare(self, script: str) -> None:
        for home in self.homes:
            (home / "train.py").write_text(script)
            (home / "steps").write_text("")
            (home / "over").unlink(missing_ok=True)

    def _steps(self, *machines: int) -> list[Step]:
        return [
            Step(*json.loads(line))
            for each in machines
            for line in (self.homes[each] / "steps").read_text().split("\n")[:-1]
        ]
