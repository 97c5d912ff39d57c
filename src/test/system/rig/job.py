"""Runs the README's job under faults: a script on machines that join by a token, with the automatic settings. It needs
Linux and root.

    with Job(folder, machines=3, files=[Path("train.py")]) as job:
        result = job.run([steps(50), kill(2), steps(50), again(2), steps(50), sigterm(0), again(1, 2, 0)])
    assert result.exit_codes == [0, 0, 0] and len(set(result.models)) == 1

Each machine is a network namespace, with a folder and a LACONIC_STATE of its own. Machine 0 is the first machine. The
script tells the job its steps and its final model through witness.py. LACONIC names the launcher, by default that of
these sources.
"""

from __future__ import annotations

import itertools
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from pathlib import Path
from types import TracebackType
from typing import NamedTuple, Self

from safetensors.numpy import load_file

from rig import switch, witness
from rig.launcher import build, token_in
from rig.paths import LACONIC

PORT, METRICS_PORT = 2551, 9551
POLL_SECONDS = 0.2

IN_PARTS = ("--set", "slice-parts=8")
"""Options with which a small model travels as a large one does."""


class JobFailed(Exception):
    """The job did not get to where its next fault needs it. The message has the machines' last lines."""


class Step(NamedTuple):
    time: float
    number: int  # of earlier steps
    epoch: int
    rows: list[int]
    process: int = 0


class Machine:
    """One machine's folder, and the commands that were typed there."""

    def __init__(self, number: int, folder: Path, launcher: str) -> None:
        self.number, self.folder, self._launcher = number, folder, launcher
        self.is_connected = self.trains = True
        self.entry = ["ip", "netns", "exec", switch.namespace(number)]  # comes before each command
        self.commands: list[subprocess.Popen[bytes]] = []
        self._log = folder.with_suffix(".log")
        self._printed_before = self._steps_read = 0  # in bytes
        self._steps: list[Step] = []

    def type(self, words: Sequence[str]) -> None:
        variables = {
            "LACONIC_PYTHON": sys.executable,
            **os.environ,
            "OMP_NUM_THREADS": "1",
            "LACONIC_STATE": str(self.folder / "state"),
        }
        # A shell's background job would ignore Ctrl-C.
        command = [*self.entry, "env", "--default-signal=INT", self._launcher, "join", *words]
        with self._log.open("ab") as log:
            self._printed_before = log.tell()
            self.commands.append(
                subprocess.Popen(
                    command, cwd=self.folder, env=variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log
                )
            )

    @property
    def is_running(self) -> bool:
        return bool(self.commands) and self.commands[-1].poll() is None

    def printed(self, by_all_commands: bool = False) -> str:
        """What the last command has printed."""
        text = self._log.read_bytes() if self.commands else b""
        return text[0 if by_all_commands else self._printed_before :].decode(errors="replace")

    def steps(self) -> list[Step]:
        """The steps of all of this machine's commands so far."""
        with suppress(FileNotFoundError), (self.folder / witness.STEPS).open("rb") as file:
            file.seek(self._steps_read)
            for line in file:
                if not line.endswith(b"\n"):  # The script is writing it. The next read would return only its rest.
                    break
                self._steps.append(Step(**json.loads(line)))
                self._steps_read += len(line)
        return self._steps

    def pad(self, seconds: float) -> None:
        """From now on a step lasts this long."""
        (self.folder / "padding.new").write_text(str(seconds))
        (self.folder / "padding.new").replace(self.folder / witness.PADDING)

    def longest_pause(self, until: float) -> float:
        """The most seconds between two steps, up to a time of `time.monotonic`."""
        times = [step.time for step in self.steps() if step.time <= until]
        return max(later - earlier for earlier, later in itertools.pairwise(times))


@dataclass(frozen=True)
class Result:
    exit_codes: list[int]  # of each machine's last command
    models: list[str]  # a hash of the model of each script that has come to its end
    model_file: str | None  # the same hash of the run directory's model.safetensors
    loss: float | None  # as the first of those scripts has measured it
    steps_lost: list[int]  # for each kill, SIGTERM or other stop: by how many steps the training went back
    rows: Counter[tuple[int, int]]  # for each epoch and row: how often it was trained
    seconds: float  # from the first step to the last

    def __str__(self) -> str:
        return (
            f"exit codes {self.exit_codes}, {len(set(self.models))} final model(s) on {len(self.models)} machines, "
            f"loss {self.loss}; step numbers went back by {sum(self.steps_lost)}; {len(self.rows)} rows trained, "
            f"{sum(n > 1 for n in self.rows.values())} more than once; {self.seconds:.0f} s from the first step to "
            "the last"
        )


