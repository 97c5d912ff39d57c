"""Draws the numbers of a script with `pace="own"`: from the hub's dealer, or with fixed settings in turn."""

from __future__ import annotations

import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field, replace
from functools import partial
from typing import Any

from laconic._channel import group
from laconic._channel.deal_channel import NO_LIMIT, OVER, WAIT, DealChannel
from laconic._data.pooled import Shares
from laconic._pace.sites import Sites
from laconic._pace.standstill import Standstill
from laconic._rounds.connection import Connection
from laconic._rounds.rounds import AUTO, Rounds
from laconic.errors import UsageError

PASS = 1 << 32
"""A dealer's number is its pass times this, plus its number within the pass."""

STEPS, FIRST_LOADER = 0, 1
"""The lane of `run.steps`, whose numbers are the steps of all its loops in one pass; and the lane of the outermost
`run.shard`."""

IDLE_SECONDS = 0.5
"""After so long a wait for a number, the loop takes part in rounds without steps."""

SETTLING_TURNS = 100
"""A pass counts as settled so long after its end.

A number that a script has given back by `break` may never be trained.
"""

LEDGER = "settled", "trained", "left_out", "by_site"
"""The fields of a lane that the dealer sets. `Ledger.java` describes them."""

UNFINISHED, SET_ASIDE = -1, -2
"""What a site tells in place of the number after its last one. `Hand.Site` in the Java sources describes them."""

Dealt = tuple[int, int]
"""A lane, and a dealer's number."""


@dataclass
class Lane:
    """Lane 0 is `run.steps`.

    Each loader that the script reads at the same time has a further one. The fields are saved.
    """

    current: int = 0  # the open pass, or else the next one
    reached: int = 0  # the index after the highest one that the script has received in that pass
    ended: int = 0  # the dealer's number after the last pass that the script has read to its end
    asked: int = 0  # how many numbers such passes had
    settled: int = 0
    trained: int = 0
    left_out: int = 0
    by_site: list[list[int]] = field(default_factory=list)


