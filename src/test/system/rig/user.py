"""Types commands in folders on this computer's loopback. It needs Linux, but no root.

Each machine is a folder. Its state and its output are outside that folder, so an empty folder stays empty.
"""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any, Self

from rig.paths import LACONIC

PATIENCE = 120
ESTABLISHED = "01"


def _stat(pid: int | str) -> list[str]:
    """A process's state, its parent and further fields. Empty if the process is gone."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except OSError:
        return []


def is_alive(pid: int) -> bool:
    return _stat(pid)[:1] not in ([], ["Z"])


class Command:
    def __init__(self, process: subprocess.Popen[bytes], output: Path) -> None:
        self.process, self.output = process, output

    def printed(self) -> str:
        return self.output.read_text()

    def end(self) -> int:
        return self.process.wait(PATIENCE)

    def family(self) -> list[int]:
        """The command's process and its descendants."""
        stats = {int(each): _stat(each) for each in os.listdir("/proc") if each.isdigit()}
        family = [self.process.pid] if self.process.poll() is None else []
        for member in family:
            family += [pid for pid, stat in stats.items() if stat[1:2] == [str(member)]]
        return family

    def processor_seconds(self) -> float:
        """Of the command's own process. 0 when that is gone."""
        return sum(map(int, _stat(self.process.pid)[11:13])) / os.sysconf("SC_CLK_TCK")

    def signal_family(self, number: int) -> None:
        for pid in self.family():
            with suppress(ProcessLookupError):
                os.kill(pid, number)

    def kill(self) -> None:
        self.signal_family(signal.SIGKILL)
        self.end()

    def dialled_ports(self) -> set[int]:
        """The remote ports of the family's established TCP connections."""
        files = set()
        for pid in self.family():
            with suppress(OSError):
                files |= {os.path.realpath(each).rpartition("/")[2] for each in Path(f"/proc/{pid}/fd").iterdir()}
        rows = [line.split() for table in Path("/proc/net").glob("tcp*") for line in table.read_text().splitlines()[1:]]
        return {
            int(row[2].split(":")[1], 16) for row in rows if row[3] == ESTABLISHED and f"socket:[{row[9]}]" in files
        }


class User:
    def __init__(self, root: Path, keeps_state: bool = True) -> None:
        self.root, self._keeps_state = root, keeps_state
        self._commands: list[Command] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for command in self._commands:
            command.kill()
            print(f"--- {command.output.name}: {command.process.args!r}", command.printed(), sep="\n")

    def folder(self, machine: str) -> Path:
        (self.root / machine).mkdir(exist_ok=True)
        return self.root / machine

    def files(self, machine: str) -> set[str]:
        """Without the files that a run writes."""
        folder = self.folder(machine)
        paths = [each.relative_to(folder) for each in folder.rglob("*") if each.is_file()]
        return {str(each) for each in paths if not {"runs", "__pycache__"} & set(each.parts)}

    def type(self, machine: str, *words: str, terminal: int | None = None) -> Command:
        """terminal: a pseudo-terminal for the standard streams."""
        variables = {
            name: value
            for name, value in os.environ.items()
            if name != "KUBERNETES_SERVICE_HOST" and not name.lower().endswith("_proxy")
        }
        state = str(self.root / f"state-{machine}") if self._keeps_state else ""
        variables.update(LACONIC_STATE=state, LACONIC_METRICS_HOST="127.0.0.1")
        output = self.root / f"output-{len(self._commands):02}-{machine}"
        with output.open("wb") as file:
            process = subprocess.Popen(
                [LACONIC, *words],
                cwd=self.folder(machine),
                env=variables,
                stdin=terminal or subprocess.DEVNULL,
                stdout=terminal or file,
                stderr=terminal or file,
            )
        self._commands.append(Command(process, output))
        return self._commands[-1]

    def run(self, machine: str, *words: str, code: int = 0) -> str:
        """Returns the output of a command, which must end with this exit code."""
        command = self.type(machine, *words)
        assert command.end() == code, command.printed()
        return command.printed()

    def status(self, machine: str, *words: str) -> dict[str, Any]:
        fields: dict[str, Any] = json.loads(self.run(machine, "status", "--json", *words).splitlines()[-1])
        return fields

    def token_for(self, name: str, machine: str, *words: str) -> str:
        return self.run(machine, "token", name, *words).split()[-1]


def wait(what: str, has_come: Callable[[], object], *living: Command, seconds: float = PATIENCE) -> None:
    """living: commands that must not end before."""
    until = time.monotonic() + seconds
    while True:
        ended = [each for each in living if each.process.poll() is not None]
        if has_come():
            return
        assert not ended, f"a command has ended before {what}:\n{ended[0].printed()}"
        assert time.monotonic() < until, f"waited in vain for {what}"
        time.sleep(0.05)


def await_line(command: Command, pattern: str, times: int = 1) -> str:
    """Returns the last match, or its group."""
    wait(f"the line {pattern!r}", lambda: len(re.findall(pattern, command.printed())) >= times, command)
    return str(re.findall(pattern, command.printed())[-1])


def await_token(first: Command) -> str:
    return await_line(first, r"LACONIC_TOKEN=(\S+) ")
