"""Tests the state machine of a worker's process."""

import pytest

from laconic._rounds.worker_state import TRANSITIONS, Phase, WorkerState
from laconic._script.position import Position


def after(*events):
    state = WorkerState()
    for event in events:
        state.on(event)
    return state


def test_a_worker_that_has_withdrawn_never_trains_again():
    in_run = {Phase.CONNECTED, Phase.RESTORING, Phase.RESUMING, Phase.TRAINING}
    assert all(before in in_run for moves in TRANSITIONS.values() for before, now in moves.items() if now in in_run)


def test_a_worker_catches_up_by_way_of_a_target():
    state = after("start", "train")
    state.on_missed_rounds()
    state.on("catch up")
    state.on_loaded(Position(7))
    assert not state.joined and not state.missed
    state.on_restored()
    assert state.is_in(Phase.RESUMING) and state.joined and state.target.step == 7
    state.on("train")
    assert state.target is None


@pytest.mark.parametrize(
    ("events", "joined"), [("train leave", True), ("train depart", True), ("leave train", False), ("train fail", False)]
)
def test_only_a_whole_state_may_be_saved(events, joined):
    assert after("start", *events.split()).joined == joined


def test_an_event_out_of_order_is_an_error():
    with pytest.raises(RuntimeError, match="cannot load while the script takes steps"):
        after("start", "train").on_loaded(Position())
