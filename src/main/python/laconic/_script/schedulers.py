"""Reads, moves and restores the schedulers of `torch.optim`. They can only step forward."""

from __future__ import annotations

import copy
import functools
import warnings
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

import torch
from torch.optim.lr_scheduler import LambdaLR, LRScheduler, ReduceLROnPlateau, SequentialLR

from laconic._script import in_place

ENDS = "total_steps", "total_iters", "T_max"
LENGTHS = *ENDS, "milestones", "_milestones", "step_size", "T_0"
"""The settings that a script changes if it trains for more or fewer steps."""


def counts_steps(scheduler: Any) -> bool:
    return isinstance(scheduler, LRScheduler) and not isinstance(scheduler, ReduceLROnPlateau)


def count(scheduler: Any) -> int:
    """A `ChainedScheduler` has no count of its own."""
    return int(scheduler.last_epoch) if hasattr(scheduler, "last_epoch") else count(scheduler._schedulers[0])


def saved_count(saved: Mapping[str, Any]) -> int:
    return int(saved["last_epoch"]) if "last_epoch" in saved else saved_count(saved["_schedulers"][0])


def end(scheduler: Any) -> int | None:
    """The count at which a schedule is over, if it has one."""
    return next((int(vars(scheduler)[key]) for key in ENDS if vars(scheduler).get(key)), None)


def lengths(scheduler: Any) -> list[int]:
    """The numbers of steps in a schedule's settings, and in those of its parts."""
    values = [vars(scheduler).get(key) or [] for key in LENGTHS] + [
        lengths(each) for each in getattr(scheduler, "_schedulers", ())
    ]
    return [int(each) for value in values for each in (value if isinstance(value, Iterable) else [value])]


def advance(scheduler: Any, target: int) -> None:
    # The script repeats a step after the schedule's last one.
    if target < count(scheduler) == getattr(scheduler, "total_steps", None):
        scheduler.last_epoch = target - 1
    # OneCycleLR refuses a further step.
    steps = min(target, getattr(scheduler, "total_steps", None) or target) - count(scheduler)
    if steps > 0 and count(scheduler) == 0:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # torch may not have seen this process's optimizer take a step
            scheduler.step()
        steps -= 1
    for _ in range(steps):
        scheduler.step()


def on_creation(notify: Callable[[Any], None]) -> None:
    """Has a function called whenever the script makes a scheduler.

    That is much cheaper than a search of all objects.
    """
    original = LRScheduler.__init__

    @functools.wraps(original)
    def created(*arguments: Any, **named: Any) -> None:
        notify(arguments[0])
        original(*arguments, **named)

    LRScheduler.__init__ = created  # type: ignore[method-assign]


class Snapshot:
    """The states of some schedulers, and the settings of their optimizers."""

    def __init__(self, schedulers: Sequence[Any]) -> None:
        self.counts = list(map(count, schedulers))
        self._states = [(each, copied(each.state_dict())) for each in schedulers]
        groups = [group for each in schedulers for group in each.optimizer.param_groups]
        self._settings = [
            (group, {key: copied(group[key]) for key in ("lr", "momentum", "betas") if key in group})
            for group in groups
        ]

    def restore(self) -> None:
        for scheduler, state in self._states:
            scheduler.load_state_dict(copied(state))
        for group, saved in self._settings:
            in_place.update([group], [saved])


def is_edited(scheduler: Any, saved: Mapping[str, Any]) -> bool:
    """Whether the script now makes this schedule with another length than a saved state has."""
    parts = zip(getattr(scheduler, "_schedulers", ()), saved.get("_schedulers", ()))
    return any(vars(scheduler).get(key) != saved[key] for key in LENGTHS if key in saved) or any(
        is_edited(*each) for each in parts
    )


def replay(scheduler: Any, saved: Mapping[str, Any]) -> None:
    """Takes a schedule from its beginning to the count of a saved state."""
    _begin(scheduler, resets=True)
    advance(scheduler, saved_count(saved))


def _begin(scheduler: Any, resets: bool) -> None:
    for group in scheduler.optimizer.param_groups if resets else ():
        in_place.update([group], [{"lr": group.get("initial_lr", group["lr"])}])
    parts = getattr(scheduler, "_schedulers", ())
    if isinstance(scheduler, SequentialLR):
        scheduler.last_epoch, parts = 0, parts[:1]
    for each in parts:
        _begin(each, resets=False)
    if not parts:
        scheduler.base_lrs = [group.get("initial_lr", group["lr"]) for group in scheduler.optimizer.param_groups]
        scheduler.last_epoch = -1
        scheduler._initial_step()


def lowest_rate(saved: Mapping[str, Any]) -> float:
    """The rate toward which the present part of a saved schedule decays."""
    if "_milestones" in saved:
        return lowest_rate(saved["_schedulers"][sum(each <= saved["last_epoch"] for each in saved["_milestones"])])
    return float(saved.get("eta_min", 0))


def set_rates(saved: dict[str, Any], index: int, group: Mapping[str, Any]) -> None:
    """Writes a parameter group's new rates into a saved schedule. timm's schedules have `base_values`."""
    for key, setting in ("base_lrs", "initial_lr"), ("base_values", "initial_lr"), ("_last_lr", "lr"):
        if index < len(saved.get(key, ())) and setting in group:
            saved[key][index] = copied(group[setting])
    for each in saved.get("_schedulers", ()):
        set_rates(each, index, group)


def refresh(scheduler: Any) -> None:
    """A saved state lacks the function of a `LambdaLR`, so the saved rate may be that of another function."""
    if type(scheduler) is LambdaLR:
        for group, rate, base, factor in zip(
            scheduler.optimizer.param_groups, scheduler.get_last_lr(), scheduler.base_lrs, scheduler.lr_lambdas
        ):
            if group["lr"] == rate:
                in_place.update([group], [{"lr": base * factor(scheduler.last_epoch)}])


def copied(value: Any, tensors: bool = True) -> Any:
    """Copies containers, and tensors if asked to. It shares all other objects."""
    if isinstance(value, torch.Tensor):
        return value.clone() if tensors else value
    if type(value) is dict:
        return {key: copied(each, tensors) for key, each in value.items()}
    if type(value) in (list, tuple):
        return type(value)(copied(each, tensors) for each in value)
    return copy.copy(value) if isinstance(value, dict) else value
