#!/usr/bin/env python3
"""Measures the share of time that four workers train a model of GPT-2's size, and the memory of each host.

The hosts are network namespaces on this machine (network.sh; root), with links of 100 Mbit/s. A step takes 0.25 s and little of the
processor, as on a GPU. It needs Linux, PyTorch, and 18 GB of memory at the default size.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path

from members import LACONIC, NETWORK, inside, limit

HOSTS, STEP_SECONDS = 4, 0.25
ROUNDS, WARM_UP = 8, 2
SHAPE = 1000, 2500
TIME_LIMIT_SECONDS = 900
TOP_K = "{ type = top-k, ratio = 0.01, then { type = exponential-rounding, unbiased = false } }"


def worker(layers: int, steps: int, folder: Path) -> None:
    """Each round moves every layer once."""
    import laconic
    import torch

    torch.manual_seed(1)
    model = torch.nn.ParameterList(torch.nn.Parameter(torch.randn(SHAPE).mul_(0.02)) for _ in range(layers))
    optimizer = torch.optim.SGD(model.parameters(), 0)
    began = []
    with laconic.sync(model, optimizer) as run, torch.no_grad():
        noise = torch.randn(SHAPE[0] + 100, SHAPE[1]) * 1e-3
        for step in range(ROUNDS * steps + 1):
            began.append(time.monotonic())
            for k in range(step % steps, layers, steps):
                model[k].sub_(noise[(7 * k + 13 * step) % 100 :][: SHAPE[0]])
            time.sleep(max(0, began[-1] + STEP_SECONDS - time.monotonic()))
            optimizer.step()
    share = (ROUNDS - WARM_UP) * steps * STEP_SECONDS / (began[-1] - began[WARM_UP * steps])
    (folder / f"share-{run.rank}").write_text(f"{share:.1%}")


def resident(host: int) -> int:
    """The bytes of all processes of a host. A page that several processes map counts once."""
    total = 0
    for pid in subprocess.run(["ip", "netns", "pids", f"laconic-{host}"], capture_output=True, text=True, check=True).stdout.split():
        with suppress(OSError, IndexError):  # It has just ended.
            total += 1024 * int(Path(f"/proc/{pid}/smaps_rollup").read_text().split("Pss:")[1].split()[0])
    return total


def train(layers: int, steps: int, folder: Path) -> list[int]:
    """Returns the most bytes that each host has had."""
    (folder / "busy.py").write_text(Path(__file__).read_text())
    (folder / "members.py").write_text(Path(__file__).with_name("members.py").read_text())
    (folder / "busy.conf").write_text(f"""
        workers = {HOSTS}, slices = {HOSTS}, local {{ steps = {steps}, delay = {steps} }}
        problem {{ type = process, script = busy.py, arguments = [worker, "{layers}", "{steps}", "{folder}"] }}
        method {{ type = double-squeeze, residual-in-model = true, up {TOP_K}, down {TOP_K} }}""")
    command = [str(LACONIC), "join", "--server", "10.99.0.10:2551", "--members", str(HOSTS), "--plaintext", "busy.conf"]
    heap = f"-Xmx{200 + 16 * layers * SHAPE[0] * SHAPE[1] // 10**6}m"  # Members on one machine do not know of each other.
    environment = {"JDK_JAVA_OPTIONS": heap, **os.environ, "OMP_NUM_THREADS": "1", "LACONIC_PYTHON": sys.executable}
    hosts = [subprocess.Popen([*inside(host), *command], cwd=folder, env=environment, stdout=sys.stderr) for host in range(HOSTS)]
    most, deadline = [0] * HOSTS, time.monotonic() + TIME_LIMIT_SECONDS
    while hosts[0].poll() is None and time.monotonic() < deadline:
        most = [max(before, resident(host)) for host, before in enumerate(most)]
        time.sleep(2)
    failed = hosts[0].poll() != 0
    for host in hosts:
        host.terminate()
        host.wait(TIME_LIMIT_SECONDS)
    if failed:
        sys.exit("the run has failed")
    return most


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("millions", type=float, nargs="?", default=125, help="of parameters (default: 125)")
    parser.add_argument("--steps", type=int, default=32, help="of a round (default: 32)")
    args = parser.parse_args()
    layers = max(1, round(args.millions * 1e6 / (SHAPE[0] * SHAPE[1])))
    subprocess.run([LACONIC, "--version"], check=True)  # compiles if needed, which the hosts cannot
    subprocess.run([NETWORK, "up", str(HOSTS - 1)], check=True)
    try:
        limit("100mbit")
        with tempfile.TemporaryDirectory() as name:
            most = train(layers, args.steps, Path(name))
            print("the workers train", *(file.read_text() for file in sorted(Path(name).glob("share-*"))), "of the time")
    finally:
        subprocess.run([NETWORK, "down"], check=True)
    print("bytes a parameter beside the script's model:", *(f"{each / (layers * SHAPE[0] * SHAPE[1]) - 4:.1f}" for each in most))


if __name__ == "__main__":
    if sys.argv[1:2] == ["worker"]:
        worker(int(sys.argv[2]), int(sys.argv[3]), Path(sys.argv[4]))
    else:
        main()
