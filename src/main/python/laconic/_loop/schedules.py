"""Moves a script's learning-rate schedules to the run's position, which jumps with `pace="own"`."""

from __future__ import annotations

import copy
from dataclasses import asdict, dataclass
from typing import Any

import torch
from torch.optim.lr_scheduler import ReduceLROnPlateau

from laconic._loop.saved_objects import SavedObjects

Snapshot = tuple[dict[str, Any], list[dict[str, Any]]]
"""A scheduler's state, and the settings of its optimizer's groups."""


@dataclass
class Record:
    """How a script uses a schedule. The fields are saved."""

    count: int  # the schedule's steps when Laconic first saw it
    position: int  # the run's position then
    own_steps: int  # this worker's optimizer steps then
    advances: int = 0  # the script's steps of the schedule inside passes
    advanced_at: int = 0  # this worker's optimizer steps at the last of them


class Schedules:
    """A schedule follows the position while the script steps it as often as the optimizer, or a multiple of that."""

    def __init__(self, objects: SavedObjects) -> None:
        self._objects = objects
        self._records: dict[str, Record] = {}
        self._seen: dict[str, tuple[Any, int]] = {}  # by name, the scheduler and its count after the last move
        self._snapshots: dict[str, Snapshot] = {}
        self._has_searched = False

    def _named(self) -> dict[str, Any]:
        followers = [each for each in self._objects.schedulers if not isinstance(each, ReduceLROnPlateau)]
        names = {id(getattr(each, "scheduler", each)): name for name, each in self._objects.all.items()}
        return {names[id(each)]: each for each in followers if id(each) in names}

    def begin_pass(self, position: int, own_steps: int) -> None:
        """What the script has done between two passes stays. That is how a schedule by epochs is left alone."""
        if not self._has_searched:  # The script may have made a schedule inside the block.
            self._has_searched = True
            self._objects.search_again()
        for name, scheduler in self._named().items():
            if name not in self._records or self._seen.get(name, (scheduler,))[0] is not scheduler:
                self._records[name] = Record(_count(scheduler), position, own_steps)
            self._seen[name] = scheduler, _count(scheduler)
        self._snapshots.clear()

    def move_to(self, position: int, own_steps: int) -> None:
        """Call it inside a pass, before a step."""
        for name, (scheduler, seen) in self._seen.items():
            record = self._records[name]
            if _count(scheduler) > seen:
                record.advances, record.advanced_at = record.advances + _count(scheduler) - seen, own_steps
            ratio = int(record.advances / max(1, own_steps - record.own_steps) + 0.5)
            if ratio and record.advanced_at >= own_steps - 1:
                self._move(name, scheduler, record.count + ratio * (position - record.position))
            self._seen[name] = scheduler, _count(scheduler)

    def _move(self, name: str, scheduler: Any, target: int) -> None:
        """A repeated step must not move a schedule. Most schedules cannot step back, so a snapshot undoes the script's step."""
        groups = scheduler.optimizer.param_groups
        if _count(scheduler) > target and name in self._snapshots:
            state, settings = self._snapshots[name]
            scheduler.load_state_dict(_copied(state))
            for group, saved in zip(groups, settings):
                group.update({key: group[key].copy_(value) if torch.is_tensor(value) else value for key, value in saved.items()})
        total = getattr(scheduler, "total_steps", None)  # OneCycleLR refuses a step beyond that.
        if total and target < total <= scheduler.last_epoch:
            scheduler.last_epoch = total - 1
        for _ in range(min(target, total or target) - _count(scheduler)):
            scheduler.step()
        settings = [{key: _copied(value) for key, value in each.items() if key not in ("params", "param_names")} for each in groups]
        self._snapshots[name] = _copied(scheduler.state_dict()), settings

    def saved(self) -> dict[str, dict[str, int]]:
        return {name: asdict(each) for name, each in self._records.items()}

    def restore(self, saved: dict[str, dict[str, int]]) -> None:
        self._records, self._seen, self._snapshots = {name: Record(**each) for name, each in saved.items()}, {}, {}
        for record in self._records.values():  # A state is saved between a step and the next batch, where that step is counted.
            record.advances, record.advanced_at = record.advances + bool(record.advances), record.advanced_at + 1


def _count(scheduler: Any) -> int:
    """A `ChainedScheduler` has no count of its own."""
    return int(scheduler.last_epoch) if hasattr(scheduler, "last_epoch") else _count(scheduler._schedulers[0])


def _copied(value: Any) -> Any:
    """Copies containers and tensors, and shares all other objects."""
    if isinstance(value, torch.Tensor):
        return value.clone()
    if type(value) is dict:
        return {key: _copied(each) for key, each in value.items()}
    return [_copied(each) for each in value] if type(value) is list else copy.copy(value) if isinstance(value, dict) else value
