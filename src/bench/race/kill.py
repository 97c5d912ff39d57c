"""What becomes of a run when all processes of one host are killed in the middle."""

from __future__ import annotations

import os
import signal
import subprocess
import time
from argparse import Namespace
from contextlib import closing

from race.settings import GRADIENTS
from race.sides import PATIENCE, Laconic, Torch, rows

VICTIM = 3
HANGS = 60  # seconds after which a trainer is not waited for
ROUNDS = 240
SETTING = GRADIENTS._replace(steps=8 * ROUNDS, local=8)
PATIENT = f"""
    method {{ type = double-squeeze, up {{ type = scaled-sign }}, down {{ type = scaled-sign }} }}
    participation {{ quorum = 0.5, deadline = auto }}
    stop.rounds = {ROUNDS}, evaluate.every = 20"""


def kill_host() -> None:
    listed = subprocess.run(["ip", "netns", "pids", f"laconic-{VICTIM}"], capture_output=True, text=True, check=True)
    for process in listed.stdout.split():
        os.kill(int(process), signal.SIGKILL)


def ddp(options: Namespace) -> None:
    with closing(Torch(options)) as torch:
        torch.timed("ddp", GRADIENTS, 0)  # All have started then.
        torch.start("ddp", GRADIENTS, GRADIENTS.steps)
        time.sleep(3)
        kill_host()
        end = time.monotonic() + HANGS
        while time.monotonic() < end and any(trainer.poll() is None for trainer in torch.trainers):
            time.sleep(0.1)
        said = [line for line in torch.log.read_text().splitlines() if "Error" in line]
        print("ddp: exit codes", [trainer.poll() for trainer in torch.trainers], *said[-1:], flush=True)


def laconic(options: Namespace) -> None:
    """The host is started again at once."""
    with closing(Laconic(options)) as cluster:
        for name in ("undisturbed", "disturbed"):
            client = cluster.start(SETTING, PATIENT)
            if name == "disturbed":
                end = time.monotonic() + PATIENCE
                while client.poll() is None and not any(
                    int(row["round"]) >= ROUNDS / 4 for row in rows(cluster.rounds)
                ):
                    if time.monotonic() > end:
                        client.kill()
                        raise SystemExit(f"the run has not done a quarter of its rounds within {PATIENCE} s")
                    time.sleep(0.1)
                kill_host()
                cluster.members[VICTIM].start()
            done = cluster.rows(client)
            print(
                f"{name}: {ROUNDS} rounds, {float(done[-1]['time_s']):.1f} s, {float(done[-1]['accuracy']):.2%};"
                f" workers that counted: {' '.join(row['responders'] for row in done)}",
                flush=True,
            )
