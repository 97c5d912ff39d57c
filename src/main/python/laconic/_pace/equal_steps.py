"""Asks the dealer whether a script without `pace="own"` may take its next step. `EqualSteps.java` has the rule."""

from __future__ import annotations

import socket
import time
from collections.abc import Callable

from laconic._channel import group
from laconic._channel.deal_channel import NO_LIMIT, WAIT, DealChannel
from laconic._rounds.connection import Connection
from laconic._rounds.rounds import AUTO, Rounds

LANE = -1
POLL_SECONDS = 0.025

ASK_SECONDS = 0.1
"""A loop without a limit tells each step, but waits for a reply only this often. A reply may take a millisecond."""

WAIT_ROUNDS = 2
"""A loop takes a step after so many rounds in any case.

So a loop that is far ahead slows down, and never stands still.
"""


class EqualSteps:
    def __init__(
        self, connection: Connection, rounds: Rounds, channel: DealChannel | None, step: Callable[[], int]
    ) -> None:
        """channel: None in a group's followers, and in a worker that is alone."""
        self._connection, self._rounds, self._channel, self._step = connection, rounds, channel, step
        self._ask_at = 0.0

    def wait(self) -> None:
        """Takes part in rounds meanwhile, because the slowest worker needs them."""
        connection, rounds = self._connection, self._rounds
        if rounds.delay != AUTO or connection.sampled:
            return
        # Nobody would repeat a step that the checkpoint of a stop lacks. So all steps are sent, and no new one begins.
        while connection.round <= connection.stop_round and not connection.ended:
            with rounds.waiting():
                rounds.merge()
                rounds.idle()
        if not group.current.from_leader(self._is_ahead):
            return
        last = connection.round + WAIT_ROUNDS
        with rounds.holding():
            while not connection.ended and connection.round < last:
                connection.channel.has_line(POLL_SECONDS if rounds.ahead else 0)
                rounds.idle()
                if not group.current.from_leader(self._is_ahead):
                    break

    def _is_ahead(self) -> bool:
        connection, rounds = self._connection, self._rounds
        if not self._channel:
            return False
        worker = {"host": socket.gethostname(), "isAwaited": not connection.state.missed}
        stride = {
            **worker,
            "round": connection.round,
            "steps": max(rounds.steps, rounds.reported_steps),
            "fragments": rounds.fragments,
        }
        if time.monotonic() < self._ask_at:
            self._channel.tell("step", LANE, floor=self._step(), stride=stride)
            return False
        with rounds.waiting():
            reply = self._channel.ask("step", LANE, floor=self._step(), stride=stride, asks=True)
        self._ask_at = time.monotonic() + ASK_SECONDS if reply.get("limit") == NO_LIMIT else 0
        return reply.get("number") == WAIT
