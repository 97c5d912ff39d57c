"""Batches as the user's DataLoader makes them, of rows that Laconic chooses."""

from __future__ import annotations

import inspect
import sys
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

import numpy as np
import torch
from torch.utils.data import DataLoader, IterableDataset, RandomSampler, SequentialSampler

from laconic.errors import UsageError

LABELS = ("labels", "label")
"""The targets' names in a dict. Hugging Face's models take them by the first, and its data sets often have the second."""


class Batch(NamedTuple):
    """What a model and its loss take."""

    inputs: tuple[Any, ...]
    named: Mapping[str, Any]
    targets: Any
    parts: Iterable[Any]
    """As the DataLoader gave them."""


class Batches:
    """A part of the data, by the numbers of its rows."""

    def __init__(self, name: str, loader: Any, model: torch.nn.Module, device: str) -> None:
        """model: the module itself, without a wrapper that takes any keyword."""
        self._name, self._loader, self._device = name, _chosen_by_number(name, loader), device
        keywords = inspect.signature(model.forward).parameters
        any_name = any(each.kind is each.VAR_KEYWORD for each in keywords.values())
        self._labels_as = next((name for name in LABELS if name in keywords), LABELS[0] if any_name else None)

    def size(self) -> tuple[int, int]:
        """The number of rows, and how many of them make a batch."""
        return len(self._loader.dataset), self._loader.batch_size or 1  # type: ignore[arg-type]

    def labels(self) -> np.ndarray:
        """The class of every row."""
        return labels(self._loader.dataset)

    def of(self, batches: Iterable[np.ndarray]) -> Iterator[Batch]:
        """The data of these rows."""
        data = self._loader.dataset
        together = getattr(data, "__getitems__", None)
        for rows in batches:
            chosen = rows.tolist()
            batch = self._loader.collate_fn(together(chosen) if together else [data[row] for row in chosen])
            yield self._taken(_to(self._device, {**batch} if isinstance(batch, Mapping) else batch))

    def _taken(self, batch: Any) -> Batch:
        if isinstance(batch, Mapping):
            name = _target(batch)
            named = {key: value for key, value in batch.items() if key != name}
            if name and self._labels_as:
                named[self._labels_as] = batch[name]
            return Batch((), named, batch[name] if name else batch, batch.values())
        if not isinstance(batch, (tuple, list)) or len(batch) != 2:
            raise UsageError(
                f"a batch of {self._name} must be (inputs, targets), or a dict of what the model takes by name:"
                " give its DataLoader a collate_fn that makes one"
            )
        return Batch((batch[0],), {}, batch[1], batch)


def labels(data: Any) -> np.ndarray:
    """The class of every row of a data set."""
    count = len(data)
    known = getattr(data, "targets", None)  # as torchvision calls them; reading every row may take long
    if known is None or len(known) != count:  # those of more rows than the data set has, as where it is a part
        known = [_label(data[row]) for row in range(count)]
    found = np.asarray(known)
    if found.ndim != 1:
        raise UsageError("split by classes needs one class a row, and this data set has others: take another split")
    return found


def _target(batch: Mapping[str, Any]) -> str | None:
    return next((name for name in LABELS if name in batch), None)


def _label(row: Any) -> Any:
    if not isinstance(row, Mapping):
        return row[1]
    name = _target(row)
    if name is None:
        raise UsageError(f"split = by-label needs rows with {' or '.join(LABELS)}, and these have {', '.join(row)}")
    return row[name]


def _chosen_by_number(name: str, loader: Any) -> DataLoader[Any]:
    """Refuses data of which Laconic cannot choose the rows."""
    if not isinstance(loader, DataLoader):
        raise UsageError(f"{name} is a {type(loader).__name__}: make it a DataLoader, as in DataLoader(data, batch_size=32)")
    if isinstance(loader.dataset, IterableDataset):
        raise UsageError(
            f"{name} is a stream (IterableDataset): Laconic chooses rows by number, so it needs __getitem__ and __len__"
        )
    if loader.batch_size is None or not isinstance(loader.sampler, (SequentialSampler, RandomSampler)):
        raise UsageError(
            f"{name} has a sampler of its own: give it a batch_size instead, and torch.utils.data.Subset for some rows"
        )
    if name == "train" and isinstance(loader.sampler, RandomSampler):
        print(
            "laconic: train needs no shuffle=True, because Laconic shuffles by the experiment's seed", file=sys.stderr
        )
    return loader


def _to(device: str, value: Any) -> Any:
    """Moves a tensor, or whatever holds tensors."""
    if hasattr(value, "to"):
        return value.to(device)
    if isinstance(value, dict):
        return {key: _to(device, part) for key, part in value.items()}
    if isinstance(value, (list, tuple)):
        parts = [_to(device, part) for part in value]
        return type(value)(*parts) if hasattr(value, "_fields") else type(value)(parts)
    return value
