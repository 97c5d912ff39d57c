"""Reads a machine's trained model with the library safetensors, from one file or from shards."""

from __future__ import annotations

import json
import math
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from safetensors import safe_open

from gpu_jobs.scripts import record
from gpu_jobs.table import require

MODEL, INDEX = "model.safetensors", "model.safetensors.index.json"


def files_of(machine: Path) -> list[Path]:
    """machine: the folder in which its command was typed."""
    found = [*machine.glob(f"runs/*/{MODEL}"), *machine.glob(f"runs/*/{INDEX}")]
    require(found, f"{machine.name} has no result")
    newest = max(found, key=lambda each: each.stat().st_mtime)
    if newest.name == MODEL:
        return [newest]
    return [newest.with_name(each) for each in sorted(set(json.loads(newest.read_text())["weight_map"].values()))]


@contextmanager
def opened(files: Sequence[Path]) -> Iterator[dict[str, Any]]:
    """The tensors by their names. Only a slice of one reads the disk."""
    with ExitStack() as stack:
        readers = [stack.enter_context(safe_open(each, "pt")) for each in files]
        yield {name: each.get_slice(name) for each in readers for name in each.keys()}  # noqa: SIM118 (it is no dict)


def require_equal(ends: Sequence[record.Result], machines: Sequence[Path]) -> None:
    """All scripts must have ended with one model, and the files of these machines must have it."""
    require(all(each.device == record.DEVICE for each in ends), f"a machine has not trained on {record.DEVICE}")
    require(all(each.sums == ends[0].sums for each in ends), "the machines end with different models")
    for machine in machines:
        with opened(files_of(machine)) as saved:
            for name, total in ends[0].sums.items():
                is_saved = name in saved and math.isclose(record.sum_of(saved[name][...]), total, rel_tol=1e-9)
                require(is_saved, f"the result of {machine.name} does not have the scripts' {name}")
