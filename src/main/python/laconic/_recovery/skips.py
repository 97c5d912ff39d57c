"""Remembers the steps that workers have skipped, and that no dealer gives to another worker.

They are part of the saved state, so that the run still knows them after a takeover, a stop or `--continue`.
"""

from __future__ import annotations

from collections.abc import Mapping

from laconic._recovery.saved_state import SavedState
from laconic._rounds.connection import Connection
from laconic._rounds.rounds import AUTO, Rounds
from laconic._rounds.status import Status
from laconic._script.position import Position

KEPT_MAX = 1000

UNCOUNTED = -1
"""In place of the first skipped step of an absent machine, whose rounds the run counts."""


class Skips:
    """`RunEvent.Skipped` in the Java sources describes the fields of a skip."""

    def __init__(self, connection: Connection, rounds: Rounds, position: Position, status: Status) -> None:
        self._connection, self._rounds, self._position, self._status = connection, rounds, position, status
        self._all: list[dict[str, float]] = []
        self._restored_epoch = 0.0

    @property
    def epoch(self) -> float:
        """The epochs that the script has come through. A stream has no length, so its open pass counts as half."""
        epoch = self._status.epoch or 0.0
        is_in_stream = epoch % 1 == 0 and any(self._position.batches.values())
        return max(self._restored_epoch, epoch + 0.5 * is_in_stream)

    def saved(self) -> SavedState:
        return {"skips": list(self._all), "epoch": self.epoch}

    def adopt(self, saved: SavedState) -> None:
        self._all += [each for each in saved.get("skips", ()) if each not in self._all]
        del self._all[KEPT_MAX:]

    def restore(self, saved: SavedState) -> None:
        self.adopt(saved)
        self._restored_epoch = saved.get("epoch", 0.0)

    def on_return(self, step: int, reported: Mapping[str, float]) -> None:
        """A new process has got its position in a run that has gone on.

        step: of its own saved state. reported: the last position of the earlier process, if this machine knows that.
        """
        if "step" in reported:
            self._add(int(reported["step"]), reported.get("epoch", self.epoch), is_counted=True)
        else:
            self._add(step, self.epoch, is_counted=False)

    def on_caught_up(self, step: int, epoch: float) -> None:
        """This process has left out the steps since that place."""
        self._add(step, epoch, is_counted=False)
        self.tell()

    def _add(self, step: int, epoch: float, is_counted: bool) -> None:
        """With a deadline or a sample the user has asked for skipped steps."""
        connection = self._connection
        is_dealt = connection.sharing.dealt_to and self._rounds.delay == AUTO
        if self._position.step > step and connection.awaits_all and not is_dealt:
            steps = {"from": step if is_counted else UNCOUNTED, "until": self._position.step}
            epochs = {"fromEpoch": epoch, "untilEpoch": self.epoch}
            self.adopt({"skips": [{"worker": connection.sharing.worker, **steps, **epochs}]})

    def tell(self) -> None:
        """The run counts each skip once, however often it hears of it."""
        self._connection.tell({"skips": self._all})
