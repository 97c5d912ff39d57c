"""Gives all sites the same pooled statistics when they freeze batch norm.

The sites do not meet for that. The first site at the step pools the last round's statistics, and a gather gives each
later site those values.
"""

from __future__ import annotations

import base64

from laconic._exchange import transfer
from laconic._exchange.buffers import Buffers
from laconic._rounds.buffer_rounds import BufferRounds
from laconic._rounds.peers import Peers
from laconic._script.norms import Norms

KEY = "frozen norms"


class FrozenNorms:
    def __init__(self, peers: Peers, buffers: Buffers, buffer_rounds: BufferRounds) -> None:
        self._peers, self._buffers, self._buffer_rounds = peers, buffers, buffer_rounds
        self._norms: Norms | None = None
        self._was_frozen = False  # in the restored state

    def follow(self, norms: Norms) -> None:
        self._norms, self._buffer_rounds.needs_statistics = norms, True
        self.restore(self._was_frozen or not norms.at)

    def restore(self, was_frozen: bool) -> None:
        """Call it when the buffers have the restored values."""
        self._was_frozen = was_frozen
        if was_frozen and self._norms:
            self._peers.publish(KEY, self._encoded())
            self._freeze(self._norms)

    def on_merge(self, step: int) -> None:
        if self._norms and not self._norms.are_frozen and step >= self._norms.at:
            self._buffer_rounds.load_statistics()
            if first := next(filter(None, self._peers.gather(KEY, self._encoded(), wait=False)), None):
                self._buffers.restore(transfer.decode(base64.b64decode(first)))
            self._freeze(self._norms)

    def _encoded(self) -> str:
        return base64.b64encode(transfer.encode(self._buffers.values(self._buffers.statistics))).decode()

    def _freeze(self, norms: Norms) -> None:
        norms.freeze()
        self._buffers.has_frozen_statistics, self._buffer_rounds.needs_statistics = True, False
