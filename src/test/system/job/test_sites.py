"""Tests sites with data of their own, by token."""

import json
import re

import pytest
from rig import switch, witness
from rig.job import PORT, Job, again, kill, steps
from rig.paths import SCRIPTS
from rig.scripts import task


@pytest.mark.slow
def test_groups_keep_their_heads_through_a_kill_and_with_another_first_machine(tmp_path):
    def check_end():
        result = job.finish()
        assert result.exit_codes == [0, 0] and len(set(result.models)) == 1, job.first.printed()
        assert all(
            json.loads((each.folder / witness.FINAL).read_text())["loss"] < 1.03 * task.GOOD_LOSS
            for each in job.machines
        )
        assert "the head is trained" in job.machines[1].printed()

    with Job(
        tmp_path, 2, [SCRIPTS / "site_trainer.py", SCRIPTS / "task.py"], ["4"], options=["--processes-per-worker", "2"]
    ) as job:
        job.inject([again(0, 1), steps(160), kill(1)])
        job.first.pad(0.5)
        job.inject([again(1), steps(4)])
        check_end()

        (run,) = re.findall(r"--continue --from (\w+)", job.first.printed())
        job.first, job.words[-1] = job.machines[1], "5"
        job.first_words = ["--invite", f"{switch.address(1)}:{PORT}", "--continue", "--from", run, *job.words]
        job.inject([again(1, 0)])
        check_end()
        assert "the head is trained" in job.machines[0].printed()
        assert max(each.steps()[-1].number for each in job.machines) == 5 * task.ROWS // 16 - 1