Fault = Callable[["Job"], None]


class Job:
    bits_a_second: int | None = None
    """The rate of each machine's link; None for no limit."""

    further_hosts = 0
    """The hosts on the switch that are no machines. Their numbers follow those of the machines."""

    def __init__(
        self,
        folder: Path,
        machines: int,
        files: Sequence[Path],
        words: Sequence[str] = (),
        members: str | None = None,
        padding: float = 0.1,
        patience: float = 300,
        options: Sequence[str] = (),
        launcher: str = LACONIC,
    ) -> None:
        """
        files: are copied to each machine. The first is the script or the experiment.
        words: follow it on each command line.
        members: the value of --members, by default the number of machines.
        padding: the seconds of a step until the last fault is over, so that the run outlasts its faults. Later steps
            are not padded.
        patience: the seconds that a wait may last while no machine takes a step.
        options: come before the script on each command line.
        launcher: the `laconic` of any checkout.
        """
        self.launcher = launcher
        self.machines = [
            Machine(number, folder.resolve() / f"machine-{number}", launcher) for number in range(machines)
        ]
        self.first = self.machines[0]
        self.token = ""
        self._files, self._padding, self._patience = files, padding, patience
        self.words = [*options, files[0].name, *words]
        self.first_words = [
            "--invite",
            f"{switch.address(0)}:{PORT}",
            "--members",
            members or str(machines),
            *self.words,
        ]
        self.script = next(file.name for file in files if file.suffix == ".py")
        self._stops: list[float] = []
        self._cleanup = ExitStack()

    def __enter__(self) -> Self:
        build(self.launcher)
        for machine in self.machines:
            machine.folder.mkdir(parents=True)
            for file in *self._files, Path(witness.__file__):
                shutil.copyfile(file, machine.folder / file.name)
            machine.pad(self._padding)
        self._cleanup.enter_context(switch.hosts(len(self.machines) + self.further_hosts))
        if self.bits_a_second:
            switch.limit(len(self.machines), self.bits_a_second)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._cleanup.close()
        for machine in self.machines:
            for command in machine.commands:
                command.wait()

    def run(self, faults: Sequence[Fault]) -> Result:
        """Starts all machines, injects the faults in their order, and waits for the end."""
        self.inject([again(*range(len(self.machines))), *faults])
        return self.finish()

    def inject(self, faults: Sequence[Fault]) -> None:
        for fault in faults:
            fault(self)

    def finish(self) -> Result:
        for machine in self.machines:
            (machine.folder / witness.PADDING).unlink(missing_ok=True)
        self.await_end(self.machines)
        finals = [
            json.loads(file.read_text())
            for machine in self.machines
            if (file := machine.folder / witness.FINAL).exists()
        ]
        model_files = sorted(self.first.folder.glob("runs/*/model.safetensors"))
        taken = sorted(step for machine in self.machines for step in machine.steps())
        return Result(
            [machine.commands[-1].returncode for machine in self.machines if machine.commands],
            [final["model"] for final in finals],
            witness.digest(load_file(model_files[-1])) if model_files else None,
            finals[0]["loss"] if finals else None,
            [self._steps_lost(stop) for stop in self._stops],
            Counter((step.epoch, row) for step in taken for row in step.rows),
            taken[-1].time - taken[0].time if taken else 0,
        )

    def _steps_lost(self, stop: float) -> int:
        """The largest step back of any machine, between this stop and the next."""
        until = min((later for later in self._stops if later > stop), default=float("inf"))
        pairs = [pair for machine in self.machines for pair in zip(machine.steps(), machine.steps()[1:])]
        return max([0, *(before.number + 1 - after.number for before, after in pairs if stop < after.time <= until)])

    def on(self, number: int, *command: str) -> str:
        """Runs a further command on a machine, and returns its output."""
        words = ["ip", "netns", "exec", switch.namespace(number), *command]
        return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True, timeout=300).stdout

    def metrics(self, number: int) -> dict[str, float]:
        text = self.on(number, "curl", "-sf", "--noproxy", "*", f"http://127.0.0.1:{METRICS_PORT}/metrics")
        return {name: float(value) for name, value in re.findall(r"^(laconic_\S+) (\S+)$", text, re.MULTILINE)}

    def note_stop(self) -> None:
        self._stops.append(time.monotonic())

    def await_end(self, machines: Sequence[Machine]) -> None:
        self.wait("the end of the commands", lambda: not any(machine.is_running for machine in machines))

    def wait(self, what: str, has_come: Callable[[], object]) -> None:
        taken, deadline = -1, 0.0
        while not has_come():
            if taken < (taken := sum(len(machine.steps()) for machine in self.machines)):
                deadline = time.monotonic() + self._patience
            if (
                time.monotonic() > deadline
                or not any(machine.is_running for machine in self.machines)
                and not has_come()
            ):
                lines = [
                    f"machine {each.number}: {line}"
                    for each in self.machines
                    for line in each.printed().splitlines()[-15:]
                ]
                raise JobFailed("\n".join([f"the job has waited in vain for {what}", *lines]))
            time.sleep(POLL_SECONDS)

    def type(self, machine: Machine) -> None:
        """Types a machine's command, and returns when the machine has printed the token or looks for the first
        machine."""
        if machine is self.first:
            machine.type(self.first_words)
            self.wait("the token", lambda: token_in(machine.printed()))
            self.token = token_in(machine.printed())
        else:
            machine.type(["--token", self.token, *self.words])
            self.wait(
                f"the start of machine {machine.number}",
                lambda: re.search("retrying|looks for its cluster", machine.printed()),
            )


