"""Finds the class of each row of a data set, for a split by classes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import numpy as np

from laconic.errors import UsageError

LABELS = ("labels", "label")
"""The keys of the targets in a dict batch.

Hugging Face's models take the first, and its data sets often have the second.
"""


def labels(data: Any) -> np.ndarray:
    """The class of every row of a data set."""
    count = len(data)
    known = getattr(data, "targets", None)  # torchvision's attribute; reading every row may take long
    if known is None or len(known) != count:  # A subset may still have the targets of the whole data set.
        known = [_label(data[row]) for row in range(count)]
    if (found := np.asarray(known)).ndim != 1:
        raise UsageError("split by classes needs one class a row, and this data set has others: take another split")
    return found


def target_key(batch: Mapping[str, Any]) -> str | None:
    return next((name for name in LABELS if name in batch), None)


def _label(row: Any) -> Any:
    if not isinstance(row, Mapping):
        return row[1]
    if (name := target_key(row)) is None:
        raise UsageError(f"a split by classes needs rows with {' or '.join(LABELS)}, and these have {', '.join(row)}")
    return row[name]
