"""Keeps a trainer's best checkpoint in every worker.

Only rank 0 writes the script's files, and the workers may share no disk.
"""

from __future__ import annotations

import os
import sys
import tempfile
from collections.abc import Callable
from contextlib import suppress
from typing import Any, NamedTuple

import torch

from laconic import _checksums, _device
from laconic._channel import group
from laconic._script.object_states import merged
from laconic._trainers.trainer_loop import TrainerLoop


class Report(NamedTuple):
    """What a worker tells the others: the step of its `best` checkpoint, and that of the copy that it has `kept`."""

    worker: int
    best: int | None
    kept: int | None
    is_from_disk: bool
    was_restarted: bool


class BestCheckpoint:
    """A worker's copy in a temporary folder. The model is common at each checkpoint, so the copy costs no traffic."""

    def __init__(self, owner: TrainerLoop, topic: str) -> None:
        self._owner, self._topic = owner, topic
        self._folder = group.current.on_leader(lambda: tempfile.TemporaryDirectory(prefix="laconic-"))
        self.path: str = group.current.from_leader(
            lambda: os.path.join(self._folder.name if self._folder else "", "best.ckpt")
        )
        self.step: int | None = None  # the step of the copy
        owner.loop.peers.offer_under(topic, lambda: self.read() if self.is_kept() else None)

    def keep(self, step: int, content: Callable[[], Any]) -> None:
        """The trainer has a new best checkpoint. A site's saved states get the tensors that no peer could give back."""
        loop = self._owner.loop
        self._write(step, content)
        if loop.gate and not group.current.process:
            whole = content()
            staying = _tensors_outside(whole, loop.gate.part(f"answer {self._topic}", whole))
            loop.tensors.local.at_best = {**loop.tensors.local.at_best, self._topic: {"step": step, "tensors": staying}}

    def _write(self, step: int, content: Callable[[], Any]) -> None:
        if group.current.from_leader(lambda: self._save(step, content())):  # The other processes wait for the file.
            self.step = step

    def _save(self, step: int, content: Any) -> bool:
        """After a failure, as on a full disk, the earlier copy stays."""
        aside = f"{self.path}.new"
        try:
            with open(aside, "wb") as file:
                torch.save(content, file)
            _checksums.Checksum().add_to(aside)
            os.replace(aside, self.path)
        except (OSError, RuntimeError) as error:  # `torch.save` hides the system's error behind one of its own.
            with suppress(OSError):
                os.remove(aside)
            loop = self._owner.loop
            loop.warn(f"Worker {loop.sharing.worker} cannot write its best checkpoint, of step {step}, to {self.path}.")
            print(f"The best checkpoint cannot be written: {error.__context__ or error}", file=sys.stderr)
            return False
        return True

    def is_kept(self) -> bool:
        """Whether this worker has an intact copy. A damaged one is named, and forgotten."""
        if self.step is not None and (not os.path.exists(self.path) or _checksums.is_damaged(self.path)):
            self._owner.loop.connection.tell({"damaged": self.path})
            self.step = None
        return self.step is not None

    def read(self) -> Any:
        return torch.load(self.path, "cpu", weights_only=False)

    def agree(self, step: int | None, from_disk: Callable[[], Any] | None, complete: Callable[[Any], Any]) -> bool:
        """At the end of the training: makes the copy that of the first worker's best step. Returns whether this worker
        now has it.

        from_disk: reads the trainer's own file of this worker's best step, if there is one.
        complete: adds this worker's own entries to a peer's copy.
        """
        owner = self._owner
        # A peer's copy beats a file that may be stale.
        is_from_disk = not (self.is_kept() and step == self.step) and from_disk is not None
        if is_from_disk and from_disk and step is not None:
            content = from_disk()
            self._write(step, lambda: content)
        worker = owner.loop.sharing.worker
        report = Report(worker, step, self.step, is_from_disk, owner.was_restarted)
        found = [Report(*each) for each in owner.meeting_at_end(self._topic, report)]
        # A restarted worker may have missed an evaluation.
        steps = [each.best for each in found if each.best is not None and not each.was_restarted]
        wanted = steps[0] if steps else max((each.best for each in found if each.best is not None), default=None)
        if wanted is None:
            return False
        holders = {each for each in found if each.kept == wanted}
        for holder in sorted(holders, key=lambda each: (each.is_from_disk, each.worker != worker, each.worker)):
            if holder.worker == worker:
                return True
            if fetched := owner.loop.peers.fetch(holder.worker, self._topic):
                self._take(wanted, complete(fetched))
                return self.step == wanted
        owner.loop.warn(
            f"Worker {worker} {'was restarted' if owner.was_restarted else 'has lost its copy'}, "
            f"and no other worker has the best checkpoint, of step {wanted}."
        )
        return False

    def _take(self, step: int, fetched: Any) -> None:
        self._write(step, lambda: merged(fetched, self._local_tensors(step)))

    def _local_tensors(self, step: int) -> Any:
        """A peer's copy lacks them."""
        loop = self._owner.loop
        at_best = loop.tensors.local.at_best
        if self._topic in at_best and at_best[self._topic]["step"] == step:
            return at_best[self._topic]["tensors"]
        if str(step) in at_best:  # as release 6ea7c4b2 has saved them
            return at_best[str(step)]
        if loop.tensors.local.patterns:
            loop.warn(
                f"Worker {loop.sharing.worker} has no local tensors of step {step}, "
                "so the best checkpoint gets its last ones."
            )
        return {}


def _tensors_outside(whole: dict[str, Any], part: dict[str, Any]) -> dict[str, Any]:
    """Copies of the tensors that the dicts of the part lack."""
    found: dict[str, Any] = {}
    for key, value in whole.items():
        if key not in part and torch.is_tensor(value):
            found[key] = _device.to_host(value, copy=True)
        elif key in part and isinstance(value, dict):
            found[key] = _tensors_outside(value, part[key])
    return found
