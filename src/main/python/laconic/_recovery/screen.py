"""Screens a worker's updates before they leave it, with a server and in gossip.

A size **jumps** if it is far beyond this worker's recent ones. That may be the script's wish, as after unfreezing a
layer. So the worker holds its report back, and asks the others as **witnesses**. If half of them have such a size at
that step, the report goes out. Else it is an accident.

The witnesses' sizes lie in their JVMs, so no script waits for another script's answer.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from operator import attrgetter
from typing import Any, NamedTuple

from laconic import _device
from laconic._channel import group
from laconic._channel.deal_channel import DealChannel
from laconic._exchange.exchange import Exchange
from laconic._recovery.sizes import INPUTS, LOSS, MOMENTS, NAMES, STATISTICS, UPDATE, Gauge, Size, Sizes, Yardstick
from laconic._rounds.connection import Connection
from laconic._rounds.logged_metrics import LOSSES
from laconic._rounds.peers import Peers
from laconic._rounds.rounds import Rounds
from laconic._script.position import Position

OVER_RECENT, OVER_RECENT_AT_START = 10, 50
"""A size may be so many times the recent one. In a warm-up the sizes grow quickly."""

OVER_PEAK, LOSS_OVER_PEAK = 4, 20
"""A size may also be so many times the highest lasting one of the run, as after a warm restart.

The loss of a class that the model has forgotten is several times that of an untrained model.
"""

LOSS_JUMP = 5
"""A loss of so many times the recent one is no accident, but the run keeps the model from before it."""

ONLY_AT_SITES = MOMENTS, LOSS
"""With common data, a larger loss and its gradients are news, such as a first reward. A site's data may be wrong."""

PROBATION_REPORTS = 20
"""After an accident, so many healthy reports are compared with the witnesses' recent sizes, and with no peak.

A falling rate would soon bring a wrong update below the peak.
"""

PATIENCE_SECONDS, PATIENCE_AT_START_SECONDS = 10, 3
"""A worker waits so long for witnesses that have not reached its step."""

RISE = 2
"""A size is published at once if it is so many times the largest recent one."""

POLL_SECONDS, LATE_SECONDS = 0.1, 1.5
"""A waiting worker asks so often. Its wait holds up the round, so a witness then publishes its sizes so often."""

WORDS = {
    UPDATE: "an update",
    INPUTS: "inputs",
    STATISTICS: "inputs of batch norm",
    MOMENTS: "gradients",
    LOSS: "a loss",
}

Witness = dict[str, Any]
"""A worker's highest `step`, and by name its `largest` recent sizes and its `peaks`."""

WITHDRAWN = -1
"""The step of a worker that is set aside. It has no sizes."""


class _LateLook(NamedTuple):
    """Sizes for the witnesses, on their way from a GPU."""

    downloads: _device.StagedDownloads
    read: Callable[[], Sizes]
    step: int


