"""Tests that a short outage of a link costs only its time."""

import pytest
from rig.forwarder import ForwardedJob
from rig.job import again, steps
from rig.paths import SCRIPTS
from rig.scripts import task

EPOCHS = 6  # With padded steps they last four minutes, so the run outlasts its cuts.

CUTS = [
    (ForwardedJob.closed, 1),
    (ForwardedJob.silent, 1),
    (ForwardedJob.closed, 3),
    (ForwardedJob.moved, 2),
    (ForwardedJob.silent, 4),
    (ForwardedJob.closed, 5),
    (ForwardedJob.silent, 6),
    (ForwardedJob.closed, 8),
    (ForwardedJob.silent, 8),
    (ForwardedJob.moved, 7),
]


def scripts(job):
    """For each machine, how many processes have taken steps."""
    return [len({step.process for step in machine.steps()}) for machine in job.machines]


@pytest.mark.slow
def test_ten_cuts_of_a_forwarder_cost_no_step_and_no_script(tmp_path, monkeypatch):
    monkeypatch.delenv("LACONIC_TIMEOUTS")
    files = [SCRIPTS / "own_loop.py", SCRIPTS / "task.py"]

    with ForwardedJob(tmp_path, 3, files, [str(EPOCHS), "own"], padding=0.2, patience=120) as job:
        job.inject([again(0, 1, 2), steps(40)])
        for cut, seconds in CUTS:
            # A machine holds fewer batches than 20, so its link has worked again before the next cut.
            job.inject([cut(job, seconds), steps(20)])
            assert scripts(job) == [1, 1, 1], f"a script has restarted after the cut '{cut.__name__}' of {seconds} s"
        result = job.finish()

    print(result, job.first.printed(), sep="\n")
    assert len(set(job.sources)) == 3, "the machine has not come from each of the forwarder's addresses"
    assert result.exit_codes == [0, 0, 0]
    assert scripts(job) == [1, 1, 1]
    assert "was lost" not in job.first.printed()
    log = "".join(each.read_text() for each in (job.first.folder / "state" / "logs").iterdir())
    assert " is interrupted" in log
    assert " is back" in log
    assert sum(len(machine.steps()) for machine in job.machines) == EPOCHS * task.ROWS // task.BATCH
    assert result.rows == {(epoch, row): 1 for epoch in range(EPOCHS) for row in range(task.ROWS)}
    assert result.models == 3 * [result.model_file]
    assert result.loss < task.GOOD_LOSS
