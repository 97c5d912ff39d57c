"""Trains a model of GPT-2's size at its own pace and with the automatic settings, while the links take one rate after
the other.

For each rate it prints the run's choice, the true turn, the share of time that a worker trains, and what its host
sends. These are measured in the last 15 s of the first minute. The hosts are network namespaces on this machine
(network.sh; root). A step takes 0.25 s and little of the processor, as on a GPU. It needs Linux, PyTorch, and 4 GB of
memory for each host at the default size.

With --late the last host comes after 35 turns, when it needs the whole model. With --kill it is killed after a
checkpoint, and gets its command again when that is at least ten turns old. Both print what the host receives before its
first step, and the longest time for which the others stand still.
"""

from __future__ import annotations

import argparse
import csv
import itertools
import json
import os
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from rig.launcher import token_in
from rig.network import hosts_up_to, inside, limit
from rig.paths import LACONIC

STEP_SECONDS = 0.25
SETTLE_SECONDS, MEASURE_SECONDS, START_SECONDS = 45, 15, 700
LATE_TURNS, AWAY_TURNS, RETURNED_SECONDS = 35, 10, 15
PROGRESS_SECONDS = 5
SHAPE = 1000, 2500
MOVED_EVERY = 8
TURN_BYTES = 0.145  # for each parameter: a sign, with its share of the scales and of the packets' headers


def record_rounds(file: Path) -> None:
    """Writes what the loop tells its JVM of each round, with the time and the host's sent bytes."""
    from laconic._rounds.connection import Connection

    tell, lines = Connection.tell, file.open("a", buffering=1)

    def recording(connection: Connection, fields: dict[str, Any], *rest: Any) -> None:
        if "copied" in fields:
            sent = int(Path("/sys/class/net/eth0/statistics/tx_bytes").read_text())
            print(json.dumps({**fields, "time": time.monotonic(), "sent": sent}), file=lines)
        tell(connection, fields, *rest)

    Connection.tell = recording  # type: ignore[method-assign, assignment]


def worker(layers: int, moments: bool, folder: Path) -> None:
    """Writes the time of each step, and the times of each round."""
    import laconic
    import torch

    torch.manual_seed(1)
    model = torch.nn.ParameterList(torch.nn.Parameter(torch.randn(SHAPE).mul_(0.02)) for _ in range(layers))
    optimizer = torch.optim.AdamW(model.parameters(), 0)  # Without gradients its step does nothing.
    with (
        laconic.sync(model, optimizer, pace="own") as run,
        torch.no_grad(),
        open(folder / f"steps-{run.rank}", "a", buffering=1) as steps,
    ):
        record_rounds(folder / f"rounds-{run.rank}")
        noise = torch.randn(SHAPE[0] + 100, SHAPE[1]) * 1e-3
        for p in model if moments and not optimizer.state else ():
            optimizer.state[p] = {
                "step": torch.ones(()),
                "exp_avg": torch.ones_like(p),
                "exp_avg_sq": torch.ones_like(p),
            }
        for step, _ in enumerate(run.steps(10**6)):
            began = time.monotonic()
            for k in range(step % MOVED_EVERY, layers, MOVED_EVERY):
                model[k].sub_(noise[(7 * k + 13 * step) % 100 :][: SHAPE[0]])
            time.sleep(max(0, began + STEP_SECONDS - time.monotonic()))
            optimizer.step()
            print(time.monotonic(), file=steps)


def output(*command: str) -> str:
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def jvm_peak(host: int) -> int:
    """The most bytes that the host's JVM has had in memory."""
    statuses = [
        Path(f"/proc/{pid}/status").read_text() for pid in output("ip", "netns", "pids", f"laconic-{host}").split()
    ]
    return max(1024 * int(each.split("VmHWM:")[1].split()[0]) for each in statuses if each.split()[1] == "java")


def received(host: int) -> int:
    return int(output(*inside(host), "cat", "/sys/class/net/eth0/statistics/rx_bytes"))


def step_times(folder: Path, worker: int) -> list[float]:
    file = folder / f"steps-{worker}"
    return [float(line) for line in file.read_text().split()] if file.exists() else []


