"""The remark on a file that has stayed behind, for the ways in which libraries report a missing file."""

import importlib
import subprocess
import sys

import numpy as np
import pytest
import torch

from laconic._channel import missing_files
from laconic._channel.channel import describe_error


@pytest.fixture(autouse=True)
def received(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv(missing_files.FOLDER, str(tmp_path))


def error_of(call):
    with pytest.raises(BaseException) as raised:
        call()
    return raised.value


def missing(call):
    return missing_files.remark(error_of(call)).removeprefix("; ").removesuffix(" has not travelled to this machine")


class Rows(torch.utils.data.Dataset):
    def __len__(self):
        return 1

    def __getitem__(self, index):
        return np.load("data/x")


def load_in_a_process():
    next(iter(torch.utils.data.DataLoader(Rows(), num_workers=1, multiprocessing_context="fork")))


def exit_in_the_handler():
    try:
        np.load("data/x")
    except OSError:
        sys.exit("no data")


def raise_in_the_handler():
    try:
        np.load("data/x")
    except OSError:
        raise KeyError("no data")


def fail_while_computing_it():
    try:
        np.load("cache")
    except OSError:
        int("x")


@pytest.mark.parametrize(
    "call",
    [
        lambda: np.loadtxt("data/x"),
        lambda: torch.load("./data/x"),
        load_in_a_process,
        exit_in_the_handler,
        raise_in_the_handler,
    ],
)
def test_the_remark_has_the_path(call):
    assert missing(call) == "data/x"


def test_a_path_is_relative_to_the_project(tmp_path):
    assert missing(lambda: (tmp_path / "my rows.csv").read_text()) == "my rows.csv"
    assert missing(lambda: (tmp_path.parent / "rows.csv").read_text()) == "a file"


def test_a_loaders_error_becomes_one_line():
    assert "\n" not in describe_error(error_of(load_in_a_process))


def test_a_missing_folder_of_a_model_is_named():
    transformers = pytest.importorskip("transformers")
    assert missing(lambda: transformers.AutoConfig.from_pretrained("./models/base")) == "models/base"


def test_only_a_module_in_the_projects_package_is_surely_the_projects(tmp_path, monkeypatch):
    (tmp_path / "travelled").mkdir()
    monkeypatch.syspath_prepend(tmp_path)
    assert missing(lambda: importlib.import_module("travelled.heads")) == "travelled/heads.py"
    assert missing(lambda: importlib.import_module("heads")) == "if it is the project's, heads.py"
    assert missing(lambda: importlib.import_module("torch.heads")) == ""


@pytest.mark.parametrize(
    "call", [lambda: int("x"), lambda: subprocess.run(["no-such-program"], check=False), fail_while_computing_it]
)
def test_other_errors_get_no_remark(call):
    assert missing(call) == ""


def test_a_machine_with_its_own_code_gets_no_remark(monkeypatch):
    monkeypatch.delenv(missing_files.FOLDER)
    assert missing(lambda: np.load("data/x")) == ""
