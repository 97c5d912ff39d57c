"""This process's end of the channel to Laconic: a line of JSON for each question and answer, on a Unix socket.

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
from contextlib import closing, suppress
from pathlib import Path
from typing import Any, Callable

from laconic.answers import Answers, Model
from laconic.errors import BadRowError, UsageError

FAREWELL_SECONDS = 10
"""What a process has after the end of the channel for whatever its script does then."""

ADDRESS_BYTES = 100


def _end_with_parent(parent: int) -> None:
    """Ends this process if Laconic was killed while the script still loads; later the end of the channel tells."""
    while "LACONIC_SOCKET" in os.environ:
        if os.getppid() != parent:
            os._exit(1)
        time.sleep(1)


if "LACONIC_SOCKET" in os.environ:
    threading.Thread(target=_end_with_parent, args=[os.getppid()], daemon=True).start()


def answer(make: Callable[[], Model], attach: str | None) -> None:
    """Answers Laconic's questions about a model until the channel ends."""
    channel = opened(attach)
    if channel is None:
        raise SystemExit("laconic.serve: nobody asks; let Laconic start this script, or wait for it at attach=PATH")
    with closing(channel):
        answers = Answers(make, channel.progress)
        for question in channel.questions():
            try:
                reply = answers.to(question)
            except Exception as error:
                channel.refuse(error)
                raise  # a new process is sure to be sound; this one's accelerator may not be
            except SystemExit:
                channel.leave()
                raise
            channel.say(reply)


def opened(attach: str | None = None) -> Channel | None:
    """The channel to Laconic, which has started this process, or will come to the socket `attach`; None where nobody asks."""
    caller = os.environ.pop("LACONIC_SOCKET", None)  # for this process, not for those that it starts
    attach = attach or os.environ.get("LACONIC_ATTACH")
    if not caller:
        return Channel(_visitor(attach), False) if attach else None
    connection = socket.socket(socket.AF_UNIX)
    connection.connect(caller)
    if threading.current_thread() is threading.main_thread():
        signal.signal(signal.SIGINT, signal.SIG_IGN)  # a terminal sends it to all; Laconic then ends the channel
    channel = Channel(connection, True)
    threading.Thread(target=channel.end_with_it, daemon=True).start()
    return channel


class Channel:
    def __init__(self, connection: socket.socket, called: bool) -> None:
        """called: whether Laconic has started this process."""
        self._connection, self.called = connection, called
        self._said = time.monotonic()
        self._answering = False
        self._free = False
        self._input = connection.makefile("rb")
        self.has_loop = False
        """A training loop ends by an exception when Laconic hangs up, so it gets time even in the midst of an answer."""
        self.hung_up = False

    def close(self) -> None:
        self._input.close()
        self._connection.close()

    def questions(self) -> Iterator[dict[str, Any]]:
        return iter(self.receive, None)

    def receive(self) -> dict[str, Any] | None:
        """The next line, with its bytes in place of their number; None when Laconic has hung up."""
        with suppress(ConnectionError):
            line = self._input.readline()
            if line.endswith(b"\n"):
                self._answering = True
                said: dict[str, Any] = json.loads(line)
                if "bytes" not in said:
                    return said
                data = self._input.read(said["bytes"])
                if len(data) == said["bytes"]:
                    return {**said, "bytes": data}
        self.hung_up = True
        return None

    def has_line(self, within: float = 0) -> bool:
        """Whether `receive` would not wait, at the latest after so many seconds. Laconic says one line at a time, so none is left in the buffer."""
        readable = select.poll()
        readable.register(self._connection, select.POLLIN)
        return bool(readable.poll(1000 * within))

    def say(self, reply: dict[str, Any], data: bytes = b"") -> None:
        self._answering = "progress" in reply
        with suppress(ConnectionError):  # then there are no more questions either
            self._connection.sendall(json.dumps({**reply, "bytes": len(data)} if data else reply).encode() + b"\n")
            if data:
                self._connection.sendall(data)
        self._said = time.monotonic()

    def progress(self) -> None:
        """Says that an answer comes on, at most once a second; or Laconic would take this process for stuck."""
        if time.monotonic() - self._said > 1:
            self.say({"progress": True})

    def refuse(self, error: Exception) -> None:
        """Says what is wrong. Where that was given wrongly the sentence says it all, and the script ends here."""
        self.say({"error": sentence(error)})
        if self.called and isinstance(error, UsageError):
            raise SystemExit(1) from None

    def leave(self) -> None:
        """The script ends by itself, with an exit code of its own."""
        self._answering = False

    def release(self) -> None:
        """The run is over. From now on this process is the script's own, however long that takes."""
        self._free = True

    def end_with_it(self) -> None:
        """Ends this process when Laconic has hung up or was killed: at once in the midst of an answer, else soon."""
        hangs_up = select.poll()
        hangs_up.register(self._connection, 0)
        hangs_up.poll()
        if self._free:
            return
        self.hung_up = True
        if self.has_loop or not self._answering:
            time.sleep(FAREWELL_SECONDS)
        os._exit(1)


class SilentChannel(Channel):
    """That of a process whose leader talks for it: see `group`."""

    def __init__(self) -> None:
        self.called, self.hung_up, self._said = True, False, 0.0

    def has_line(self, within: float = 0) -> bool:
        return True

    def say(self, reply: dict[str, Any], data: bytes = b"") -> None:
        pass


def _visitor(path: str) -> socket.socket:
    """Waits at a socket that only this user may connect to, until Laconic does."""
    with socket.socket(socket.AF_UNIX) as door:
        if Path(path).is_socket():
            os.unlink(path)  # of a process that was killed while it waited
        mask = os.umask(0o177)
        try:
            _bind(door, os.path.abspath(path))
        finally:
            os.umask(mask)
        door.listen(1)
        print(f"laconic: waiting at {path}", file=sys.stderr)
        try:
            return door.accept()[0]
        finally:
            os.unlink(path)


def _bind(door: socket.socket, path: str) -> None:
    """Binds at a path of any length. An address holds about a hundred bytes, so a longer one goes by a link to its folder."""
    if len(os.fsencode(path)) <= ADDRESS_BYTES:
        door.bind(path)
        return
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:  # the usual one may be what is long
        link = os.path.join(folder, "to")
        os.symlink(os.path.dirname(path), link)
        door.bind(os.path.join(link, os.path.basename(path)))


def sentence(error: BaseException) -> str:
    """What went wrong, and at which line of the user's; the traceback is in this process's output."""
    if isinstance(error, UsageError):
        return str(error)
    if isinstance(error, BadRowError) and isinstance(error.__cause__, Exception):
        return f"{error}: {sentence(error.__cause__)}"
    said = traceback.format_exception_only(type(error), error)[-1].strip()
    for frame in reversed(traceback.extract_tb(error.__traceback__)):
        if os.path.dirname(os.path.abspath(frame.filename)) == os.path.abspath(sys.path[0]):
            return f"{said} ({os.path.basename(frame.filename)}, line {frame.lineno})"
    return said
