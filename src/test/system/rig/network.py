"""The hosts of network.sh. Unlike those of switch.py they have fixed names, and can stand behind lossy lines."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

NETWORK = str(Path(__file__).resolve().with_name("network.sh"))


@contextmanager
def hosts_up_to(last: int) -> Iterator[None]:
    """Makes the hosts 0 to `last`, and removes them at the end."""
    subprocess.run([NETWORK, "up", str(last)], check=True)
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
