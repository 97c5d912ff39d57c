"""Tests that a loop with `delay = auto` waits for an answer only within its budget."""

from functools import partial

import pytest

from laconic._rounds.wait_budget import WaitBudget


def waits(lateness):
    """The wait after each step of one second, whose answer is late by the given seconds."""
    now, found = [0.0], []

    def arrives_within(late_by, seconds):
        now[0] += min(seconds, late_by)
        return late_by <= seconds

    budget = WaitBudget(lambda: now[0])
    for late_by in lateness:
        budget.begin_step()
        now[0] += 1
        budget.end_step()
        ended = now[0]
        budget.wait(partial(arrives_within, late_by))
        found.append(now[0] - ended)
    return found


def test_an_answer_that_is_a_moment_late_is_always_awaited():
    assert waits([0.03] * 100) == pytest.approx([0.03] * 100)


def test_the_workers_can_align_right_after_a_stall():
    assert waits([0] * 60 + [5, 0.7, 0])[-3:] == pytest.approx([1, 0.7, 0])


def test_a_slow_link_costs_six_percent_in_waits_of_a_whole_step():
    found = waits([5] * 1000)
    assert 58 < sum(found) <= 60
    assert [each for each in found[1:] if each] == pytest.approx([1] * sum(each > 0 for each in found[1:]))
