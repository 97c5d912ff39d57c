"""Tests the README's job with `pace="own"`, on machines that come and go."""

import json
import signal
import time

from rig.job import IN_PARTS, Job, again, kill, sigterm, steps
from rig.paths import SCRIPTS
from rig.scripts import task

EPOCHS = 4  # The faults must be over before the last one, also where a machine takes minutes to start.


def test_no_row_is_missing_while_machines_come_leave_and_die_and_after_a_power_cut(tmp_path):
    with Job(
        tmp_path,
        4,
        [SCRIPTS / "own_loop.py", SCRIPTS / "task.py"],
        [str(EPOCHS), "own"],
        members="2..4",
        padding=0.35,
        options=IN_PARTS,
    ) as job:
        job.machines[3].pad(1.2)
        job.inject([again(0, 1), steps(20), again(2, 3), steps(5), sigterm(1), steps(5), kill(2), steps(20)])
        pauses = [job.machines[number].longest_pause(time.monotonic()) for number in (0, 3)]
        job.inject([kill(0, 3), again(0, 1, 3), steps(5)])
        result = job.finish()

    summary = json.loads(next(job.first.folder.glob("runs/*/summary.json")).read_text())
    print(result, "the longest pauses of the others:", pauses, summary["step_shares"], summary["suffered"])
    assert result.exit_codes == [0, 0, -signal.SIGKILL, 0]
    assert result.models == 3 * [result.model_file]
    assert result.loss < task.GOOD_LOSS
    assert set(result.rows) == {(epoch, row) for epoch in range(EPOCHS) for row in range(task.ROWS)}
    assert all(result.rows[EPOCHS - 1, row] == 1 for row in range(task.ROWS))
    assert "aggregation = split" in next(job.first.folder.glob("runs/*/experiment.conf")).read_text()
    assert any(each.startswith("Batches were trained twice") for each in summary["suffered"])
    assert abs(sum(summary["step_shares"]) - 1) < 0.01 and len(summary["machine_shares"]) >= 4
    assert all(f"{name}: " in job.first.printed() for name in summary["machine_shares"])
