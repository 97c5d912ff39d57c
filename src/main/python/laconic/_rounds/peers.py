"""A training loop's calls to the other workers, relayed by the JVM: gathering values, combining buffers and copying
state."""

from __future__ import annotations

import json
import mmap
import tempfile
from collections.abc import Callable, Collection, Sequence
from typing import IO, Any

import torch

from laconic._channel import group
from laconic._exchange import sharded, transfer
from laconic._rounds.connection import Connection, Request
from laconic._rounds.worker_state import Phase

NO_ROUND = -2
"""Earlier than every round, so a gather waits for no worker."""

CHUNK_BYTES = 64 << 20
"""A larger state, such as a real model's moments, is stored in a temporary file and sent in chunks."""


class Peers:
    """One worker's interface to the others."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self.devices: Sequence[torch.device] = ()  # the accelerators of this process's model
        self.topics: dict[str, Callable[[Request], Any]] = {"chunk": self._chunk, "end": self._end}
        """What other workers may ask for, by a field of their request.

        A function returns a state, bytes, or None for nothing.
        """
        self.sharded_topics: Collection[str] = ()  # those whose state all processes of this worker put together
        self._offered: dict[int, IO[bytes]] = {}

    @property
    def others(self) -> list[int]:
        sharing = self._connection.sharing
        return [worker for worker in range(sharing.workers) if worker != sharing.worker]

    def publish(self, key: str, value: Any, brief: bool = False) -> None:
        """Stores a value in the JVM, where other workers can gather it. brief: whether only this round needs the
        key."""
        self._connection.tell({"publish": key, "brief": brief}, json.dumps(value).encode())

    def gather(self, key: str, value: Any, wait: bool = True) -> list[Any]:
        """All workers' values for a key; None for a worker that has none in this round. All get the same list."""
        self.publish(key, value)
        return self.gathered(key, wait)

    def gathered(self, key: str, wait: bool = True, brief: bool = False) -> list[Any]:
        """As `gather`, for a value that is already published. brief: whether the list holds only for this round."""
        connection = self._connection
        if not connection.next_round():
            return []
        values: list[Any] = json.loads(
            connection.call(
                {"ask": "gather", "key": key, "brief": brief, "round": connection.round if wait else NO_ROUND}
            )
        )
        return values

    def begin_gather(self, key: str, wait: bool) -> None:
        """Has the JVM gather a brief value of the last report, while the script goes on. See `fetched`."""
        connection = self._connection
        connection.call({"ask": "begin gather", "key": key, "round": connection.round - 1 if wait else NO_ROUND})

    def fetched(self, wait: bool) -> list[Any] | None:
        """The result of `begin_gather`; None while it is on its way."""
        values: list[Any] | None = json.loads(self._connection.call({"ask": "fetched", "wait": wait}) or b"[]")
        return values

    def of_others(self, key: str, value: Any, wait: bool = True) -> list[Any]:
        """Publishes a value, and returns those that other workers have for the key now."""
        self.publish(key, value)
        return self.others_values(key, wait)

    def others_values(self, key: str, wait: bool) -> list[Any]:
        connection = self._connection
        values = json.loads(
            connection.call({"ask": "values", "key": key, "round": connection.round if wait else NO_ROUND}) or b"[]"
        )
        return [each for worker, each in enumerate(values) if each and worker != connection.sharing.worker]

    def stop_all(self) -> None:
        """Asks all workers to stop: each one's next request for steps has the field `stop`."""
        self._connection.call({"ask": "stop"})

    def offer_under(self, topic: str, state: Callable[[], Any]) -> None:
        """Lets other workers `fetch` a state of tensors, dicts and lists."""
        self.topics[topic] = lambda _: state()

    def fetch(self, worker: int, topic: str, argument: Any = True, devices: Sequence[torch.device] = ()) -> Any:
        """A worker's state for a topic; None if that worker is unreachable or has none. devices: as in
        `transfer.decode`."""
        reply = self._call(worker, {topic: argument})
        state = transfer.decode(reply, devices) if reply else None
        if not isinstance(state, dict) or "chunks" not in state:
            return state
        with tempfile.TemporaryFile() as file:
            for index in range(state["chunks"]):
                if not file.write(self._call(worker, {"chunk": index})):
                    return None
            file.flush()
            with mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as data:
                return transfer.decode(data, devices)

    def _call(self, worker: int, request: dict[str, Any]) -> bytes:
        data = json.dumps({**request, "asker": self._connection.sharing.worker}).encode()
        return self._connection.call({"ask": "state", "worker": worker}, data)

    def answer(self, request: Request) -> bytes | None:
        """The reply to another worker's `fetch`: the encoded state, or the number of its chunks.

        Only a group's leader replies.
        """
        topic = next((name for name in request if name in self.topics), None)
        if not topic:
            return None
        if topic in self.sharded_topics:
            whole = sharded.gathered(self._state(topic, request))
            state = None if group.current.process else whole
        else:
            state = group.current.on_leader(lambda: self._state(topic, request))
        if state is None or isinstance(state, bytes):
            return state
        parts = transfer.parts(state)
        if sum(map(len, parts)) <= CHUNK_BYTES:
            return b"".join(parts)
        if request["asker"] in self._offered:
            self._offered[request["asker"]].close()
        self._offered[request["asker"]] = file = tempfile.TemporaryFile()  # noqa: SIM115 (its last chunk closes it)
        file.writelines(parts)
        return transfer.encode({"chunks": -(-file.tell() // CHUNK_BYTES)})

    def _state(self, topic: str, request: Request) -> Any:
        """What another worker may have of the topic's state."""
        state = self.topics[topic](request)
        if state is None or isinstance(state, bytes):
            return state
        return self._connection.channel.gate.part(f"answer {topic}", state)

    def _chunk(self, request: Request) -> bytes | None:
        """The requested chunk of an offered state; None if an earlier process of this worker made the offer."""
        if not (file := self._offered.get(request["asker"])):
            return None
        file.seek(request["chunk"] * CHUNK_BYTES)
        chunk = file.read(CHUNK_BYTES)
        if not file.read(1):
            self._offered.pop(request["asker"]).close()
        return chunk

    def _end(self, _: Request) -> dict[str, int | None]:
        return {"end": self._connection.round if self._connection.state.is_in(Phase.LEFT) else None}

    def have_finished_first(self) -> bool:
        """Whether this worker has missed rounds, and the others have finished before the open one."""
        connection, finished = self._connection, False
        for peer in self.others if connection.state.missed and not connection.state.is_in(Phase.DEPARTING) else ():
            reply = self.fetch(peer, "end")
            if reply and (reply["end"] is None or reply["end"] > connection.round):
                return False
            finished |= bool(reply)
        if finished:
            connection.warn(
                f"Worker {connection.sharing.worker} has missed rounds. It leaves out its last steps: "
                "the others have finished."
            )
        return finished