def wait(what: str, has_come: Callable[[], object]) -> None:
    deadline = time.monotonic() + START_SECONDS
    while not has_come():
        if time.monotonic() > deadline:
            sys.exit(f"{what} has not come")
        time.sleep(0.2)


def counters(folder: Path) -> tuple[float, int, int]:
    """The time, and the steps and sent bytes of host 1."""
    sent = int(output(*inside(1), "cat", "/sys/class/net/eth0/statistics/tx_bytes"))
    return time.monotonic(), len(step_times(folder, 1)), sent


def measure(rate: str, folder: Path) -> str:
    limit(rate)
    time.sleep(SETTLE_SECONDS)
    before = counters(folder)
    time.sleep(MEASURE_SECONDS)
    seconds, steps, sent = (after - first for first, after in zip(before, counters(folder)))
    choice = (folder / "run" / "experiment.conf").read_text().partition("# Laconic has chosen ")[2].partition("\n")[0]
    with (folder / "run" / "progress.csv").open() as file:
        turns = [float(row["turn_steps"]) for row in csv.DictReader(file) if row["worker"] == "1" and row["turn_steps"]]
    turn = statistics.harmonic_mean(turns[-MEASURE_SECONDS // PROGRESS_SECONDS :])
    return (
        f"{rate}: a sync interval of {turn:.0f} steps, trains {steps * STEP_SECONDS / seconds:.0%}, "
        f"sends {sent * 8e-6 / seconds:.1f} Mbit/s; {choice or 'no choice yet'}"
    )


def await_turns(turns: int, parameters: int, before: int = 0) -> None:
    """Counts them by the bytes that host 1 has received, as signs."""
    wait(f"turn {turns}", lambda: received(1) - before > turns * TURN_BYTES * parameters)


def kill_processes(host: int) -> None:
    for pid in output("ip", "netns", "pids", f"laconic-{host}").split():
        with suppress(ProcessLookupError):
            os.kill(int(pid), signal.SIGKILL)


def kill(host: int, parameters: int, folder: Path) -> None:
    def checkpoints() -> list[float]:
        return [file.stat().st_mtime for file in (folder / f"state-{host}").rglob("*.model")]

    wait("a checkpoint", checkpoints)
    seen: list[float] = []
    while seen != checkpoints():
        seen, before = checkpoints(), received(1)
        await_turns(1, parameters, before)
    kill_processes(host)
    await_turns(AWAY_TURNS, parameters, before)


def arrive(host: int, start: Callable[[int], None], parameters: int, folder: Path) -> str:
    began, own, common = time.monotonic(), received(host), received(1)
    start(host)
    wait("the first step", lambda: max(step_times(folder, host), default=0) > began)
    seconds, own, common = time.monotonic() - began, received(host) - own, received(1) - common
    time.sleep(RETURNED_SECONDS)
    others = [[*step_times(folder, worker), time.monotonic()] for worker in range(host)]
    pause = max(
        later - at - STEP_SECONDS for times in others for at, later in itertools.pairwise(times) if later > began
    )
    return (
        f"host {host} steps {seconds:.0f} s after its command, and has received {own / parameters:.2f} bytes a "
        f"parameter; host 1 has received {common / parameters:.2f} meanwhile; "
        f"the others stood still for at most {pause:.1f} s"
    )


def token(folder: Path) -> str:
    """Waits until the first host has printed it."""
    deadline = time.monotonic() + START_SECONDS
    while not (found := token_in((folder / "printed-0").read_text())):
        if time.monotonic() > deadline:
            sys.exit("the first host has printed no token")
        time.sleep(0.1)
    return found


def layers_of(millions: float) -> int:
    return max(1, round(millions * 1e6 / (SHAPE[0] * SHAPE[1])))


@contextmanager
def network(hosts: int, rate: str) -> Iterator[Path]:
    """Makes the hosts, and yields a folder for their run."""
    with hosts_up_to(hosts - 1):
        limit(rate)
        with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as name:
            yield Path(name)


@contextmanager
def running(launcher: str, args: argparse.Namespace, folder: Path) -> Iterator[Callable[[int], None]]:
    """Starts a run, and waits until host 1 trains. Yields a function that gives a host its command."""
    hosts, layers = args.hosts, layers_of(args.millions)
    shutil.copy(__file__, folder / "busy.py")
    parameters = layers * SHAPE[0] * SHAPE[1]
    script = ["busy.py", "worker", str(layers), str(int(args.moments)), str(folder)]
    heap = f"-Xmx{500 + 16 * parameters // 10**6}m"  # Members on one machine do not know of each other.
    environment = {"JDK_JAVA_OPTIONS": heap, **os.environ}
    environment.update(OMP_NUM_THREADS=str(args.threads), LACONIC_PYTHON=sys.executable)
    members: list[subprocess.Popen[bytes]] = []

    def start(host: int) -> None:
        first = [
            "10.99.0.10:2551",
            "--members",
            f"{hosts - 1}..{hosts}" if args.late or args.kill else str(hosts),
            "--out",
            "run",
        ]
        options = (
            ["--plaintext", "--server", *first]
            if args.server
            else ["--token", token(folder)]
            if host
            else ["--invite", *first]
        )
        variables = {**environment, "LACONIC_STATE": str(folder / f"state-{host}")}
        with (folder / f"printed-{host}").open("a") as printed:
            members.append(
                subprocess.Popen(
                    [*inside(host), launcher, "join", *options, *script], cwd=folder, env=variables, stdout=printed
                )
            )

    try:
        for host in range(hosts - args.late):
            start(host)
        deadline = time.monotonic() + START_SECONDS
        while not (folder / "steps-1").exists():
            if time.monotonic() > deadline or members[0].poll() is not None:
                sys.exit("the run has not begun")
            time.sleep(0.1)
        yield start
    finally:
        for member in members:
            member.kill()
            member.wait()
        for host in range(hosts):
            kill_processes(host)


def train(args: argparse.Namespace, folder: Path) -> None:
    hosts, parameters = args.hosts, layers_of(args.millions) * SHAPE[0] * SHAPE[1]
    with running(LACONIC, args, folder) as start:
        for rate in args.rates:
            print(measure(rate, folder), flush=True)
        if args.late:
            await_turns(LATE_TURNS, parameters)
            print(f"late: {arrive(hosts - 1, start, parameters, folder)}", flush=True)
        if args.kill:
            kill(hosts - 1, parameters, folder)
            print(f"killed: {arrive(hosts - 1, start, parameters, folder)}")
        for host in range(hosts):
            print(f"the JVM of host {host} has taken at most {jvm_peak(host) / parameters:.1f} bytes a parameter")


def parse(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "rates", nargs="*", default=["100mbit"], help="of all links, one after the other (default: 100mbit)"
    )
    parser.add_argument("--millions", type=float, default=125, help="of parameters (default: 125)")
    parser.add_argument("--hosts", type=int, default=2, choices=range(2, 9), help="(default: 2)")
    parser.add_argument(
        "--server", action="store_true", help="joins the hosts by address, not by token; each then serves a slice"
    )
    parser.add_argument("--kill", action="store_true", help="kills the last host at the end, and lets it return")
    parser.add_argument(
        "--late", action="store_true", help="starts the last host when the others have trained for a while"
    )
    parser.add_argument(
        "--moments", action="store_true", help="gives the optimizer Adam's moments, which a returning worker must copy"
    )
    parser.add_argument("--threads", type=int, default=1, help="of PyTorch in each script (default: 1)")
    args = parser.parse_args(words)
    if (args.late or args.kill) and args.hosts < 3:
        parser.error("--late and --kill need --hosts 3 or more")
    return args


def main() -> None:
    args = parse(sys.argv[1:])
    subprocess.run([LACONIC, "--version"], check=True)  # compiles if needed, which the hosts cannot
    with network(args.hosts, args.rates[0]) as folder:
        train(args, folder)


if __name__ == "__main__":
    if sys.argv[1:2] == ["worker"]:
        worker(int(sys.argv[2]), sys.argv[3] == "1", Path(sys.argv[4]))
    else:
        main()
