"""Decides when a worker saves its state: periodically, beside a checkpoint of the model, at a stop and at the end."""

from __future__ import annotations

import os
import pickle
from collections.abc import Callable
from functools import partial

from laconic._channel import group
from laconic._data import generators
from laconic._recovery.checkpoint import StateFiles, nearness
from laconic._recovery.loop_parts import LoopParts
from laconic._recovery.saved_state import SavedState, first_step_of
from laconic._recovery.snapshots import Snapshots
from laconic._rounds.connection import Request
from laconic._rounds.worker_state import Phase


class Saves:
    def __init__(self, parts: LoopParts, snapshots: Snapshots, on_damaged: Callable[[str], None]) -> None:
        self._connection, self._state, self._position = parts.connection, parts.connection.state, parts.position
        self._rounds, self._meetings, self._buffer_rounds = parts.rounds, parts.meetings, parts.buffer_rounds
        self._peers, self._objects, self._is_sharded = parts.peers, parts.objects, parts.is_sharded
        self._snapshots, self._resumption = snapshots, snapshots.resumption
        self.files = StateFiles(
            os.environ.get("LACONIC_LOOP_STATE"), parts.connection.warn, on_damaged, self._is_sharded
        )
        self.spare = StateFiles(None, parts.connection.warn, on_damaged, self._is_sharded)
        """The JVM writes its checkpoints to this folder while the usual one takes none."""
        self._is_in_spare = False  # whether the JVM's last checkpoint is there
        self._save_again: SavedState | None = None
        self.is_hurried = False  # whether the next report saves the state, however recent the last save is
        self._kept_round: int | None = None  # of a model checkpoint that still lacks this worker's state of that round

    def follow_model(self, request: Request) -> None:
        """The request says where the JVM has written its checkpoint."""
        self._is_in_spare = request.get("in_spare", False)

    @property
    def _beside_model(self) -> StateFiles:
        return self.spare if self._is_in_spare else self.files

    def wait(self) -> None:
        self.files.wait()
        self.spare.wait()

    def newest(self, round: int) -> SavedState | None:
        """As `StateFiles.newest`, of both folders."""
        found = [each.newest(round, self._peers.devices) for each in (self.files, self.spare)]
        return max(filter(None, found), key=lambda each: nearness(each, round), default=None)

    def consolidate(self) -> bool:
        """All processes of a worker call this before a save. Returns whether this process has the state to save."""
        if self._snapshots.has_current_state():
            self._objects.consolidate()
        return self._snapshots.has_current_state() and self._snapshots.is_saver

    def save_periodically(self) -> None:
        if self._is_due():
            self.is_hurried = False
            self.save()

    def stage(self) -> Callable[[], None] | None:
        """Call it when a report is staged. If a save is due, it copies the state as it will be after that report.

        Returns what to call once the report is healthy, and sent. None if the loop must wait for the report, and save
        then.
        """
        if not group.current.from_leader(self._is_due):
            return lambda: None
        step, rounds, saves = self._position.step, self._rounds, self.consolidate()
        after: SavedState = {"round": self._connection.round + 1, "taken": 0, "unsent": max(0, rounds.owed - 1)}
        write = self.files.stage(lambda: {**self._snapshots.saved(), **after}) if saves else None
        if group.current.from_leader(lambda: saves and not write):
            return None

        def on_sent() -> None:
            self.is_hurried = False
            if write:
                self._snapshots.saved_step = step
                write()

        return on_sent

    def _is_due(self) -> bool:
        due = (
            group.current.from_leader(self.files.is_due)
            if self._objects.sharded or self._is_sharded
            else self.files.is_due()
        )
        return (due or self.is_hurried) and not self._state.is_in(Phase.DEPARTING)

    def save_if_quick(self) -> None:
        if group.current.from_leader(self.files.is_quick):
            self.save()
            self.files.wait()

    def save(self) -> None:
        if self.consolidate():
            self._snapshots.saved_step = self._position.step
            self.files.save_periodically(self._snapshots.saved)

    def save_beside_checkpoint(self, with_model: bool = True) -> None:
        """with_model: false if the checkpoint has only the common model.

        The JVM then learns when the checkpoint is complete.
        """
        # A pipe would share a tensor's memory.
        drawn = group.current.gather(pickle.dumps(self._snapshots.rng_states or generators.states()))
        if self.consolidate():
            model = self._rounds.saved() if with_model else None
            waiting = {"averaging": self._meetings.is_averaging, "unfrozen": self._buffer_rounds.unfrozen}
            own: SavedState = {
                "round": self._connection.round,
                "model": model and {**model, **waiting},
                "followers_drawn": drawn[1:],
            }
            saved: SavedState = {**self._snapshots.saved(), **own}
            if with_model:
                self.files.save_beside_checkpoint(saved)
            else:
                self._save_and_tell(saved)
            self._save_again = own if self._position.unfinished == "epoch" else None

    def save_last(self, round: int) -> None:
        """The JVM has written a checkpoint of the final model, from which a longer script can go on."""
        if self._state.target and self._snapshots.pace:  # This process has taken no step, but the others may have.
            self._snapshots.pace.lanes.renew_ledgers(self._resumption.restored["pace"]["lanes"])
        if self.consolidate() or self._state.target and self._snapshots.is_saver:
            self._beside_model.save_last(
                {
                    **(self._resumption.restored if self._state.target else self._snapshots.saved()),
                    "round": round,
                    "model": None,
                    "taken": 0,
                    "unsent": 0,
                }
            )

    def save_at_stop(self, request: Request) -> None:
        """The rounds stand still, and the JVM has written the model of a round. Saves nothing if the last periodic
        state fits that model better.

        A script at its own pace has trained on. Its unsent steps are dealt again, but only within their pass, and with
        the later schedule.
        """
        self.follow_model(request)
        step, round = self._snapshots.merged_step, request["round"]
        has_run_ahead = self._snapshots.pace and (
            self._snapshots.pace.lanes.has_left_pass() or self._position.step - step > step - self._snapshots.saved_step
        )
        if not group.current.from_leader(lambda: bool(has_run_ahead)) and self.consolidate():
            if self._snapshots.pace:
                self._snapshots.pace.lanes.unsettle()
            saved: SavedState = {**self._snapshots.saved(), "round": round, "model": None, "taken": 0, "unsent": 0}
            self._save_and_tell(saved)
        self.wait()

    def last_saved(self) -> SavedState:
        """This worker's newest saved state; empty if it has none."""
        return self.newest(self._connection.round) or {}

    def _save_and_tell(self, saved: SavedState) -> None:
        """The JVM learns whether its checkpoint is complete, and from which step a continued run would go on."""
        tell, round = self._connection.tell, saved["round"]
        self._beside_model.save_beside_checkpoint(
            saved,
            partial(tell, {"kept": round, "kept_step": first_step_of(saved)}),
            lambda error: tell({"unkept": error, "round": round}),
        )

    def keep(self, request: Request) -> None:
        """The JVM has written a checkpoint of the open round's common model."""
        self.follow_model(request)
        self._kept_round = self._connection.round
        self.save_kept()

    def save_kept(self) -> None:
        """A worker that is returning saves the state that it has restored.

        One that has missed rounds saves again when it has caught up.
        """
        if self._kept_round is None or not self._state.joined:
            return
        if not self._state.target:
            self.save_beside_checkpoint(with_model=False)
        elif self._snapshots.is_saver:
            saved: SavedState = {**self._resumption.restored, "round": self._kept_round, "model": None}
            self._save_and_tell(saved)
        if self._state.target or not self._state.missed:
            self._kept_round = None

    def before_batch(self) -> None:
        """Rewrites a state that was saved before the last lines of an epoch, now that the script has run them."""
        self._position.unfinished = None
        if self._save_again and self._save_again["round"] == self._connection.round and not self._rounds.taken:
            self._beside_model.save_beside_checkpoint({**self._snapshots.saved(), **self._save_again})
        self._save_again = None
