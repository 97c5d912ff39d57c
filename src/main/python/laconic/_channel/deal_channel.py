"""A socket to the JVM, on which a script draws its numbers at any time. `DealChannel.java` describes the requests."""

from __future__ import annotations

import json
import socket
import threading
from contextlib import suppress
from typing import Any

from laconic._channel.channel import bind
from laconic._channel.gate import Fields, Gate

WAIT, OVER = -1, -2
"""What a draw gives in place of a number."""

NO_LIMIT = -1


class DealChannel:
    def __init__(self, path: str, gate: Gate) -> None:
        """Listens at a path in the handshake's private folder. The JVM connects once, and removes the path."""
        self._listener = socket.socket(socket.AF_UNIX)
        bind(self._listener, path)
        self._listener.listen(1)
        self._lock = threading.RLock()  # A loader may be read by a prefetching thread.
        self._gate = gate
        self._deferred: list[Fields] = []

    def accept(self) -> None:
        with self._listener:
            self._connection = self._listener.accept()[0]
        self._replies = self._connection.makefile("rb")

    def tell(self, do: str, lane: int, with_next: bool = False, **fields: Any) -> None:
        with self._lock, suppress(OSError):  # The main channel notices that the JVM is gone.
            self._deferred.append({"do": do, "lane": lane, **fields})
            while self._deferred and not with_next:
                self._gate.write_line(self._connection, self._deferred.pop(0))

    def publish_sizes(self, sizes: Fields | None) -> None:
        """For the other workers' screens. The JVM reads the main channel only while it waits for a report."""
        with self._lock, suppress(OSError):
            self._gate.write_line(self._connection, {"do": "sizes", "sizes": sizes})

    def ask(self, do: str, lane: int, **fields: Any) -> dict[str, Any]:
        """The reply; empty if the JVM is gone."""
        with self._lock:
            self.tell(do, lane, **fields)
            with suppress(OSError, ValueError):
                return dict(json.loads(self._replies.readline()))
        return {}
