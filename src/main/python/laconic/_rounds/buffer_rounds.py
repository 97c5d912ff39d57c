"""Decides which buffers go with a report, and when a training loop loads the workers' combined buffers.

Small buffers go to this worker's JVM in every round, and cross the network only when a worker needs them. Large ones,
such as an EMA, stay in the script until a meeting, an evaluation or the model file needs them.
"""

from __future__ import annotations

import os
import struct
from collections.abc import Callable, Collection
from typing import Literal

import torch

from laconic import _device
from laconic._channel import group
from laconic._exchange import packing, sharded
from laconic._exchange.buffers import COUNTER, Buffers
from laconic._exchange.weight_copies import WeightCopies
from laconic._rounds.connection import Connection, Request
from laconic._rounds.rounds import Rounds
from laconic.errors import UsageError

SMALL_BYTES = 1 << 20

MESSAGE_BYTES = 1 << 31
"""The JVM holds a worker's buffers in one array."""

COPIED_BYTES = 16 << 10
"""The bytes of the first worker's buffers that may be copied for each training step.

Larger buffers are copied less often.
"""

DELAYED_STEPS = 16
"""The fewest steps between two such copies in a loop with a delay, because the loop waits for each copy."""

Occasion = Literal["round", "meeting", "end"]


class BufferRounds:
    def __init__(
        self, connection: Connection, rounds: Rounds, buffers: Buffers, copies: WeightCopies, evaluates: bool
    ) -> None:
        """evaluates: whether the script has a function `evaluate`."""
        self._connection, self._rounds, self._buffers, self._copies = connection, rounds, buffers, copies
        self._evaluate_every = int(os.environ.get("LACONIC_EVALUATE_EVERY", "1")) if evaluates else 0
        self.only_at_end: Collection[str] = ()  # the mirrors that the script has not named
        self.unfrozen: dict[str, torch.Tensor] = {}  # with a delay, the trained tensors at the last report
        self.needs_statistics = False  # whether each report must have those of batch norm
        self._complete = True  # whether the last report had all that a meeting needs
        self._averages_copies = True  # false once the optimizer's copies have proved too large

    @property
    def _may_lack_steps(self) -> bool:
        """At its own pace a worker may meet the others before its first step, when none of its buffers has changed."""
        return bool(self._connection.sharing.dealt_to and self._buffers.names)

    def _chosen(self, round: int, occasion: Occasion) -> list[str]:
        buffers = self._buffers
        shared, trained = buffers.without(buffers.changed, self.only_at_end), buffers.trained
        if occasion == "end":
            return buffers.changed
        evaluated = self._evaluate_every and round % self._evaluate_every == 0
        if occasion == "meeting" or evaluated or buffers.size(shared) - buffers.size(trained) <= SMALL_BYTES:
            return shared
        return (
            trained
            + self._copied(round)
            + [name for name in (buffers.statistics if self.needs_statistics else ()) if name in shared]
        )

    def _copied(self, round: int) -> list[str]:
        """The buffers that are copied from the first worker before this round."""
        names = self._buffers.copied if self._connection.sharing.workers > 1 else []
        steps = max(self._buffers.size(names) // COPIED_BYTES, DELAYED_STEPS if self._rounds.delay else 1)
        return names if round % -(-steps // self._rounds.steps) == 0 else []

    def collect(self, occasion: Occasion, downloads: _device.Downloads) -> Callable[[], None]:
        """Starts finding the changed tensors and copying them for the report. The returned function publishes them."""
        buffers, round = self._buffers, self._connection.round + 1
        if occasion != "round":  # `is_behind` may have found further tensors.
            self._check_size()
        looked = buffers.look(downloads, round if occasion == "round" else None)
        entries: dict[str, bytes] = {}
        group.current.on_leader(
            lambda: buffers.pack(self._chosen(round, occasion), self._connection.sharing.worker, downloads, entries)
        )
        copied = self._copy_trained({})

        def publish() -> None:
            looked()
            self._check_shards()
            self._check_size()
            self.publish(round, occasion, entries)
            self.unfrozen = self._copy_trained(copied)

        return publish

    def _copy_trained(self, copied: dict[str, torch.Tensor]) -> dict[str, torch.Tensor]:
        """copied: earlier copies, which stay."""
        trained = self._buffers.values(self._buffers.trained if self._rounds.delay else ())
        return {name: copied[name] if name in copied else value.clone() for name, value in trained.items()}

    def _check_shards(self) -> None:
        for name in self._buffers.changed:
            if sharded.is_sharded(self._buffers[name]):
                raise UsageError(
                    f"the sharded tensor {name} changes, and is not exchanged: "
                    "let all trained layers require a gradient when the training begins, "
                    "and compute an EMA from saved models"
                )

    def _check_size(self) -> None:
        """Checks the message's size.

        Only changed tensors count: a frozen reference model looks like an EMA, but never travels.
        """
        buffers = self._buffers
        if (
            buffers.packed_size(buffers.changed)
            >= MESSAGE_BYTES
            > buffers.packed_size(buffers.without(buffers.changed, self.only_at_end))
        ):
            names = ", ".join(self.only_at_end)  # Release 024cb729 has trained such scripts.
            self._connection.warn(
                f"The EMA {names} is not averaged, because at most 2 GiB can travel. Each worker keeps its own."
            )
            buffers.forget(self.only_at_end)
        if buffers.packed_size(buffers.changed) >= MESSAGE_BYTES:
            raise UsageError(
                "the tensors that travel without compression, such as "
                f"{max(buffers.changed, key=lambda name: buffers[name].numel())}, exceed 2 GiB: "
                "compute an EMA from saved models, let all trained layers require a gradient when the training "
                "begins, and register a large buffer with persistent=False"
            )
        if self._averages_copies and buffers.packed_size(buffers.changed) + self._copies.packed_size() >= MESSAGE_BYTES:
            self._averages_copies = False
            self._connection.warn(
                "The optimizer's copies of the weights will not be averaged at the end, "
                "because at most 2 GiB can travel. Each worker keeps its own, "
                "so a schedule-free optimizer's eval() gives each worker another model."
            )

    def publish(self, round: int, occasion: Occasion, entries: dict[str, bytes]) -> None:
        """entries: the packed entries of the tensors that are packed already."""
        changed, names = self._buffers.changed, self._chosen(round, occasion)
        self._complete = set(names) >= set(self._buffers.without(changed, self.only_at_end))
        marks = ["look"] if self._evaluate_every and not self._complete else []
        marks += ["export"] if len(names) < len(changed) or self._copies and occasion != "end" else []
        if (changed or self._copies or self._may_lack_steps) and not group.current.process:
            packed = self._packed(names, occasion, entries) + b"".join(map(packing.mark, marks))
            self._connection.tell({"publish": "buffers", "round": round}, packed)

    def _packed(self, names: list[str], occasion: Occasion, entries: dict[str, bytes]) -> bytes:
        downloads = _device.Downloads()
        self._buffers.pack(
            [name for name in names if name not in entries], self._connection.sharing.worker, downloads, entries
        )
        downloads.wait()
        offsets = self._copies.offsets() if occasion == "end" and self._averages_copies else ()
        return b"".join(
            [
                *(entries[name] for name in names if name in entries),
                *(packing.mean(name, _device.to_host(offset)) for name, offset in offsets),
            ]
        )

    def reply(self, request: Request) -> bytes:
        """Packs all changed tensors for the JVM, after their round.

        By that round the JVM leaves out a worker that stopped earlier.
        """
        return struct.pack(">q", min(request["tensors"], self._connection.round)) + self._packed(
            self._buffers.changed, "end", {}
        )

    def is_behind(self, occasion: Occasion) -> bool:
        """Whether the last report lacks what the occasion needs, as when the script has changed a buffer since."""
        modified = [name for name in self._buffers.look_now() if not name.endswith(COUNTER)]
        return (
            bool(modified)
            if occasion == "end"
            else bool(self._buffers.without(modified, self.only_at_end)) or not self._complete
        )

    def _combined(self) -> dict[str, packing.Entry]:
        return packing.unpacked(self._connection.call({"ask": "mean", "round": self._connection.round}))

    def load_for_round(self) -> None:
        """Loads the mean of the trained tensors, and the first worker's buffers if they are due."""
        buffers, worker = self._buffers, self._connection.sharing.worker
        trained, copied = buffers.trained, self._copied(self._connection.round)
        if not trained and not copied or self._connection.ended:
            return
        buffers.find()
        since = {
            name: buffers[name].detach() - value
            for name, value in self.unfrozen.items()
            if name in buffers and buffers[name].shape == value.shape
        }
        entries = self._combined()
        buffers.load_entries(
            {name: entries[name] for name in trained + copied if name in entries and entries[name].worker != worker}
        )
        for name in since.keys() & entries.keys():
            buffers[name].detach().add_(since[name])

    def load_statistics(self) -> None:
        entries = self._combined()
        self._buffers.load_entries({name: entries[name] for name in self._buffers.statistics if name in entries})

    def load_for_meeting(self) -> None:
        if (
            self._buffers.without(self._buffers.changed, self.only_at_end) or self._may_lack_steps
        ) and not self._connection.ended:
            self._buffers.load_entries(self._combined())
