"""Finds the loaders, data sets and samplers in a script's `state` that restore their own place in a pass.

A restart skips the batches that are done. If an object of the loader has restored its place, those batches would be
skipped twice.
"""

from __future__ import annotations

import copy
import gc
from collections.abc import Iterable, Mapping
from typing import Any

import numpy as np
import torch

DEPTH = 6
PARTS_MAX = 64
"""An object with more parts holds data, and no loader."""


class Places:
    def __init__(self, named: Mapping[str, Any]) -> None:
        """named: the script's argument `state`."""
        self._named = named
        self._begun: set[str] = set()
        self.known: set[str] = set()
        """The objects whose state has changed within a pass.

        A state that stays, such as an epoch's number, has no place.
        """
        self.before_batch: dict[str, Any] = {}
        """The states from before a batch that is loaded, but not yet given to the script."""

    def sources(self, loader: Any) -> list[str]:
        """The names of the objects that the loader is, or takes its batches from."""
        iterable = {
            name: each
            for name, each in self._named.items()
            if _is_iterable(each) and not isinstance(each, (dict, torch.nn.Module))
        }
        seen, found = {id(loader)}, [loader]
        for _ in range(DEPTH if iterable else 0):
            parts = [part for each in map(gc.get_referents, found) if len(each) <= PARTS_MAX for part in each]
            found = list({id(part): part for part in parts if id(part) not in seen and _is_iterable(part)}.values())
            seen.update(map(id, found))
        return [name for name, each in iterable.items() if id(each) in seen]

    def restore(self, known: Iterable[str]) -> None:
        self.known.update(known)
        self._begun.clear()

    def states(self, sources: Iterable[str]) -> dict[str, Any]:
        """Leaves out a source that has given no batch yet: a `StatefulDataLoader` would begin its pass at this call."""
        return {name: copy.deepcopy(self._named[name].state_dict()) for name in sources if name in self._begun}

    def begin(self, sources: list[str]) -> dict[str, Any]:
        """The sources have given a pass's first batch. Returns the states to `compare` with."""
        self._begun.update(sources)
        return self.states(set(sources) - self.known)

    def compare(self, first: Mapping[str, Any]) -> None:
        self.known.update(
            [name for name in first.keys() - self.known if not _same(first[name], self._named[name].state_dict())]
        )


def _is_iterable(value: Any) -> bool:
    return hasattr(type(value), "__iter__") and not isinstance(value, (str, bytes, torch.Tensor, np.ndarray))


def _same(one: Any, other: Any) -> bool:
    if isinstance(one, Mapping) and isinstance(other, Mapping):
        return one.keys() == other.keys() and all(_same(one[key], other[key]) for key in one)
    if isinstance(one, (list, tuple)) and isinstance(other, (list, tuple)):
        return len(one) == len(other) and all(map(_same, one, other))
    if isinstance(one, torch.Tensor) and isinstance(other, torch.Tensor):
        return torch.equal(one, other)
    return bool(np.array_equal(one, other))
