"""Lets the workers meet at one place of the script, such as `run.average()`, and gives them the common model there.

Workers reach a place after different numbers of steps, as when a GradScaler skips a step in one of them. So the early
ones take part in rounds without steps until all are there. With each report a worker publishes whether it waits.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from functools import partial
from typing import Any

from laconic import _work
from laconic._rounds.buffer_rounds import BufferRounds, Occasion
from laconic._rounds.connection import Connection
from laconic._rounds.peers import Peers
from laconic._rounds.rounds import AUTO, Rounds
from laconic._script.position import Position

Status = dict[str, Any]
"""The `round` after a worker's last report, its `step` and `pass`, whether it has `missed` rounds, and the step at
which it was `restored`. While it waits: the round `since` which it has reported all its steps, whether it `leaves`, and
its `mark`.
"""

SKIPPED_ROUNDS = 2
"""A worker that has not reported so many rounds may still take part: it skips a round when a slice moves."""


class Meetings:
    def __init__(
        self, connection: Connection, peers: Peers, rounds: Rounds, buffers: BufferRounds, position: Position
    ) -> None:
        self._connection, self._peers, self._rounds, self._buffers, self._position = (
            connection,
            peers,
            rounds,
            buffers,
            position,
        )
        self.restored_step: int | None = None
        """The step at which this process has resumed.

        It may or may not meet the others there, so nobody waits for it at this step.
        """
        self._open: Occasion = "round"
        self._waiting: Status = {}
        self.surplus = 0  # this worker's steps beyond the others' at the last meeting, as with a longer loader
        self.mark = 0
        """With `pace="own"`, the step for which this worker comes to a meeting; afterwards the highest of all workers.

        Else 0.
        """
        # all steps are in the common model; learns whether they were the last
        self.on_met: Callable[[bool], None] = lambda _: None
        self._gathers = 0, 0  # a round, and this worker's gathers in it
        self._met_round: int | None = None  # the round that the last meeting has left open

    @property
    def is_averaging(self) -> bool:
        return self._open == "meeting"

    @property
    def has_met(self) -> bool:
        """Whether this worker has neither stepped nor reported since the last meeting."""
        return self._met_round == self._connection.round and not self._rounds.taken

    @property
    def occasion(self) -> Occasion:
        """The occasion of the report that is being made."""
        return self._open if self._rounds.owed <= 1 else "round"

    @contextmanager
    def _opened(self, occasion: Occasion) -> Iterator[None]:
        self._open = occasion
        with self._rounds.waiting():
            self._rounds.merge()
            yield
        self._open, self._waiting = "round", {}

    def average(self, waits: bool = True, leaves: bool = False) -> None:
        """Gives the script the common model.

        waits: false if the other workers do not come to this place. leaves: whether to wait until all have taken their
            last step.
        """
        rounds, connection = self._rounds, self._connection
        with self._opened("meeting"):
            if not connection.ended and not rounds.owed and self._buffers.is_behind("meeting"):
                rounds.unsent = 1
            if (
                rounds.delay == AUTO
                or waits
                and self._peers.others
                and not connection.sampled
                and not connection.state.missed
            ):
                self._wait_for_others(leaves)
            else:
                self._send_owed(leaving=0)
            rounds.average_peers()
            if not connection.ended:
                self.on_met(False)
            rounds.take_common()
            self._buffers.load_for_meeting()
        self._met_round = connection.round

    def leave(self, needs_report: bool = False) -> None:
        """The script has no more steps. Returns when the run is over.

        needs_report: whether the model file must be written after this call. The last round's file may be written
            already.
        """
        rounds, connection = self._rounds, self._connection
        with self._opened("end"):
            if (
                not connection.ended
                and not rounds.owed
                and (needs_report or self._buffers.is_behind("end") and not rounds.is_changed())
            ):
                rounds.unsent = 1
            if (rounds.delay == AUTO or connection.sharing.dealt_to) and not connection.ended:
                rounds.undo_changes()
                self._wait_for_others(leaves=True)
                if not connection.ended:
                    self.on_met(True)
            else:
                self._send_owed(leaving=1)
            self._waiting = {"since": connection.round + 1, "leaves": True}
            rounds.withdraw(
                reports=bool(rounds.owed) and not connection.ended and not self._peers.have_finished_first()
            )

    def depart(self) -> None:
        """From now on this worker counts as arrived at every meeting, once it has reported all its steps."""
        self._open, self._waiting = "round", {"since": self._connection.round + self._rounds.owed, "leaves": True}

    def _send_owed(self, leaving: int) -> None:
        with self._sending() as work:
            while self._rounds.owed > leaving and not self._connection.ended:
                self._exchange(work)

    def _sending(self) -> AbstractContextManager[_work.Work]:
        name = _work.Name.LAST_STEPS if self._open == "end" else _work.Name.BARRIER
        return _work.doing(name, self._rounds.owed, counts_bytes=False)

    def _exchange(self, work: _work.Work) -> None:
        self._rounds.exchange_now()
        if self._rounds.owed:
            work.total = work.done + 1 + self._rounds.owed  # New settings may need far fewer rounds.
            work.add(1)

    def publish(self, round: int) -> None:
        """Publishes whether this worker waits at a meeting. round: the next round that it reports."""
        self.collect(round)()

    def collect(self, round: int) -> Callable[[], None]:
        """Returns a function that publishes the present status, as `publish` does."""
        status = {"round": round, "step": self._position.step, "pass": self._pass(), "restored": self.restored_step}
        status = {**status, "missed": self._connection.state.missed, **self._waiting}
        return partial(self._peers.publish, "waiting", status)

    def _pass(self) -> list[int]:
        return [*(self._position.epoch or ()), self._position.passes]

    def _wait_for_others(self, leaves: bool) -> None:
        """A barrier: takes part in rounds without steps until all workers are here, and have reported all their
        steps."""
        rounds, connection = self._rounds, self._connection
        if rounds.delay != AUTO and not leaves and not rounds.owed and self._are_all_here():
            return
        self._waiting = {"since": connection.round + 1, "leaves": leaves, "mark": self.mark}
        while not connection.ended:
            self._report_all_steps()
            if not rounds.owed:
                awaited = self._awaited(leaves)
                if all(_has_arrived(each, connection.round, leaves) for each in awaited) and not self._lacks_steps():
                    steps = [
                        each["step"]
                        for each in awaited
                        if "step" in each and not each["leaves"] and not each.get("missed")
                    ]
                    self.mark = max([self.mark, *(each.get("mark", 0) for each in awaited)])
                    self.surplus = self._position.step - min(steps, default=self._position.step)
                    break

    def _report_all_steps(self) -> None:
        """Takes part in one round, and in further ones while this worker owes any."""
        rounds, connection = self._rounds, self._connection
        with self._sending() as work:
            while True:
                if rounds.owed:
                    self._waiting["since"] = connection.round + rounds.owed
                self._exchange(work)
                if not rounds.owed or connection.ended:
                    return

    def _lacks_steps(self) -> bool:
        """Whether a worker has not reported the last round, and had not come here with all its steps before."""
        round = self._connection.round
        return self._rounds.delay == AUTO and any(
            each and round - SKIPPED_ROUNDS <= each["round"] < round and not self._was_here(each)
            for each in self._peers.gathered("waiting", brief=True)
        )

    def _was_here(self, status: Status) -> bool:
        """A status from before the last meeting's end is of that meeting."""
        is_old = self._met_round is not None and status["round"] <= self._met_round
        return _has_arrived(status, status["round"], leaves=is_old)

    def keeps_waiting(self, peer: int, copied: dict[str, Any]) -> bool:
        """Whether the meeting at which this worker has copied a peer's state needs a further round."""
        round, step = self._connection.round, self._position.step
        self.publish(round)
        statuses = self._peers.gathered("waiting", brief=True)  # empty if the run is over
        status = (statuses[peer] if statuses else None) or {}
        if "since" not in status:  # The peer may have arrived after its last report.
            return status.get("round") == round == copied["round"] and bool(
                self._rounds.delay == AUTO or copied["taken"] or copied["unsent"]
            )
        awaited = [each for each in self._awaited(leaves=True) if each.get("restored") != step]
        is_peer_here = status["step"] == step and status["round"] >= round
        return is_peer_here and not all(_has_arrived(each, round, leaves=False) for each in awaited)

    def _are_all_here(self) -> bool:
        """Whether all workers have arrived here after their last reports. Then they need no further round."""
        if self._connection.ended or self._position.step == self.restored_step:
            return True
        return len(self._awaited(leaves=False)) > len(self._peers.others) and all(
            each and each["here"] for each in self._gather({})
        )

    def attendance(self) -> int:
        """After a meeting: how many workers were there, without those that have left their training."""
        return sum(not each.get("leaves") for each in self._awaited(leaves=False))

    def are_all_in_run(self) -> bool:
        """Whether all workers have reported the last round."""
        return len(self._awaited(leaves=True)) > len(self._peers.others)

    def _awaited(self, leaves: bool) -> list[Status]:
        """The workers that have reported the last round, without those that are known not to come to this place.

        If two rounds are in flight, a round can close with a worker's report of the round before.
        """
        oldest = self._connection.round - self._rounds.turn[1]
        present = [each for each in self._peers.gathered("waiting", brief=True) if each and each["round"] >= oldest]
        if leaves:
            return present
        if self._position.step == self.restored_step:
            return []
        steps = {self._position.step, *(each.get("step") for each in present if "since" in each)} - {None}
        return [
            each
            for each in present
            if (self._rounds.delay == AUTO or not each.get("missed")) and not self._was_restored_beyond(each, steps)
        ]

    def _was_restored_beyond(self, other: Status, steps: set[Any]) -> bool:
        """Whether the other worker has resumed at or after this meeting, and so will not come. steps: those at which
        workers wait here."""
        restored = other.get("restored")
        # Else it may already wait at its next meeting.
        waits_there = "since" in other and other.get("step") == restored
        return restored is not None and (restored in steps and not waits_there or other.get("pass", []) > self._pass())

    def gather(self, value: Any, kind: str = "value") -> list[Any]:
        """Each worker's value, which JSON must be able to hold; None for a worker that is not at this place.

        Call it after `average`. kind: a worker that brings another kind of value is at another place.
        """
        return [each and each.get(kind) for each in self._gather({kind: value})]

    def gather_in_step(self, value: Any, kind: str) -> list[Any]:
        """As `gather`, but during a step. A worker that waits at a meeting does not count this one as arrived."""
        return [each and each.get(kind) for each in self._gather({kind: value, "here": False})]

    def _gather(self, fields: dict[str, Any]) -> list[Any]:
        """All gathers of a round are numbered in one sequence, so workers that make different calls cannot deadlock."""
        if not self._connection.next_round():
            return []
        round = self._connection.round
        self._gathers = round, self._gathers[1] + 1 if self._gathers[0] == round else 1
        key = f"meeting {round} {self._gathers[1]}"
        self._peers.publish(key, {"here": True, **fields}, brief=True)
        return self._peers.gathered(key, brief=True)


def _has_arrived(status: Status, round: int, leaves: bool) -> bool:
    """Whether a worker waits, and has reported all its steps. leaves: whether it must have taken its last step, too."""
    return "since" in status and status["since"] <= round and (not leaves or status["leaves"])
