"""Tests the README's job on the stand-in device, whose merges come as bits."""

import json

import pytest
from rig.job import Job, again, steps
from rig.paths import ROOT, SCRIPTS


@pytest.mark.parametrize("data", ["common", pytest.param("own", marks=pytest.mark.slow)])
def test_a_gpu_gets_at_most_one_byte_for_each_entry(tmp_path, monkeypatch, data):
    monkeypatch.setattr(Job, "bits_a_second", 4_000_000)
    files = [SCRIPTS / "standin_gpu_loop.py", *(ROOT / "src/test/python").glob("gpu*.py")]
    with Job(tmp_path, 2, files, [data], padding=0.1) as job:
        job.inject([again(0, 1), steps(20)])
        result = job.finish()

    counts = [json.loads((each.folder / "counts.json").read_text()) for each in job.machines]
    print(result, counts)
    assert result.exit_codes == [0, 0]
    assert result.models == 2 * [result.model_file]
    assert result.loss < 0.05
    assert all(0 < each["uploaded"] <= each["entries"] for each in counts)
    assert all(bool(each["products"]) == (data == "own") for each in counts)
