"""Weighs the workers by their target tokens, for a trainer with `average_tokens_across_devices`.

Suppose a step has 4 target tokens in one worker, and 60 in another. Both then divide their summed loss by 32. So the
mean of their gradients is the gradient of all 64 tokens, as under torchrun. Their **weights** are 4 / 32 and 60 / 32.

Without a delay the workers wait for each other in every round, so they exchange the counts of a round's first step. In
all other steps a running mean stands for each other worker's count. With a delay these means travel in the background.
"""

from __future__ import annotations

from typing import Any

import torch

from laconic import _device
from laconic._rounds.connection import Connection
from laconic._rounds.meetings import Meetings
from laconic._rounds.peers import Peers
from laconic._rounds.rounds import AUTO, Rounds
from laconic._script.saved_numbers import number

HORIZON = 100
"""A running mean follows about so many steps."""

REACH = 16
"""Means of k steps are trusted until step k times this. Then they fade, and the workers weigh more and more alike."""

ROUNDS_BETWEEN = 16
"""In the background the means travel once in so many rounds. They travel more often at first."""


class TokenWeights:
    """Does nothing until the first call of `divisor`. All processes of a worker make the same calls."""

    def __init__(self, connection: Connection, peers: Peers, rounds: Rounds, meetings: Meetings) -> None:
        self._connection, self._peers, self._rounds, self._meetings = connection, peers, rounds, meetings
        self._own: torch.Tensor | float = 0.0  # this worker's running mean
        self._steps = self._heard_steps = self._fetched_steps = 0  # so far; those in `_means`; those on their way
        self._means: dict[int, float] = {}  # by worker, the running means that have travelled last
        self._posted: str | None = None  # the key under which the last report has published `_own`

    @property
    def usual_weight(self) -> float:
        """This worker's weight over many steps."""
        own, total = self._means.get(self._connection.sharing.worker), sum(self._means.values())
        return 1 + self._trust * (own * len(self._means) / total - 1) if own is not None and total else 1.0

    @property
    def _trust(self) -> float:
        return min(1.0, REACH * self._heard_steps / max(1, self._steps))

    @property
    def is_in_lockstep(self) -> bool:
        """Whether all workers take each step together, from one model."""
        return self._meets_in_rounds and self._rounds.steps == 1

    @property
    def _meets_in_rounds(self) -> bool:
        return self._rounds.delay == 0 and self._connection.awaits_all

    def divisor(self, count: torch.Tensor) -> torch.Tensor:
        """The workers' mean count of the step that begins; never 0. count: this worker's, as a single float."""
        self._steps += 1
        self._own = self._own + (count - self._own) / min(self._steps, HORIZON)
        worker, counts = self._connection.sharing.worker, self._means
        is_first = self._steps == 1 and self._connection.awaits_all and not self._rounds.ahead
        if is_first or self._meets_in_rounds and not self._rounds.taken:
            own = _device.to_host(torch.stack([count, self._own])).tolist()
            found = {k: each for k, each in enumerate(self._meetings.gather_in_step(own, "targets")) if each}
            counts, self._means = ({k: each[at] for k, each in found.items()} for at in (0, 1))
            self._heard_steps = self._steps
        others = [each for k, each in counts.items() if k != worker]
        of_others = self._trust * sum(others) + (1 - self._trust) * len(others) * self._own
        mean = (count + of_others) / (1 + len(others))
        return torch.where(mean > 0, mean, torch.ones_like(mean))

    def collect(self, downloads: _device.Downloads) -> None:
        """Call it before each report."""
        round = self._connection.round
        is_due = not round % ROUNDS_BETWEEN or round < ROUNDS_BETWEEN and round.bit_count() == 1
        if is_due and isinstance(self._own, torch.Tensor) and not self._meets_in_rounds:
            self._posted = key = f"targets {round}"
            downloads.add(self._own, lambda mean: self._peers.publish(key, float(mean), brief=True))

    def on_merge(self) -> None:
        """Takes the means that have had a whole round to arrive. Fixed settings never take them later than that."""
        is_repeatable = self._rounds.delay != AUTO and self._connection.awaits_all
        if self._fetched_steps and (values := self._peers.fetched(wait=is_repeatable)) is not None:
            heard = {k: each for k, each in enumerate(values) if each is not None}
            self._means = heard if self._connection.awaits_all else {**self._means, **heard}
            self._heard_steps, self._fetched_steps = self._fetched_steps, 0
        if self._posted and not self._fetched_steps:
            self._peers.begin_gather(self._posted, wait=is_repeatable)
            self._fetched_steps = self._steps
        self._posted = None

    def saved(self) -> dict[str, Any]:
        means, steps = [[*each] for each in self._means.items()], [self._steps, self._heard_steps]
        return {"worker": self._connection.sharing.worker, "own": number(self._own), "steps": steps, "means": means}

    def restore(self, saved: dict[str, Any]) -> None:
        """saved: this worker's state, or another one's."""
        worker = self._connection.sharing.worker
        self._means, (self._steps, self._heard_steps) = dict(saved["means"]), saved["steps"]
        self._own = saved["own"] if saved["worker"] == worker else self._means.get(worker, saved["own"])
