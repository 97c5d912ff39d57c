"""Tests that a loop with `delay = auto` stays level with the slowest worker, and that equal workers do not wait."""

from __future__ import annotations

import json
from itertools import accumulate
from types import SimpleNamespace

import pytest

from laconic._rounds.level import Level
from laconic._rounds.worker_state import WorkerState
from laconic._script.position import Position


class Worker:
    """Learns the other worker's post two rounds late. A round requests one step."""

    def __init__(self, fragments=10):
        state = WorkerState()
        state.on("start")
        state.on("train")
        self.connection = SimpleNamespace(round=0, state=state, sampled=False, ended=False, sharing=SimpleNamespace(worker=0, workers=2, dealt_to=0))
        self.position, self.fragments = Position(), fragments
        self.level = Level(self.connection, self.position)
        self.other_step, self.other_posts = 0, [None, None]

    def round(self, own, other):
        """The steps that this worker takes, if it has time for `own` steps. other: the other worker's steps; None for no post."""
        self.level.learn({"count": 1, "fragments": self.fragments, "slowest": self.other_posts[-2]})
        taken = 0
        while taken < own and not self.level.is_ahead:
            self.level.count_step()
            self.position.step += 1
            taken += 1
        if taken < own:
            with self.level.holding():
                pass
        self.post = self.level.post(taken, 0.0).get("level")
        self.other_step += other or 0
        self.other_posts.append(other and json.dumps([self.connection.round, self.other_step, other]))
        self.connection.round += 1
        return taken

    def rounds(self, count, own, other):
        return [self.round(own, other) for _ in range(count)]

    @property
    def lead(self):
        return self.position.step - self.other_step


@pytest.mark.parametrize(("fragments", "most"), [(1, 4), (10, 10), (5000, 36)])
def test_a_faster_worker_gets_a_turn_ahead_and_then_keeps_the_pace(fragments, most):
    worker = Worker(fragments)
    leads = list(accumulate(taken - 1 for taken in worker.rounds(150, 3, 1)))
    assert most < max(leads) <= most + 8  # It gains two steps in each of the four rounds that the news takes.
    assert leads[-40:] == [1] * 40


def test_a_worker_that_falls_back_never_stands_still_for_two_rounds():
    worker = Worker()
    worker.position.step = 30
    taken = worker.rounds(80, 1, 1)
    assert worker.lead == 1 and all(one + two for one, two in zip(taken, taken[1:]))


@pytest.mark.parametrize("late", [[(30, 30)], [(30, 1), (1, 30)], [(1, 30), (30, 1)]])
def test_a_late_answer_does_not_stop_equal_workers(late):
    worker = Worker()
    for own, other in [(1, 1)] * 5 + late + [(1, 1)] * 20:
        assert worker.round(own, other) == own


def test_equal_workers_do_not_wait_in_rounds_that_are_longer_than_requested():
    worker = Worker(fragments=1)
    worker.position.step = 9
    assert worker.rounds(30, 10, 10) == [10] * 30


def test_a_worker_goes_on_when_the_slowest_posts_no_step():
    worker = Worker()
    assert worker.rounds(60, 3, 1)[-1] == 1
    assert worker.rounds(5, 3, None)[2:] == [3, 3, 3]


def test_steps_count_from_the_last_meeting():
    worker = Worker()
    worker.position.step, worker.other_step = 100, 50
    worker.level.meet(50)
    assert worker.rounds(30, 1, 1) == [1] * 30 and worker.post["step"] == 80


@pytest.mark.parametrize("event", [None, "catch up", "leave", "depart"])
def test_nobody_waits_for_a_worker_that_is_not_training_with_the_others(event):
    worker = Worker()
    worker.round(1, 1)
    assert worker.post["step"] == 1
    worker.round(0, 1)
    assert "step" not in worker.post
    worker.connection.state.on(event) if event else worker.connection.state.on_missed_rounds()
    worker.round(1, 1)
    assert "step" not in worker.post


SCRIPT = """
    if "WORLD_SIZE" in os.environ and int(os.environ["WORLD_SIZE"]) > 1:
        torch.distributed.init_process_group("gloo")
    model = nn.Linear(4, 3)
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    with laconic.sync(model, optimizer) as run:
        for step in {steps}:
            toy.step(optimizer)
        run.average()
        toy.record(step=run.step)
"""


@pytest.mark.parametrize(("steps", "processes"), [("run.steps(600)", 1), ("run.shard(range(1200))", 1), ("run.steps(600)", 2)])
def test_a_loop_that_is_ahead_takes_part_in_rounds_without_steps(new_run, steps, processes):
    """The slowest worker is 20 steps behind the rounds. A loop may take 36 steps in each of the 4 rounds before it learns of its lead.

    A level loop that has not waited for 16 rounds may get ahead again. That depends on the processes' speeds, so no round's lead is fixed.
    """
    run = new_run(SCRIPT.format(steps=steps), local_steps=1, delay=-1, fragments=2, processes=processes, forks_followers=True).start()
    for round in range(300):
        run.train(1, slowest=json.dumps([round - 2, round - 22, 1]))
    for statuses in run.statuses.values():
        leads = [each["step"] - (round - 20) for round, each in enumerate(statuses[:300])]
        assert min(leads) == 1 and max(leads) <= 1 + 4 * 36
        assert any(not each["steps"] for each in statuses) and statuses[299]["level"]["held"] > 0
    assert run.train(400).finish().values("step") == [[600], [600]]


def test_workers_with_loaders_of_different_lengths_are_level_after_a_meeting(finished):
    script = SCRIPT.format(steps="range(10 + 20 * run.rank)") + "        toy.step(optimizer)\n"
    run = finished(script, local_steps=1, delay=-1, fragments=2)
    assert [[each["level"] for each in run.statuses[rank] if each["steps"]][-1]["step"] for rank in (0, 1)] == [11, 11]


def test_a_restarted_worker_knows_that_it_was_level_at_the_last_meeting(new_run):
    """Worker 1 is 20 steps further at the meeting. Both then post the same step at the end."""
    more = "        for step in range(max(run.step, own), own + 200):\n            toy.step(optimizer)\n"
    script = SCRIPT.format(steps="range(run.step, 10 + 20 * run.rank)").replace(
        "run.average()", "own = 10 + 20 * run.rank\n        if run.step <= own: run.average()"
    )
    run = new_run(script + more, local_steps=1, delay=-1, fragments=2).start()
    while not run.statuses[0] or run.statuses[0][-1]["step"] <= 10:
        run.train(1)
    run.resume().train().finish()
    assert [[each["level"] for each in run.statuses[rank] if each["steps"]][-1]["step"] for rank in (0, 1)] == [210, 210]
