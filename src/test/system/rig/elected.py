"""Runs job.py's job with an invitation that is made ahead, so that its machines elect their leader.

with ElectedJob(folder, machines=3, files=[Path("train.py")]) as job:
    result = job.run([steps(50), lose_leader, steps(50)])
"""

from __future__ import annotations

import re
import shutil
import signal
import subprocess
from collections.abc import Collection
from typing import Any, Self

from rig import switch, witness
from rig.job import METRICS_PORT, PORT, Fault, Job, Machine, kill


class ElectedJob(Job):
    def __init__(self, *arguments: Any, leaders: int = 3, idle: Collection[int] = (), **named: Any) -> None:
        """
        leaders: so many of the first machines may lead. The others are behind routers, and have only the token.
        idle: the machines with --no-training.
        """
        super().__init__(*arguments, **named)
        self._leaders, self._idle = leaders, idle
        self._members = named.get("members") or str(len(self.machines) - len(idle))
        self.invitation = self.first.folder.with_name("invitation")

    def __enter__(self) -> Self:
        super().__enter__()
        self.invite(self.invitation.name)
        for machine in self.machines[self._leaders :]:
            switch.put_behind_router(machine.number)
        return self

    def invite(self, name: str) -> None:
        """Makes an invitation in a file of this name. The later commands use it."""
        self.invitation = self.invitation.with_name(name)
        token = self.invitation.with_name(f"{name}-token")
        addresses = [f"{switch.address(number)}:{PORT}" for number in range(self._leaders)]
        words = ["invite", "--out", str(self.invitation), "--token-out", str(token), *addresses]
        subprocess.run([self.launcher, *words], check=True, stdout=subprocess.DEVNULL)
        self.token = token.read_text().strip()

    def type(self, machine: Machine) -> None:
        way = ["--invitation", str(self.invitation), "--members", self._members]
        if machine.number >= self._leaders:
            way = ["--token", self.token]
        role = ["--no-training"] if machine.number in self._idle else []
        machine.trains = not role
        machine.type([*way, *role, "--metrics", str(METRICS_PORT), *self.words])


def term_of(machine: Machine) -> int:
    """The last term in which the machine has led; 0 for none."""
    terms = re.findall(r"this machine leads in term (\d+)", machine.printed(by_all_commands=True))
    return int(terms[-1]) if terms else 0


def lose_leader(job: Job) -> None:
    """The leader loses its power and its disk. Nobody closes its connections. Returns when a successor leads."""
    leader = job.first
    job.wait("a standby", lambda: "the run survives" in leader.printed().rpartition("leads in term")[2])
    lose(leader.number)(job)
    successor(job)


def lose(number: int) -> Fault:
    """A machine loses its power and its disk. It stays off the network until `heal`."""

    def inject(job: Job) -> None:
        switch.plug(number, connected=False)
        kill(number)(job)
        for name in "state", "runs":
            shutil.rmtree(job.machines[number].folder / name, ignore_errors=True)
        (job.machines[number].folder / witness.FINAL).unlink(missing_ok=True)

    return inject


def successor(job: Job) -> None:
    """No fault: waits until another machine leads."""
    job.wait("a successor", lambda: max(map(term_of, job.machines)) > term_of(job.first))
    job.first = max(job.machines, key=term_of)


def hand_over(job: Job) -> None:
    """Sends SIGTERM to the leader's command, and waits for its end."""
    leader = job.first
    job.note_stop()
    leader.commands[-1].terminate()
    successor(job)
    job.await_end([leader])


def freeze(number: int, is_frozen: bool = True) -> Fault:
    def inject(job: Job) -> None:
        job.machines[number].is_connected = not is_frozen
        switch.send_signal(number, signal.SIGSTOP if is_frozen else signal.SIGCONT)

    return inject
