"""Tests that a run by token continues from what an earlier release has stored."""

import json
import re
import shutil
from pathlib import Path

import pytest
from job import Job

RELEASED = Path(__file__).resolve().parents[3] / "src/test/resources/released"


@pytest.mark.parametrize("release", ["1ae2d15", "f44fc60b", "d744de27"])
def test_a_stored_run_continues_with_its_rule_although_its_ranks_have_shifted(tmp_path, release):
    stored = RELEASED / release / "join"
    with Job(tmp_path, 2, [stored / "train.py"]) as job:
        shutil.copytree(stored / "runs", job.first.folder / "runs")
        for machine in job.machines:
            shutil.copytree(
                stored / f"state-{1 - machine.number}", machine.folder / "state", copy_function=shutil.copyfile
            )
        result = job.run([])

    (run,) = (job.first.folder / "runs").iterdir()
    assert result.exit_codes == [0, 0]
    assert ("aggregation" in (run / "experiment.conf").read_text()) == (release == "d744de27")
    for printed in "script.txt", "script-1.txt":
        assert re.search("begins at step [1-9]", (run / printed).read_text())
    assert json.loads((run / "summary.json").read_text())["accuracy"] > 0.95
