"""Tests sites with FSDP2 by token. `-s` prints the losses."""

import json
import shutil

import pytest
from rig.job import Job, again, kill, sigterm, steps
from rig.paths import SCRIPTS

STEPS = 100


def fine_tune(folder, layout):
    """Returns the first machine's folder."""
    words = [layout, str(STEPS)]
    with Job(
        folder, 2, [SCRIPTS / "fine_tuning.py"], words, padding=0, patience=600, options=["--processes-per-worker", "2"]
    ) as job:
        result = job.run([steps(10), kill(1), lambda job: job.first.pad(5), again(1), steps(2)])
    print(layout, "steps:", [len(each.steps()) for each in job.machines], f"in {result.seconds:.0f} s")
    assert result.exit_codes == [0, 0]
    first, second = (
        [json.loads((each.folder / f"process-{k}.json").read_text()) for k in (0, 1)] for each in job.machines
    )
    assert first == second
    assert [each["parameters"] for each in first] == pytest.approx(
        [7.04e6 if layout == "sharded" else 14.08e6] * 2, rel=0.01
    )
    return job.first.folder


@pytest.mark.slow
@pytest.mark.alone
def test_sharded_groups_end_within_one_percent_of_unsharded_ones(tmp_path, monkeypatch):
    for folder in SCRIPTS, SCRIPTS.parent:  # The script imports the witness as on its machine.
        monkeypatch.syspath_prepend(folder)
    import fine_tuning
    import torch
    from safetensors.torch import load_file
    from transformers import AutoModelForCausalLM

    rows = fine_tuning.all_rows()[: fine_tuning.TEST_ROWS]
    loss = torch.no_grad()(lambda model: model(rows, labels=rows).loss.item())
    losses = {"pretrained": loss(fine_tuning.pretrained())}
    monkeypatch.setenv("HF_HUB_OFFLINE", "1")  # The machines reach only each other.
    monkeypatch.delenv("JDK_JAVA_OPTIONS")  # This model needs Java's second compiler.
    for layout in "sharded", "whole":
        folder = fine_tune(tmp_path / layout, layout)
        model = AutoModelForCausalLM.from_pretrained(folder / "final")
        of_run, state = load_file(max(folder.glob("runs/*/model.safetensors"))), model.state_dict()
        assert of_run and all(torch.equal(state[name], each) for name, each in of_run.items())
        losses[layout] = loss(model)
        shutil.rmtree(folder)
    print(losses)
    assert losses["sharded"] == pytest.approx(losses["whole"], rel=0.01)
    assert losses["sharded"] < 0.95 * losses["pretrained"]


@pytest.mark.slow
def test_groups_of_two_and_three_share_the_rows_through_a_stop(tmp_path):
    with Job(tmp_path, 2, [SCRIPTS / "sharded_loop.py"], padding=0.5, options=["--processes-per-worker", "2"]) as job:
        job.words[1] = "3"
        result = job.run([steps(20), sigterm(0), again(0, 1), steps(5)])

    losses = {file.name: float(file.read_text()) for file in tmp_path.glob("machine-*/loss-*")}
    print(result, losses)
    assert result.exit_codes == [0, 0] and "The run goes on from step" in job.first.printed()
    assert len(losses) == 5 and len(set(losses.values())) == 1 and losses["loss-0"] < 0.4  # Guessing gives 1.39.
    assert all(result.rows[2, row] == 1 for row in range(1200))
