"""Tests that screening stops accidents in the README's job, and harms no healthy loop."""

import json
import os
import subprocess
import sys

import pytest
import torch
from rig.job import Job, again, steps
from rig.paths import PACKAGE, SCRIPTS
from rig.scripts import task
from safetensors.torch import load_file


def saved_loss(job, name):
    model = task.Model()
    model.load_state_dict(load_file(next(job.first.folder.glob(f"runs/*/{name}"))))
    with torch.no_grad():
        return model.test_loss()


def summary(job):
    return json.loads(next(job.first.folder.glob("runs/*/summary.json")).read_text())


@pytest.mark.slow
def test_a_machine_that_is_set_aside_trains_again_when_its_fault_is_over(tmp_path):
    with Job(tmp_path, 2, [SCRIPTS / "faulty_loop.py", SCRIPTS / "task.py"], padding=0.02) as job:
        fault = job.machines[1].folder / "faulty"
        job.inject([again(0, 1), steps(200)])
        fault.touch()
        job.wait("a machine that is set aside", lambda: "It is set aside" in job.first.printed())
        epoch = job.first.steps()[-1].epoch
        job.wait("two meetings", lambda: job.first.steps()[-1].epoch >= epoch + 2)
        fault.unlink()
        job.wait("its return", lambda: "is no longer set aside" in job.first.printed())
        result = job.finish()

    assert result.exit_codes == [0, 0] and len(set(result.models)) == 1 and result.loss < task.GOOD_LOSS


@pytest.mark.slow
def test_a_run_that_goes_bad_keeps_its_earlier_model_beside_the_last_one(tmp_path):
    with Job(tmp_path, 2, [SCRIPTS / "spoiled_loop.py", SCRIPTS / "task.py"], padding=0.05) as job:
        job.inject([again(0, 1), steps(300)])
        for machine in job.machines:
            (machine.folder / "spoiled").touch()
        job.inject([steps(300)])
        result = job.finish()

    assert result.exit_codes == [0, 0]
    assert saved_loss(job, "model-earlier.safetensors") < task.GOOD_LOSS + 0.1 < saved_loss(job, "model.safetensors")
    assert "has the model from before the jump" in job.first.printed().split("earlier model: ")[1]
    assert summary(job)["earlier_model"] == "model-earlier.safetensors"
    assert "The training loss has risen</h2>" in next(job.first.folder.glob("runs/*/report.html")).read_text()


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["Gan", "SecondTerm"])
def test_a_healthy_loop_raises_no_alarm_and_trains_about_as_well_as_alone(tmp_path, kind):
    (tmp_path / "kind").write_text(kind)
    environment = {**os.environ, "PYTHONPATH": str(PACKAGE), "OMP_NUM_THREADS": "1"}
    subprocess.run([sys.executable, SCRIPTS / "healthy_loops.py"], cwd=tmp_path, env=environment, check=True)
    with Job(tmp_path, 2, [SCRIPTS / "healthy_loops.py", tmp_path / "kind"]) as job:
        result = job.run([])

    untrained, alone = map(float, (tmp_path / "errors").read_text().split())
    together = float((job.first.folder / "errors").read_text().split()[1])
    print(f"{kind}: the error falls from {untrained:.3g} to {together:.3g}, and alone to {alone:.3g}")
    assert result.exit_codes == [0, 0] and "warnings" not in summary(job)
    assert untrained - together > 0.9 * (untrained - alone) > 0
