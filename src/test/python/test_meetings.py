"""Tests that workers meet by their place in the script, and that steps which Laconic cannot count are refused."""

from contextlib import nullcontext
from unittest.mock import Mock

import pytest

from laconic._rounds.meetings import Meetings
from laconic._rounds.rounds import AUTO, Rounds

SCRIPT = """
    model = nn.Linear(4, 3)
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    with laconic.sync(model, optimizer) as run:
        for epoch in run.epochs(3):
            for index in {batches}:
                toy.loss(model, torch.randint(64, (4,))).backward()
                {step}
            run.average()
            toy.record(common=model.bias)
"""

SKIPPING = "toy.step(*[optimizer] * ((run.rank, epoch) != (1, 0) or index % {count} >= {skipped}))"


def script(count, step, loader=True):
    return SCRIPT.format(batches=f"run.shard(range({2 * count}))" if loader else f"range({count})", step=step)


@pytest.mark.parametrize("loader", [True, False])
@pytest.mark.parametrize(("count", "skipped"), [(5, 1), (4, 1), (4, 2), (5, 5)])
def test_a_skipped_step_puts_no_worker_out_of_step(finished, count, skipped, loader):
    run = finished(script(count, SKIPPING.format(count=count, skipped=skipped), loader))
    first, second = run.values("common")
    assert first == second and len(first) == 3 and first[-1] == run.model["bias"].tolist()


@pytest.mark.parametrize("loader", [True, False])
@pytest.mark.parametrize(("count", "rounds"), [(4, 6), (5, 9)])
def test_workers_that_are_level_meet_without_a_further_round(finished, count, rounds, loader):
    assert len(finished(script(count, "toy.step(optimizer)", loader)).rounds) == rounds


BY_HAND = "model.bias.data.sub_(0.01)"


def test_many_batches_that_change_the_weights_without_a_step_are_refused(finished):
    run = finished(script(200, f"toy.step(optimizer) if index % 200 < 3 else {BY_HAND}"))
    assert run.errors[0]["code"] == 2 and run.errors[0]["error"].startswith(
        "the weights have changed for 128 batches without a step"
    )


def test_a_short_training_without_any_counted_step_is_refused(finished):
    run = finished(script(4, BY_HAND).replace("run.average()", ""))
    assert run.errors[0]["error"].startswith(
        "the weights have changed, but the SGD that laconic.sync got has taken no step"
    )


def test_a_long_accumulation_is_not_refused(finished):
    assert not finished(script(200, "toy.step(*[optimizer] * (index % 200 == 199))")).errors


FOLDS = """
    for fold in range(2):
        model = nn.Linear(4, 3)
        for epoch in range(1):
            toy.train(model, torch.optim.SGD(model.parameters(), 0.1), laconic.steps(model, range(0, 16, 4)))
"""


def test_a_second_model_is_refused(finished):
    run = finished(FOLDS)
    assert run.errors[0]["code"] == 2 and run.errors[0]["error"].startswith("laconic.steps has got another model")


LOGGING = """
    model, shown = nn.Linear(4, 3), torch.zeros(())
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    with laconic.sync(model, optimizer) as run:
        for step in run.steps(2):
            laconic.log(loss=shown.fill_(step + 1))
            toy.step(optimizer)
"""


def test_a_logged_tensor_may_be_overwritten(finished):
    assert finished(LOGGING).answers[0][0]["loss"] == 1.5


@pytest.mark.parametrize(
    ("peer", "third", "round", "waits"),
    [
        ({}, {}, 5, True),
        ({}, {}, 6, False),
        ({"since": 5}, {}, 5, True),
        ({"since": 5}, {"since": 5}, 5, False),
        ({"since": 7, "step": 16}, {}, 6, False),
    ],
    ids=["arrived after its report", "has left", "a third is missing", "all are there", "at the next meeting"],
)
def test_a_returning_worker_knows_whether_the_copied_meeting_goes_on(peer, third, round, waits):
    """The stand-in lets a peer report before anybody gathers, so no run has the first order."""
    peers = Mock(
        gathered=Mock(return_value=[{"round": round, "step": 8, **each} for each in (peer, {"restored": 8}, third)])
    )
    meetings = Meetings(Mock(round=round), peers, Mock(delay=-1, turn=(4, 0)), Mock(), Mock(step=8, epoch=None))
    assert meetings.keeps_waiting(0, {"round": 5, "taken": 0, "unsent": 0}) == waits


@pytest.mark.parametrize("has_mean", [True, False])
def test_a_gossiping_peer_warns_of_a_meeting_without_the_mean(has_mean):
    connection = Mock(round=7, ended=False, sharing=Mock(worker=1, workers=3))
    request = {"gossip": True, "common": 7 if has_mean else 3}
    Rounds.average_peers(Mock(_connection=connection, _request=request))
    warnings = [each.args[0].partition(",")[0] for each in connection.warn.call_args_list]
    assert warnings == ["Worker 1 keeps its own model at the barrier in round 7"] * (not has_mean)


RETURNING = """
    model = nn.Linear(4, 3)
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    with laconic.sync(model, optimizer, pace="own") as run:
        for epoch in run.epochs(3):
            for rows in run.shard(DataLoader(range(32), 4)):
                toy.loss(model, rows).backward()
                toy.step(optimizer)
            run.average()
            toy.record(common=[epoch, model.bias])
"""


@pytest.mark.parametrize("away", [1, 2, 4])
def test_a_loop_that_returns_at_a_meeting_validates_only_common_models(new_run, away):
    """The peer is in the meeting's first round, in a later one, or in its last one."""
    run = new_run(RETURNING, fragments=4).start().train(1)
    run.kill(1)
    run.train(away).start(1, returning=True).prepare_return(1).train().finish()
    first, second = run.values("common")
    assert run.codes == {0: 0, 1: 0} and len(first) == 3 and len(second) >= 2 and second == first[-len(second) :]


def overlapping(other):
    """A worker in round 10 with two rounds in flight. other: gives the other worker's status in a round."""
    connection = Mock(round=10, ended=False)
    rounds = Mock(spec=Rounds, delay=AUTO, owed=0, turn=(4, 1), waiting=nullcontext)
    rounds.exchange_now.side_effect = lambda: setattr(connection, "round", connection.round + 1)
    peers = Mock(others=[1], gathered=lambda *_, **__: [waiting(connection.round, 0), other(connection.round)])
    return Meetings(connection, peers, rounds, Mock(is_behind=lambda _: False), Mock(step=7)), connection


def waiting(round, since, mark=0):
    return {"round": round, "since": since, "step": 7, "leaves": False, "mark": mark}


def test_a_worker_whose_uplink_is_ahead_of_its_report_is_at_the_meeting():
    meetings, connection = overlapping(lambda round: waiting(round - 1, 10, mark=200))
    meetings.average()
    assert (connection.round, meetings.mark, meetings.attendance()) == (11, 200, 2)


def test_such_a_workers_last_meeting_does_not_count_for_the_next_one():
    training = {"round": 12, "step": 7}
    statuses = {11: waiting(11, 11), 12: waiting(11, 11), 13: training, 14: waiting(13, 13)}
    meetings, connection = overlapping(statuses.__getitem__)
    meetings.average()
    meetings.average()
    assert connection.round == 14
