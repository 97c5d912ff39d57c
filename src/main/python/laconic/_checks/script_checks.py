"""Warns of what a script trains besides the exchanged parameters, and finds a schedule that does not fit a worker's
share."""

from __future__ import annotations

from weakref import WeakKeyDictionary

import torch
from torch.optim import Optimizer

from laconic._exchange.buffers import Buffers
from laconic._rounds.connection import Connection
from laconic._script import optimizers
from laconic._script.saved_objects import SavedObjects
from laconic.errors import UsageError


class ScriptChecks:
    def __init__(self, connection: Connection, objects: SavedObjects, buffers: Buffers, interface: str) -> None:
        self._connection, self._objects, self._buffers, self._interface = connection, objects, buffers, interface
        self._groups: WeakKeyDictionary[Optimizer, int] = WeakKeyDictionary()
        self._trained: list[str] = []
        self._shapes = {id(p): p.shape for p in objects.tensors if not torch.nn.parameter.is_lazy(p)}

    def is_new(self, optimizer: Optimizer) -> bool:
        """True at an optimizer's first step, and when it has got more parameters."""
        known, self._groups[optimizer] = self._groups.get(optimizer), len(optimizer.param_groups)
        return known != len(optimizer.param_groups)

    def check_optimizer(self, optimizer: Optimizer, exchanged: list[torch.Tensor]) -> None:
        self._buffers.find()
        shared = (
            set(map(id, [*exchanged, *self._buffers.values(self._buffers.names, detached=False).values()]))
            | self._buffers.local.ids()
        )
        held = [p for p in optimizers.parameters(optimizer) if isinstance(p, torch.nn.Parameter) and p.grad is not None]
        names = [
            self._objects.variable_names.get(id(p), f"a parameter of shape {list(p.shape)}")
            for p in held
            if id(p) not in shared
        ]
        if names and self._objects.may_search:
            self._connection.warn(
                f"The optimizer {type(optimizer).__name__} moves {short_list(names)}, "
                "which the workers do not exchange, so each trains its own. To exchange them, "
                f"give {self._interface} a list of all modules."
            )

    def check_buffers(self) -> None:
        """Warns of the tensors that have begun to be trained outside the exchanged vector."""
        before, self._trained = self._trained, [name for name in self._buffers.trained if name in self._buffers.moved]
        new = [name for name in self._trained if name not in before]
        inside = [name for name in new if name not in self._buffers.outside]
        added = [name for name in inside if self._is_added(self._buffers[name])]
        unfrozen = [name for name in inside if name not in added and id(self._buffers[name]) in self._buffers.stepped]
        written = [name for name in inside if name not in added + unfrozen]
        outside = [name for name in new if name in self._buffers.outside]
        if added:
            self._connection.warn(
                f"The script has added or resized {short_list(added)}. The workers average them after every round, "
                f"without compression. To compress them, make them before {self._interface} begins."
            )
        if unfrozen:
            self._connection.warn(
                f"The script has unfrozen {short_list(unfrozen)}. The workers average them after every round, "
                f"without compression. To compress them, freeze them only after {self._interface} has begun."
            )
        if written:
            self._connection.warn(
                f"The script changes {short_list(written)} without an optimizer. "
                "The workers average them after every round, without compression."
            )
        if outside:
            self._connection.warn(
                f"An optimizer moves {short_list(outside)}, which the model does not have. "
                "The workers average them after every round, without compression, and model.safetensors lacks them. "
                f"Give {self._interface} a list of all modules."
            )

    def _is_added(self, p: torch.Tensor) -> bool:
        return self._shapes.get(id(p)) != p.shape

    def check_planned_schedules(self, step: int, epochs: int, own: float, whole: float) -> None:
        """Refuses a schedule by steps whose length was computed from the whole loader.

        own, whole: the steps of an epoch in this worker's share, and in the whole loader.
        """
        for scheduler in self._objects.schedulers if whole >= own + 2 else ():
            total = _length_of(scheduler)
            if total and scheduler.last_epoch == step and abs(total - epochs * whole) < epochs:
                raise UsageError(
                    f"{type(scheduler).__name__} has {total} steps, but a worker takes only {epochs * own:.0f}, "
                    "because it has a share of the batches: compute the length from len(run.shard(loader)), "
                    'or add pace="own"'
                )

    def check_schedules(self, step: int) -> None:
        """Warns of such a schedule at the end, if the script's plan has not shown it."""
        workers = self._connection.sharing.workers
        for scheduler in self._objects.schedulers if workers > 1 else ():
            total = _length_of(scheduler)
            if total and scheduler.last_epoch == step and 0.75 <= scheduler.last_epoch * workers / total <= 1.25:
                self._connection.warn(
                    f"{type(scheduler).__name__} has taken only {scheduler.last_epoch} of its {total} steps, "
                    f"because each of {workers} workers has a share of the batches. "
                    "Compute its length from that share."
                )


def _length_of(scheduler: object) -> int:
    """0 if it is unknown."""
    return int(getattr(scheduler, "total_steps", None) or getattr(scheduler, "T_max", None) or 0)


def short_list(names: list[str]) -> str:
    return ", ".join(names[:3]) + (f" and {len(names) - 3} more" if len(names) > 3 else "")
