"""Tests the fault `bandwidth` against a link that the kernel limits."""

import csv
import time
from statistics import median

import pytest
from rig.job import Job, again, steps
from rig.paths import SCRIPTS

BITS_A_SECOND = 2_000_000
FAULT = "faults { bandwidth = [{ nodes = [worker-0, worker-1], rate = 2 Mbit, at = 0s }] }"
PARAMETERS = 4_000_000  # of wide_loop.py
SETTLING_SECONDS, MEASURED_SECONDS = 20, 27


def steady_turn(folder, bits_a_second=None, options=()):
    """The seconds in which the joining machine sends every parameter once."""
    job = Job(folder, 2, [SCRIPTS / "wide_loop.py"], padding=0.1)
    job.bits_a_second = bits_a_second
    job.first_words[:0] = options
    with job:
        job.inject([again(0, 1), steps(1)])
        end = time.monotonic() + SETTLING_SECONDS + MEASURED_SECONDS
        job.wait("the end of the measurement", lambda: time.monotonic() > end)

    print(job.first.printed())
    with next(job.first.folder.glob("runs/*/progress.csv")).open() as file:
        rows = [row for row in csv.DictReader(file) if row["worker"] == "1" and float(row["time_s"]) > SETTLING_SECONDS]
    # The column step_s leaves out the waits.
    turns = [float(row["turn_steps"]) * float(row["step_s"]) / float(row["train_share"]) for row in rows]
    print(f"{folder.name}: turns of", *(f"{turn:.2f}" for turn in turns), "s")
    assert len(turns) >= 4
    return median(turns)


@pytest.mark.slow
@pytest.mark.alone
def test_the_fault_bandwidth_gives_the_turn_of_a_real_link_with_that_rate(tmp_path, monkeypatch):
    # Without the optimising compiler, the processor would be the limit.
    monkeypatch.delenv("JDK_JAVA_OPTIONS", raising=False)
    faults = tmp_path / "bandwidth.conf"
    faults.write_text(FAULT)

    real = steady_turn(tmp_path / "real", bits_a_second=BITS_A_SECOND)
    injected = steady_turn(tmp_path / "injected", options=["--faults", str(faults)])

    print(f"a turn takes {real:.2f} s on the limited link, and {injected:.2f} s with the fault")
    assert 1 < real / (PARAMETERS / BITS_A_SECOND) < 3, "the link should limit the turn, at one bit for a parameter"
    assert injected == pytest.approx(real, rel=0.2)
