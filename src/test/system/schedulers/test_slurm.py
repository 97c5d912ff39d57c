"""Runs `train.sbatch` on the real Slurm of `slurm.sh`, whose header says what that needs.

LACONIC names the launcher, by default the repository's. This Python must have PyTorch.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from rig import paths

HERE = Path(__file__).resolve().parent
LACONIC = Path(paths.LACONIC).resolve()
SBATCH = paths.ROOT / "cluster-config/slurm/train.sbatch"
DEADLINE_SECONDS = 600
STEPS = 3000
NOISE = 0.25

SCRIPT = f"""
import os, pathlib, time
import laconic, torch

assert "LACONIC_SECRET" not in os.environ
start = os.environ.get("SLURM_RESTART_COUNT", "0")
torch.manual_seed(1)
inputs = torch.randn({STEPS} * 16, 32)
targets = inputs.sum(1, keepdim=True) + {NOISE} ** 0.5 * torch.randn(len(inputs), 1)
loader = torch.utils.data.DataLoader(range(len(inputs)), 16)
model = torch.nn.Linear(32, 1)
optimizer = torch.optim.AdamW(model.parameters(), 0.01, weight_decay=0)
with laconic.sync(model, optimizer, pace="own") as run:
    schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / {STEPS})
    for rows in run.shard(loader):
        with open("steps-" + start, "a") as steps:
            steps.write(str(int(rows[0]) // 16) + "\\n")  # The batch's number.
        time.sleep(0.02 if start == "2" else 0.3)  # The run must last until its third start.
        optimizer.zero_grad()
        torch.nn.functional.mse_loss(model(inputs[rows]), targets[rows]).backward()
        optimizer.step()
        schedule.step()
if run.writes_files:
    pathlib.Path("loss").write_text(str(torch.nn.functional.mse_loss(model(inputs), targets).item()))
"""


class Slurm:
    """A cluster, and a user's folder on it."""

    def __init__(self, lab: Path, folder: Path) -> None:
        self.lab, self.folder = lab, folder

    def __call__(self, *command: str) -> str:
        variables = {**os.environ, "SLURM_DIR": str(self.lab), "PATH": f"{self.folder}/bin:{os.environ['PATH']}"}
        return subprocess.check_output(
            [HERE / "slurm.sh", *command], cwd=self.folder, env=variables, text=True, timeout=DEADLINE_SECONDS
        ).strip()


class Job:
    """One `sbatch` of the shipped file, without its GPUs."""

    def __init__(self, slurm: Slurm, script: str) -> None:
        self.slurm = slurm
        (slurm.folder / "train.py").write_text(script)
        (slurm.folder / "train.sbatch").write_text(re.sub("#SBATCH --gpus.*\n", "", SBATCH.read_text()))
        passed = [f"{name}={os.environ[name]}" for name in ("JAVA_HOME", "LACONIC_TIMEOUTS") if name in os.environ]
        self.number = slurm(
            *passed,
            f"LACONIC_PYTHON={sys.executable}",
            "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
            "HTTPS_PROXY=http://control:9",  # Many clusters have a proxy. This one answers nobody.
            "sbatch",
            "--parsable",
            "train.sbatch",
        )

    def __getitem__(self, field: str) -> str:
        return str(re.findall(rf"\b{field}=(\S*)", self.slurm("scontrol", "show", "job", self.number))[0])

    def _text(self, name: str) -> str:
        file = self.slurm.folder / name
        return file.read_text() if file.exists() else ""

    def output(self) -> str:
        return self._text(f"slurm-{self.number}.out")

    def steps(self, start: int) -> list[int]:
        return [int(step) for step in self._text(f"steps-{start}").split()]

    def has_ended(self) -> bool:
        return self["JobState"] in {"COMPLETED", "FAILED", "TIMEOUT", "NODE_FAIL", "CANCELLED"}

    def until(self, what: str, has_come: Callable[[], bool]) -> None:
        began = time.monotonic()
        while True:
            is_late = self.has_ended() or time.monotonic() - began > DEADLINE_SECONDS
            if has_come():
                print(f"{what}: after {time.monotonic() - began:.0f} s")
                return
            assert not is_late, f"in vain: {what}\n{self.output()}"
            time.sleep(1)

    def restarts(self, start: int) -> None:
        self.until("the job is requeued", lambda: self["Restarts"] == str(start))
        self.until("the run continues", lambda: len(self.steps(start)) > 60)
        assert min(self.steps(start)) > min(self.steps(start - 1)), "the run has lost its progress"


@pytest.fixture
def slurm(tmp_path: Path) -> Iterator[Slurm]:
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin" / "laconic").symlink_to(LACONIC)
    subprocess.run([LACONIC, "--version"], check=True, timeout=DEADLINE_SECONDS)  # The nodes could not build it.
    with tempfile.TemporaryDirectory() as folder:
        cluster = Slurm(Path(folder) / "lab", tmp_path)
        try:
            cluster("up")
            yield cluster
        finally:
            cluster("down")


def test_a_job_survives_its_first_node_and_a_time_limit(slurm: Slurm) -> None:
    job = Job(slurm, SCRIPT)
    secret = slurm.folder / "laconic-state" / "secret"
    job.until("the run trains", lambda: len(job.steps(0)) > 200)
    assert "this is a run under Slurm, as with --leaders node1:" in job.output()
    assert secret.stat().st_mode & 0o077 == 0
    processes = slurm("srun", f"--jobid={job.number}", "--overlap", "ps", "-eww", "-o", "args")
    assert "laconic.command.Main join" in processes
    assert secret.read_text() not in processes

    slurm("off", job["BatchHost"])
    job.restarts(1)
    assert job["NodeList"] == "node[2-4]"

    # Slurm now sends the signal of the last ten minutes. The third start gets the full time again.
    slurm("scontrol", "update", f"JobId={job.number}", "TimeLimit=10")
    job.until("the job waits in the queue", lambda: job["JobState"] == "PENDING")
    slurm("scontrol", "update", f"JobId={job.number}", "TimeLimit=24:00:00")
    job.restarts(2)

    job.until("the job ends", job.has_ended)
    assert (job["JobState"], job["Restarts"]) == ("COMPLETED", "2"), job.output()
    summary = max(slurm.folder.glob("runs/*/summary.json"), key=lambda file: file.stat().st_mtime)
    assert json.loads(summary.read_text())["steps_trained"] == STEPS
    assert {step for start in range(3) for step in job.steps(start)} == set(range(STEPS))
    assert float((slurm.folder / "loss").read_text()) < 1.03 * NOISE  # No model gets far below the noise.
    files = [file for file in (*slurm.folder.rglob("*"), *slurm.lab.glob("*/*.log")) if file.is_file()]
    assert [file for file in files if secret.read_bytes() in file.read_bytes()] == [secret]


def test_an_error_in_the_script_frees_the_nodes(slurm: Slurm) -> None:
    job = Job(slurm, SCRIPT.replace("optimizer.zero_grad()", "raise ValueError('a typo')"))
    job.until("the job ends", job.has_ended)
    assert (job["JobState"], job["Restarts"]) == ("FAILED", "0")
    assert "ValueError: a typo" in job.output()
