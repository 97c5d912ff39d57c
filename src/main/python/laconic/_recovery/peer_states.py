"""Answers the workers that ask for this worker's state or moments."""

from __future__ import annotations

from laconic import _device
from laconic._recovery import moments, site_state
from laconic._recovery.loop_parts import LoopParts
from laconic._recovery.saved_state import WITHOUT_RANK, SavedState
from laconic._recovery.snapshots import Snapshots
from laconic._rounds.connection import Request
from laconic._rounds.worker_state import Phase


class PeerStates:
    def __init__(self, parts: LoopParts, snapshots: Snapshots) -> None:
        self._connection, self._state, self._peers = parts.connection, parts.connection.state, parts.peers
        self._objects, self._copies, self._sites, self._kept = parts.objects, parts.copies, parts.sites, parts.kept
        self._buffers, self._late = parts.buffers, parts.late
        self._snapshots, self._resumption = snapshots, snapshots.resumption
        self.older: SavedState | None = None  # this worker's state of another round, while it looks for a better one
        parts.peers.topics.update(moments=self._state_for_peer, older=self._older_for_peer)

    def _state_for_peer(self, request: Request) -> SavedState | None:
        # as when all workers restart
        resuming = self._state.target and self._resumption.restored["round"] == self._connection.round
        if self._state.is_in(Phase.LEFT, Phase.DEPARTING) or not (self._snapshots.has_current_state() or resuming):
            return self._after_last_step() if self._state.is_in(Phase.LEFT) else None
        saved: SavedState = {**(self._resumption.restored if resuming else self._snapshots.current()), **WITHOUT_RANK}
        if self._sites:  # The gate takes the part that may travel.
            return saved
        if self._kept is not None:
            return site_state.for_peer(saved, self._kept)
        if not request["moments"] and not saved.get("copies"):  # Copies of the weights are in the moments.
            saved["without_moments"] = names = [name for name in self._objects.optimizers if name in saved["states"]]
            saved["states"] = {**saved["states"], **{name: {**saved["states"][name], "state": {}} for name in names}}
        return saved

    def _after_last_step(self) -> SavedState:
        """The final model is not complete without the parameters that the script has added."""
        buffers, layout = self._buffers, self._late.layout
        if not layout:
            return {"left": True}
        return {
            "left": True,
            "layout": layout,
            "buffers": buffers.values(buffers.without(self._late.changed(), buffers.mirrors)),
        }

    def _older_for_peer(self, _: Request) -> SavedState | None:
        """For a worker without any state, if nobody has that of the open round.

        Else it would begin at step 0, and others might follow it.
        """
        saved = self.older or self._resumption.restored
        may_travel = self._sites or self._connection.sharing.split != "own"  # A site has a gate.
        return {**saved, **WITHOUT_RANK} if saved and may_travel else None

    def moments_for_peer(self, request: bytes) -> bytes:
        """Answers in the side channel's thread.

        Empty if there are weight copies: they need all their bits, and the same step's weights.
        """
        if (
            not self._snapshots.has_current_state()
            or self._state.is_in(Phase.LEFT)
            or self._late.is_waiting
            or self._copies
            or self._objects.sharded
            or self._kept is not None
        ):
            return b""
        return moments.answer(self._objects.optimizers, request) if _device.allow_threads(self._peers.devices) else b""
