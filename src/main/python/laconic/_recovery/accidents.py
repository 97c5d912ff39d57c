"""Decides what becomes of a worker whose state is not finite, and of its lost steps."""

from __future__ import annotations

from collections import deque
from typing import Callable

from laconic._pace.lanes import Lanes
from laconic._recovery.checkpoint import SavedState
from laconic._recovery.soundness import ACCIDENTS_MAX, Soundness
from laconic._rounds.connection import Connection
from laconic._rounds.rounds import AUTO, Rounds
from laconic._script.position import Position


class Accidents:
    def __init__(self, connection: Connection, rounds: Rounds, soundness: Soundness, last_saved: Callable[[], SavedState], position: Position) -> None:
        self._connection, self._rounds, self._soundness, self._last_saved, self._position = connection, rounds, soundness, last_saved, position
        self.lanes: Lanes | None = None  # with `pace="own"`
        self.lost_steps = 0  # those that nobody takes again
        self._turn: deque[int] = deque()  # the steps of each round in the last turn

    @property
    def _is_dealt(self) -> bool:
        return self.lanes is not None and self._rounds.delay == AUTO

    @property
    def is_retired(self) -> bool:
        """Whether the other workers take this one's steps from now on. Without a dealer, the server leaves out its reports instead."""
        return self._is_dealt and self._soundness.is_given_up

    def heals(self) -> bool:
        """As `Events.heals`."""
        self._turn.append(self._rounds.taken)
        while len(self._turn) > self._rounds.fragments:
            self._turn.popleft()
        if self._soundness.is_sound(self._rounds.taken):
            return False
        steps = sum(self._turn)
        self._turn.clear()
        if self.lanes and self._is_dealt:
            self.lanes.give_back_all()
        else:
            self.lost_steps += steps
        heals = self._is_dealt or not self._soundness.is_given_up
        if heals:
            self._soundness.heal(self._last_saved())
        if self._soundness.accidents <= ACCIDENTS_MAX:
            self._warn(steps)
        return heals

    def _warn(self, steps: int) -> None:
        found = f"Worker {self._connection.sharing.worker} has a NaN or an infinity in its weights or moments at step {self._position.step}"
        if self._soundness.is_given_up:
            fate = "It gets no more steps" if self._is_dealt else "Its updates are left out from now on"
            self._connection.warn(f"{found}, for the third time. {fate}: look at its data, its GPU, and the learning rate.")
        else:
            fate = "its last steps are dealt again" if self._is_dealt else f"its last {steps} steps are lost"
            self._connection.warn(f"{found}. It has returned to the common model and to sound moments, and {fate}.")
