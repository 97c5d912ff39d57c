"""Runs three machines with an invitation, and their keeper, on this computer's loopback. It needs no root.

Each machine has a folder as its disk. A test sees only what a user sees: commands, exit codes, lines and files.
"""

from __future__ import annotations

import os
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Self

from rig.paths import LACONIC

PATIENCE = 240


def free_ports(count: int) -> list[int]:
    with ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def _family(pid: int) -> list[int]:
    children = [int(each) for file in Path(f"/proc/{pid}/task").glob("*/children") for each in file.read_text().split()]
    return [pid, *(each for child in children for each in _family(child))]


class Loopback:
    def __init__(self, folder: Path, script: Path, idle: Sequence[int] = ()) -> None:
        """idle: the machines with --no-training."""
        self.folder, self._script, self._idle = folder, script, idle
        *self._ports, self._keepers_port = free_ports(4)
        self._variables = {name: value for name, value in os.environ.items() if name != "KUBERNETES_SERVICE_HOST"}
        self._invitation = "--invitation", str(folder / "invitation")
        self._commands: dict[int | str, subprocess.Popen[bytes]] = {}

    def __enter__(self) -> Self:
        addresses = [f"127.0.0.1:{port}" for port in self._ports]
        subprocess.run([LACONIC, "invite", *addresses], cwd=self.folder, check=True, stdout=subprocess.DEVNULL)
        return self

    def __exit__(self, *_: object) -> None:
        self.kill(*self._commands)
        for file in sorted(self.folder.glob("output-*")):
            print(file.name, file.read_text(), sep="\n")

    def _type(self, name: int | str, folder: Path, *words: str) -> None:
        variables = {**self._variables, "LACONIC_STATE": str(folder / "state")}
        with (self.folder / f"output-{name}").open("ab") as output:
            self._commands[name] = subprocess.Popen(
                [LACONIC, *words], cwd=folder, env=variables, stdout=output, stderr=output
            )

    def keep(self) -> None:
        """Starts the keeper, in the folder `kept`. Machines that start later know it."""
        self._variables["LACONIC_KEEPER"] = f"127.0.0.1:{self._keepers_port}"
        self._type("keeper", self.folder, "keeper", *self._invitation, "kept")

    def disk(self, number: int) -> Path:
        return self.folder / f"machine-{number}"

    def start(self, *arguments: str, options: Sequence[str] = ()) -> None:
        """The arguments are the script's, and the options those of `laconic join`."""
        for number, port in enumerate(self._ports):
            self.disk(number).mkdir(exist_ok=True)
            shutil.copyfile(self._script, self.disk(number) / "train.py")
            place = "--name", f"m{number}", "--listen", str(port), *["--no-training"] * (number in self._idle)
            members = "--members", str(len(self._ports) - len(self._idle))
            words = *self._invitation, *members, *place, *options, "train.py", *arguments
            self._type(number, self.disk(number), "join", *words)

    def pids(self) -> list[int]:
        return [each.pid for each in self._commands.values()]

    def stop(self) -> int:
        """Returns the exit code of `laconic stop`, when all machines have ended."""
        self._type("stop", self.folder, "stop", *self._invitation)
        code = self._commands.pop("stop").wait(PATIENCE)
        self.await_end()
        return code

    def await_end(self) -> list[int]:
        return [self._commands.pop(each).wait(PATIENCE) for each in range(len(self._ports)) if each in self._commands]

    def signal(self, number: int, *names: int | str) -> None:
        """Signals commands and their scripts."""
        for name in names:
            with suppress(FileNotFoundError, ProcessLookupError):
                for pid in _family(self._commands[name].pid):
                    os.kill(pid, number)

    def kill(self, *names: int | str) -> None:
        self.signal(signal.SIGKILL, *names)
        for name in names:
            self._commands.pop(name).wait()

    def lose(self, *numbers: int) -> None:
        """Machines lose their power and their disks."""
        self.kill(*(each for each in numbers if each in self._commands))
        for number in numbers:
            shutil.rmtree(self.disk(number))

    def wait(self, what: str, has_come: Callable[[], object]) -> None:
        until = time.monotonic() + PATIENCE
        while not has_come():
            assert time.monotonic() < until, f"waited in vain for {what}"
            assert all(each.poll() is None for each in self._commands.values()), f"a command has ended before {what}"
            time.sleep(0.05)
