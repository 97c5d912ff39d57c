"""A TCP relay on the loopback that counts its bytes, and fails when so many have passed. It needs no root."""

from __future__ import annotations

import socket
import threading
from collections.abc import Sequence
from contextlib import suppress
from typing import NamedTuple, Self


class Outage(NamedTuple):
    """After so many bytes the relay's connections close, or fall silent for good. New connections work."""

    after_bytes: int
    is_silent: bool


class Relay:
    def __init__(self, port: int, target: int, outages: Sequence[Outage] = ()) -> None:
        self.bytes = 0
        """From the target to its callers."""
        self.outages = list(outages)
        """Those that are still to come."""
        self._target = target
        self._listener = socket.create_server(("127.0.0.1", port))
        self._lock = threading.Lock()
        self._live: set[socket.socket] = set()
        self._all: list[socket.socket] = []

    def __enter__(self) -> Self:
        threading.Thread(target=self._accept, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        for each in self._listener, *self._all:
            _shut(each)
            each.close()

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                caller = self._listener.accept()[0]
                try:
                    target = socket.create_connection(("127.0.0.1", self._target))
                except ConnectionRefusedError:
                    caller.close()
                    continue
                with self._lock:
                    self._live |= {caller, target}
                    self._all += caller, target
                threading.Thread(target=self._pump, args=(caller, target, False), daemon=True).start()
                threading.Thread(target=self._pump, args=(target, caller, True), daemon=True).start()

    def _pump(self, source: socket.socket, sink: socket.socket, counts: bool) -> None:
        with suppress(OSError):
            while (data := source.recv(1 << 20)) and source in self._live:
                sink.sendall(data)
                self._count(len(data) if counts else 0)
        if source in self._live:
            _shut(sink)

    def _count(self, count: int) -> None:
        with self._lock:
            self.bytes += count
            if self.outages and self.bytes >= self.outages[0].after_bytes:
                broken, self._live = self._live, set()
                if not self.outages.pop(0).is_silent:
                    for each in broken:
                        _shut(each)


def _shut(connection: socket.socket) -> None:
    with suppress(OSError):
        connection.shutdown(socket.SHUT_RDWR)
