"""The Unix socket connection between a script and the JVM. Each request or reply is one line of JSON.

A line with the field `bytes` is followed by that many bytes.
"""

from __future__ import annotations

import json
import os
import select
import signal
import socket
import sys
import tempfile
import threading
import time
import traceback
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

from laconic._channel import missing_files, process_group
from laconic._channel.gate import Gate
from laconic.errors import BadRowError, UsageError

EXIT_GRACE_SECONDS = 10
"""The time that a script gets to finish after the channel has closed."""

ADDRESS_BYTES = 100

SCRIPT_ERROR, BAD_INPUT = 1, 2
"""The exit codes of the command."""

WITHHELD = "{}, whose text is in the script's output"
"""What a site says of an error in its script. The text might quote a row."""


def _end_with_parent(parent: int) -> None:
    """Exits if the JVM is killed while the script still loads. Afterwards the closed channel signals that."""
    while "LACONIC_SOCKET" in os.environ:
        if os.getppid() != parent:
            os._exit(1)
        time.sleep(1)


if "LACONIC_SOCKET" in os.environ:
    threading.Thread(target=_end_with_parent, args=[os.getppid()], daemon=True).start()


def open_channel(attach: str | None = None) -> Channel | None:
    """Connects to the JVM that started this process, or waits for one at the socket `attach`.

    None if neither applies.
    """
    address = os.environ.pop("LACONIC_SOCKET", None)  # Child processes must not inherit the variable.
    attach = attach or os.environ.get("LACONIC_ATTACH")
    if not address:
        return Channel(_accept_connection(attach), False) if attach else None
    process_group.begin()  # A script that serves a model has no launcher.
    connection = socket.socket(socket.AF_UNIX)
    connection.connect(address)
    if threading.current_thread() is threading.main_thread():
        signal.signal(signal.SIGINT, signal.SIG_IGN)  # A scheduler signals all processes. The JVM closes the channel.
    channel = Channel(connection, True)
    threading.Thread(target=channel.exit_on_disconnect, daemon=True).start()
    return channel


class Channel:
    def __init__(self, connection: socket.socket, is_child: bool) -> None:
        """is_child: whether the JVM has started this process."""
        self._connection, self.is_child = connection, is_child
        self.gate = Gate()
        self._last_sent = time.monotonic()
        self._handling = False
        self._released, self._parent = False, os.getppid()
        self._sending = threading.RLock()  # The thread that completes a save tells the JVM so.
        self._input = connection.makefile("rb")
        self.has_loop = False
        """A training loop ends by an exception when the channel closes, so it gets time to finish even during a
        request."""
        self.disconnected = False

    def close(self) -> None:
        self._input.close()
        self._connection.close()

    def requests(self) -> Iterator[dict[str, Any]]:
        return iter(self.receive, None)

    def receive(self) -> dict[str, Any] | None:
        """The next message, with its payload in the field `bytes`; None once the JVM has disconnected."""
        with suppress(ConnectionError):
            if (line := self._input.readline()).endswith(b"\n"):
                self._handling = True
                message: dict[str, Any] = json.loads(line)
                if "bytes" not in message:
                    return message
                data = self._input.read(message["bytes"])
                if len(data) == message["bytes"]:
                    return {**message, "bytes": data}
        self.disconnected = True
        return None

    def has_line(self, within: float = 0) -> bool:
        """Whether a message arrives in `within` seconds.

        The JVM sends one line at a time, so none waits in the read buffer.
        """
        readable = select.poll()
        readable.register(self._connection, select.POLLIN)
        return bool(readable.poll(1000 * within))

    def send(self, reply: dict[str, Any], data: bytes = b"", request: dict[str, Any] | None = None) -> None:
        """request: the one that the data answer."""
        self._handling = "progress" in reply
        with self._sending, suppress(ConnectionError):  # `receive` will notice the closed channel.
            self.gate.write_line(self._connection, reply, data, request)
        self._last_sent = time.monotonic()

    def progress(self) -> None:
        """Sends a heartbeat, at most once a second. Without it the JVM would consider this process stuck."""
        if time.monotonic() - self._last_sent > 1:
            self.send({"progress": True})

    def send_error(self, error: Exception) -> None:
        """Replies with an error.

        After a UsageError a child process exits without a traceback, because the message is enough.
        """
        self.send({"error": describe_error(error)})
        if self.is_child and isinstance(error, UsageError):
            raise SystemExit(1) from None

    def on_script_exit(self) -> None:
        """The script is exiting with its own exit code, which `exit_on_disconnect` must not replace."""
        self._handling = False

    def release(self) -> None:
        """The run is over. While the JVM lives, the script may take any time after the channel has closed."""
        self._released = True

    def exit_on_disconnect(self) -> None:
        """Waits for the channel to close, and exits: at once during a served request, else after
        `EXIT_GRACE_SECONDS`."""
        poller = select.poll()
        poller.register(self._connection, 0)
        poller.poll()
        while self._released and os.getppid() == self._parent:
            time.sleep(1)
        self.disconnected = True
        if self._released or self.has_loop or not self._handling:
            time.sleep(EXIT_GRACE_SECONDS)
        os._exit(1)


