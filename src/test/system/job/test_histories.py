"""Runs a few seeds of the search over what users do. `User.act` raises a violation of the guide's promises."""

import os

import pytest
from histories import standins
from histories.by_token import ByToken
from histories.user import User

SEEDS = 48 if os.environ.get("ALL_SEEDS") == "1" else 6


@pytest.fixture(scope="module")
def machines():
    with standins.started() as make:
        yield make


@pytest.mark.parametrize("seed", [*range(SEEDS), 78, 282, 340, 574, 1406, 1990])  # The last seeds have found faults.
def test_a_history_keeps_the_promises(machines, tmp_path, seed):
    User(seed, machines(tmp_path)).act()


def test_a_seed_always_has_the_same_commands_and_steps(machines, tmp_path):
    users = [User(10, machines(tmp_path / name)) for name in "ab"]
    for user in users:
        user.act()
    first, second = ([line.rpartition("; steps")[2] for line in user.history] for user in users)
    assert first == second


@pytest.mark.slow
def test_the_real_commands_keep_the_promises(tmp_path):
    user = User(10, ByToken(tmp_path))
    user.act(user.trainings)
