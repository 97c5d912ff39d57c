"""The one place where a script writes to a socket of its JVM."""

from __future__ import annotations

import json
import socket
from typing import Any

Fields = dict[str, Any]


class Gate:
    """Lets everything pass. With `data="own"` the channels have a `SiteGate` instead."""

    withholds_errors = False

    def write_line(self, to: socket.socket, fields: Fields, data: bytes = b"", request: Fields | None = None) -> None:
        """Writes a line of JSON, and then the data. request: of the JVM, if this message is the reply."""
        self.check(fields, data, request)
        to.sendall(json.dumps({**fields, "bytes": len(data)} if data else fields).encode() + b"\n")
        if data:
            to.sendall(data)

    def write_block(self, to: socket.socket, data: bytes) -> None:
        """Writes the length of the data in 4 bytes, and then the data."""
        self.check({}, data, None)
        to.sendall(len(data).to_bytes(4, "big") + data)

    def check(self, fields: Fields, data: bytes, request: Fields | None) -> None:
        """Raises a UsageError for a message that must not leave this machine."""

    def part(self, subject: str, value: Any) -> Any:
        """The part of a state that may leave this machine. `_gate/kinds.py` has the subjects."""
        return value
