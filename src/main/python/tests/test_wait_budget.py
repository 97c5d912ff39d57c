"""Tests that a loop with `delay = auto` waits for an answer only within its budget."""

import pytest

from laconic._loop.wait_budget import WaitBudget


def waits(late_by, steps):
    """The wait after each step of one second, where the answer is always so late."""
    now, found = [0.0], []

    def arrives_within(seconds):
        now[0] += min(seconds, late_by)
        return late_by <= seconds

    budget = WaitBudget(lambda: now[0])
    for _ in range(steps):
        budget.begin_step()
        now[0] += 1
        budget.end_step()
        ended = now[0]
        budget.wait(arrives_within)
        found.append(now[0] - ended)
    return found


def test_an_answer_that_is_a_moment_late_is_always_awaited():
    assert waits(0.03, 100) == pytest.approx([0.03] * 100)


def test_a_slow_link_costs_four_percent_in_waits_of_a_whole_step():
    found = waits(5, 1000)
    assert 38 < sum(found) <= 40
    assert [each for each in found[1:] if each] == pytest.approx([1] * sum(each > 0 for each in found[1:]))
