"""How a round grows with the number of hosts: with one server, with a server in slices, and with PyTorch's ring
all-reduce over gloo.

The hosts are network namespaces (network.sh; root), on links so slow that they decide and not the processor. Nothing is
compressed. It prints the milliseconds of a round, and fails if a run in slices has another digest than in the
simulator.

usage: hosts.py [HOSTS...], by default 4 8 16. LACONIC_PYTHON is a Python with PyTorch.
"""

from __future__ import annotations

import argparse
import os
import pathlib
import re
import subprocess
import sys
import tempfile

from rig.members import NETWORK, Member, gloo_environment, inside, limit, rows
from rig.paths import LACONIC

SERVER = "10.99.0.10:2900"
RATE, QUEUE = "10mbit", "400ms"
DIMENSION = 100_000
ROUNDS = 20  # that are timed; with one server two
JAVA = "-Xmx400m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"  # Seventeen members share one machine.
PATIENCE = 900  # seconds
GLOO = f"""
import time, torch, torch.distributed as dist
dist.init_process_group("gloo")
gradient = torch.zeros({DIMENSION})
for step in range(-3, {ROUNDS}):
    if step == 0:
        began = time.perf_counter()
    dist.all_reduce(gradient)
print(1000 * (time.perf_counter() - began) / {ROUNDS})
dist.barrier()
dist.destroy_process_group()
"""


def ring(hosts: int) -> float:
    python = os.environ.get("LACONIC_PYTHON", "python3")
    ranks = [
        subprocess.Popen(
            [*inside(rank + 1), python, "-c", GLOO],
            env=gloo_environment(rank, hosts),
            stdout=subprocess.PIPE,
            text=True,
        )
        for rank in range(hosts)
    ]
    said = [rank.communicate(timeout=PATIENCE)[0] for rank in ranks]
    if any(rank.returncode for rank in ranks):
        sys.exit(f"{python} could not run gloo; LACONIC_PYTHON names a Python with PyTorch")
    return float(said[0].split()[-1])


def digest(*words: object) -> str:
    """Of the model that a command of Laconic has trained."""
    ended = subprocess.run(
        [*inside(0), LACONIC, *map(str, words)],
        env=dict(os.environ, JDK_JAVA_OPTIONS=JAVA),
        capture_output=True,
        text=True,
        timeout=PATIENCE,
        check=False,
    )
    if ended.returncode:
        sys.exit(ended.stderr)
    return re.findall(r"digest (\w{16})", ended.stdout)[-1]


def laconic(folder: pathlib.Path, hosts: int, sliced: bool) -> float:
    """The second half of a run is timed.

    It ends with an evaluation; one more round and its evaluation are subtracted.
    """
    half = 1 + (ROUNDS if sliced else 2)
    run = folder / f"{'slices' if sliced else 'server'}-{hosts}"
    file = run.with_suffix(".conf")
    file.write_text(f"""
        workers = {hosts}, optimum = none, evaluate.every = {half}, stop.rounds = {2 * half + 1}
        problem {{ type = mean-estimation, dimension = {DIMENSION} }}
        method {{ type = gd, step = 0.01 }}
        {f"slices = {hosts}" if sliced else ""}""")
    trained = digest("submit", file, "--cluster", SERVER, "--members", hosts, "--out", run)
    if sliced and trained != digest("simulate", file, "--out", f"{run}-simulated"):
        sys.exit(f"{run} has another digest than {run}-simulated")
    *_, middle, late, last = (float(row["time_s"]) for row in rows(run / "rounds.csv"))
    return 1000 * ((late - middle) - (last - late)) / (half - 1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("hosts", nargs="*", type=int, default=[4, 8, 16])
    options = parser.parse_args()
    if not all(2 <= hosts <= 30 for hosts in options.hosts):
        parser.error("a number of hosts must be from 2 to 30")
    options.laconic, options.out = LACONIC, pathlib.Path(tempfile.mkdtemp(prefix="laconic-hosts-"))
    shared = {
        "PORT": 2900,
        "SEEDS": SERVER,
        "PLAINTEXT": "on",
        "METRICS_ENABLED": "off",
        "STATE": "",
        "JOIN_TIMEOUT": "300s",
        "MEMBERS_TIMEOUT": "300s",
    }
    members: list[Member] = []
    subprocess.run([NETWORK, "up", str(max(options.hosts))], check=True)
    try:
        limit(RATE, QUEUE)
        print(f"logs are in {options.out}\nhosts  one server      slices        gloo", flush=True)
        for hosts in sorted(set(options.hosts)):
            gloo = ring(hosts)
            for host in range(len(members), hosts + 1):
                role = "worker" if host else "server"
                members.append(
                    Member(
                        f"{role}-{host}", role, dict(shared, HOST=f"10.99.0.{10 + host}"), options, JAVA, inside(host)
                    )
                )
                members[-1].start()
            sliced = laconic(options.out, hosts, True)
            print(f"{hosts:5}{laconic(options.out, hosts, False):12.0f}{sliced:12.0f}{gloo:12.0f}", flush=True)
    finally:
        for member in members:
            member.kill()
        subprocess.run([NETWORK, "down"], check=True)


if __name__ == "__main__":
    main()
