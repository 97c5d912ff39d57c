"""The runs of the whole race. A line has side, link, budget of steps, and settings."""

from __future__ import annotations

from letters.record import Order
from letters.terms import PROBE_SEED, SEEDS, TUNING_SEED, UNEQUAL

PROBES = """
blocking 0.04 2 rounds=1
blocking 0.2 6 rounds=3
blocking 2 16 rounds=8
torchft 0.04 2 rounds=1
torchft 0.2 4 rounds=2
torchft 2 8 rounds=4
power-sgd 0.04 8 rank=2
power-sgd 0.04 8 rank=4
power-sgd 0.2 12 rank=2
power-sgd 0.2 12 rank=4
power-sgd 2 60 rank=2
power-sgd 2 60 rank=4
"""

TUNING = """
blocking free 1600 rounds=1
blocking free 1600 rounds=2
blocking free 1600 rounds=2 momentum=0.3
blocking free 1200 rounds=4
blocking free 720 rounds=12 momentum=0.5
overlapped free 1800 rounds=2 delay=660
overlapped free 1400 rounds=4 delay=135
overlapped free 1200 rounds=8 delay=130
overlapped free 1350 rounds=10 delay=133
overlapped free 1350 rounds=10 delay=133 momentum=0.3
overlapped free 720 rounds=45 delay=14 momentum=0.5
power-sgd free 560 rank=2
power-sgd free 520 rank=4
"""

# The best rival of each link. The budget is a first guess.
RACE = """
blocking 0.04 2000 rounds=2
overlapped 0.2 1800 rounds=12 delay=133 momentum=0.3
power-sgd 2 520 rank=4
power-sgd 0.2-unequal 620 rank=2
"""

LACONIC_STEPS = {"0.04": 3800, "0.2": 2560, "2": 2160, UNEQUAL: 2560}  # of all hosts together


def _orders(lines: str, seed: int) -> list[Order]:
    return [
        Order(side, link, seed, int(steps), dict(setting.split("=") for setting in settings))
        for side, link, steps, *settings in map(str.split, lines.strip().splitlines())
    ]


def preparation() -> list[Order]:
    return _orders(PROBES, PROBE_SEED) + _orders(TUNING, TUNING_SEED)


def race() -> list[Order]:
    rivals = [order for seed in SEEDS for order in _orders(RACE, seed)]
    return rivals + [Order("laconic", link, seed, steps, {}) for seed in SEEDS for link, steps in LACONIC_STEPS.items()]
