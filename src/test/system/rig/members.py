"""A cluster's processes, for the scripts of this directory: members that are started, killed and started again; and
what runs left."""

from __future__ import annotations

import argparse
import csv
import math
import os
import pathlib
import shlex
import socket
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager

from rig.paths import ROOT

NETWORK = str(pathlib.Path(__file__).resolve().with_name("network.sh"))


class Member:
    """A member of the cluster, the server or a worker, and the processes that it has been, one after the other.

    settings: the environment's names without LACONIC_, such as PORT, and their values. prefix: words before the
        command.
    lives: of each process when it began, when it was found to have ended, and whether kill() ended it; in seconds since
        1970.
    """

    def __init__(
        self,
        name: str,
        role: str,
        settings: Mapping[str, object],
        options: argparse.Namespace,
        java: str,
        prefix: Sequence[str] = (),
    ) -> None:
        self.name = name
        self.environment = dict(os.environ, JDK_JAVA_OPTIONS=java)
        self.environment.update({f"LACONIC_{key}": str(value) for key, value in settings.items()})
        config = str(ROOT / "cluster-config" / f"{role}.conf")
        self.command = [*prefix, *shlex.split(options.laconic), "node", "--config", config]
        self.output = options.out / f"{name}.log"
        self.process: subprocess.Popen[bytes] | None = None
        self.lives: list[dict[str, float]] = []

    def start(self) -> None:
        with open(self.output, "ab") as out:
            self.process = subprocess.Popen(self.command, env=self.environment, stdout=out, stderr=out)
        self.lives.append({"began": time.time(), "ended": math.inf, "killed": False})

    def running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def kill(self) -> None:
        """kill -9; of a stopped process, too."""
        if self.process and self.running():
            self.process.kill()
            self.process.wait()
            self.lives[-1].update(ended=time.time(), killed=True)

    def ended(self) -> int | None:
        """The exit code of a process that has just been found to have ended by itself; else None."""
        if not self.process or self.running() or math.isfinite(self.lives[-1]["ended"]):
            return None
        self.lives[-1].update(ended=time.time())
        return self.process.returncode


@contextmanager
def hosts(workers: int) -> Iterator[None]:
    """Makes the hosts 0 to `workers` of network.sh, and removes them at the end."""
    subprocess.run([NETWORK, "up", str(workers)], check=True)
    try:
        yield
    finally:
        subprocess.run([NETWORK, "down"], check=True)


def inside(host: int) -> list[str]:
    """The words before a command that is to run on a host of network.sh."""
    return ["ip", "netns", "exec", f"laconic-{host}"]


def limit(rate: str, queue: str = "50ms") -> None:
    """Limits all links of network.sh."""
    subprocess.run([NETWORK, "limit", rate, queue], check=True)


def gloo_environment(rank: int, ranks: int) -> dict[str, str]:
    """For a process of PyTorch on host rank + 1, as torchrun would set it."""
    return dict(
        os.environ,
        RANK=str(rank),
        WORLD_SIZE=str(ranks),
        MASTER_ADDR="10.99.0.11",
        MASTER_PORT="2950",
        GLOO_SOCKET_IFNAME="eth0",
        OMP_WAIT_POLICY="passive",
        TORCH_CPP_LOG_LEVEL="ERROR",
    )


def laconic(options: argparse.Namespace, *words: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [*shlex.split(options.laconic), *map(str, words)], capture_output=True, text=True, check=False
    )


def rows(path: pathlib.Path) -> list[dict[str, str]]:
    """The complete lines of a CSV file that may still be written."""
    if not path.exists():
        return []
    with open(path) as file:
        return list(csv.DictReader(line for line in file if line.endswith("\n")))


def free_ports(count: int) -> list[int]:
    """Ports of the loopback that nobody listens on."""
    sockets = [socket.socket() for _ in range(count)]
    for each in sockets:
        each.bind(("127.0.0.1", 0))
    ports = sorted(each.getsockname()[1] for each in sockets)
    for each in sockets:
        each.close()
    return ports
