"""Tests jobs with a machine whose uplink has a tenth of its downlink's rate, behind a buffer of eight
seconds."""

import csv
import re

import pytest
from rig import switch
from rig.job import Job, again, steps
from rig.paths import SCRIPTS


def slow_workers(job):
    """A worker's number may have its machine's name behind it."""
    return re.findall(r"Worker (\d+) (?:\(\S+\) )?has a slow uplink", job.first.printed())


@pytest.mark.slow
def test_a_machine_that_comes_with_a_slow_uplink_sends_less_often_and_all_its_parameters_arrive(tmp_path, monkeypatch):
    # Without the optimising compiler, the processor would be the limit.
    monkeypatch.delenv("JDK_JAVA_OPTIONS", raising=False)
    with Job(tmp_path, 3, [SCRIPTS / "thirds.py"], members="2..3", padding=0.1) as job:
        switch.limit(3, 3_000_000)
        switch.limit_uplink(0, 30_000_000)
        switch.limit_uplink(2, 300_000)
        job.inject([again(0, 1), steps(5), again(2), steps(80)])
        result = job.finish()

    with next(job.first.folder.glob("runs/*/progress.csv")).open() as file:
        turns = {int(row["worker"]): float(row["turn_steps"]) for row in csv.DictReader(file) if row["turn_steps"]}
    print(result, "the last turns:", turns, job.first.printed())
    assert result.exit_codes == [0, 0, 0]
    assert result.models == 3 * [result.model_file]
    assert slow_workers(job) == ["2"]
    assert "was lost" not in job.first.printed()
    assert result.loss < 0.9, "a piece that worker 2 has never sent is still at 0"
    assert sorted(turns) == [0, 1, 2]
