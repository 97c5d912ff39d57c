"""Tests by token that a finished run can be trained longer, and that composed scripts train as plain PyTorch does."""

import json
import os
import re

import pytest
from composed import Case, faults, verdict
from rig.job import Job, again
from rig.paths import SCRIPTS


@pytest.mark.slow
def test_a_finished_run_of_500_steps_is_trained_on_to_1000_with_its_moments(tmp_path):
    with Job(tmp_path, 2, [SCRIPTS / "counted.py", SCRIPTS / "task.py"], ["500"], padding=0.02) as job:
        job.inject([again(0, 1)])
        job.await_end(job.machines)
        (name,) = re.findall(r"--continue --from (\w+) can train longer", job.first.printed())
        assert all(len(list(each.folder.glob("state/workers/*/*.state*"))) == 1 for each in job.machines)
        before = [len(each.steps()) for each in job.machines]
        job.words = ["counted.py", "1000"]
        job.first_words = [*job.first_words[:2], "--continue", "--from", name, *job.words]
        job.inject([again(0, 1)])
        job.await_end(job.machines)
        result = job.finish()

    summaries = [json.loads(each.read_text()) for each in sorted(job.first.folder.glob("runs/*/summary.json"))]
    assert result.exit_codes == [0, 0] and result.models == 2 * [result.model_file], job.first.printed()
    assert {step.number for each, count in zip(job.machines, before) for step in each.steps()[count:]} == {
        *range(500, 1000)
    }
    assert all([step.epoch - 1 for step in each.steps()] == [*range(len(each.steps()))] for each in job.machines)
    assert [(each["steps_asked"], each["steps_trained"]) for each in summaries] == [(500, 500), (1000, 1000)]
    assert "the finished run trains on" in job.first.printed()


def is_calm(seed):
    case = Case.of(seed)
    return not case.stop and len(case.speeds) == 2 and len(case.lengths) > 1


@pytest.mark.slow
@pytest.mark.parametrize("seed", [*filter(is_calm, range(1, 200))][: int(os.environ.get("SCRIPTS", "1"))])
def test_a_composed_script_trains_as_on_one_gpu(tmp_path, seed):
    case = Case.of(seed)
    (tmp_path / "train.py").write_text(
        case.text(pause=f"time.sleep({0.2 / case.accumulation} / {case.speeds}[run.rank])")
    )
    with Job(tmp_path, 2, [tmp_path / "train.py"]) as job:
        result = job.run([])

    records = [list(map(json.loads, file.read_text().splitlines())) for file in sorted(tmp_path.glob("*/places-*"))]
    warnings = re.findall(r"(?m)^warning: (?!Python warning)(.*)", job.first.printed())
    assert result.exit_codes == [0, 0]
    assert verdict(case, faults(case, [records]), warnings) in ("equal", "warned"), case
