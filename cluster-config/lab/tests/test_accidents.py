"""Tests the README's job when all workers have the same accident."""

from pathlib import Path

import pytest
import task
import torch
from job import Job, again, steps
from safetensors.torch import load_file

HERE = Path(__file__).parent


def saved_loss(job):
    model = task.Model()
    model.load_state_dict(load_file(next(job.first.folder.glob("runs/*/model.safetensors"))))
    with torch.no_grad():
        return model.test_loss()


@pytest.mark.slow
@pytest.mark.parametrize("options", [[], ["--gossip", "ring"]], ids=["server", "gossip"])
def test_a_run_that_goes_bad_keeps_its_sound_model_and_goes_on_from_its_checkpoint(tmp_path, options):
    with Job(tmp_path, 2, [HERE / "spoiled_loop.py", HERE / "task.py"], padding=0.05) as job:
        job.first_words[:0] = options
        job.inject([again(0, 1), steps(300)])
        spoiled_at = job.first.steps()[-1].number
        for machine in job.machines:
            (machine.folder / "spoiled").touch()
        job.await_end(job.machines)

        assert job.first.commands[-1].returncode == 1
        assert "the workers' updates have jumped" in job.first.printed()
        assert saved_loss(job) < task.GOOD_LOSS + 0.1

        taken = len(job.first.steps())
        for machine in job.machines:
            (machine.folder / "spoiled").unlink()
        result = job.run([steps(1)])

    assert result.exit_codes == [0, 0] and result.loss < task.GOOD_LOSS
    assert spoiled_at / 2 < job.first.steps()[taken].number < spoiled_at + 50
    assert "were ended by the last failure" in job.first.printed()
