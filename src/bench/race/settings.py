"""What is raced. tune.py has chosen the settings of local steps with seeds 7 and 8; the race has seed 1."""

from typing import NamedTuple

HOSTS = 4
BATCH = 32
"""Images of each host and step."""

AIM = 0.8388
"""The test accuracy to reach: about that of DistributedDataParallel after 300 steps."""


class Setting(NamedTuple):
    steps: int
    """After so many the learning rate has fallen to 0, as a cosine."""
    local: int = 1
    """Steps between two exchanges."""
    outer_step: float = 1
    outer_momentum: float = 0
    """Nesterov's, on the mean of what the local steps have changed."""
    top: float = 1
    """The share of entries that is sent."""
    rate: float = 0.15
    momentum: float = 0.6


GRADIENTS = Setting(360, rate=0.1, momentum=0.9)
"""DistributedDataParallel and its hooks."""

OFTEN, MIDDLE, RARELY = (Setting(steps, local, 1, 0.7) for steps, local in ((384, 32), (448, 64), (640, 128)))

DENSE = {
    "20mbit": (MIDDLE, RARELY),
    "100mbit": (OFTEN, MIDDLE, RARELY),
    "1gbit": (OFTEN, MIDDLE),
    "10gbit": (OFTEN, MIDDLE),
}
"""Local SGD, by link. The fastest of these in the race itself counts."""

SPARSE = OFTEN._replace(steps=416, top=0.24)

COMPRESSED = {"20mbit": SPARSE, "100mbit": SPARSE, "1gbit": OFTEN, "10gbit": OFTEN}
"""Laconic, by link."""
