"""One run: starts a side on four hosts with slow links, and collects the hosts' reports."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import subprocess
import sys
import time
from dataclasses import asdict
from pathlib import Path

from rig import switch
from rig.launcher import token_in
from rig.paths import LACONIC

from letters.record import Order, Record
from letters.terms import FREE, HOSTS, LINKS, ONE_PORT

HERE = Path(__file__).resolve().parent
START_TIMEOUT, EXIT_TIMEOUT = 600, 60
PORT = 2551


class RunFailed(Exception):
    pass


def _token(folder: Path) -> str:
    """Waits until the first host has printed it."""
    deadline = time.monotonic() + EXIT_TIMEOUT
    while not (found := token_in((folder / "host-0.log").read_text())):
        if time.monotonic() > deadline:
            raise RunFailed(f"the first host has printed no token; see its log in {folder}")
        time.sleep(0.1)
    return found


def _command(order: Order, folder: Path, rank: int, launcher: str) -> list[str]:
    if order.side != "laconic":
        return [sys.executable, str(HERE / "rival.py"), str(folder)]
    if rank == 0:
        options = ["--invite", f"{switch.address(0)}:{PORT}", "--members", str(HOSTS)]
    else:
        options = ["--token", _token(folder), *([] if order.name == ONE_PORT else ["--listen", str(PORT)])]
    for key, value in order.settings.items():
        options += ["--set", f"{key}={value}"]
    return [launcher, "join", *options, str(HERE / "with_laconic.py"), str(folder)]


def _start(order: Order, folder: Path, rank: int, launcher: str) -> subprocess.Popen[bytes]:
    environment = {
        **os.environ,
        "OMP_NUM_THREADS": "1",
        "LACONIC_PYTHON": sys.executable,
        "LACONIC_STATE": str(folder / f"state-{rank}"),
    }
    if order.side != "laconic":
        environment.update(
            RANK=str(rank),
            WORLD_SIZE=str(HOSTS),
            MASTER_ADDR=switch.address(0),
            MASTER_PORT="29500",
            HOST_ADDRESS=switch.address(rank),
            GLOO_SOCKET_IFNAME="eth0",
        )
    command = ["ip", "netns", "exec", switch.namespace(rank), *_command(order, folder, rank, launcher)]
    with (folder / f"host-{rank}.log").open("w") as log:
        return subprocess.Popen(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def _await_files(folder: Path, kind: str, processes: list[subprocess.Popen[bytes]], timeout: float) -> list[Path]:
    """Waits until every host has written its file of this kind."""
    files = [folder / f"{kind}-{rank}" for rank in range(HOSTS)]
    deadline = time.monotonic() + timeout
    while True:
        codes = [process.poll() for process in processes]
        if all(file.exists() for file in files):
            return files
        if any(codes) or None not in codes:
            raise RunFailed(f"the hosts have the exit codes {codes}; see the logs in {folder}")
        if time.monotonic() > deadline:
            raise RunFailed(f"not every host has written {kind}-* after {timeout:.0f} s; see the logs in {folder}")
        time.sleep(0.05)


def run(order: Order, text: Path, out: Path, timeout: float, launcher: str = LACONIC) -> Record:
    """Replaces an earlier run of the same order. Logs and Laconic's run directory stay in a folder."""
    folder = out / str(order)
    shutil.rmtree(folder, ignore_errors=True)
    (out / f"{order}.json").unlink(missing_ok=True)
    folder.mkdir(parents=True)
    (folder / "order.json").write_text(json.dumps({**asdict(order), "text": str(text)}))
    if order.side == "laconic":  # compiles if needed, which the hosts cannot: they reach no repository
        subprocess.run([launcher, "--version"], check=True, stdout=subprocess.DEVNULL, timeout=START_TIMEOUT)
    with switch.hosts(HOSTS):
        # It measures the links as it starts. The rivals start without a limit.
        if order.link != FREE and order.side == "laconic":
            switch.limit(HOSTS, LINKS[order.link])
        processes = [_start(order, folder, rank, launcher) for rank in range(HOSTS)]
        _await_files(folder, "ready", processes, START_TIMEOUT)
        if order.link != FREE:
            switch.limit(HOSTS, LINKS[order.link])
        (folder / "go").touch()
        reports = [json.loads(file.read_text()) for file in _await_files(folder, "report", processes, timeout)]
        sent = switch.lift_limit(HOSTS) if order.link != FREE else []
        deadline = time.monotonic() + EXIT_TIMEOUT
        for process in processes:
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(max(0, deadline - time.monotonic()))
    if len({report["digest"] for report in reports}) > 1:
        raise RunFailed(f"the hosts ended with different models; see the reports in {folder}")
    ends = [0.0, *reports[0]["step_ends"]]
    late = ends[(len(ends) - 1) // 2 :]
    record = Record(
        order,
        seconds=max(report["end"] for report in reports) - min(report["start"] for report in reports),
        loss=reports[0]["loss"],
        overrun=max(report["overrun"] for report in reports),
        sent_bytes=sent,
        exchange_bytes=reports[0]["exchange_bytes"],
        late_step_seconds=(late[-1] - late[0]) / (len(late) - 1),
    )
    record.write(out)
    return record
