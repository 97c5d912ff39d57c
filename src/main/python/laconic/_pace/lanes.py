"""Draws the numbers of a script with `pace="own"`: from the hub's dealer, or with fixed settings in turn."""

from __future__ import annotations

import threading
import time
from collections import deque
from dataclasses import asdict, dataclass, replace
from typing import Any, Callable

from laconic._channel import group
from laconic._channel.deal_channel import NO_LIMIT, OVER, WAIT, DealChannel
from laconic._rounds.connection import Connection
from laconic._rounds.rounds import AUTO, Rounds
from laconic.errors import UsageError

PASS = 1 << 32
"""A dealer's number is its pass times this, plus its number within the pass."""

STEPS, FIRST_LOADER = 0, 1
"""The lane of `run.steps`, whose numbers are the steps of all its loops in one pass; and the lane of the outermost `run.shard`."""

IDLE_SECONDS = 0.5
"""After so long a wait for a number, the loop takes part in rounds without steps."""


@dataclass
class Lane:
    """Lane 0 is `run.steps`. Each loader that the script reads at the same time has a further one. The fields are saved."""

    current: int = 0  # the open pass, or else the next one
    reached: int = 0  # the index after the highest one that the script has received in that pass
    settled: int = 0  # the dealer's number below which all are in the common model
    ended: int = 0  # the dealer's number after the last pass that the script has read to its end


