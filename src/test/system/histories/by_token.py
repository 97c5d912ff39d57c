"""Machines on the loopback that run the real commands."""

from __future__ import annotations

import json
import os
import re
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from rig.paths import ROOT

from histories.machines import Command, Machines, Outcome, Script

PATIENCE_SECONDS, STEP_SECONDS = 240, 0.04
REFUSAL = "--continue has found|in another run directory"


class ByToken(Machines):
    scale, turn = 10, 40

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self._commands: dict[int, subprocess.Popen[bytes]] = {}
        with socket.create_server(("127.0.0.1", 0)) as free:
            self._address = f"127.0.0.1:{free.getsockname()[1]}"

    def _start(self, machine: int, *words: str) -> subprocess.Popen[bytes]:
        home = self.homes[machine]
        variables = {
            "LACONIC_PYTHON": sys.executable,
            **os.environ,
            "OMP_NUM_THREADS": "1",
            "LACONIC_STATE": str(home / "state"),
        }
        variables["LACONIC_SERVER_TIMEOUT"] = "10s"
        with (home / "printed").open("wb") as log:
            return subprocess.Popen(
                [ROOT / "laconic", *words], cwd=home, env=variables, stdout=log, stderr=log, start_new_session=True
            )

    def _printed(self, *machines: int) -> str:
        return "".join(
            (self.homes[each] / "printed").read_text(errors="replace") for each in machines or self._commands
        )

    def kept(self, machine: int) -> str:
        assert self._start(machine, "kept").wait(PATIENCE_SECONDS) == 0, self._printed(machine)
        return self._printed(machine)

    def remove(self, machine: int, run: str) -> None:
        assert self._start(machine, "kept", "--remove", run).wait(PATIENCE_SECONDS) == 0, self._printed(machine)

    def _wait(self, has_come: Callable[[], object]) -> None:
        """Also returns after a refusal, and when all commands have ended."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while (
            not has_come()
            and not re.search(REFUSAL, self._printed())
            and any(each.poll() is None for each in self._commands.values())
        ):
            assert time.monotonic() < deadline, f"nothing waits for ever:\n{self._printed()}"
            time.sleep(0.1)

    def _kill(self, *machines: int) -> None:
        for command in [self._commands[each] for each in machines if self._commands[each].poll() is None]:
            with suppress(ProcessLookupError):
                os.killpg(command.pid, signal.SIGKILL)
            command.wait()

    def type(self, command: Command, script: Script) -> Outcome:
        self._prepare(script.text(STEP_SECONDS))
        try:
            self._begin(command)
            stopped_at = self._end(command)
            self._wait(lambda: False)
        finally:
            self._kill(*self._commands)
        if re.search(REFUSAL, self._printed()):
            return Outcome(self._printed(), is_refused=True)
        has_finished = not any(each.returncode for each in self._commands.values())
        outcome = Outcome(
            self._printed(), False, self._folder(command.first).name[:8], has_finished, self._steps(*command.machines)
        )
        outcome.stopped_at = stopped_at
        if has_finished:
            summary = json.loads(
                max(self.homes[command.first].glob("runs/*/summary.json"), key=os.path.getmtime).read_text()
            )
            outcome.missing = max(0, script.steps - len({*script.bad}) - summary["steps_trained"])
        return outcome

    def _folder(self, machine: int) -> Path:
        """Of the run in which the machine has last taken part."""
        return max(
            (each.parent for each in self.homes[machine].glob("state/workers/*/start")),
            key=lambda each: (each / "record").stat().st_mtime,
        )

    def _has_trained(self, machine: int, steps: int) -> bool:
        return len(self._steps(machine)) >= steps or (self.homes[machine] / "over").exists()

    def _begin(self, command: Command) -> None:
        """The first script takes slow steps until the other machine trains, because a range does not wait for that
        machine."""
        first, slow = command.first, self.homes[command.first] / "slow"
        for home in self.homes:
            (home / "hold").unlink(missing_ok=True) if command.end == "finish" else (home / "hold").touch()
        slow.touch()
        self._commands = {first: self._start(first, "join", "--invite", self._address, *command.words, "train.py")}
        self._wait(
            lambda: (
                self._has_trained(first, 1)
                if command.other == "comes late"
                else re.search(r"LACONIC_TOKEN=\S+ ", self._printed())
            )
        )
        if command.other != "stays away" and (token := re.search(r"LACONIC_TOKEN=(\S+)", self._printed())):
            self._commands[1 - first] = self._start(1 - first, "join", "--token", token[1], "train.py")
            self._wait(lambda: self._has_trained(1 - first, 1) or (self.homes[first] / "over").exists())
        slow.unlink()

    def _end(self, command: Command) -> int:
        """Returns the highest step before the signal."""
        if command.end == "stop before the other comes":
            self._wait(lambda: "has joined" in self._printed())
        elif command.end != "finish":
            self._wait(lambda: self._has_trained(command.first, self.scale * command.rounds))
        if "kill" in command.end:
            self._wait(lambda: all(any(self._folder(each).glob("*.model")) for each in self._commands))
        highest = max((each.number for each in self._steps(*command.machines)), default=0)
        if "kill" in command.end:
            self._kill(*(self._commands if command.end == "kill all" else [command.first]))
        elif "stop" in command.end:
            self._commands[command.first].terminate()
        return highest
