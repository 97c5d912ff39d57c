"""Tests which of a worker's large states are on the disk at each moment, and how they are written and read."""

import os
import queue
import shutil
import threading
import types
from pathlib import Path

import pytest
import torch

from laconic._recovery import checkpoint, large_states, live_state, state_bytes

RELEASED = Path(__file__).parents[1] / "resources/released/88ec26c3"
MODELS = {
    440: RELEASED / "join/state-0/workers/fff19c91b0d26b7e/worker-0.model",
    560: RELEASED / "gossip/state-0/workers/4db27ea6841830f5/worker-0.model",
}
"""By their rounds, which the states beside them name."""


def state(round):
    moments = {"state": {0: {"exp_avg": torch.full([20_000], float(round))}}, "param_groups": []}
    return {"round": round, "groups": {"Adam": []}, "states": {"Adam": moments}}


def names(folder):
    return sorted(each.name.removeprefix("worker-0.") for each in folder.iterdir())


@pytest.fixture
def files(tmp_path, monkeypatch):
    """They have a checkpoint of round 440."""
    monkeypatch.setattr(large_states, "LARGE_BYTES", 50_000)
    monkeypatch.setattr(live_state, "COPIED_MAX", 50_000)
    monkeypatch.setattr(checkpoint, "EVERY_SECONDS", 0)
    monkeypatch.setattr(checkpoint, "COST", 0)
    files = checkpoint.StateFiles(str(tmp_path / "worker-0.state"), pytest.fail, pytest.fail)
    files.may_overlap = True
    files.save_periodically(lambda: state(400))
    shutil.copyfile(MODELS[440], tmp_path / "worker-0.model")
    files.save_beside_checkpoint(state(440))
    return files


def test_a_checkpoint_takes_the_place_of_the_periodic_state(files, tmp_path):
    assert names(tmp_path) == ["model", "state-440"]
    assert not files.is_due() and not files.is_quick()


def test_a_state_waits_for_its_model_and_then_replaces_the_earlier_state(files, tmp_path, monkeypatch):
    events, has_landed, write = queue.SimpleQueue(), threading.Event(), state_bytes.write
    clock = types.SimpleNamespace(monotonic=lambda: 0, sleep=lambda _: (events.put("waits"), has_landed.wait(60)))
    monkeypatch.setattr(large_states, "time", clock)
    monkeypatch.setattr(state_bytes, "write", lambda *arguments: (write(*arguments), events.put(names(tmp_path))))
    files.save_periodically(lambda: state(500))
    events.get(timeout=60)
    shutil.copyfile(MODELS[560], tmp_path / "worker-0.model.new")
    files.save_beside_checkpoint(state(560), lambda: events.put(names(tmp_path)))
    assert events.get(timeout=60) == "waits"
    assert names(tmp_path) == ["model", "model.new", "state", "state-440"]
    os.replace(tmp_path / "worker-0.model.new", tmp_path / "worker-0.model")
    has_landed.set()
    assert events.get(timeout=60) == ["model", "state", "state.new"]
    assert events.get(timeout=60) == ["model", "state-560"]
    assert files.newest(560, [])["states"]["Adam"]["state"][0]["exp_avg"].unique().tolist() == [560]


def test_the_state_of_the_stored_model_stays_if_later_models_fail(files, tmp_path):
    for round in 450, 460, 470:
        files.save_beside_checkpoint(state(round))
    assert names(tmp_path) == ["model", "state-440", "state-470"]


def test_a_site_keeps_its_earlier_states(files, tmp_path):
    files.is_private = True
    shutil.copyfile(MODELS[560], tmp_path / "worker-0.model")
    files.save_beside_checkpoint(state(560))
    assert names(tmp_path) == ["model", "state-440", "state-560"] and files.is_due()


def test_a_new_process_removes_an_unfinished_state(files, tmp_path):
    """The last one was killed between a model and its state."""
    shutil.copyfile(MODELS[560], tmp_path / "worker-0.model")
    (tmp_path / "worker-0.state.new").touch()
    again = checkpoint.StateFiles(str(tmp_path / "worker-0.state"), pytest.fail, pytest.fail)
    assert again.newest(560, [])["round"] == 440
    assert names(tmp_path) == ["model", "state-440"] and not again.is_due()
