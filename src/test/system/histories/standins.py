"""Machines without a cluster.

The records in Java and the workers in Python are real. The server, its checkpoints and the dealer are stand-ins.
"""

from __future__ import annotations

import subprocess
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import numpy as np
from forks import Forks
from rig.paths import ROOT
from standin import Run, Worker

from histories.machines import Command, Machines, Outcome, Script

FRAGMENTS, LOCAL_STEPS = 3, 2

IN_LOCKSTEP = """\
import laconic
from laconic._channel.deal_channel import DealChannel
laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
def tell(channel, do, lane, plain=DealChannel.tell, **fields):
    plain(channel, do, lane, **fields)
    if do in ("merged", "undo", "close", "leave"):
        channel.ask("ledger", lane, settled=0, ended=0)
DealChannel.tell = tell
"""
"""Begins each script.

The script then waits for each answer of the server and of the dealer, so a seed always has the same history.
"""


class Training(Run):
    """The scripts of one command. Only one of them computes at a time."""

    def __init__(self, forks: Forks, homes: list[Path], folders: list[Path]) -> None:
        """By rank, each machine's working directory, and its folder of the run."""
        super().__init__(forks, homes[0].parent, "", local_steps=LOCAL_STEPS, delay=-1, fragments=FRAGMENTS)
        self._homes, self._folders, self.range = homes, folders, 1024

    def begin_with(self, ranks: range) -> None:
        """The run takes the newest model among these machines."""
        models = [np.load(file) for rank in ranks for file in self._folders[rank].glob("*.model")]
        if models:
            newest = max(models, key=lambda each: each[0])
            self.rounds, self.x = [{}] * int(newest[0]), newest[1:]
        for rank in ranks:
            self.launch(rank)

    def launch(self, rank: int) -> None:
        self.script = self._homes[rank] / "train.py"
        self.start(rank, returning=bool(self.rounds))

    def advance(self, rounds: int, **fields: Any) -> bool:
        """Returns whether the scripts still train."""
        goal = len(self.rounds) + rounds
        for _ in range(rounds):
            self._held = len(self.rounds), self.x
            if len(self.train(1, **fields).rounds) == self._held[0]:
                break
        assert not self.errors, f"no script fails: {self.errors}"
        return len(self.rounds) == goal

    def checkpoint(self) -> bool:
        """As in a round that the server or a stop has chosen. Returns whether the scripts still train."""
        if goes_on := self.advance(1, keep=True):
            self.await_kept(self._held[0])
            self._write_model(*self.workers)
        return goes_on

    def checkpoint_at_rest(self, *ranks: int) -> None:
        """As `StopCheckpoint` without rounds."""
        self._write_model(*ranks)
        for rank in ranks:
            self.request("stop", rank, round=self._held[0])

    def conclude(self) -> None:
        self._write_model(*self.workers)
        self.request("keep", last=len(self.rounds))
        self.request("end")
        assert not any(self.disconnect().codes.values()), f"all scripts end well: {self.codes}"

    def _write_model(self, *ranks: int) -> None:
        for rank in ranks:
            with (self._folders[rank] / "worker-0.model").open("wb") as file:
                np.save(file, np.insert(self._held[1], 0, self._held[0]))

    def _exchange(self, requests: dict[Worker, dict[str, Any]], data: bytes = b"") -> dict[int, Any]:
        for worker, request in requests.items():
            worker.send({**request, "folder": str(self._folders[worker.rank])}, data)
            self._await(worker, request)
        while waiting := [each for each in requests if each.call]:
            self._serve(waiting)
            served = next(each for each in waiting if not each.call)
            self._await(served, requests[served])
        self.errors.update({worker.rank: worker.answer for worker in requests if "error" in worker.answer})
        return {worker.rank: worker.answer for worker in requests}

    def _await(self, worker: Worker, request: dict[str, Any]) -> None:
        line = worker.receive()
        worker.pending = "ask" in line[0]
        worker.call, worker.answer = (line, None) if worker.pending else (None, line[0])
        if not worker.pending and request["do"] == "steps":  # The script trains on until it needs the answer.
            worker.send({"do": "nothing"})
            worker.receive()


