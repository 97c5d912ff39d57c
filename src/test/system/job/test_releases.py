"""Tests that a run by token continues from what an earlier release has stored."""

import json
import re
import shutil

import pytest
from rig.job import Job
from rig.paths import RELEASED

LAST = [f"{release}/{run}" for release in ("c86f3c81", "88ec26c3") for run in ("join", "sites", "gossip")]
WITH_SPLIT_RULE = "d744de27/join", "6ea7c4b2/join", "6ea7c4b2/sites", *LAST
OTHERS = "1ae2d15/join", "f44fc60b/join", "d744de27/join", "6ea7c4b2/join", "6ea7c4b2/gossip", *LAST
SLOW = [pytest.param(each, marks=pytest.mark.slow) for each in OTHERS]


@pytest.mark.parametrize("name", ["6ea7c4b2/sites", *SLOW])
def test_a_stored_run_continues_with_its_rule_although_its_ranks_have_shifted(tmp_path, name):
    stored = RELEASED / name
    with Job(tmp_path, 2, [stored / "train.py"]) as job:
        if (stored / "options").exists():
            job.first_words[:0] = (stored / "options").read_text().split()
        shutil.copytree(stored / "runs", job.first.folder / "runs")
        for machine in job.machines:
            shutil.copytree(
                stored / f"state-{1 - machine.number}", machine.folder / "state", copy_function=shutil.copyfile
            )
        result = job.run([])

    (run,) = (job.first.folder / "runs").iterdir()
    assert result.exit_codes == [0, 0]
    assert ("aggregation" in (run / "experiment.conf").read_text()) == (name in WITH_SPLIT_RULE)
    if name.endswith("sites"):  # A site's output stays on its machine.
        outputs = [machine.printed() for machine in job.machines]
    else:
        outputs = [(run / file).read_text() for file in ("script.txt", "script-1.txt")]
    assert all(re.search("begins at step [1-9]", each) for each in outputs)
    assert json.loads((run / "summary.json").read_text())["accuracy"] > 0.95
