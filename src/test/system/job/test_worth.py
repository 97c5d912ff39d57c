"""Tests the arithmetic behind the README's figure on what machines are worth."""

import pytest
from worth.curves import Point, worth

ALONE = [Point(100, 2.4), Point(200, 2.2), Point(800, 2.0)]


@pytest.mark.parametrize(("loss", "expected"), [(2.2, "1.6"), (2.1, "3.2"), (2.5, "under 0.8"), (1.9, "over 6.4")])
def test_a_run_is_worth_the_time_that_one_machine_needs_for_its_loss(loss, expected):
    assert worth(Point(125, loss), ALONE) == expected
