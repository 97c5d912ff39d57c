"""Compares Laconic's messages with one plain TCP stream, between two routers: 50 Mbit/s, a round trip of 100 ms, 0.3 %
loss, CUBIC.

Needs root, and takes two minutes. A worker and the server exchange dense vectors, one direction at a time.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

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


def laconic_rate(folder: Path) -> float:
    """The rounds' time includes their computing, so this is a lower bound."""
    (folder / "dense.conf").write_text(EXPERIMENT)
    where: dict[str, Any] = {"cwd": folder, "env": dict(os.environ, LACONIC_STATE=""), "stderr": subprocess.DEVNULL}
    invite = [
        LACONIC,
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
        subprocess.run([*inside(1), LACONIC, "join", "--token", token, "dense.conf"], check=True, **where)
        first.communicate()
    seconds = [float(row["time_s"]) for row in rows(folder / "run" / "rounds.csv")]
    return 2 * 32e-6 * DIMENSION * (ROUNDS - 1) / (seconds[ROUNDS] - seconds[1])


def main() -> None:
    argparse.ArgumentParser(description=__doc__).parse_args()
    build(LACONIC)
    with hosts_up_to(1):
        for words in "router 0 25 0.15 40001=2551", "router 1 25 0.15":
            subprocess.run([NETWORK, *words.split()], check=True)
        limit("50mbit", "100ms")
        plain = plain_rate()
        print(f"one TCP stream: {plain:.1f} Mbit/s", flush=True)
        with tempfile.TemporaryDirectory() as folder:
            rate = laconic_rate(Path(folder))
        print(f"Laconic: {rate:.1f} Mbit/s, {rate / plain:.1f} times as much")


if __name__ == "__main__":
    main()
