"""Forwards a TCP port. forwarder.py starts it.

usage: forward.py LISTEN SOURCE TARGET PORT. It accepts connections at LISTEN:PORT, and dials TARGET:PORT from the
    address SOURCE. It prints an empty line when its port is open, and SOURCE for each connection to the target.
"""

from __future__ import annotations

import socket
import sys
from contextlib import suppress
from threading import Thread


def copy(source: socket.socket, sink: socket.socket) -> None:
    try:
        while data := source.recv(1 << 16):
            sink.sendall(data)
        sink.shutdown(socket.SHUT_WR)
    except OSError:
        for end in source, sink:  # This ends the other direction, too.
            with suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)


def forward(near: socket.socket, source: str, target: tuple[str, int]) -> None:
    with near, suppress(OSError), socket.create_connection(target, source_address=(source, 0)) as far:
        sys.stdout.write(f"{source}\n")
        sys.stdout.flush()
        for end in near, far:
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        back = Thread(target=copy, args=(far, near))
        back.start()
        copy(near, far)
        back.join()


def main(listen: str, source: str, target: str, port: str) -> None:
    with socket.create_server((listen, int(port))) as server:
        print(flush=True)
        while True:
            Thread(target=forward, args=(server.accept()[0], source, (target, int(port)))).start()


if __name__ == "__main__":
    main(*sys.argv[1:])
