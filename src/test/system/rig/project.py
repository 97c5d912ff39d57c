"""A project that can travel: a package, its settings and its requirements. Its script notes each step."""

from __future__ import annotations

import shutil
from typing import NamedTuple

from rig.paths import SCRIPTS
from rig.user import Command, User, wait

MODULE = "-m", "tuner.train"
FILES = {"tuner/__init__.py", "tuner/train.py", "tuner/version.py", "settings.yaml", "requirements.txt"}


class Step(NamedTuple):
    """version and label come from the project's code and its settings; process is the script's."""

    number: int
    version: str
    label: str
    process: int


class Project:
    def __init__(self, user: User, machine: str) -> None:
        self._root, self.folder = user.root, user.folder(machine)
        (self.folder / "tuner").mkdir()
        shutil.copyfile(SCRIPTS / "shared_loop.py", self.folder / "tuner/train.py")
        self.write("tuner/__init__.py", "")
        self.write("requirements.txt", "torch\npyyaml\n")
        self.set_version("first")
        self.set_label("plain")

    def write(self, name: str, text: str) -> None:
        (self.folder / name).write_text(text)

    def set_version(self, version: str) -> None:
        """The version "faulty" fails at its first step."""
        self.write("tuner/version.py", f"VERSION = {version!r}\n")

    def set_label(self, label: str) -> None:
        self.write("settings.yaml", f"label: {label}\n")

    def started(self) -> set[str]:
        """The machines on which the script has begun."""
        return {file.name.removeprefix("steps-") for file in self._root.glob("steps-*")}

    def steps(self, machine: str) -> list[Step]:
        file = self._root / f"steps-{machine}"
        lines = file.read_text().split("\n")[:-1] if file.exists() else []
        return [Step(int(number), version, label, int(pid)) for number, version, label, pid in map(str.split, lines)]

    def await_steps(self, count: int = 3, **commands: Command) -> None:
        """Waits until each of these machines has taken further steps."""
        goals = {machine: len(self.steps(machine)) + count for machine in commands}
        wait(
            f"steps of {', '.join(commands)}",
            lambda: all(len(self.steps(machine)) >= goal for machine, goal in goals.items()),
            *commands.values(),
        )

    def finish(self, *commands: Command) -> list[int]:
        """Lets the scripts end after their epoch. Returns the exit codes."""
        (self._root / "finish").touch()
        return [each.end() for each in commands]