class Lanes:
    def __init__(
        self,
        connection: Connection,
        rounds: Rounds,
        channel: DealChannel | None,
        position: Callable[[], dict[str, float]],
    ) -> None:
        """channel: None in a group's followers. position: for the progress line, which goes on while the rounds
        wait."""
        self._connection, self._rounds, self._channel, self._position = connection, rounds, channel, position
        self.sites: Sites | None = None  # with `data="own"`
        self._highest = -1  # of the dealer's numbers that the script has received
        self._lanes: dict[int, Lane] = {}
        self._at_merge: dict[int, Lane] = {}
        self._thread = threading.current_thread()
        self.may_exchange = True  # false if the script may draw between a forward and a backward pass
        self.found: dict[int, int] = {}  # by lane, the count of numbers in the pass, as the dealer knows it; else 0
        self._turns: dict[int, int] = {}  # by lane, the last number that was drawn in turn
        self._received: dict[int, int] = {}  # by lane, how many of the dealer's numbers this process has received
        # the merge by which these counts are in the common model
        self._travelling: deque[tuple[int, dict[int, int]]] = deque()
        # by lane, the last of those numbers, which are not in the common model yet
        self._unsent: dict[int, deque[int]] = {}
        self._in_step: set[Dealt] = set()  # those that the script has received since its last step
        self._floors: dict[int, int] = {}  # by lane, the dealer's first number of the open pass
        # by lane, the floor and the limit of a pass that has no more numbers, but in which the script still is
        self._staying: dict[int, dict[str, int]] = {}
        self.suspects: set[Dealt] = set()  # the drawn numbers that were in an accident
        self.left_out: set[Dealt] = set()
        self._is_set_aside = False
        self.before_suspect: Callable[[], None] = lambda: None
        self.on_over: Callable[[int, Callable[[], bool]], None] = lambda *_: None
        """Gets the lane of a pass that has no more numbers, and a test of whether that pass is settled."""
        self._merges, self._turn, self._idle_steps = 0, (1, 0), 0

    def __getitem__(self, lane: int) -> Lane:
        return self._lanes.setdefault(lane, Lane())

    @property
    def is_training_thread(self) -> bool:
        return threading.current_thread() is self._thread

    @property
    def has_ended(self) -> bool:
        return self._connection.ended

    @property
    def shares(self) -> Shares | None:
        return self.sites.shares if self.sites else None

    @property
    def finished_site(self) -> str | None:
        """The name of a site that has left its block, once this one is a step further.

        By then a common `break` would have come.
        """
        sites = self.sites
        return (
            sites.name(sites.finished[0]) if sites and sites.finished and self._highest >= sites.finished[1] else None
        )

    def enter(self, lane: int, number: int) -> None:
        """Makes a pass the lane's current one, unless it is that already.

        A trainer that trains longer enters its last pass again.
        """
        if self[lane].current > number and self[lane].ended // PASS == number:
            self[lane].settled = min(self[lane].settled, self[lane].ended)
        if self[lane].current != number:
            self[lane].current, self[lane].reached = number, 0

    def first_to_deal(self, lane: int, together: int) -> int:
        """The lowest number that a resumed run trains. Only a dealer deals numbers again."""
        reached = self[lane].current * PASS + -(-self[lane].reached // together)
        return self[lane].settled if self._rounds.delay == AUTO else max(self[lane].settled, reached)

    def draw(self, lane: int, floor: int, count: int | None, together: int) -> int | None:
        """The next number of the lane's pass, from `floor` on and below `count`; None if the pass or the run is
        over."""
        if self._rounds.delay != AUTO:
            return self._draw_in_turn(
                lane,
                max(floor, -(-self[lane].reached // together), self[lane].settled - self[lane].current * PASS),
                count,
            )
        if group.current.size > 1 and not self.is_training_thread:
            raise UsageError(
                'with pace="own" and several processes, read run.shard(…) in the training\'s thread, not in another one'
            )
        first, since, standstill = self[lane].current * PASS, time.monotonic(), Standstill()
        self._open(lane)
        self._floors.setdefault(lane, first + floor)
        bounds = {"floor": first + floor, "limit": NO_LIMIT if count is None else first + count}
        stays = self.is_training_thread and self.may_exchange and not self.sites  # A site's numbers go to no other.
        with self._rounds.waiting(self.is_training_thread):
            while not self._connection.ended:
                reply = self._ask("draw", lane, since, **bounds, **({"stays": True} if stays else {}))
                number, found = int(reply.get("number", WAIT)), reply.get("limit", NO_LIMIT)
                self.found[lane] = 0 if found == NO_LIMIT else found - first
                self.suspects.update([(lane, number)] * reply.get("suspect", False))
                if number == OVER and stays:
                    self._staying[lane] = bounds
                if number == OVER and self.is_training_thread and self.may_exchange:
                    self.on_over(
                        lane, partial(self._is_settled, lane, first + (self.found[lane] or count or PASS), self._merges)
                    )
                if number != WAIT:
                    return None if number == OVER else number - first
                if self._connection.channel.disconnected:
                    self._connection.interrupted()
                if self.is_training_thread:  # The number may come only after the open round.
                    self._rounds.poll(waits=True)
                if (reply["is_late"] or self.sites) and self.is_training_thread and self.may_exchange:
                    self._idle(standstill, (reply.get("undrawn"), self[lane].settled))
        self.found[lane] = 0
        return None

    def linger(self, lane: int, waits: bool) -> bool:
        """The script has had its last batch of a pass. Returns whether a lost worker's numbers have come back.

        waits: whether that batch has had its step. `Hand.linger` in the Java sources says how long this waits.
        """
        bounds, standstill = self._staying.pop(lane, None), Standstill()
        if not bounds or not self.is_training_thread:
            return False
        with self._rounds.waiting():
            while not self._connection.ended:
                reply = self._ask("linger", lane, 0, **bounds, waits=waits)
                if (number := int(reply.get("number", WAIT))) != WAIT:
                    return number != OVER
                if self._connection.channel.disconnected:
                    self._connection.interrupted()
                self._idle(standstill, (reply.get("undrawn"), self[lane].settled))
        return False

    def stop_lingering(self, lane: int) -> None:
        self._staying.pop(lane, None)

    def _idle(self, standstill: Standstill, dealing: object) -> None:
        connection, rounds = self._connection, self._rounds
        if group.current.from_leader(lambda: standstill.allows_round(dealing, connection.round, rounds.fragments)):
            rounds.idle()
        else:
            rounds.merge(wait=False)

    def _ask(self, do: str, lane: int, since: float, **fields: Any) -> dict[str, Any]:
        def asked() -> dict[str, Any]:
            assert self._channel
            return {
                **self._channel.ask(do, lane, **vars(self[lane]), **fields),
                "is_late": time.monotonic() - since > IDLE_SECONDS,
            }

        reply = group.current.from_leader(asked)
        if reply.get("settled", 0) > self[lane].settled:
            vars(self[lane]).update({key: reply[key] for key in LEDGER if key in reply})
        if self.sites:
            self.sites.absent, self.sites.finished = reply.get("absent", []), reply.get("finished")
        self.left_out.update((lane, number) for number in reply.get("last_left_out", ()))
        return reply

    def _is_settled(self, lane: int, end: int, since: int) -> bool:
        return self[lane].settled >= end or self._merges - since > SETTLING_TURNS * self._rounds.fragments

    def _draw_in_turn(self, lane: int, floor: int, count: int | None) -> int | None:
        sharing = self._connection.sharing
        floor = max(floor, self._turns.get(lane, -1) + 1)
        if self.shares:
            return self._draw_own(lane, floor, count, self.shares)
        # Another worker begins each pass, so that all get equally many batches.
        first = 0 if lane == 0 else self[lane].current
        self._turns[lane] = number = floor + (sharing.worker - first - floor) % sharing.workers
        return number if count is None or number < count else None

    def _draw_own(self, lane: int, floor: int, count: int | None, shares: Shares) -> int | None:
        """A round counts the steps of the largest site. A smaller site lets those pass that it does not have."""
        self._turns[lane] = number = shares.following(floor)
        is_over = count is not None and number >= count
        idle = shares.ticks(count if is_over and count else number + 1) - shares.ticks(floor) - (not is_over)
        self._idle_steps += idle
        while self._idle_steps > 0 and self.is_training_thread and self.may_exchange and not self._connection.ended:
            if self._rounds.due:
                self._rounds.exchange()
            self._rounds.count_step()
            self._idle_steps -= 1
        if self._rounds.due and idle > 0 and not is_over and self.is_training_thread and self.may_exchange:
            self._rounds.exchange()
        return None if is_over else number

    def receive(self, lane: int, index: int, together: int) -> None:
        """The script gets a batch."""
        self[lane].reached = max(self[lane].reached, index + 1)
        if lane in self._received and index % together == 0:
            number = self[lane].current * PASS + index // together
            self._received[lane], self._highest = self._received[lane] + 1, max(self._highest, number)
            self._unsent[lane].append(number)
            self._in_step.add((lane, number))
            if (lane, number) in self.suspects and self.is_training_thread:
                self.before_suspect()
            self._tell("receive", lane, number=number, **self._position())

    def take_step(self) -> set[Dealt]:
        """The numbers that the script has received since the last call."""
        taken, self._in_step = self._in_step, set()
        return taken

    def unsent(self) -> set[Dealt]:
        return {(lane, number) for lane, numbers in self._unsent.items() for number in numbers}

    def close(self, lane: int, count: int | None) -> None:
        """The script has left the lane's pass. count: of its numbers, if the workers have drawn all."""
        floor = max(self._floors.pop(lane, self[lane].current * PASS), self[lane].ended)
        self._in_step = {each for each in self._in_step.copy() if each[0] != lane}
        if count is not None:
            self[lane].ended = self[lane].current * PASS + count
            self[lane].asked += max(0, self[lane].ended - floor) * (self._rounds.delay == AUTO)
        if lane != STEPS:
            self.enter(lane, self[lane].current + 1)
        self._turns.pop(lane, None)
        # An error leaves a pass as `break` does. A site gives up its rows of that pass only if its script goes on.
        self._tell(
            "close",
            lane,
            with_next=bool(self.sites) and count is None,
            floor=self[lane].current * PASS,
            **vars(self[lane]),
        )

    def give_back(self, lane: int, most: int, **fields: list[int]) -> None:
        """Has the last numbers that the script has received dealt again, unless they are in the common model."""
        count = min(most, len(self._unsent.get(lane, ())))
        if count:
            self._received[lane] -= count
            for _ in range(count):
                self._unsent[lane].pop()
            for _, counts in self._travelling:
                counts[lane] = min(counts.get(lane, 0), self._received[lane])
            self._tell("undo", lane, count=count, **fields)

    def give_back_all(self, suspects: set[Dealt], left_out: set[Dealt]) -> None:
        """The script's last steps are lost."""
        self.left_out |= left_out
        for lane in self._received:
            self.give_back(
                lane,
                PASS,
                suspects=[n for at, n in suspects if at == lane],
                bad=[n for at, n in left_out if at == lane],
            )

    def on_meeting(self, is_last: bool) -> None:
        """All workers' steps are in the common model.

        Waits a moment for the dealer's count of the passes that have ended.
        """
        for lane, each in self._lanes.items():
            if self._rounds.delay != AUTO:
                each.settled = max(each.settled, each.ended)
            elif lane in self._received and (is_last or self._is_settling(lane)):
                self._tell_merged(lane, self._received[lane])
                self._ask("settle", lane, 0)

    def _is_settling(self, lane: int) -> bool:
        return lane not in self._floors and self[lane].settled < self[lane].ended

    def _tell_merged(self, lane: int, count: int) -> None:
        while len(self._unsent[lane]) > self._received[lane] - count:
            self._unsent[lane].popleft()
        self._tell("merged", lane, count=count)

    def leave(self, has_finished: bool) -> None:
        # A script that has resumed behind its loop has drawn nothing.
        for lane in self._lanes if self._rounds.delay == AUTO else ():
            self._open(lane)
            self._tell_site(lane, has_finished)
            self._tell("leave", lane, **vars(self[lane]))

    def tell_set_aside(self, whether: bool) -> None:
        if whether != self._is_set_aside:
            self._is_set_aside = whether
            for lane in self._received:
                self._tell_site(lane)

    @contextmanager
    def resting(self) -> Iterator[None]:
        """In the `with` block the dealer treats this worker as absent."""
        self.leave(has_finished=False)
        yield
        for lane in self._received:
            self._tell("return", lane)

    def count_trained(self) -> int:
        """Asks the dealer how many numbers of all workers are in the common model."""
        for lane in self._received:
            self._ask("ledger", lane, 0)
        return sum(self[lane].trained for lane in self._received)

    def _open(self, lane: int) -> None:
        if lane not in self._received:
            self._unsent[lane], self._received[lane] = deque(), 0
            self._tell_site(lane)

    def _tell_site(self, lane: int, has_finished: bool = False, meets: bool = False) -> None:
        if self.shares:
            finished = self._highest + 1 if has_finished else SET_ASIDE if self._is_set_aside else UNFINISHED
            self._tell("site", lane, **vars(self[lane]), **self.shares._asdict(), finished=finished, meets=meets)

    @contextmanager
    def meeting(self) -> Iterator[None]:
        for lane in self._received:
            self._tell_site(lane, meets=True)
        yield
        for lane in self._received:
            self._tell_site(lane)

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
                self._tell_merged(lane, count)
        for lane in filter(self._is_settling, list(self._received)):  # No draw brings its ledger.
            self._ask("ledger", lane, 0)
        if self._turn != self._rounds.turn:  # The new fragments need a whole turn.
            self._turn = self._rounds.turn
            self._travelling = deque((self._merges + self._rounds.fragments, counts) for _, counts in self._travelling)

    def has_left_pass(self) -> bool:
        """Whether the script has done so since the last merge."""
        return any(
            (self[lane].current, self[lane].ended) != (then.current, then.ended)
            for lane, then in self._at_merge.items()
        )

    def unsettle(self) -> None:
        """Forgets what was settled since the last merge.

        Those numbers may be only in a model that this worker lacks.
        """
        for lane, then in self._at_merge.items():
            vars(self[lane]).update({key: vars(then)[key] for key in LEDGER})

    def renew_ledgers(self, saved: dict[int, dict[str, Any]]) -> None:
        """Gives earlier saved lanes the newest ledgers."""
        for lane, each in saved.items():
            each.update({key: vars(self[lane])[key] for key in LEDGER})

    def saved(self) -> dict[int, dict[str, Any]]:
        return {lane: asdict(each) for lane, each in self._lanes.items()}

    def restore(self, saved: dict[int, dict[str, Any]]) -> None:
        """The script reads its open passes anew, so the numbers in its loaders go back."""
        self._lanes, self._turns, self._floors = {lane: Lane(**each) for lane, each in saved.items()}, {}, {}
        self._staying = {}
        for lane, each in self._lanes.items():
            # Releases up to d744de27 have not counted. The count begins with the open pass.
            if "trained" not in saved[lane]:
                each.trained = max(0, each.settled - max(each.ended, each.current * PASS))
        for lane in self._received:
            self._tell("close", lane, floor=0)
