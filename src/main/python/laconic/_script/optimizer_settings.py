"""Carries a user's changes of the optimizers' settings over a stop.

Suppose a script had `lr=0.01`, its schedule has reached 0.004, and the corrected script has `lr=0.001`. The run then
goes on at 0.0004. A saved state has the settings that its script has **declared**: in the optimizer's constructor, or
in the block before the first loop.
"""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping
from contextlib import contextmanager
from typing import Any
from weakref import WeakKeyDictionary

import torch
from torch.optim import Optimizer

from laconic import _device
from laconic._script import in_place, optimizers, schedulers
from laconic._script.saved_objects import SavedObjects

RATES = "lr", "initial_lr", "max_lr", "min_lr"

SET_IN_BLOCK = *RATES, "weight_decay", "betas", "momentum", "eps"
"""The settings that the block's first lines may declare.

Some optimizers keep their progress in a group's other entries.
"""

NEED_MOMENTS = "amsgrad", "centered"

HAND_RATE = "lr in the block"

Group = dict[str, Any]


class OptimizerSettings:
    def __init__(self, objects: SavedObjects) -> None:
        """Create this object before any state is loaded."""
        self._objects = objects
        self._declared: WeakKeyDictionary[Optimizer, list[Group]] = WeakKeyDictionary()
        self._hidden: dict[Optimizer, list[Group]] = {}  # the loaded settings, while the script still sees its own
        self._loaded: dict[str, list[Group]] = {}  # the settings after the last load
        self.is_open = True  # whether the script may still declare settings
        self.note_new()

    def note_new(self) -> None:
        for each in self._objects.optimizers.values():
            self._declared.setdefault(each, [_plain(group) for group in each.param_groups])

    @contextmanager
    def loading(self) -> Iterator[None]:
        """Until `close` the script keeps its own settings.

        Else a line such as `lr *= 0.1` would apply again after each restart.
        """
        own = {each: _taken(each) for each in self._declared if self.is_open}
        yield
        for each, groups in own.items():
            self._hidden[each] = _taken(each)
            _put(each, groups)
        self._loaded = {
            name: list(map(_plain, _taken(each))) for name, each in self._objects.optimizers.items() if each not in own
        }

    def close(self, declares: bool) -> None:
        """The training begins. declares: false inside a loop, whose lines may set a rate for each step."""
        self.is_open = False
        for each, declared in self._declared.items():
            scheduled = [
                rate for scheduler in self._schedulers_of(each).values() for rate in getattr(scheduler, "_last_lr", ())
            ]
            changes = [
                {key: value for key, value in _plain(now).items() if value != then.get(key)}
                for now, then in zip(_taken(each), declared)
            ]
            _put(each, self._hidden.pop(each, []))
            for group, then, changed in zip(each.param_groups, declared, changes):
                if (
                    declares
                    and "lr" in changed
                    and (rate := changed.pop("lr")) not in scheduled
                    and "initial_lr" not in changed
                ):
                    changed[HAND_RATE] = rate
                in_place.update([then if declares else group], [changed])
        self._loaded = {name: list(map(_plain, _taken(each))) for name, each in self._objects.optimizers.items()}

    def _schedulers_of(self, optimizer: Optimizer) -> dict[str, Any]:
        others = {
            name: getattr(each, "scheduler", each)
            for name, each in self._objects.all.items()
            if not isinstance(each, Optimizer)
        }
        return {
            name: each
            for name, each in others.items()
            if optimizers.unwrapped(getattr(each, "optimizer", None)) is optimizer
        }

    def saved(self) -> dict[str, Any]:
        """An optimizer that the script has made during the training has only its defaults."""
        return {
            name: self._declared.get(each) or _plain(each.defaults) for name, each in self._objects.optimizers.items()
        }

    def compared(self, exchanged: Container[int]) -> dict[str, str]:
        """The declared settings in which all workers must agree, by their names in a message. exchanged: the ids of
        these parameters."""
        found = {}
        for name, each in self._objects.optimizers.items():
            for index, (group, declared) in enumerate(zip(each.param_groups, self._declared.get(each, ()))):
                if any(id(p) in exchanged for p in group["params"]):
                    values = {
                        "learning rate": _base_rate(declared),
                        **{key: declared.get(key) for key in SET_IN_BLOCK if key not in RATES},
                    }
                    where = name + f"'s group {index}" * bool(index)
                    found["the optimizer"] = type(each).__name__
                    found.update(
                        {f"the {key} of {where}": _text(value) for key, value in values.items() if value is not None}
                    )
        return found

    def overwritten(self) -> list[str]:
        """Sentences on the settings that the script has changed since the last load, and that the next load sets
        back."""
        return [
            f"{name} keeps its saved {key} = {then[key]}, because the script sets {value} in lines that have run "
            "before the stop. To change a setting, write it into the optimizer's constructor."
            for name, each in self._objects.optimizers.items()
            for now, then in zip(each.param_groups, self._loaded.get(name, ()))
            for key, value in _plain(now).items()
            if then.get(key, value) != value
            and not any(value in getattr(one, "_last_lr", ()) for one in self._schedulers_of(each).values())
        ]

    def applied(self, saved: Mapping[str, Any]) -> tuple[dict[str, Any], list[str]]:
        """The objects' saved states with the user's changes, and a sentence on each change. `saved` stays as it is."""
        states, said = dict(saved["states"]), []
        for name, now in self.saved().items() if not self.is_open else ():
            then, groups = saved.get("settings", {}).get(name), states.get(name, {}).get("param_groups", ())
            if isinstance(now, dict) and isinstance(then, dict) and now != then:
                said.append(f"{name} keeps its saved settings, because the script makes it during the training.")
            elif isinstance(now, list) and groups and not isinstance(then, dict):
                own = {
                    each: schedulers.copied(states[each])
                    for each in self._schedulers_of(self._objects.optimizers[name])
                    if each in states
                }
                groups = [dict(each) for each in groups]
                states.update({**own, name: {**states[name], "param_groups": groups}})
                for index, (group, old, new) in enumerate(zip(groups, then or map(_guessed, groups, now), now)):
                    said += [
                        f"{name} {each}."
                        for each in (*_change(group, old, new), *_change_rate(group, old, new, index, [*own.values()]))
                    ]
                    if not then and (
                        kept := [
                            key
                            for key in SET_IN_BLOCK
                            if key != "lr" or "initial_lr" not in new and HAND_RATE not in new
                        ]
                    ):
                        said += [
                            _of_earlier_release(name, key, group[key])
                            for key in kept
                            if key in new and group.get(key, new[key]) != new[key]
                        ]
        return states, said


