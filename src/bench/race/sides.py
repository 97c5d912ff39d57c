"""The processes of both sides, on the hosts laconic-1 to laconic-4.

A run takes the same steps to the same bits on every link. So each side evaluates a setting once, and is timed without
evaluations.
"""

from __future__ import annotations

import json
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import threading
from argparse import Namespace

from rig.members import Member, rows
from rig.network import gloo_environment, inside

from race.settings import HOSTS, Setting

HERE = pathlib.Path(__file__).resolve().parent
SERVER = "10.99.0.11:2900"
# A member computes with one thread, as each process of PyTorch does: all hosts share the machine's cores.
JAVA = f"-Xms1500m -Xmx1500m -Xmn1g -XX:+UseSerialGC -Dlaconic.script-cores={os.cpu_count()} -Djava.io.tmpdir=/dev/shm"
ROUNDED = "{ type = exponential-rounding, unbiased = false }"
PATIENCE = 900  # seconds of a run

Readings = list[list[float]]
"""Of all hosts: the steps so far, the clock, and the bytes that the host has sent."""


class Torch:
    """A process of rivals.py on each host. They take no processor time between runs."""

    def __init__(self, options: Namespace) -> None:
        self.log = options.out / "torch.log"
        with open(self.log, "wb") as errors:
            self.trainers = [
                subprocess.Popen(
                    [*inside(rank + 1), sys.executable, HERE / "rivals.py", options.data, str(options.seed)],
                    env=gloo_environment(rank, HOSTS),
                    stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE,
                    stderr=errors,
                    text=True,
                )
                for rank in range(HOSTS)
            ]

    def start(self, name: str, setting: Setting, until: int | None) -> None:
        for trainer in self.trainers:
            print(json.dumps([name, setting, until]), file=trainer.stdin, flush=True)

    def _answers(self) -> list[Readings]:
        # Killing the trainers ends the wait for their lines.
        watchdog = threading.Timer(PATIENCE, self.close)
        watchdog.daemon = True
        watchdog.start()
        lines = [trainer.stdout.readline() for trainer in self.trainers]
        watchdog.cancel()
        if not all(lines):
            sys.exit(
                f"a process of PyTorch has ended, or has not answered within {PATIENCE} s:\n{self.log.read_text()}"
            )
        return [json.loads(line) for line in lines]

    def course(self, name: str, setting: Setting) -> dict[int, float]:
        """The accuracy by steps."""
        self.start(name, setting, None)
        return dict(self._answers()[0])

    def timed(self, name: str, setting: Setting, until: int) -> Readings:
        self.start(name, setting, until)
        return [reading for host in self._answers() for reading in host]

    def close(self) -> None:
        for trainer in self.trainers:
            trainer.kill()


class Laconic:
    """A member on each host. The cluster's server is on the first, too, so that both sides have four links."""

    def __init__(self, options: Namespace) -> None:
        self._options = options
        self._readings = options.out / "readings"
        self._losses: dict[Setting, str] = {}
        self.rounds = options.out / "run" / "rounds.csv"
        shared = {
            "SEEDS": SERVER,
            "PLAINTEXT": "on",
            "METRICS_ENABLED": "off",
            "STATE": "",
            "SCRIPTS": HERE,
            "PYTHON": sys.executable,
        }
        places = [("server", 1, 2900), *(("worker", host, 2901) for host in range(1, HOSTS + 1))]
        self.members = [
            Member(
                f"{role}-{host}",
                role,
                dict(shared, HOST=f"10.99.0.{10 + host}", PORT=port),
                options,
                JAVA,
                inside(host),
            )
            for role, host, port in places
        ]
        for member in self.members:
            member.start()

    def start(self, setting: Setting, keys: str) -> subprocess.Popen[str]:
        """Submits a run with these keys of an experiment file."""
        options, file = self._options, self._options.out / "race.conf"
        arguments = json.dumps([str(options.data), json.dumps(setting), str(self._readings)])
        file.write_text(f"""
            seed = {options.seed}, workers = {HOSTS}, local.steps = {setting.local}
            problem {{ type = process, script = served.py, arguments = {arguments}, look-rows = 10000 }}{keys}""")
        self._readings.write_text("")
        shutil.rmtree(self.rounds.parent, ignore_errors=True)
        words = ["submit", file, "--cluster", SERVER, "--members", str(HOSTS), "--out", self.rounds.parent, "--quiet"]
        client = [*inside(1), "env", "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1", *shlex.split(options.laconic)]
        return subprocess.Popen([*client, *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def rows(self, client: subprocess.Popen[str]) -> list[dict[str, str]]:
        """Those of a run, when it has ended."""
        said = client.communicate(timeout=PATIENCE)[0]
        if client.returncode:
            sys.exit(said)
        return rows(self.rounds)

    def train(self, setting: Setting, every: int = 1_000_000) -> list[dict[str, str]]:
        """With one more round than the setting has: its start is the end of the last one."""
        top = f"{{ type = top-k, ratio = {setting.top}, then {ROUNDED} }}" if setting.top < 1 else "{ type = identity }"
        return self.rows(
            self.start(
                setting,
                f"""
            slices = {HOSTS}, stop.rounds = {setting.steps // setting.local + 1}, evaluate.every = {every}
            method {{ type = double-squeeze, up {top}, down {top}
                      step = {setting.outer_step}, momentum = {setting.outer_momentum}, nesterov = true }}""",
            )
        )

    def course(self, name: str, setting: Setting) -> dict[int, float]:
        """The accuracy by steps."""
        *done, last = self.train(setting, 1)
        self._losses[setting] = last["loss"]
        return {int(row["round"]) * setting.local: float(row["accuracy"]) for row in done}

    def timed(self, name: str, setting: Setting, until: int) -> Readings:
        if self.train(setting)[-1]["loss"] != self._losses[setting]:
            sys.exit(f"the timed run of {setting} has ended with another loss than the evaluated one")
        return [reading for reading in map(json.loads, self._readings.read_text().splitlines()) if reading[0] <= until]

    def close(self) -> None:
        for member in self.members:
            member.kill()
