"""A training loop's calls to the other workers, relayed by the JVM: gathering values, averaging buffers and copying state."""

from __future__ import annotations

import hashlib
import json
import mmap
import os
import socket
import tempfile
from typing import IO, TYPE_CHECKING, Any

import torch

from laconic._exchange import transfer

if TYPE_CHECKING:
    from laconic._loop.loop import Loop

NO_ROUND = -2
"""Earlier than every round, so a gather waits for no worker."""

CHUNK_BYTES = 64 << 20
"""A larger state, such as a real model's moments, is stored in a temporary file and sent in chunks."""


class Peers:
    """One worker's interface to the others."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self.start_digests: dict[str, str] = {}  # of this worker's buffers and frozen parameters before any training
        self._offered: dict[int, IO[bytes]] = {}

    def publish(self, key: str, value: Any) -> None:
        """Stores a value in the JVM, where other workers can gather it."""
        self._loop.channel.send({"progress": True, "publish": key}, json.dumps(value).encode())

    def gather(self, key: str, value: Any, wait: bool = True) -> list[Any]:
        """All workers' values for a key; None for a worker that has none in this round. All get the same list."""
        self.publish(key, value)
        return self.gathered(key, wait)

    def gathered(self, key: str, wait: bool = True) -> list[Any]:
        """As `gather`, for a value that is already published."""
        if not self._loop.next_round():
            return []
        values: list[Any] = json.loads(self._call({"ask": "gather", "key": key, "round": self._loop.round if wait else NO_ROUND}))
        return values

    def publish_buffers(self) -> None:
        packed = self._loop.buffers.packed()
        if packed:
            self._loop.channel.send({"progress": True, "publish": "buffers", "round": self._loop.round}, packed)

    def mean(self) -> bytes:
        """The mean of the buffers that the workers published before the open round."""
        return self._call({"ask": "mean", "round": self._loop.round})

    def stop_all(self) -> None:
        """Asks all workers to stop: each one's next request for steps has the field `stop`."""
        self._call({"ask": "stop"})

    def state(self, worker: int, request: dict[str, Any]) -> Any:
        """The result of a worker's `Recovery.reply_to_peer`; None if that worker is unreachable or has no state."""
        reply = self._call_worker(worker, request)
        state = transfer.decode(reply) if reply else None
        if not state or "chunks" not in state:
            return state
        with tempfile.TemporaryFile() as file:
            for index in range(state["chunks"]):
                if not file.write(self._call_worker(worker, {"chunk": index})):
                    return None
            file.flush()
            with mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as data:
                return transfer.decode(data)

    def _call_worker(self, worker: int, request: dict[str, Any]) -> bytes:
        return self._call({"ask": "state", "worker": worker}, json.dumps({**request, "asker": self._loop.sharing.worker}).encode())

    def offer(self, state: Any, caller: int) -> bytes:
        """The reply to `state`: the encoded state, or the number of its chunks."""
        parts = transfer.parts(state)
        if sum(map(len, parts)) <= CHUNK_BYTES:
            return b"".join(parts)
        if caller in self._offered:
            self._offered[caller].close()
        self._offered[caller] = file = tempfile.TemporaryFile()  # noqa: SIM115 (its last chunk closes it)
        file.writelines(parts)
        return transfer.encode({"chunks": -(-file.tell() // CHUNK_BYTES)})

    def chunk(self, index: int, caller: int) -> bytes:
        """Empty if an earlier process of this worker has made the offer."""
        file = self._offered.get(caller)
        if not file:
            return b""
        file.seek(index * CHUNK_BYTES)
        chunk = file.read(CHUNK_BYTES)
        if not file.read(1):
            self._offered.pop(caller).close()
        return chunk

    def _call(self, request: dict[str, Any], data: bytes = b"") -> bytes:
        """Makes a call, and handles incoming requests while it waits. So two workers that call each other do not deadlock."""
        if not self._loop.next_round():  # The JVM reads only while it waits for a reply.
            return b""
        self._loop.channel.send({"progress": True, **request}, data)
        while "do" in (line := self._loop.receive()):
            self._loop.handle(line)
        reply: bytes = line.get("bytes", b"")
        return reply

    def publish_start(self) -> None:
        """Publishes what `compare_start` gathers."""
        self.start_digests = self._loop.buffers.digests() if self._loop.sharing.workers > 1 else {}
        cores = sorted(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else []
        self._start_info = {"machine": _digest([socket.gethostname(), cores]), "buffers": _digest(self.start_digests)}
        self.publish("start", self._start_info)

    def compare_start(self) -> None:
        """Takes this worker's share of the cores, and the first worker's buffers and frozen parameters."""
        loop, own = self._loop, self._start_info
        if loop.sharing.workers == 1:
            return
        workers = {k: each for k, each in enumerate(self.gather("start", own)) if each}
        workers.setdefault(loop.sharing.worker, own)
        _share_cores(sum(each["machine"] == own["machine"] for each in workers.values()))
        first = workers[min(workers)]["buffers"]
        if first == own["buffers"]:
            return
        for worker in [k for k in sorted(workers) if k != loop.sharing.worker]:
            start = self.state(worker, {"digests": self.start_digests})
            if start:
                unchanged = {name: value for name, value in start["values"].items() if name not in loop.buffers.changed}
                loop.buffers.load_initial(unchanged, start["digests"], f"worker {loop.sharing.worker}")
                return
        loop.warn(f"Worker {loop.sharing.worker} has other buffers or frozen parameters than the run, and could copy none.")

    def compare_update(self, update: str) -> None:
        """Warns of workers whose first round had the same result."""
        same = [str(k) for k, each in enumerate(self.gather("update", update, wait=False)) if each == update]
        if len(same) > 1:
            self._loop.warn(
                f"Workers {', '.join(same[:-1])} and {same[-1]} sent the same update, so they train on the same batches."
                " Seed a generator of the script's own with the worker's rank, or draw from the global generators."
            )


def _digest(value: Any) -> str:
    return hashlib.blake2b(json.dumps(value).encode(), digest_size=8).hexdigest()


def _share_cores(workers: int) -> None:
    """Divides the cores among the workers of one machine. A thread count that the script has set stays."""
    if "LACONIC_CORES" in os.environ:
        share = max(1, min(int(os.environ["LACONIC_CORES"]) // workers, int(os.environ["LACONIC_THREADS_MAX"])))
        given, now = int(os.environ.get("LACONIC_THREADS", os.environ["LACONIC_CORES"])), torch.get_num_threads()
        if share < now <= given or now == given < share:
            torch.set_num_threads(share)
