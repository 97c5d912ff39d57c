"""Compares Laconic's messages with one plain TCP stream, between two routers: 50 Mbit/s, a round trip of 100 ms, 0.3 %
loss, CUBIC.

Needs root, and takes two minutes. A worker and the server exchange dense vectors, one direction at a time.
With --compare it leaves out the TCP stream. The figure is a rate, so a ratio below 1 means that NEW is slower.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from rig import pairs
from rig.launcher import build, token_in
from rig.members import rows
from rig.network import NETWORK, hosts_up_to, inside, limit
from rig.paths import LACONIC

DIMENSION, ROUNDS, SECONDS = 4_000_000, 6, 30

EXPERIMENT = f"""
workers = 2, optimum = none, stop.rounds = {ROUNDS}, evaluate.every = 1, durability.mode = relaxed
problem {{ type = mean-estimation, dimension = {DIMENSION} }}
method {{ type = gd, step = 0.01 }}
"""

RECEIVER = f"""
import socket, time
with socket.create_server(("", 2551)) as server:
    print(flush=True)
    stream, count, began = server.accept()[0], 0, time.monotonic()
    while time.monotonic() - began < {SECONDS}:
        count += len(stream.recv(1 << 20))
print(8e-6 * count / (time.monotonic() - began))
"""

SENDER = """
import contextlib, socket
with socket.create_connection(("10.99.0.10", 40001)) as stream, contextlib.suppress(OSError):
    while True:
        stream.sendall(bytes(1 << 16))
"""


def plain_rate() -> float:
    with subprocess.Popen([*inside(0), sys.executable, "-c", RECEIVER], stdout=subprocess.PIPE, text=True) as receiver:
        assert receiver.stdout
        receiver.stdout.readline()
        subprocess.run([*inside(1), sys.executable, "-c", SENDER], check=True)
        return float(receiver.stdout.read())


def laconic_rate(launcher: str, folder: Path) -> float:
    """The rounds' time includes their computing, so this is a lower bound."""
    (folder / "dense.conf").write_text(EXPERIMENT)
    where: dict[str, Any] = {"cwd": folder, "env": dict(os.environ, LACONIC_STATE=""), "stderr": subprocess.DEVNULL}
    invite = [
        launcher,
        "join",
        "--invite",
        "10.99.0.10:40001",
        "--listen",
        "2551",
        "--members",
        "2",
        "--out",
        "run",
        "dense.conf",
    ]
    with subprocess.Popen([*inside(0), *invite], stdout=subprocess.PIPE, text=True, **where) as first:
        assert first.stdout
        token = next(filter(None, map(token_in, first.stdout)))
        subprocess.run([*inside(1), launcher, "join", "--token", token, "dense.conf"], check=True, **where)
        first.communicate()
    seconds = [float(row["time_s"]) for row in rows(folder / "run" / "rounds.csv")]
    return 2 * 32e-6 * DIMENSION * (ROUNDS - 1) / (seconds[ROUNDS] - seconds[1])


@contextmanager
def lossy_network() -> Iterator[Path]:
    """Makes the hosts and their routers, and yields a folder for their run."""
    with hosts_up_to(1), tempfile.TemporaryDirectory() as folder:
        for words in "router 0 25 0.15 40001=2551", "router 1 25 0.15":
            subprocess.run([NETWORK, *words.split()], check=True)
        limit("50mbit", "100ms")
        yield Path(folder)


def figures(launcher: str) -> pairs.Figures:
    """Each run has new hosts, because Linux remembers what TCP has learned of a route."""
    with lossy_network() as folder:
        return {"mbit_per_s": laconic_rate(launcher, folder)}


def main() -> None:
    parser = argparse.ArgumentParser("lossy", description=__doc__)
    parser.add_argument("--compare", nargs=2, type=pairs.launcher_of, metavar=("OLD", "NEW"), help="two checkouts")
    parser.add_argument("--pairs", type=pairs.count, default=3, help="of runs, with --compare (default: 3)")
    given = parser.parse_args()
    if given.compare:
        old, new = given.compare
        for launcher in old, new:
            pairs.prepare(launcher)
        pairs.compare(old, new, given.pairs, lambda launcher, _: figures(launcher))
        return
    build(LACONIC)
    with lossy_network() as folder:
        plain = plain_rate()
        print(f"one TCP stream: {plain:.1f} Mbit/s", flush=True)
        rate = laconic_rate(LACONIC, folder)
        print(f"Laconic: {rate:.1f} Mbit/s, {rate / plain:.1f} times as much")


if __name__ == "__main__":
    main()
