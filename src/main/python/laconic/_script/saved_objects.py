"""Finds the objects whose state a restarted worker needs: the script's optimizers and schedulers, and those that it
names."""

from __future__ import annotations

from collections.abc import Mapping
from types import FrameType
from typing import Any
from weakref import WeakKeyDictionary, WeakSet

import torch
from torch.optim import Optimizer

from laconic._data.places import Places
from laconic._script import object_states, optimizers
from laconic._script.model_layout import LATE

SEARCHES_MAX = 20
"""Limits the searches of the process's objects: each takes a tenth of a second, and a script may make an optimizer for
each batch."""


class SavedObjects:
    def __init__(self, state: Mapping[str, Any] | None) -> None:
        self.named = object_states.check(state)  # the script's argument `state`
        self.places = Places(self.named)
        self.schedulers: list[Any] = []
        self.tensors: list[torch.Tensor] = []  # the model's parameters, and those of `outside`
        self.late: list[torch.Tensor] = []  # the parameters that the model has got during the training
        # what an optimizer holds besides the model, by the name of its variable
        self.outside: dict[str, torch.Tensor] = {}
        self.variable_names: dict[int, str] = {}
        self._model = torch.nn.Module()
        self._found: dict[str, Any] = {}
        self._searches = 0
        # the order of the schedulers that the block has made
        self._made: WeakKeyDictionary[Any, int] = WeakKeyDictionary()
        self.newest_first = True
        """Whether the newest scheduler of a class gets the first name, because a restart may not make the older ones.

        False in a run of f44fc60b.
        """

    def note_creation(self, scheduler: Any) -> None:
        self._made[scheduler] = 1 + max(self._made.values(), default=0)

    @property
    def all(self) -> dict[str, Any]:
        """All objects whose state is saved, by name."""
        named = {
            id(optimizers.unwrapped(each) if isinstance(each, Optimizer) else each) for each in self.named.values()
        }
        return {**{name: each for name, each in self._found.items() if id(each) not in named}, **self.named}

    @property
    def optimizers(self) -> dict[str, Optimizer]:
        return {name: optimizers.unwrapped(each) for name, each in self.all.items() if isinstance(each, Optimizer)}

    @property
    def may_search(self) -> bool:
        return self._searches < SEARCHES_MAX

    def find(
        self,
        model: torch.nn.Module,
        caller: FrameType | None,
        found: tuple[list[Optimizer], list[Any]],
        masters: list[torch.Tensor],
        shares_data: bool,
    ) -> None:
        """found: all optimizers and schedulers of the process. masters: the tensors that optimizers hold in place of
        the model's."""
        inside = set(map(id, [*model.parameters(), *masters]))
        names = self.variable_names = optimizers.variable_names(caller, self.named)
        held = [p for optimizer in found[0] for p in optimizers.parameters(optimizer)]
        self.outside = dict(sorted({names[id(p)]: p for p in held if id(p) not in inside and id(p) in names}.items()))
        if shares_data and (rest := [p for p in held if id(p) not in inside and id(p) not in names]):
            further = optimizers.names_in_containers(caller, self.named)
            self.outside.update(sorted({further[id(p)]: p for p in rest if id(p) in further}.items()))
        self.tensors = [*model.parameters(), *self.outside.values(), *masters]
        self._model = model
        self._name(*found)

    def in_model(self) -> list[Any]:
        """What holds the tensors that the run itself loads."""
        return [self._model, self.tensors]

    def _name(self, found: list[Optimizer], schedulers: list[Any]) -> None:
        self._found = optimizers.named(
            found, schedulers, self.tensors + self.late, lambda each: -self._made.get(each, 0) * self.newest_first
        )
        self.schedulers = [each for each in self._found.values() if not isinstance(each, Optimizer)]

    def search_again(self, always: bool = False) -> bool:
        """Searches for optimizers and schedulers again, with `always` even beyond the limit.

        Returns whether there is a new one.
        """
        before = WeakSet(self._found.values())
        if always or self.may_search:
            self._searches += not always
            self._found, self.schedulers = {}, []  # Else these references would keep replaced optimizers alive.
            self._name(*optimizers.in_process())
        return any(each not in before for each in self._found.values())

    def _by_place(self) -> dict[int, torch.Tensor]:
        return {**dict(enumerate(self.tensors)), **{LATE - index: p for index, p in enumerate(self.late)}}

    def groups(self) -> dict[str, list[list[int]]]:
        """For each optimizer and parameter group, the parameters' places; -1 for a tensor that has none."""
        places = {id(p): place for place, p in self._by_place().items()}
        return {
            name: [[places.get(id(p), -1) for p in group["params"]] for group in each.param_groups]
            for name, each in self.optimizers.items()
        }

    def add_groups(self, saved: Mapping[str, list[list[int]]], states: Mapping[str, Any]) -> None:
        """Adds the parameter groups that the script has added in the epochs that this process skips. saved: a result of
        `groups`."""
        tensors = self._by_place()
        for name, own in self.groups().items():
            groups = saved.get(name, [])
            if groups[: len(own)] == own and all(tensors.keys() >= set(each) for each in groups[len(own) :]):
                for places, settings in list(zip(groups, states.get(name, {}).get("param_groups", ())))[len(own) :]:
                    optimizers.add_group_once(
                        self.optimizers[name], {**settings, "params": [tensors[place] for place in places]}
                    )

    def consolidate(self) -> None:
        """Gathers in the leader the state that a ZeroRedundancyOptimizer spreads over a worker's processes.

        All must call it.
        """
        for optimizer in self.sharded:
            optimizer.consolidate_state_dict()

    @property
    def sharded(self) -> list[Any]:
        return [each for each in self.optimizers.values() if hasattr(each, "consolidate_state_dict")]
