"""For scripts on the stand-in device: records the waits of steady steps, with the automatic settings."""

import sys

import toy
from forks import TIMEOUT

from laconic._recovery import checkpoint, screen

FIRST_ROUND = 4
"""A process's first report waits, and shows which buffers change."""

STEPS_AHEAD = 3


class Steady:
    """Each round saves the state, and each late answer makes the screen look."""

    def __init__(self, gpus):
        self._gpus, self._is_steady = gpus, False
        checkpoint.EVERY_SECONDS = checkpoint.COST = screen.LATE_SECONDS = 0

    def after_step(self):
        loop, stacks = sys.modules["laconic._loop.loop"].current, self._gpus.take_counts()["stacks"]
        if self._is_steady:
            toy.record(stacks=stacks, saved=loop.recovery.snapshots.saved_step)
        self._is_steady = loop.connection.round >= FIRST_ROUND and not loop.rounds.warm_up_rounds
        loop.rounds.warm_up_rounds = 0  # There sites wait for each other.
        # However busy the machine is, the steps come with rounds and saves.
        if loop.rounds.ahead and loop.rounds.taken >= STEPS_AHEAD:
            loop.recovery.saves.wait()
            loop.channel.has_line(TIMEOUT)
