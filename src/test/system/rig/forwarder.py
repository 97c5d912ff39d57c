"""A job in which one machine reaches the first through a TCP forwarder, as through an ssh tunnel.

    with ForwardedJob(folder, machines=3, files=[Path("train.py")]) as job:
        result = job.run([steps(20), job.closed(3), steps(20), job.silent(8), steps(20), job.moved(2), steps(20)])

The forwarder has a host of its own. That host and the first machine both have the token's address. The last machine's
route to that address leads to the forwarder, and the routes of the others lead to the first machine.
"""

from __future__ import annotations

import subprocess
import sys
import time
from pathlib import Path
from typing import Self

from rig import switch
from rig.job import PORT, Fault, Job

INVITED = "10.99.1.1"
PROGRAM = Path(__file__).with_name("forward.py")


class ForwardedJob(Job):
    further_hosts = 1

    def __enter__(self) -> Self:
        super().__enter__()
        self.sources: list[str] = []
        """The address from which the forwarder has dialled, for each of its connections."""
        self._host = len(self.machines)
        self._source = switch.address(self._host)
        self._moves = 0
        self._forwarder: subprocess.Popen[str] | None = None
        self._cleanup.callback(self._kill)
        self.first_words[self.first_words.index("--invite") + 1] = f"{INVITED}:{PORT}"
        try:
            self._lay_routes()
            self._start()
        except BaseException:
            self._cleanup.close()
            raise
        return self

    def _lay_routes(self) -> None:
        for host in 0, self._host:
            self.on(host, "ip", "address", "add", f"{INVITED}/32", "dev", "lo")
        for machine in self.machines[1:]:
            gateway = switch.address(self._host if machine is self.machines[-1] else 0)
            self.on(machine.number, "ip", "route", "add", INVITED, "via", gateway, "congctl", "cubic")

    def _start(self) -> None:
        entry = ["ip", "netns", "exec", switch.namespace(self._host)]
        words = [sys.executable, "-I", "-S", str(PROGRAM), INVITED, self._source, switch.address(0), str(PORT)]
        self._forwarder = subprocess.Popen([*entry, *words], stdout=subprocess.PIPE, text=True)
        if not (self._forwarder.stdout and self._forwarder.stdout.readline()):
            raise OSError("the forwarder has not opened its port")

    def _kill(self) -> None:
        if self._forwarder:
            self._forwarder.kill()
            self.sources += self._forwarder.communicate()[0].split()
            self._forwarder = None

    def closed(self, seconds: float) -> Fault:
        """Kills the forwarder, and starts it again. Its connections close, and new ones are refused meanwhile."""

        def inject(_: Job) -> None:
            self._kill()
            time.sleep(seconds)
            self._start()

        return inject

    def silent(self, seconds: float) -> Fault:
        """All packets from and to the forwarder vanish. Its connections work again afterwards."""

        def inject(_: Job) -> None:
            switch.plug(self._host, False)
            time.sleep(seconds)
            switch.plug(self._host, True)

        return inject

    def moved(self, seconds: float) -> Fault:
        """As `silent`, but the forwarder returns from a new address, and its old connections stay silent for good."""

        def inject(_: Job) -> None:
            switch.plug(self._host, False)
            end = time.monotonic() + seconds
            switch.silence_connections(self._host)
            self._kill()
            self._moves += 1
            self._source = switch.address(self._host + self._moves)
            self.on(self._host, "ip", "address", "add", f"{self._source}/24", "dev", "eth0")
            self._start()
            time.sleep(max(0, end - time.monotonic()))
            switch.plug(self._host, True)

        return inject
