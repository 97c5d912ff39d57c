"""Tests the pause between the empty rounds of a run in which nobody trains."""

from laconic._pace.standstill import Standstill


def rounds_in(seconds, dealing_at):
    """The rounds of a loop that asks every 25 ms, with 4 fragments."""
    now, round = 0.0, 0
    standstill = Standstill(lambda: now)
    for tick in range(40 * seconds):
        now = tick / 40
        round += standstill.allows_round(dealing_at(now), round, 4)
    return round


def test_a_run_that_stands_still_has_two_turns_and_then_a_round_a_second():
    assert 50 <= rounds_in(45, lambda _: 7) <= 54


def test_no_round_waits_while_another_worker_trains():
    assert rounds_in(10, lambda now: int(10 * now)) == 400


def test_the_pause_ends_with_the_first_number_that_is_drawn():
    assert rounds_in(11, lambda now: max(100, int(10 * now) + 1)) - rounds_in(10, lambda _: 100) == 40
