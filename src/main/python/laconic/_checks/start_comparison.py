"""Compares a worker with the others at its start: its machine, its buffers and frozen parameters, and its first
update."""

from __future__ import annotations

import hashlib
import json
import os
import socket
from typing import Any

import torch

from laconic import _device
from laconic._channel import group
from laconic._checks.script_checks import short_list
from laconic._exchange.buffers import COUNTER, Buffers
from laconic._exchange.changes import checksum
from laconic._exchange.exchange import Exchange
from laconic._exchange.packing import STATISTICS
from laconic._rounds.connection import Connection, Request
from laconic._rounds.peers import Peers
from laconic.errors import UsageError

OF_NORMS = *STATISTICS, COUNTER

SILENT_BYTES = 1 << 20
"""The run warns of a larger copy."""


class StartComparison:
    def __init__(self, connection: Connection, peers: Peers, buffers: Buffers, is_site: bool) -> None:
        """Publishes what `compare` gathers. Create this object before any training. is_site: with `data="own"`."""
        self._connection, self._peers, self._buffers, self._is_site = connection, peers, buffers, is_site
        self._digests = buffers.digests() if connection.sharing.workers > 1 else {}
        self._types = {name: str(buffers[name].dtype) for name in self._digests}
        cores = sorted(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else []
        self._own = {
            "machine": _digest([socket.gethostname(), cores]),
            "buffers": _digest(self._digests),
            "dealt": bool(connection.sharing.dealt_to),
        }
        self._update: str | None = None  # the hash of the first round's result, in a group's leader
        self._awaits_updates = False
        peers.publish("start", self._own)
        peers.topics["digests"] = self._differing
        peers.offer_under("types", lambda: [self._digests, self._types])
        self.present = 1  # the workers that have taken part in `compare`

    def _differing(self, request: Request) -> dict[str, Any]:
        names = [
            name
            for name, digest in self._digests.items()
            if digest != request["digests"].get(name) and name in self._buffers
        ]
        return {"digests": self._digests, "values": self._buffers.values(filter(self._is_copied, names))}

    def _is_copied(self, name: str) -> bool:
        """With data of its own, a worker may have computed a buffer from its rows."""
        is_common = (
            self._connection.sharing.split != "own"
            or isinstance(self._buffers[name], torch.nn.Parameter)
            or name.endswith(OF_NORMS)
        )
        return is_common and not self._is_site and not self._buffers.is_quantized(name)

    def _request(self, other: int) -> dict[str, str]:
        """Warns of a large copy. Returns the digests to send: with the other worker's digest a tensor is not copied."""
        theirs: list[dict[str, str]] = self._peers.fetch(other, "types") or [{}, {}]
        digests, types = theirs
        names = [
            name
            for name, digest in self._digests.items()
            if digests.get(name, digest) != digest and self._is_copied(name)
        ]
        if self._buffers.size(names) <= SILENT_BYTES:
            return self._digests
        worker, remedy = self._connection.sharing.worker, "Load the same base model, in the same type, on all machines."
        if kept := [name for name in names if types[name] != self._types[name]]:
            self._connection.warn(
                f"Worker {worker} has {short_list(kept)} in {self._types[kept[0]]}, "
                f"and worker {other} in {types[kept[0]]}. Each keeps its own. {remedy}"
            )
        if copied := [name for name in names if name not in kept]:
            size = self._buffers.size(copied) / 1e6
            self._connection.warn(
                f"Worker {worker} copies {size:.0f} MB from worker {other}, "
                f"because they differ in {short_list(copied)}. {remedy}"
            )
        return {**self._digests, **{name: digests[name] for name in kept}}

    def _check_uncopied(self, digests: dict[str, str]) -> None:
        names = [
            name
            for name in {**self._digests, **digests}
            if digests.get(name) != self._digests.get(name) and not name.endswith(OF_NORMS)
        ]
        if names and self._is_site:
            raise UsageError(
                f"the sites' models differ in {short_list(names)}: name these tensors in local=, "
                "or give them equal values at all sites"
            )
        if kept := [name for name in names if name in self._buffers and not self._is_copied(name)]:
            rest = (
                "because quantized weights cannot be copied"
                if self._buffers.is_quantized(kept[0])
                else "and model.safetensors has one worker's"
            )
            self._connection.warn(f"The workers differ in {short_list(kept)}. Each keeps its own values, {rest}.")

    def compare(self) -> None:
        """Takes this worker's share of the cores, and the first worker's buffers and frozen parameters."""
        worker, own = self._connection.sharing.worker, self._own
        if not self._peers.others:
            return
        workers = {k: each for k, each in enumerate(self._peers.gather("start", own)) if each}
        workers.setdefault(worker, own)
        self.present = len(workers)
        for other, each in workers.items():
            if each["dealt"] != own["dealt"]:
                raise UsageError(
                    f'worker {other} and worker {worker} do not deal the steps of pace="own" alike: '
                    "give all machines the same script"
                )
        if self._connection.sharing.split == "own" and not self._is_site and worker == min(workers):
            self._connection.tell(
                {
                    "remark": (
                        'With data="own" in the script, the sites weigh by their rows, and keep their output and seeds.'
                    )
                }
            )
        _share_cores(sum(each["machine"] == own["machine"] for each in workers.values()))
        if workers[min(workers)]["buffers"] == own["buffers"]:
            return
        for other in sorted(workers.keys() - {worker}):
            start = self._peers.fetch(other, "digests", self._request(other))
            if start:
                self._check_uncopied(start["digests"])
                self._buffers.load_initial(start["values"], start["digests"], self._digests, f"worker {worker}")
                return
        self._connection.warn(
            f"Worker {worker} has other buffers or frozen parameters than the run, and could copy none."
        )

    def publish_update(self, exchange: Exchange, downloads: _device.Downloads) -> None:
        """Call it before each report. With `pace="own"`, `FirstSteps` compares the workers instead."""
        if (
            self._connection.round == self._connection.first_round
            and self._peers.others
            and not self._connection.sharing.dealt_to
            and exchange.differs()
        ):
            self._awaits_updates = True
            if not group.current.process:
                sums = list(map(checksum, exchange.trained.tensors()))
                downloads.add(torch.stack([each.to(sums[0].device) for each in sums]), self._publish_sums)

    def _publish_sums(self, sums: torch.Tensor) -> None:
        self._update = _digest(sums.tolist())
        self._peers.publish("update", self._update)

    def compare_update(self) -> None:
        """Warns of workers whose first round had the same result. Call it after each merge."""
        if not self._awaits_updates:
            return
        self._awaits_updates, update = False, group.current.from_leader(lambda: self._update)
        same = [str(k) for k, each in enumerate(self._peers.gather("update", update, wait=False)) if each == update]
        if len(same) > 1:
            self._connection.warn(
                f"Workers {', '.join(same[:-1])} and {same[-1]} sent the same update, "
                "so they train on the same batches. Seed a generator of the script's own with the worker's rank, "
                "or draw from the global generators."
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