class Screen:
    """All processes of a worker make the same calls, and get the same verdicts."""

    def __init__(
        self,
        connection: Connection,
        peers: Peers,
        rounds: Rounds,
        exchange: Exchange,
        gauge: Gauge,
        yardsticks: dict[str, Yardstick],
        position: Position,
        is_site: bool,
        is_wanted: bool,
    ) -> None:
        self._connection, self._peers, self._rounds, self._exchange = connection, peers, rounds, exchange
        self._gauge, self._position = gauge, position
        self._is_wanted = is_wanted  # by the script
        self.channel: DealChannel | None = None  # None in a group's followers
        self._yardsticks = yardsticks
        self._faults = [name for name in NAMES if is_site or name not in ONLY_AT_SITES]
        """The sizes that can be an accident."""
        self._read: Callable[[], Sizes] | None = None  # the sizes of the report that is being made
        self._read_shared: Callable[[], dict[str, Size]] | None = None
        self._step = self._steps = self._published_steps = 0  # the highest; those since the last report
        self._read_step = 0  # the highest step of the report that is being made
        self._rounds_in_turn = self._probation = 0
        self._published_at = 0.0
        self._late: _LateLook | None = None
        self._has_asked = self._is_compared = self._has_saved_peak = False
        self._last_heard: list[Witness] = []
        self.is_in_accident = False  # from an accident until the next healthy report

    @property
    def is_on(self) -> bool:
        return self._is_wanted and self._rounds.screens

    def before_step(self) -> None:
        if self.is_on:
            self._exchange.motion.begin()

    def count_step(self) -> None:
        self._steps, self._step = self._steps + 1, max(self._step, self._position.step)

    def collect(self, downloads: _device.Downloads) -> None:
        """Begins to measure a report. A change without a step is measured with the next step."""
        self._read = self._read_shared = self._late = None
        self._read_step = self._step
        if self.is_on and self._steps:
            self._read = self._gauge.read(self._steps, downloads, restarts=True)
            self._steps = self._published_steps = 0

    def on_common_moments(self, downloads: _device.Downloads) -> None:
        """The other sites' moments have replaced those that `collect` has read."""
        if self.is_on:
            self._read_shared = self._gauge.read_moments(downloads)

    def look_at_steps(self, downloads: _device.Downloads) -> Callable[[], bool]:
        """Returns a function to call after `downloads.wait`. It says whether the steps since the last report raise no
        suspicion."""
        if not (self.is_on and self._steps):
            return lambda: True
        read = self._gauge.read(self._steps, downloads)
        return lambda: not self._is_doubtful(self._of_worker(read))

    def publish_if_late(self, waits: bool) -> None:
        """Call it while the round's answer is missing. waits: whether the loop is about to wait for that answer."""
        self._finish_late_look(waits)
        is_due = waits or time.monotonic() - self._published_at > LATE_SECONDS
        if self.is_on and is_due and self._steps > self._published_steps and self.channel and not self._late:
            downloads, self._published_steps = _device.StagedDownloads(), self._steps
            self._late = _LateLook(downloads, self._gauge.read(self._steps, downloads), self._step)
            self._finish_late_look(waits)

    def _finish_late_look(self, waits: bool) -> None:
        if (late := self._late) and (late.downloads.has_landed() or waits):
            self._late = None
            late.downloads.wait()
            self._publish(late.read(), late.step)

    def judge(self) -> str | None:
        """Call it after the report's downloads. Returns the words for an accident; None for a healthy report."""
        read, self._read = self._read, None
        excess = self._judge(self._of_worker(read)) if read else None
        if self._read_shared and not excess:
            shards = self._exchange.trained.on_holders(self._read_shared)
            for name in shards[0]:
                self._yardsticks[name].vouch(max(each[name].whole for each in shards))
        self._rounds_in_turn += 1
        if self._rounds_in_turn >= self._rounds.fragments:
            self._rounds_in_turn = 0
            for each in self._yardsticks.values():
                each.end_turn()
        return excess

    def withdraw(self) -> bool:
        """This worker is no witness until its next step. Returns whether another one is left."""
        if self.is_on and self.channel:
            none = dict.fromkeys(NAMES, 0)
            self.channel.publish_sizes({"step": WITHDRAWN, "largest": none, "peaks": none})
        return self.is_on and bool(self._witnesses()[0])

    def _witnesses(self) -> tuple[list[Witness], int]:
        """Those that have sizes, and how many there may be.

        The loss of all other machines does not acquit a worker on probation.
        """
        heard = self._peers.others_values("sizes", wait=False) or (self._last_heard if self._probation else [])
        self._last_heard, witnesses = heard, [each for each in heard if each["largest"][UPDATE]]
        set_aside = sum(each["step"] == WITHDRAWN for each in heard)
        return witnesses, max(len(witnesses), self._connection.reachable_workers - 1 - set_aside)

    def _of_worker(self, read: Callable[[], Sizes]) -> Sizes:
        shards = self._exchange.trained.on_holders(read)
        if len(shards) == 1:
            return shards[0]
        largest = {name: max((each.by_name[name] for each in shards), key=attrgetter("whole")) for name in NAMES}
        return Sizes(largest, any(each.has_exploded for each in shards))

    def _judge(self, sizes: Sizes) -> str | None:
        update = self._yardsticks[UPDATE]
        self._has_saved_peak |= update.peak > 0 and not update.is_established
        jumps = self._jumps(sizes)
        if jumps or self._is_news(sizes):
            self._publish(sizes, self._read_step)
        # A process's own history means nothing until the witnesses have confirmed it.
        doubtful = jumps if self._is_compared and not self._probation else self._judged()
        asked = [name for name in doubtful if name in self._faults and sizes.by_name[name].trimmed]
        excess = self._explosion(sizes) or (self._ask_witnesses(sizes, asked) if asked else None)
        self.is_in_accident = excess is not None
        self._probation = PROBATION_REPORTS if excess else max(0, self._probation - 1)
        self._gauge.losses_needed = 1 if self._probation else LOSSES  # Else each trial would send several steps.
        if excess:
            self._publish(None, self._read_step)
            return excess
        loss = self._yardsticks[LOSS]
        has_loss_jumped = loss.is_established and sizes.by_name[LOSS].exceeds(LOSS_JUMP * loss.recent)
        if has_loss_jumped or any(self._yardsticks[name].is_established for name in jumps):
            self._connection.tell({"jump": self._connection.round + 1})
        for name, size in sizes.by_name.items():
            if name in jumps or name in asked:
                self._yardsticks[name].vouch(size.healthy)
            else:
                self._yardsticks[name].add(size.healthy)
        return None

    def _is_news(self, sizes: Sizes) -> bool:
        """Sizes like the published ones are published only once in a turn. Each line costs processor time."""
        return (
            not (self._rounds_in_turn and self._is_established(UPDATE))
            or self.is_in_accident
            or any(size.whole > RISE * self._yardsticks[name].largest for name, size in sizes.by_name.items())
        )

    def _is_doubtful(self, sizes: Sizes) -> bool:
        is_jump = any(name in self._faults for name in self._jumps(sizes))
        return is_jump or self._explosion(sizes) is not None

    def _judged(self) -> list[str]:
        """The sites' losses may have different scales, so a loss needs a history of its own."""
        return [name for name in NAMES if name != LOSS or self._is_established(LOSS)]

    def _jumps(self, sizes: Sizes) -> list[str]:
        return [
            name
            for name in self._judged()
            if sizes.by_name[name].exceeds(self._limit(name, self._yardsticks[name].usual, self._yardsticks[name].peak))
        ]

    def _limit(self, name: str, recent: float, peak: float) -> float:
        factor = OVER_RECENT if self._is_established(name) else OVER_RECENT_AT_START
        if name == LOSS:
            return max(factor * recent, LOSS_OVER_PEAK * peak)
        return factor * recent if self._probation else max(factor * recent, OVER_PEAK * peak)

    def _is_established(self, name: str) -> bool:
        return self._is_compared and self._yardsticks[name].is_established

    def _explosion(self, sizes: Sizes) -> str | None:
        """No witness can excuse an explosion, so a mistake in all scripts leaves the common model healthy, too."""
        yardstick, size = self._yardsticks[UPDATE], sizes.by_name[UPDATE]
        if yardstick.is_established:
            usual, limit = yardstick.recent, self._limit(UPDATE, yardstick.recent, yardstick.peak)
        else:  # A continued run has only its saved peak. A new run has none.
            usual, limit = yardstick.peak, OVER_RECENT * yardstick.peak
        if not (usual and sizes.has_exploded and size.exceeds(limit)):
            return None
        return _words(UPDATE, size.trimmed / usual, "its recent ones")

    def _ask_witnesses(self, sizes: Sizes, names: list[str]) -> str | None:
        witnesses, against, expected = self._hear(sizes, names)
        if len(against) <= len(witnesses) - len(against):
            self._is_compared |= len(witnesses) > len(against)
            return None
        name = self._exceeded(sizes, names, against[0])[0]
        ratio = sizes.by_name[name].trimmed / max(each["largest"][name] for each in against)
        has_history = self._is_established(UPDATE) or self._has_saved_peak or self._probation
        if has_history or len(against) > 1 or sizes.is_violent:
            return _words(name, ratio, "the other workers'")
        # One witness proves nothing against a worker without a history. The witness's sizes may be far too small.
        if expected == 1 or self._yardsticks[UPDATE].is_established:  # Further witnesses may never come.
            self._is_compared = True
            found = _words(name, ratio, "the other worker's")
            self._connection.warn_once(
                f"Worker {self._connection.sharing.worker} has {found} from its start. Both train on, "
                "but one of the two may have a wrong rate, a wrong scale of its loss, or wrong units."
            )
        return None

    def _hear(self, sizes: Sizes, names: list[str]) -> tuple[list[Witness], list[Witness], int]:
        """Returns the witnesses, those that speak against these sizes, and how many witnesses there may be."""
        is_established = any(map(self._is_established, names))
        patience = PATIENCE_SECONDS if is_established else PATIENCE_AT_START_SECONDS
        if self.is_in_accident or self._has_asked and not self._is_compared:  # The witnesses have had their time.
            patience = 0
        deadline, self._has_asked = time.monotonic() + patience, True
        while True:
            witnesses, expected = self._witnesses()
            against = [each for each in witnesses if self._exceeded(sizes, names, each)]
            certain = [each for each in against if each["step"] >= self._read_step]
            is_decided = 2 * (len(witnesses) - len(against)) >= expected or 2 * len(certain) > expected
            if is_decided or self._connection.ended or group.current.from_leader(lambda: time.monotonic() > deadline):
                break
            time.sleep(POLL_SECONDS)
        if is_established or self.is_in_accident:
            return witnesses, against, expected
        # In a warm-up, an earlier step may have had a far lower rate.
        return [each for each in witnesses if each in certain or each not in against], certain, expected

    def _exceeded(self, sizes: Sizes, names: list[str], witness: Witness) -> list[str]:
        """A witness says nothing of a size that it lacks. One whose sizes have always been smaller is scaled up."""

        def limit(name: str) -> float:
            peak = witness["peaks"][name]
            scale = max(1.0, self._yardsticks[name].peak / peak) if peak and self._is_confirmed else 1.0
            return scale * self._limit(name, witness["largest"][name], peak)

        return [name for name in names if witness["largest"].get(name) and sizes.by_name[name].trimmed > limit(name)]

    @property
    def _is_confirmed(self) -> bool:
        return self._is_compared or self._has_saved_peak

    def _own(self, sizes: Sizes | None, step: int) -> Witness:
        return {
            "step": step,
            "largest": {
                name: max(each.largest, sizes.by_name[name].whole, sizes.by_name[name].unweighted)
                if sizes
                else each.largest
                for name, each in self._yardsticks.items()
            },
            "peaks": {name: each.peak for name, each in self._yardsticks.items()},
        }

    def _publish(self, sizes: Sizes | None, step: int) -> None:
        """step: up to which the sizes have seen this worker's steps."""
        if self.channel:
            self.channel.publish_sizes(self._own(sizes, step))
        self._published_at = time.monotonic()


def _words(name: str, ratio: float, compared: str) -> str:
    return f"{WORDS[name]} {float(f'{ratio:.2g}'):g} times as large as {compared}"
