"""Tests machines with a container's limits: a short notice before the kill, and too little memory."""

import os
import re
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

import pytest
import torch
from rig import switch
from rig.elected import ElectedJob, successor, term_of
from rig.job import Job, again, kill, steps
from rig.paths import SCRIPTS
from rig.scripts import task
from safetensors.torch import load_file

NOTICE = 15
WRITTEN = r"the checkpoint of step \d+ is written"

pytestmark = pytest.mark.slow


@pytest.fixture
def job(tmp_path, timeouts, monkeypatch):
    timeouts("leader = 6s, handshake = 15s")
    monkeypatch.setattr(Job, "bits_a_second", 2_000_000)
    with ElectedJob(tmp_path, 3, [SCRIPTS / "heavy_loop.py", SCRIPTS / "task.py"], padding=0.25, patience=120) as made:
        yield made


def start(job):
    job.inject([again(0, 1, 2), steps(50)])
    job.first = max(job.machines, key=term_of)


def preempt(job, machines, is_leader_first=False):
    """Sends SIGTERM on links that have become too slow for a handover, and SIGKILL after the notice."""
    switch.limit(len(job.machines), 200_000)
    began = time.monotonic()
    if is_leader_first:
        job.first.commands[-1].terminate()
        job.wait("the handover", lambda: "told to leave" in job.first.printed())
    for each in machines:
        each.commands[-1].terminate()
    for each in machines:
        with suppress(subprocess.TimeoutExpired):
            each.commands[-1].wait(began + NOTICE - time.monotonic())
    print(f"after {time.monotonic() - began:.1f} s: exit codes {[each.commands[-1].poll() for each in machines]}")
    kill(*(each.number for each in machines))(job)
    switch.limit(len(job.machines), job.bits_a_second)


def has_handed_over(leader):
    """A slice may move just before the wait for it ends, even on these links. The machine then needs no checkpoint."""
    worker = re.findall(r"this machine runs worker (\d+)", leader.printed())[-1]
    (log,) = leader.folder.glob("runs/*/log.txt")
    since_signal = log.read_text().rpartition("the run is resumed")[2].partition("it was told to leave")[2]
    return re.search(rf"slice moved: slice \d+, from worker {worker}\b", since_signal) is not None


def assert_is_trained(file):
    """Each slice has a part of the ballast, which falls from 1 toward 0.5."""
    weights, model = load_file(file), task.Model()
    assert weights.pop("ballast").mean(1).max() < 0.9
    with torch.no_grad():
        untrained = model.test_loss()
        model.load_state_dict(weights)
        assert model.test_loss() < 0.9 * untrained


@pytest.mark.alone
def test_a_short_notice_suffices_for_all_machines_at_once_and_for_the_leader(job, monkeypatch):
    monkeypatch.setenv("LACONIC_NOTICE", f"{NOTICE}s")
    for is_leader_first in False, True:
        start(job)
        preempt(job, job.machines, is_leader_first)
        assert all(re.search(WRITTEN, each.printed()) for each in job.machines)
        (model,) = job.first.folder.glob("runs/*/model.safetensors")
        assert_is_trained(model)
        model.unlink()

    start(job)
    assert "All workers were stopped" in job.first.printed()
    preempt(job, [job.first])
    assert re.search(WRITTEN, job.first.printed()) or has_handed_over(job.first)
    job.inject([successor, steps(10)])
    result = job.finish()

    print(result)
    assert result.exit_codes.count(0) == 2 and result.loss < task.GOOD_LOSS


@pytest.fixture
def container():
    """A control group with 1 GiB, below this process's own."""
    own = re.search(r":memory:/(.*)", Path("/proc/self/cgroup").read_text())
    if not own:
        pytest.skip("with cgroup v2, a group with processes cannot limit a group below it")
    group = Path("/sys/fs/cgroup/memory", own[1], f"lab-{os.getpid()}")
    group.mkdir()
    (group / "memory.limit_in_bytes").write_text(str(1 << 30))
    (group / "memory.swappiness").write_text("0")
    yield group
    group.rmdir()


def test_a_leader_whose_script_lacks_memory_ends_with_the_cause_and_the_others_finish(container, job, monkeypatch):
    leader = job.first
    with monkeypatch.context() as only_here:
        only_here.setenv("LACONIC_PYTHON", sys.executable)  # A forked script would be outside the group.
        # The command `ip netns exec` mounts a /sys without control groups.
        leader.entry = ["nsenter", f"--net=/run/netns/{switch.namespace(0)}"]
        job.inject([again(0)])
    (container / "cgroup.procs").write_text(str(leader.commands[-1].pid))
    job.inject([again(1, 2), steps(25)])
    (leader.folder / "greedy").touch()
    began = time.monotonic()
    job.await_end([leader])
    print(f"the leader has ended after {time.monotonic() - began:.0f} s")
    job.inject([successor, steps(10)])
    result = job.finish()

    print(result)
    assert result.exit_codes == [2, 0, 0] and result.loss < task.GOOD_LOSS
    assert re.search(r"killed heavy_loop.py 3 times for lack of memory .* 1024 MiB", leader.printed())
