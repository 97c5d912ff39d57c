"""Tests what `.ci/gpu` computes and refuses. The stage `oldest-pack` runs its jobs."""

import subprocess

import pytest
from gpu_jobs.large import Room, gpt_within
from gpu_jobs.part import Part
from gpu_jobs.table import Table, require
from gpu_jobs.worth import worth
from rig.paths import ROOT


@pytest.mark.parametrize(
    ("loss", "expected"), [(5.1, "under 1"), (5.0, "1.0"), (4.5, "1.4"), (3.75, "2.8"), (3.5, "4.0"), (3.4, "over 4")]
)
def test_the_worth_lies_between_the_runs_of_one_machine(loss, expected):
    assert worth(loss, {1: 5.0, 2: 4.0, 4: 3.5}) == expected


def test_a_table_goes_on_after_a_failure_and_names_its_cause(tmp_path):
    table = Table(Part(tmp_path, is_tiny=True), ["first", "second"], ["loss"])
    with table.row("first") as cells:
        cells["loss"] = "9.5"
        require(False, "it has learnt nothing")
    with table.row("second") as cells:
        cells["loss"] = "2.25"

    assert str(table).splitlines() == [
        "        loss  verdict",
        "first    9.5   FAILED",
        "second  2.25       ok",
        "",
        "first: it has learnt nothing",
    ]


@pytest.mark.parametrize(
    ("disk", "windows", "keeps_state", "billions"),
    [(60, 64, False, 2.7), (60, 0.06, False, 2.25), (130, 64, True, 2.25), (900, 64, True, 3.96)],
)
def test_the_scarcest_space_limits_the_large_model(disk, windows, keeps_state, billions):
    room = Room(gpu=150e9, host=137e9, disk=disk * 1e9, windows=windows * 1e9)
    assert room.parameters(keeps_state) / 1e9 == pytest.approx(billions, abs=0.005)


def test_the_large_model_has_as_many_layers_as_fit():
    # The embeddings have 154 million parameters, and a layer has 113 million.
    assert [gpt_within(each).layers for each in (2.19e9, 2.2e9, 3e9)] == [17, 18, 25]


@pytest.mark.parametrize(
    ("words", "sentence"),
    [
        (["sped"], "sped is no part"),
        (["worth", "--only", "diloco"], "--only needs one part"),
        (["large", "--billions", "0"], "--billions needs a number above 0"),
    ],
)
def test_bad_words_are_refused(words, sentence, tmp_path):
    command = [ROOT / ".ci/gpu", *words, "--out", tmp_path]
    done = subprocess.run(command, check=False, capture_output=True, text=True)
    assert done.returncode == 2 and sentence in done.stderr