def _text(value: Any) -> str:
    return f"({', '.join(map(_text, value))})" if isinstance(value, (tuple, list)) else f"{value:g}"


def _guessed(group: Group, now: Group) -> Group:
    """Releases up to d744de27 saved no declared settings. Only a schedule's base rate is known."""
    return {
        **{key: value for key, value in now.items() if key != HAND_RATE},
        **_plain({key: group[key] for key in RATES[1:] if key in group}),
    }


def _of_earlier_release(name: str, key: str, value: Any) -> str:
    return (
        f"{name} keeps its saved {key} = {value}, because an earlier release has not stored whether the training has "
        "set that value."
    )


def _change(group: Group, old: Group, new: Group) -> Iterator[str]:
    for key, value in new.items():
        if key in (*RATES, HAND_RATE) or old.get(key, value) == value:
            continue
        if not group.get(key) and (key in NEED_MOMENTS or key == "momentum" and "centered" in group):
            yield f"keeps {key} = {group.get(key)}, because its saved state lacks the moments for {key} = {value}"
        else:
            group[key] = value
            yield f"goes on with the script's new {key} = {value}; it was {old[key]}"


def _change_rate(group: Group, old: Group, new: Group, index: int, schedules: list[dict[str, Any]]) -> Iterator[str]:
    """A new base rate keeps the decay so far. Without a schedule, a rate that the block sets is the new rate itself."""
    before, wanted = _base_rate(old), _base_rate(new)
    if wanted == before or wanted is None or group["lr"] is None:
        return
    base = _base_rate(_plain(group)) if "initial_lr" in group else None if HAND_RATE in new else before
    rate, floor = group["lr"], max(map(schedulers.lowest_rate, schedules), default=0)
    group["lr"] = (
        floor + (rate - floor) / (base - floor) * (wanted - floor) if base and base != floor else rate * 0 + wanted
    )
    group.update({key: group[key] / base * wanted if base else wanted for key in RATES[1:] if key in group})
    for each in schedules:
        schedulers.set_rates(each, index, group)
    yield f"goes on with the script's new learning rate {wanted:g}; it was {before or 0:g}"


def _base_rate(group: Group) -> float | None:
    return next((group[key] for key in (HAND_RATE, "max_lr", "initial_lr", "lr") if key in group), None)


def _taken(optimizer: Optimizer) -> list[Group]:
    """Copies, because a load overwrites the settings that are tensors."""
    return [
        {key: schedulers.copied(group[key]) for key in SET_IN_BLOCK if key in group} for group in optimizer.param_groups
    ]


def _put(optimizer: Optimizer, taken: list[Group]) -> None:
    for group, settings in zip(optimizer.param_groups, taken):
        for key in set(RATES[1:]) - settings.keys():
            group.pop(key, None)
    in_place.update(optimizer.param_groups, taken)


def _plain(group: Mapping[str, Any]) -> Group:
    """The entries that are numbers, or tuples of numbers."""
    values = {
        key: float(_device.to_host(each)) if key in RATES and torch.is_tensor(each) else each
        for key, each in group.items()
        if key != "params"
    }
    return {
        key: each
        for key, each in values.items()
        if all(isinstance(one, (int, float)) for one in (each if isinstance(each, (tuple, list)) else [each]))
    }