class SilentChannel(Channel):
    """The channel of a follower, which sends nothing: only the leader is connected to the JVM. See `group`."""

    def __init__(self) -> None:
        self.is_child, self.disconnected, self._last_sent = True, False, 0.0
        self.gate = Gate()

    def has_line(self, within: float = 0) -> bool:
        return True

    def send(self, reply: dict[str, Any], data: bytes = b"", request: dict[str, Any] | None = None) -> None:
        pass


def _accept_connection(path: str) -> socket.socket:
    """Waits for the JVM's connection at a socket that only this user may connect to."""
    with socket.socket(socket.AF_UNIX) as listener:
        if Path(path).is_socket():
            os.unlink(path)  # left by a process that was killed while it waited
        mask = os.umask(0o077)  # `bind` may make a folder, which this user must be able to enter.
        try:
            bind(listener, os.path.abspath(path))
        finally:
            os.umask(mask)
        listener.listen(1)
        print(f"laconic: waiting at {path}", file=sys.stderr)
        try:
            return listener.accept()[0]
        finally:
            os.unlink(path)


def bind(listener: socket.socket, path: str) -> None:
    """Binds to a path of any length.

    A socket address holds about 100 bytes, so a longer path goes through a symbolic link.
    """
    if len(os.fsencode(path)) <= ADDRESS_BYTES:
        listener.bind(path)
        return
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:  # The default temporary folder may be the long one.
        link = os.path.join(folder, "to")
        os.symlink(os.path.dirname(path), link)
        listener.bind(os.path.join(link, os.path.basename(path)))


def describe_error(error: BaseException) -> str:
    """A one-line error message, with the place in the user's code. The traceback is in this process's output."""
    if isinstance(error, UsageError):
        return str(error)
    if isinstance(error, BadRowError) and isinstance(error.__cause__, Exception):
        return f"{error}: {describe_error(error.__cause__)}"
    text = traceback.format_exception_only(type(error), error)[-1].strip()
    if remark := missing_files.remark(error):
        text = text.splitlines()[0]  # A loader's error has a whole traceback.
    for frame in reversed(traceback.extract_tb(error.__traceback__)):
        if _is_of_script(os.path.abspath(frame.filename)):
            return f"{text} ({os.path.basename(frame.filename)}, line {frame.lineno}){remark}"
    return text + remark


def print_missing_file(error: BaseException | None) -> None:
    """The JVM reads the error of a script that has not connected in its output."""
    if error and missing_files.remark(error):
        print(describe_error(error), file=sys.stderr)


def _is_of_script(file: str) -> bool:
    """Whether a file is beside the script, or in the package of a script that runs as a module."""
    name = getattr(sys.modules["__main__"], "__package__", None) or ""
    folders = getattr(sys.modules.get(name.partition(".")[0]), "__path__", [])
    is_in_package = any(file.startswith(os.path.join(os.path.abspath(each), "")) for each in folders)
    return is_in_package or os.path.dirname(file) == os.path.abspath(sys.path[0])
