"""Keeps a training loop with `delay = auto` level with the slowest worker, so that no worker trains alone at the end.

With each report a worker posts its step. A later request for steps names the slowest other worker's post, which is some rounds old. So
the loop compares that step with its own step at the same round's report, and never waits for a call.
"""

from __future__ import annotations

import json
import socket
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from laconic._rounds.connection import Connection, Request
from laconic._rounds.worker_state import Phase
from laconic._script.position import Position

AHEAD_ROUNDS, AHEAD_STEPS = 4, 32
"""A loop waits for a late answer after this many rounds' steps plus this many steps. That also limits its lead over another worker."""

LEAD_ROUNDS, LEAD_STEPS = 2, 2
"""However short a turn is, a loop may be ahead by this many rounds' steps plus this many steps. Equally fast workers differ that much."""

AGE_ROUNDS = 8
"""The most rounds that a post may be old. An older post comes from a worker that is lost or misses rounds."""

PACED_ROUNDS = 16
"""A loop that has been ahead keeps to the slowest worker's pace, until it has trained for this many rounds without waiting."""


class Level:
    """A loop may get ahead by a turn. Then it falls back to the slowest worker's step, and keeps to that worker's pace."""

    def __init__(self, connection: Connection, position: Position) -> None:
        self._connection, self._position = connection, position
        self.surplus = 0  # this worker's steps beyond the others' at the last meeting
        self._reported: dict[int, int] = {}  # by round, the step at its report
        self._slowest: tuple[int, int, int] | None = None  # a round, the slowest other worker's step at its report, and its steps in it
        self._count = 0  # the steps that a round requests
        self._led_since: int | None = None  # the round from which on this worker has been too far ahead
        self._paced_rounds = 0
        self._has_stepped = False  # since the last report
        self._held_seconds = 0.0

    @property
    def _step(self) -> int:
        return self._position.step - self.surplus

    def count_step(self) -> None:
        self._has_stepped = True

    def post(self, taken: int, trained: float) -> dict[str, Any]:
        """The post for the open round's report. It has a step only if the others should wait for this worker.

        So nobody waits for a worker that takes no steps, as at a meeting or while it returns.
        """
        connection, stepped = self._connection, self._has_stepped
        self._has_stepped, self._paced_rounds = False, max(0, self._paced_rounds - stepped)
        self._reported = {round: step for round, step in self._reported.items() if 0 < connection.round - round < AGE_ROUNDS}
        self._reported[connection.round] = self._step
        if connection.sampled or connection.sharing.workers == 1 or connection.sharing.dealt_to:
            return {}
        post = {"host": socket.gethostname(), "round": connection.round, "held": self._held_seconds}
        is_awaited = stepped and connection.state.is_in(Phase.RESUMING, Phase.TRAINING) and not connection.state.missed
        return {"level": {**post, "step": self._step, "taken": taken, "trained": trained} if is_awaited else post}

    def learn(self, request: Request) -> None:
        """Takes the slowest other worker's post from a request for steps."""
        round, step, taken = json.loads(request.get("slowest") or "[null, 0, 0]")
        self._count, self._slowest = request["count"], None
        if round not in self._reported:
            self._led_since = None
            return
        length = max(self._count, taken)
        self._slowest = round, step, length
        turn = min(length * request["fragments"], AHEAD_ROUNDS * length + AHEAD_STEPS)
        if self._reported[round] - step <= max(turn, LEAD_ROUNDS * length + LEAD_STEPS):
            self._led_since = None
        elif self._led_since is None:  # One round proves nothing: a worker whose answer is late reports later than the others.
            self._led_since = round
        elif round > self._led_since:
            self._paced_rounds = PACED_ROUNDS

    @property
    def is_ahead(self) -> bool:
        """Whether the loop must take no further step in the open round.

        Any two rounds may have one round's steps in all. So a loop that is far ahead slows to half its pace, and never stands still.
        """
        connection = self._connection
        if not self._paced_rounds or not self._slowest or connection.ended or connection.state.is_in(Phase.DEPARTING):
            return False
        round, step, length = self._slowest
        expected = step + length * (connection.round - round)  # at the slowest worker's report of the open round
        earlier = self._reported.get(connection.round - 2)
        return earlier is not None and self._step >= max(expected + self._count, earlier + self._count)

    @contextmanager
    def holding(self) -> Iterator[None]:
        """Counts the `with` block as waiting for the slowest worker."""
        began, self._paced_rounds = time.monotonic(), PACED_ROUNDS
        yield
        self._held_seconds += time.monotonic() - began

    def meet(self, lowest_step: int) -> None:
        """Workers that meet are level, whatever steps they have taken, as with loaders of different lengths."""
        self.surplus, self._reported, self._slowest = self._position.step - lowest_step, {}, None
