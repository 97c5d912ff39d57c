"""Loads the rows that Laconic chooses for a served model, with the data set and `collate_fn` of the user's
DataLoader."""

from __future__ import annotations

import inspect
import sys
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

import numpy as np
import torch
from torch.utils.data import DataLoader, IterableDataset, RandomSampler, SequentialSampler

from laconic._data.labels import LABELS, labels, target_key
from laconic.errors import UsageError


class Batch(NamedTuple):
    """The arguments of a model, and the targets of its loss."""

    inputs: tuple[Any, ...]
    named: Mapping[str, Any]
    targets: Any
    parts: Iterable[Any]  # the batch's fields, as the DataLoader gave them


class Batches:
    """Loads batches of the training or test set by row number."""

    def __init__(self, name: str, loader: Any, model: torch.nn.Module, device: str) -> None:
        """model: the module itself, without a wrapper that takes any keyword."""
        self._name, self._loader, self._device = name, _checked_loader(name, loader), device
        keywords = inspect.signature(model.forward).parameters
        any_name = any(each.kind is each.VAR_KEYWORD for each in keywords.values())
        self._labels_as = next((name for name in LABELS if name in keywords), LABELS[0] if any_name else None)

    def size(self) -> tuple[int, int]:
        """The number of rows, and the batch size."""
        return len(self._loader.dataset), self._loader.batch_size or 1  # type: ignore[arg-type]

    def labels(self) -> np.ndarray:
        return labels(self._loader.dataset)

    def load(self, batches: Iterable[np.ndarray]) -> Iterator[Batch]:
        data = self._loader.dataset
        get_many = getattr(data, "__getitems__", None)
        for rows in batches:
            chosen = rows.tolist()
            batch = self._loader.collate_fn(get_many(chosen) if get_many else [data[row] for row in chosen])
            yield self._as_batch(_to(self._device, {**batch} if isinstance(batch, Mapping) else batch))

    def _as_batch(self, batch: Any) -> Batch:
        if isinstance(batch, Mapping):
            name = target_key(batch)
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


def _checked_loader(name: str, loader: Any) -> DataLoader[Any]:
    """Returns the loader. Raises a UsageError unless Laconic can choose its rows by number."""
    if not isinstance(loader, DataLoader):
        raise UsageError(
            f"{name} is a {type(loader).__name__}: make it a DataLoader, as in DataLoader(data, batch_size=32)"
        )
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
    """Moves a tensor, or a container of tensors, to a device."""
    if hasattr(value, "to"):
        return value.to(device)
    if isinstance(value, dict):
        return {key: _to(device, part) for key, part in value.items()}
    if isinstance(value, (list, tuple)):
        parts = [_to(device, part) for part in value]
        return type(value)(*parts) if hasattr(value, "_fields") else type(value)(parts)
    return value