class Refused(Exception):
    pass


class StandIns(Machines):
    scale, turn = 1, LOCAL_STEPS * (FRAGMENTS + 3)

    def __init__(self, folder: Path, records: subprocess.Popen[str], forks: Forks) -> None:
        super().__init__(folder)
        self._records, self._forks, self._commands = records, forks, 0

    def _ask(self, verb: str, machine: int, *arguments: object) -> str:
        assert self._records.stdout
        print(verb, self.homes[machine], *arguments, sep="\t", file=self._records.stdin, flush=True)
        kind, _, text = self._records.stdout.readline().rstrip("\n").partition(" ")
        if kind != "done":
            raise Refused(text) if kind else RuntimeError("RecordServer has ended; mvn package builds it")
        return text

    def kept(self, machine: int) -> str:
        return self._ask("kept", machine)

    def remove(self, machine: int, run: str) -> None:
        self._ask("remove", machine, run)

    def type(self, command: Command, script: Script) -> Outcome:
        self._prepare(IN_LOCKSTEP + script.text(0))
        self._commands += 1
        outcome = Outcome("")
        try:
            outcome.printed = self._ask("type", command.first, " ".join(command.words), self._commands << 32)
            if command.end != "stop before the other comes":
                folders = [Path(self._ask("join", each, self.homes[command.first])) for each in command.machines]
                outcome.run, outcome.has_finished = folders[0].name[:8], command.end == "finish"
                if command.trains:
                    self._train(command, script, folders, outcome)
                for folder in folders:
                    (folder / "worker-0.model").touch()
        except Refused as refusal:
            outcome = Outcome(str(refusal), is_refused=True)
        finally:
            for each in command.machines:
                self._ask(
                    "end", each, "FINISHED" if outcome.has_finished else "STOPPED" if "stop" in command.end else "BEGUN"
                )
        return outcome

    def _train(self, command: Command, script: Script, folders: list[Path], outcome: Outcome) -> None:
        run = Training(self._forks, [self.homes[each] for each in command.machines], folders)
        try:
            outcome.has_finished = not _interrupt(run, command)
            if outcome.has_finished:
                run.conclude()
                has_step = (run.x.reshape(-1, 64) > 0).all(axis=0)
                outcome.missing = sum(not has_step[step] for step in range(script.steps) if step not in script.bad)
        finally:
            run.kill()
        outcome.steps = self._steps(*command.machines)
        outcome.printed = " ".join([outcome.printed, *run.warnings])


def _interrupt(run: Training, command: Command) -> bool:
    """Trains until the command's end. Returns false if the scripts have finished first."""
    run.begin_with(range(2 if command.other == "comes" else 1))
    run.advance(1)
    if command.other == "comes late":
        run.launch(1)
        run.prepare_return(1)
    if command.end == "finish":
        return run.advance(200)
    if command.end == "stop":
        return run.advance(command.rounds) and run.checkpoint()
    if goes_on := run.advance(1) and run.checkpoint() and run.advance(command.rounds - 1):
        survivors = {"kill all": [], "kill the first": [*run.workers][1:]}.get(command.end, [*run.workers])
        run.checkpoint_at_rest(*survivors)
    return goes_on


@contextmanager
def started() -> Iterator[Callable[[Path], StandIns]]:
    """Starts the two processes that all histories share. Gives a function that makes machines in a folder."""
    java = [
        "java",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-cp",
        "target/test-classes:target/laconic.jar",
        "laconic.job.resume.RecordServer",
    ]
    with (
        subprocess.Popen(java, cwd=ROOT, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as records,
        closing(Forks()) as forks,
    ):
        yield lambda folder: StandIns(folder, records, forks)