def steps(count: int) -> Fault:
    """No fault: waits until each machine that runs and is connected has taken this many further steps."""

    def wait(job: Job) -> None:
        training = [each for each in job.machines if each.trains and each.is_running and each.is_connected]
        goals = {each: len(each.steps()) + count for each in training}
        job.wait(
            f"{count} further steps", lambda: goals and all(len(each.steps()) >= goal for each, goal in goals.items())
        )

    return wait


def kill(*numbers: int) -> Fault:
    """Kills all processes of these machines, as a power cut does."""

    def inject(job: Job) -> None:
        job.note_stop()
        for number in numbers:
            switch.kill(switch.namespace(number))
        for number in numbers:
            job.machines[number].commands[-1].wait()

    return inject


def sigterm(number: int) -> Fault:
    """Sends SIGTERM to a machine's command, and waits for its end.

    With the first machine's command, all others end too.
    """
    return lambda job: _signal(job, job.machines[number], [job.machines[number].commands[-1].pid], signal.SIGTERM)


def ctrl_c(number: int) -> Fault:
    """As `sigterm`, with the signal that a terminal sends to the command and its scripts."""
    return lambda job: _signal(job, job.machines[number], switch.processes(switch.namespace(number)), signal.SIGINT)


def _signal(job: Job, machine: Machine, processes: Sequence[int], number: int) -> None:
    job.note_stop()
    for pid in processes:
        with suppress(ProcessLookupError):
            os.kill(pid, number)
    job.await_end([each for each in job.machines if each is machine or machine is job.first and each.is_connected])


def mistake() -> Fault:
    """Makes all scripts raise an error.

    When all commands have ended, the script is corrected, which changes its text.
    """

    def inject(job: Job) -> None:
        job.note_stop()
        for machine in job.machines:
            (machine.folder / witness.MISTAKE).touch()
        job.await_end(job.machines)
        for machine in job.machines:
            (machine.folder / witness.MISTAKE).unlink()
            with (machine.folder / job.script).open("a") as script:
                print("# corrected", file=script)

    return inject


def take_over(number: int) -> Fault:
    """Waits until all machines have given up on the first one.

    This machine then becomes the first, by the command that it has printed.
    """

    def inject(job: Job) -> None:
        job.await_end(job.machines)
        job.first = job.machines[number]
        (printed,) = re.findall(r"laconic join (--invite ADDRESS .*)", job.first.printed())
        job.first_words = shlex.split(printed.replace("ADDRESS", f"{switch.address(number)}:{PORT}"))
        job.type(job.first)

    return inject


def cut(number: int) -> Fault:
    """Takes a machine off the network until `heal`."""
    return lambda job: _plug(job.machines[number], connected=False)


def heal(number: int) -> Fault:
    return lambda job: _plug(job.machines[number], connected=True)


def _plug(machine: Machine, connected: bool) -> None:
    machine.is_connected = connected
    switch.plug(machine.number, connected)


def reset(number: int) -> Fault:
    """Breaks all connections of a machine."""
    return lambda _: switch.reset(number)


def again(*numbers: int) -> Fault:
    """Types the same command again on these machines. They arrive in this order."""

    def inject(job: Job) -> None:
        for number in numbers:
            job.type(job.machines[number])

    return inject