class Lanes:
    def __init__(self, connection: Connection, rounds: Rounds, channel: DealChannel | None, position: Callable[[], dict[str, float]]) -> None:
        """channel: None in a group's followers. position: for the progress line, which goes on while the rounds wait."""
        self._connection, self._rounds, self._channel, self._position = connection, rounds, channel, position
        self._lanes: dict[int, Lane] = {}
        self._at_merge: dict[int, Lane] = {}
        self._thread = threading.current_thread()
        self.may_exchange = True  # false if the script may draw between a forward and a backward pass
        self.found: dict[int, int] = {}  # by lane, the count of numbers in the pass, as the dealer knows it; else 0
        self._turns: dict[int, int] = {}  # by lane, the last number that was drawn in turn
        self._received: dict[int, int] = {}  # by lane, how many of the dealer's numbers this process has received
        self._travelling: deque[tuple[int, dict[int, int]]] = deque()  # the merge by which these counts are in the common model
        self._merged: dict[int, int] = {}  # by lane, how many of them are in the common model
        self._merges, self._fragments = 0, 1

    def __getitem__(self, lane: int) -> Lane:
        return self._lanes.setdefault(lane, Lane())

    @property
    def is_training_thread(self) -> bool:
        return threading.current_thread() is self._thread

    @property
    def has_ended(self) -> bool:
        return self._connection.ended

    def enter(self, lane: int, number: int) -> None:
        """Makes a pass the lane's current one, unless it is that already. A trainer that trains longer enters its last pass again."""
        if self[lane].current > number and self[lane].ended // PASS == number:
            self[lane].settled = min(self[lane].settled, self[lane].ended)
        if self[lane].current != number:
            self[lane].current, self[lane].reached = number, 0

    def draw(self, lane: int, floor: int, count: int | None, together: int) -> int | None:
        """The next number of the lane's pass, from `floor` on and below `count`; None if the pass or the run is over."""
        if self._rounds.delay != AUTO:
            return self._draw_in_turn(lane, max(floor, -(-self[lane].reached // together), self[lane].settled - self[lane].current * PASS), count)
        if group.current.size > 1 and not self.is_training_thread:
            raise UsageError('with pace="own" and several processes, read run.shard(…) in the training\'s thread, not in another one')
        first, since = self[lane].current * PASS, time.monotonic()
        self._received.setdefault(lane, 0)

        def drawn() -> tuple[int, int, int, bool]:
            assert self._channel
            reply = self._channel.draw(lane, first + floor, NO_LIMIT if count is None else first + count, self[lane].settled, self[lane].ended)
            return *reply, time.monotonic() - since > IDLE_SECONDS

        with self._rounds.waiting(self.is_training_thread):
            while not self._connection.ended:
                number, settled, found, is_late = group.current.from_leader(drawn)
                self[lane].settled = max(self[lane].settled, settled)
                self.found[lane] = 0 if found == NO_LIMIT else found - first
                if number != WAIT:
                    return None if number == OVER else number - first
                if self._connection.channel.disconnected:
                    self._connection.interrupted()
                if is_late and self.is_training_thread and self.may_exchange:
                    self._rounds.idle()
        self.found[lane] = 0
        return None

    def _draw_in_turn(self, lane: int, floor: int, count: int | None) -> int | None:
        sharing = self._connection.sharing
        floor = max(floor, self._turns.get(lane, -1) + 1)
        first = 0 if lane == 0 else self[lane].current  # Another worker begins each pass, so that all get equally many batches.
        self._turns[lane] = number = floor + (sharing.worker - first - floor) % sharing.workers
        return number if count is None or number < count else None

    def receive(self, lane: int, index: int, together: int) -> None:
        """The script gets a batch."""
        self[lane].reached = max(self[lane].reached, index + 1)
        if lane in self._received and index % together == 0:
            self._received[lane] += 1
            self._tell("receive", lane, number=self[lane].current * PASS + index // together, **self._position())

    def close(self, lane: int, count: int | None) -> None:
        """The script has left the lane's pass. count: of its numbers, if the workers have drawn all."""
        if count is not None:
            self[lane].ended = self[lane].current * PASS + count
        if lane != STEPS:
            self.enter(lane, self[lane].current + 1)
        self._turns.pop(lane, None)
        self._tell("close", lane, floor=self[lane].current * PASS, ended=self[lane].ended)

    def give_back(self, lane: int, most: int) -> None:
        """Has the last numbers that the script has received dealt again, unless they are in the common model."""
        count = min(most, self._received.get(lane, 0) - self._merged.get(lane, 0))
        if count:
            self._received[lane] -= count
            for _, counts in self._travelling:
                counts[lane] = min(counts.get(lane, 0), self._received[lane])
            self._tell("undo", lane, count=count)

    def give_back_all(self) -> None:
        """The script's last steps are lost."""
        for lane in self._received:
            self.give_back(lane, PASS)

    def on_meeting(self) -> None:
        """All workers' steps are in the common model."""
        for lane in self._lanes.values():
            lane.settled = max(lane.settled, lane.ended)

    def leave(self) -> None:
        for lane in self._received:
            self._tell("leave", lane)

    def _tell(self, do: str, lane: int, **fields: Any) -> None:
        if self._channel and lane in self._received:
            self._channel.tell(do, lane, **fields)

    def on_report(self) -> None:
        """A step is in the common model when a whole turn has followed it."""
        if self._received and (not self._travelling or self._travelling[-1][1] != self._received):
            self._travelling.append((self._merges + self._rounds.fragments, dict(self._received)))

    def on_merge(self) -> None:
        self._merges += 1
        self._at_merge = {lane: replace(each) for lane, each in list(self._lanes.items())}
        while self._travelling and self._travelling[0][0] <= self._merges:
            for lane, count in self._travelling.popleft()[1].items():
                self._merged[lane] = count
                self._tell("merged", lane, count=count)
        if self._fragments != self._rounds.fragments:  # The new fragments need a whole turn.
            self._fragments = self._rounds.fragments
            self._travelling = deque((self._merges + self._fragments, counts) for _, counts in self._travelling)

    def has_left_pass(self) -> bool:
        """Whether the script has done so since the last merge."""
        return any((self[lane].current, self[lane].ended) != (then.current, then.ended) for lane, then in self._at_merge.items())

    def unsettle(self) -> None:
        """Forgets what was settled since the last merge. Those numbers may be only in a model that this worker lacks."""
        for lane, then in self._at_merge.items():
            self[lane].settled = then.settled

    def saved(self) -> dict[int, dict[str, int]]:
        return {lane: asdict(each) for lane, each in self._lanes.items()}

    def restore(self, saved: dict[int, dict[str, int]]) -> None:
        """The script reads its open passes anew, so the numbers in its loaders go back."""
        self._lanes, self._turns = {lane: Lane(**each) for lane, each in saved.items()}, {}
        for lane in self._received:
            self._tell("close", lane, floor=0)
