"""A second socket to the JVM, served by a thread while the script trains.

Each message is its length in 4 bytes, and its bytes.
"""

from __future__ import annotations

import socket
import threading
from collections.abc import Callable
from contextlib import suppress

from laconic._channel.channel import bind
from laconic._channel.gate import Gate


def serve(path: str, gate: Gate, answer: Callable[[bytes], bytes]) -> None:
    """Listens at a path in the handshake's private folder. The JVM connects once, and removes the path."""
    listener = socket.socket(socket.AF_UNIX)
    bind(listener, path)
    listener.listen(1)
    threading.Thread(target=_serve, args=[listener, gate, answer], daemon=True).start()


def _serve(listener: socket.socket, gate: Gate, answer: Callable[[bytes], bytes]) -> None:
    with suppress(OSError), listener, listener.accept()[0] as connection, connection.makefile("rb") as requests:
        while length := int.from_bytes(requests.read(4), "big"):
            reply = b""
            # The script may change any object meanwhile. The caller then asks another worker.
            with suppress(Exception):
                reply = answer(requests.read(length))
            gate.write_block(connection, reply)
