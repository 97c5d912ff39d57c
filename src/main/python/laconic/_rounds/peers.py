"""A training loop's calls to the other workers, relayed by the JVM: gathering values, combining buffers and copying
state."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from typing import Any, NamedTuple

import torch

from laconic import _work
from laconic._channel import group
from laconic._exchange import sharded, transfer
from laconic._rounds.connection import Connection, Request
from laconic._rounds.worker_state import Phase

NO_ROUND = -2
"""Earlier than every round, so a gather waits for no worker."""

CHUNK_BYTES = 64 << 20
"""A larger state, such as a real model's moments, is copied, and sent in chunks."""

OFFER_SECONDS = 3600
"""Such a copy is dropped if no chunk is fetched for so long. The asking worker may be gone."""


class _Offer(NamedTuple):
    chunks: Iterator[bytes]
    wanted: range  # the chunks that are still to be fetched
    used_at: float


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
        self._offered: dict[int, _Offer] = {}  # by the asking worker

    @property
    def others(self) -> list[int]:
        sharing = self._connection.sharing
        return [worker for worker in range(sharing.workers) if worker != sharing.worker]

    def publish(self, key: str, value: Any, brief: bool = False) -> None:
        """Stores a value in the JVM, where other workers can gather it. brief: whether only this round needs the
        key."""
        self._connection.tell({"publish": key, "brief": brief}, json.dumps(value).encode())

    def drop_old_offers(self) -> None:
        oldest = time.monotonic() - OFFER_SECONDS
        self._offered = {asker: each for asker, each in self._offered.items() if each.used_at >= oldest}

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

        def chunk(index: int) -> bytes:
            data = self._call(worker, {"chunk": index})
            work.add(1)
            return data

        with suppress(EOFError), _work.doing(_work.Name.FETCH_STATE, state["chunks"], counts_bytes=False) as work:
            return transfer.decode_chunks(map(chunk, range(state["chunks"])), devices)
        return None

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
        encoding = transfer.Encoding(state)
        if encoding.size <= CHUNK_BYTES:
            return encoding.joined()
        self._offered.pop(request["asker"], None)
        try:
            chunks = encoding.chunks(CHUNK_BYTES)
        except OSError as error:
            worker = self._connection.sharing.worker
            self._connection.warn(f"Worker {worker} cannot give worker {request['asker']} its state: {error}.")
            return None
        count = -(-encoding.size // CHUNK_BYTES)
        self._offered[request["asker"]] = _Offer(chunks, range(count), time.monotonic())
        return transfer.encode({"chunks": count})

    def _state(self, topic: str, request: Request) -> Any:
        """What another worker may have of the topic's state."""
        state = self.topics[topic](request)
        if state is None or isinstance(state, bytes):
            return state
        return self._connection.channel.gate.part(f"answer {topic}", state)

    def _chunk(self, request: Request) -> bytes | None:
        """The requested chunk of an offered state; None if an earlier process of this worker made the offer."""
        offer = self._offered.pop(request["asker"], None)
        if not offer or request["chunk"] != offer.wanted[0]:
            return None
        if offer.wanted[1:]:
            self._offered[request["asker"]] = _Offer(offer.chunks, offer.wanted[1:], time.monotonic())
        return next(offer.chunks)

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
