"""Computes the mean and the standard deviation of each column of a table whose parts are at several sites.

A **summary** has each column's count of values, their mean, and the sum of their squared distances from that mean.
Unlike sums of squares, summaries stay exact for a column such as 1e9 ± 1 (Chan, Golub and LeVeque, 1979).
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Any, NamedTuple

import numpy as np
import torch

from laconic import _device
from laconic.errors import UsageError

CALL = "laconic.pooled_statistics"

BLOCK = 1 << 20
"""About the most values that are copied to float64 at a time."""


class Summary(NamedTuple):
    """Arrays of float64, in the shape of a row."""

    counts: np.ndarray
    means: np.ndarray
    squares: np.ndarray

    def deviations(self) -> np.ndarray:
        """1 for a column that is constant or has no value, so that a script can divide by each."""
        variances = self.squares / np.maximum(self.counts, 1)
        deviations: np.ndarray = np.where(variances > 0, np.sqrt(variances), 1)
        return deviations


def summary_of(features: Any) -> Summary:
    """features: a tensor, or what NumPy takes for an array. Its first axis counts the rows. NaN is a missing value."""
    table = features.detach() if torch.is_tensor(features) else _array(features)
    if not table.ndim or not math.prod(table.shape[1:]) or torch.is_tensor(table) and table.is_complex():
        raise UsageError(f"{CALL} got the shape {list(table.shape)} of {table.dtype}: it needs rows of real numbers")
    height = max(1, BLOCK // math.prod(table.shape[1:]))
    whole = Summary(*np.zeros((3, *table.shape[1:])))
    for start in range(0, len(table), height):
        block = table[start : start + height]
        whole = pooled([whole, _of_block(_device.to_host(block).double().numpy() if torch.is_tensor(block) else block)])
    return whole


def _array(features: Any) -> np.ndarray:
    try:
        array = np.asarray(features)
        array = array.astype(np.float64) if array.dtype == object else array  # as of a DataFrame with several types
    except (TypeError, ValueError):  # Its text may quote a row.
        array = np.array("")
    if array.dtype.kind not in "biuf":
        raise UsageError(
            f"{CALL} got a {type(features).__name__} that is no table of real numbers: "
            "give it a tensor, an array or a DataFrame, with NaN for a missing value"
        )
    return array


def _of_block(block: np.ndarray) -> Summary:
    values = np.ascontiguousarray(block, np.float64)
    if np.isinf(values).any():
        column = np.isinf(values).any(0).argmax()
        raise UsageError(f"{CALL} got an infinity in column {column}: replace it by a number, or by NaN")
    is_known = ~np.isnan(values)
    return _combined(is_known.astype(np.float64), np.where(is_known, values, 0), np.zeros_like(values[:1]))


def pooled(parts: Sequence[Summary]) -> Summary:
    """The summary of all parts' rows. Its bits do not depend on the parts' order."""
    counts, means, squares = (np.stack(each) for each in zip(*parts))
    order = np.lexsort((squares, counts, means), axis=0)
    return _combined(*(np.take_along_axis(each, order, 0) for each in (counts, means, squares)))


def _combined(counts: np.ndarray, means: np.ndarray, squares: np.ndarray) -> Summary:
    """Counts from each column's lowest mean, so that a constant column keeps its very value."""
    total = counts.sum(0)
    lowest = np.where(total > 0, np.where(counts > 0, means, np.inf).min(0), 0)
    distances = np.where(counts > 0, means - lowest, 0)
    shift = (counts * distances).sum(0) / np.maximum(total, 1)
    return Summary(total, lowest + shift, squares.sum(0) + (counts * (distances - shift) ** 2).sum(0))


def like(features: Any, summary: Summary) -> tuple[Any, Any]:
    """The means and the deviations, with which `(features - mean) / std` keeps its type and its device."""
    if torch.is_tensor(features):
        kind = features.dtype if features.is_floating_point() else torch.get_default_dtype()
        mean, std = (torch.tensor(each, dtype=kind, device="cpu") for each in (summary.means, summary.deviations()))
        return _device.upload(mean, features.device), _device.upload(std + (std == 0), features.device)
    of_array = features.dtype if isinstance(features, np.ndarray) and features.dtype.kind == "f" else np.float64
    means, deviations = (np.array(each, of_array) for each in (summary.means, summary.deviations()))
    return means, deviations + (deviations == 0)
