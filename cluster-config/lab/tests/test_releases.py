"""Tests that a run by token continues from what an earlier release has stored."""

import json
import re
import shutil
from pathlib import Path

from job import Job

STORED = Path(__file__).resolve().parents[3] / "src/test/resources/released/1ae2d15/join"


def test_a_run_of_1ae2d15_continues_although_its_ranks_have_shifted(tmp_path):
    with Job(tmp_path, 2, [STORED / "train.py"]) as job:
        shutil.copytree(STORED / "runs", job.first.folder / "runs")
        for machine in job.machines:
            shutil.copytree(STORED / f"state-{1 - machine.number}", machine.folder / "state", copy_function=shutil.copyfile)
        result = job.run([])

    (run,) = (job.first.folder / "runs").iterdir()
    assert result.exit_codes == [0, 0]
    for printed in "script.txt", "script-1.txt":
        assert re.search("begins at step [1-9]", (run / printed).read_text())
    assert json.loads((run / "summary.json").read_text())["accuracy"] > 0.95
