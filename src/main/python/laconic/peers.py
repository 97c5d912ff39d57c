"""What a training loop asks of the other workers. Laconic carries it, beside the rounds."""

from __future__ import annotations

import hashlib
import json
import mmap
import os
import socket
import tempfile
from typing import IO, TYPE_CHECKING, Any

import torch

from laconic import transfer

if TYPE_CHECKING:
    from laconic.loop import Loop

NO_ROUND = -2
"""Before every round, so no worker is waited for."""

CHUNK_BYTES = 64 << 20
"""A larger state, such as a real model's moments, waits in a temporary file and travels in chunks."""


class Peers:
    """The other workers, as one of them sees them."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self.start_digests: dict[str, str] = {}
        """Of this worker's buffers and frozen parameters before any training."""
        self._offered: dict[int, IO[bytes]] = {}

    def publish(self, key: str, value: Any) -> None:
        """Leaves a value with Laconic, where others can gather it."""
        self._loop.channel.say({"progress": True, "publish": key}, json.dumps(value).encode())

    def gather(self, key: str, value: Any, wait: bool = True) -> list[Any]:
        """All workers' values for a key; None for a worker that has none in this round. All get the same list."""
        self.publish(key, value)
        return self.gathered(key, wait)

    def gathered(self, key: str, wait: bool = True) -> list[Any]:
        """The same for a value that is published already."""
        if not self._loop.next_round():
            return []
        values: list[Any] = json.loads(self._ask({"ask": "gather", "key": key, "round": self._loop.round if wait else NO_ROUND}))
        return values

    def publish_buffers(self) -> None:
        packed = self._loop.buffers.packed()
        if packed:
            self._loop.channel.say({"progress": True, "publish": "buffers", "round": self._loop.round}, packed)

    def mean(self) -> bytes:
        """The mean of the buffers that the workers published before the open round."""
        return self._ask({"ask": "mean", "round": self._loop.round})

    def stop_all(self) -> None:
        """Has each worker's next round say `stop`."""
        self._ask({"ask": "stop"})

    def state(self, worker: int, request: dict[str, Any]) -> Any:
        """What a worker's `Recovery.for_peer` answers; None if that worker is away or has nothing."""
        answer = self._ask_worker(worker, request)
        state = transfer.decode(answer) if answer else None
        if not state or "chunks" not in state:
            return state
        with tempfile.TemporaryFile() as file:
            for index in range(state["chunks"]):
                if not file.write(self._ask_worker(worker, {"chunk": index})):
                    return None
            file.flush()
            with mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as data:
                return transfer.decode(data)

    def _ask_worker(self, worker: int, request: dict[str, Any]) -> bytes:
        return self._ask({"ask": "state", "worker": worker}, json.dumps({**request, "asker": self._loop.sharing.worker}).encode())

    def offer(self, state: Any, asker: int) -> bytes:
        """The answer to `state`: the state itself, or how many chunks it has."""
        parts = transfer.parts(state)
        if sum(map(len, parts)) <= CHUNK_BYTES:
            return b"".join(parts)
        if asker in self._offered:
            self._offered[asker].close()
        self._offered[asker] = file = tempfile.TemporaryFile()  # noqa: SIM115 (its last chunk closes it)
        file.writelines(parts)
        return transfer.encode({"chunks": -(-file.tell() // CHUNK_BYTES)})

    def chunk(self, index: int, asker: int) -> bytes:
        """Empty if another process has made the offer."""
        file = self._offered.get(asker)
        if not file:
            return b""
        file.seek(index * CHUNK_BYTES)
        chunk = file.read(CHUNK_BYTES)
        if not file.read(1):
            self._offered.pop(asker).close()
        return chunk

    def _ask(self, request: dict[str, Any], data: bytes = b"") -> bytes:
        """Another worker may ask this one meanwhile. Neither waits for the other."""
        if not self._loop.next_round():  # Laconic listens only while it waits for an answer.
            return b""
        self._loop.channel.say({"progress": True, **request}, data)
        while "do" in (line := self._loop.receive()):
            self._loop.answer(line)
        answer: bytes = line.get("bytes", b"")
        return answer

    def introduce(self) -> None:
        """Publishes what `compare_start` gathers."""
        self.start_digests = self._loop.buffers.digests() if self._loop.sharing.workers > 1 else {}
        cores = sorted(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else []
        self._introduction = {"machine": _digest([socket.gethostname(), cores]), "buffers": _digest(self.start_digests)}
        self.publish("start", self._introduction)

    def compare_start(self) -> None:
        """Takes this worker's share of the cores, and the first worker's buffers and frozen parameters."""
        loop, own = self._loop, self._introduction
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
                loop.buffers.take_start(unchanged, start["digests"], f"worker {loop.sharing.worker}")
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
    """Several members of a cluster may share a machine. A number of threads that the script has chosen stays."""
    if "LACONIC_CORES" in os.environ:
        share = max(1, min(int(os.environ["LACONIC_CORES"]) // workers, int(os.environ["LACONIC_THREADS_MAX"])))
        given, now = int(os.environ.get("LACONIC_THREADS", os.environ["LACONIC_CORES"])), torch.get_num_threads()
        if share < now <= given or now == given < share:
            torch.set_num_threads(share)
