"""Tests that a machine with another plan costs the run nothing."""

import json

import pytest
from rig.job import IN_PARTS, Job, again, steps
from rig.paths import SCRIPTS


@pytest.mark.slow
@pytest.mark.parametrize("options", [IN_PARTS, ["--gossip", "ring"]], ids=["server", "gossip"])
def test_a_late_machine_with_other_epochs_ends_alone(tmp_path, options):
    with Job(
        tmp_path, 3, [SCRIPTS / "configured_loop.py", SCRIPTS / "task.py"], members="2..3", options=options
    ) as job:
        for machine, epochs in zip(job.machines, [400, 400, 12]):
            (machine.folder / "config.json").write_text(json.dumps({"epochs": epochs}))
        job.inject([again(0, 1), steps(10), again(2)])
        job.await_end(job.machines[2:])
        job.inject([steps(50)])

    assert job.machines[2].commands[-1].returncode == 2
    assert "plans 12 epochs, and they differ in config.json" in job.machines[2].printed().splitlines()[-1]
