"""A training loop's end of the protocol with the JVM: the open round, the dispatch of other requests, notices and
errors.

The JVM requests a round's local steps, and the script's own code takes them. Between two rounds this process handles
all other requests. `laconic.process` in the Java sources lists them.
"""

from __future__ import annotations

import os
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, NoReturn

from laconic import _work
from laconic._channel import group, missing_files, sigterm
from laconic._channel.channel import BAD_INPUT, SCRIPT_ERROR, WITHHELD, Channel, describe_error
from laconic._data.sharing import Sharing
from laconic._rounds.worker_state import Phase, WorkerState
from laconic.errors import UsageError

LEFT = {"left": 1}
"""The reply of a worker that takes no further part."""

Request = dict[str, Any]

Handler = Callable[[Request], dict[str, Any] | bytes | None]
"""Returns the reply's fields or bytes."""


class Connection:
    """Tracks this worker's round and state in the run. It knows nothing of the model."""

    def __init__(self, channel: Channel) -> None:
        """Waits for the request `begin`."""
        self.channel = channel
        self.handlers: dict[str, Handler] = {}  # by the name of a request
        self.round = 0  # the open round; between rounds the next one
        self.first_round = 0  # -1 for a method with a dense start, such as EF21
        self.state = WorkerState()
        self.sampled = False  # whether only some workers take part in each round
        self.awaits_all = True  # whether a round waits for all workers: it has neither a sample nor a deadline
        self.is_continued = False  # whether this script belongs to the start of a command with `--continue`
        self.site: str | None = None  # the name of this script's site
        self.result: str | None = None  # names the finished run's result, if this machine keeps a copy of that
        self.effective_workers = 1.0  # all workers' steps in a second, divided by those of the fastest
        self.reachable_workers = 1
        self.workers_min = 1  # the workers that suffice to train
        self.stop_round = -1  # the round of the checkpoint that a stop has asked for
        self.spoiling = 1.0  # the factor by which an injected fault multiplies the learning rate
        self._request: Request | None = None  # the request for steps, until the loop has replied
        self._handling = False  # whether any other request is being handled
        self._warned: set[str] = set()
        channel.has_loop = True
        _work.connect(self.tell)
        self.begin = begin = self.receive()
        worker = int(os.environ.get("LACONIC_RANK", "-1"))  # An attached process learns its number in its first round.
        processes = group.current.process, group.current.size
        self.sharing = Sharing(
            worker,
            begin["workers"],
            begin["split"],
            begin.get("alpha"),
            begin["seed"],
            *processes,
            0,
            group.usual_size(),
        )

    @property
    def ended(self) -> bool:
        return self.state.ended

    def reply(self, fields: dict[str, Any]) -> None:
        """Replies to the request for steps."""
        self._request = None
        self.channel.send(fields)

    def next_round(self, wait: bool = True) -> Request | None:
        """Handles requests until one for steps arrives, and returns it.

        None if the run is over, or without `wait` if none is there.
        """
        while not self._request and not self.ended and (wait or group.current.from_leader(self.channel.has_line)):
            request = self.receive()
            sigterm.is_needed |= sigterm.received and bool(
                request.get("depart") or request.get("keep") or request["do"] == "stop"
            )
            if request["do"] != "steps":
                self._handle(request)
            elif request.get("again") and "again" in self.handlers:  # A new process has no handler, and takes a step.
                self._handle({**request, "do": "again"})
            elif self.state.is_in(Phase.LEFT, Phase.FAILED):
                self.channel.send(LEFT)
            else:
                self.sampled = request.get("sampled", False)
                self.awaits_all = not self.sampled and not request.get("deadline")
                self.is_continued |= request.get("continues", False)
                if self.state.joined and not self.sampled and request["round"] > self.round:
                    self.state.on_missed_rounds()
                self.sharing = self.sharing._replace(worker=request["worker"])
                self.round, self.first_round, self._request = request["round"], request.get("first", 0), request
                self.effective_workers = request.get("effective", self.sharing.workers)
                self.reachable_workers = request.get("reachable", self.sharing.workers)
                self.workers_min = request.get("workers_min", self.sharing.workers)
                self.stop_round = request.get("stop_round", -1)
                self.spoiling = request.get("spoil", 1.0)
                if request.get("stop"):
                    self.state.on_stop_request()
        return None if self.ended else self._request

    def call(self, request: dict[str, Any], data: bytes = b"") -> bytes:
        """Asks the JVM, and handles its requests while it waits.

        So two workers that call each other do not deadlock.
        """
        if not self._handling and not self.next_round():  # The JVM reads only while it waits for a reply.
            return b""
        self.channel.send({"progress": True, **request}, data)
        while "do" in (line := self.receive()):
            self._handle(line)
        reply: bytes = line.get("bytes", b"")
        return reply

    def receive(self) -> Request:
        line = group.current.from_leader(self.channel.receive)
        return self.interrupted() if line is None else line

    def interrupted(self, has_departed: bool = False) -> NoReturn:
        if has_departed or self.state.is_in(Phase.DEPARTING):
            self.channel.disconnected = True  # in a follower too, so that no process tries to leave the run
            raise SystemExit(0)
        if self.state.failed or self.channel.is_child:  # The machine that has ended this script says why.
            raise SystemExit(1)
        raise SystemExit("laconic: this script has lost its connection to the run, and ends here")

    def _handle(self, request: Request) -> None:
        outer, self._handling = self._handling, True
        with self.reporting_errors():
            reply = self.handlers[request["do"]](request) if request["do"] in self.handlers else None
            if request["do"] == "end":
                self.state.on("end")
                self.result = request.get("result")
                self.channel.release()
                group.current.release()
            fields = reply if isinstance(reply, dict) else {}
            self.channel.send(fields, reply if isinstance(reply, bytes) else b"", request)
        self._handling = outer

    def tell(self, fields: dict[str, Any], data: bytes = b"") -> None:
        """Sends a progress line, which gets no reply."""
        if not self.ended:
            self.channel.send({"progress": True, **fields}, data)

    def warn(self, text: str) -> None:
        """Sends a text for the terminal and the summary."""
        self.tell({"warning": text})

    def warn_of_lost_state(self, text: str) -> None:
        """A warning that also counts among the run's setbacks. Its first or last words are a stored format, which
        `StoredText.java` reads."""
        self.tell({"lost_state": text})

    def report_unsaved(self, path: str, error: Exception) -> None:
        """This machine lacks its copy of the result. That is no error of the run."""
        traceback.print_exception(error)
        reason = getattr(error, "strerror", None) or WITHHELD.format(type(error).__name__)
        text = f"Worker {self.sharing.worker} cannot write its copy of the result to {path}: {reason}."
        self.channel.send({"progress": True, "unsaved": text})

    def warn_once(self, text: str) -> None:
        if text not in self._warned:
            self._warned.add(text)
            self.warn(text)

    @contextmanager
    def reporting_errors(self) -> Iterator[None]:
        """Reports an error in the `with` block to the JVM and ends the script, even if the script would catch the
        error."""
        try:
            yield
        except Exception as error:  # noqa: BLE001 (the script's evaluate may raise any)
            if not isinstance(error, UsageError):
                traceback.print_exc()
            self.fail(error)

    def fail(self, error: BaseException) -> NoReturn:
        """Reports an error and exits.

        The process first waits for the JVM to disconnect, so that it can still export the newest model.
        """
        error = group.current.abort(error)
        has_started = not self.state.is_in(Phase.CONNECTED)
        self.state.on("fail")
        if has_started and not self._handling:
            self.next_round()  # An error is a reply, so it needs a request.
        self.state.on("report error")
        is_refusal, text = isinstance(error, UsageError), describe_error(error)
        if self.channel.gate.withholds_errors and not is_refusal:
            is_missing = missing_files.remark(error) and not isinstance(error, ImportError)
            text = WITHHELD.format(type(error).__name__) + (missing_files.UNNAMED if is_missing else "")
        if self.site and is_refusal and not has_started:  # Later the hub adds the name.
            text = f"{self.site}: {text}"
        if not has_started or not self.channel.is_child:
            self.channel.send({"error": text, **({"refused": True} if is_refusal else {})})
            self.state.on("end")
            raise SystemExit(1 if self.channel.is_child else f"laconic: {describe_error(error)}")
        self.reply({"error": text, "code": BAD_INPUT if is_refusal else SCRIPT_ERROR})
        self.next_round()
        raise SystemExit(1)
