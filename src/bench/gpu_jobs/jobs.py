"""Runs a script by token on the loopback, or alone. Each machine is a folder."""

from __future__ import annotations

import csv
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Self

from rig import launcher
from rig.loopback import free_ports
from rig.user import Command, User

from gpu_jobs.part import Part
from gpu_jobs.scripts import record
from gpu_jobs.table import Failure, require

SCRIPTS = Path(__file__).with_name("scripts")
POLL_SECONDS = 0.1
TINY_PATIENCE = 5
"""How many times longer a rehearsal's job may take, on a small and busy computer."""

STOPPED = 130, 3
"""The exit codes of the first machine and of the others, after `laconic stop`."""


def limited_links(workers: range, mbit: int) -> list[str]:
    """The first machine's options that give these workers' machines this rate in each direction."""
    nodes = ",".join(f"worker-{number}" for number in workers)
    return ["--set", f"faults.bandwidth=[{{nodes=[{nodes}], rate={mbit} Mbit, at=0s}}]"]


class Job:
    """Some machines with one script. Leaving its block kills what still runs."""

    def __init__(
        self, part: Part, name: str, machines: int, script: Sequence[str], seconds: float, keeps_state: bool = True
    ) -> None:
        """script: a file of `scripts` or a whole path, and its arguments. seconds: the job's time limit."""
        self._part, self._script = part, [*map(os.path.basename, script[:1]), *script[1:]]
        self._until = time.monotonic() + seconds * (TINY_PATIENCE if part.is_tiny else 1)
        self.folder = part.folder / name
        self.folder.mkdir()
        self._user = User(self.folder, keeps_state)
        self.folders = [self._user.folder(f"machine-{number}") for number in range(machines)]
        for folder in self.folders:
            shutil.copy(SCRIPTS / script[0], folder)
        self.commands: dict[int, Command] = {}
        self._words: dict[int, list[str]] = {}
        self._asked: list[Command] = []
        self.on_poll: Callable[[], None] = lambda: None

    def __enter__(self) -> Self:
        require(not self._part.is_over(), "the part's time has run out before this job")
        return self

    def __exit__(self, *_: object) -> None:
        for command in [*self.commands.values(), *self._asked]:
            command.kill()
        for file in list(self.folder.rglob("*")):  # The next job needs the disk.
            if file.is_file() and file.stat().st_size > 16 << 20:
                file.unlink()

    def start_alone(self) -> None:
        """Starts each machine's script in a plain Python, with one GPU. A Trainer would take all."""
        first_gpu = os.environ.get("CUDA_VISIBLE_DEVICES", "0").partition(",")[0]
        for number, folder in enumerate(self.folders):
            self.start_python(number, folder, self._script, CUDA_VISIBLE_DEVICES=first_gpu)

    def start_python(self, number: int, folder: Path, words: Sequence[str], **variables: str) -> None:
        output = self.folder / f"output-{number}"
        with output.open("wb") as file:
            process = subprocess.Popen(
                [sys.executable, *words],
                cwd=folder,
                env=os.environ | variables,
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=file,
            )
        self.commands[number] = Command(process, output)

    def start_by_token(self, first: Sequence[str] = (), every: Sequence[str] = ()) -> None:
        """first, every: options of `laconic join`, for the first machine and for all."""
        invite = "--invite", f"127.0.0.1:{free_ports(1)[0]}", "--members", str(len(self.folders))
        self._words[0] = [*invite, *first, *every]
        self.join(0)
        self.wait("the token", lambda: launcher.token_in(self.commands[0].printed()))
        for number in range(1, len(self.folders)):
            self._words[number] = ["--token", launcher.token_in(self.commands[0].printed()), *every]
            self.join(number)

    def join(self, number: int) -> None:
        """Types a machine's command, also again."""
        name = self.folders[number].name
        self.commands[number] = self._user.type(name, "join", "--name", name, *self._words[number], *self._script)

    def ask(self, *words: str) -> str:
        """Returns the output of a command in the first machine's folder, which must end with 0."""
        command = self._user.type(self.folders[0].name, *words)
        self._asked.append(command)
        self._wait(f"the end of laconic {words[0]}", lambda: command.process.poll() is not None)
        require(command.process.returncode == 0, _account(command))
        return command.printed()

    def wait(self, what: str, has_come: Callable[[], object]) -> None:
        """No machine may end meanwhile."""

        def has_come_in_time() -> bool:
            ended = [each for each in self.commands.values() if each.process.poll() is not None]
            if has_come():
                return True
            if ended:
                raise Failure(f"before {what}, {_account(ended[0])}")
            return False

        self._wait(what, has_come_in_time)

    def await_steps(self) -> None:
        """Waits until each machine has taken a further step."""
        before = {number: len(self.steps(number)) for number in self.commands}
        self.wait("all machines' steps", lambda: all(len(self.steps(k)) > count for k, count in before.items()))

    def await_end(self, codes: Sequence[int] = (0,)) -> None:
        """Each machine must end with one of these exit codes."""

        def have_ended() -> bool:
            polled = [(each, each.process.poll()) for each in self.commands.values()]
            for command, code in polled:
                if code not in (None, *codes):
                    raise Failure(_account(command))
            return all(code is not None for _, code in polled)

        self._wait("the end", have_ended)

    def _wait(self, what: str, has_come: Callable[[], object]) -> None:
        while not has_come():
            if self._part.is_over() or time.monotonic() > self._until:
                self._dump_stacks()
                raise Failure(f"the time has run out before {what}")
            self.on_poll()
            time.sleep(POLL_SECONDS)

    def _dump_stacks(self) -> None:
        """Has the JVMs and the scripts write where they are, for the logs."""
        for number in self._words:
            self.commands[number].process.send_signal(signal.SIGQUIT)
        for pid in filter(None, map(record.script_pid, self.folders)):
            if any(pid in command.family() for command in self.commands.values()):
                with suppress(ProcessLookupError):
                    os.kill(pid, record.DUMP_SIGNAL)
        time.sleep(1)

    def steps(self, number: int) -> list[float]:
        return record.step_times(self.folders[number])

    def result(self, number: int) -> record.Result:
        return record.result_in(self.folders[number])

    def run_directory(self) -> Path:
        return max(self.folders[0].glob("runs/*"))

    def summary(self) -> dict[str, Any]:
        fields: dict[str, Any] = json.loads((self.run_directory() / "summary.json").read_text())
        return fields

    def progress(self, worker: int) -> list[dict[str, str]]:
        """The later half of the lines of progress.csv in which this worker has sent and stepped."""
        with (self.run_directory() / "progress.csv").open() as file:
            rows = [row for row in csv.DictReader(file) if int(row["worker"]) == worker]
        rows = [row for row in rows if row["turn_steps"] and float(row["window_s"])]
        return rows[len(rows) // 2 :]


def _account(command: Command) -> str:
    last_lines = "\n    ".join(line[:300] for line in command.printed().splitlines()[-6:])
    return f"{command.output.name} has ended with {command.process.returncode}:\n    {last_lines}"
