"""Says which entries of a model of zeros each machine changes, and checks a trained model against that."""

from __future__ import annotations

import random
from collections.abc import Mapping
from itertools import product
from typing import Any, NamedTuple

import torch

LARGE, SMALL = "large", "small"
SMALL_ENTRIES = 8192
BEFORE, AFTER = "before", "after"
"""The phases: before the stop, and after it."""

CHANGE = 2.0**-6
LEAST, MOST = 0.49 * CHANGE, 1.01 * CHANGE
"""A message has a patch exactly. The split rule multiplies it by 1/2 to 1, and the answer rounds that to 8 bits."""

PATCH, STRIDE = 256, 768
"""A block of signs has one scale for 256 entries. So no block may reach into two patches."""

MARGIN = 8 * STRIDE
READ_ENTRIES = 1 << 24
FOUND_MAX = 100_000

Entries = dict[str, dict[int, float]]
"""By tensor and index."""


class Writer(NamedTuple):
    machine: int
    phase: str


WRITERS = [Writer(machine, phase) for phase, machine in product((BEFORE, AFTER), range(2))]


class Places:
    """A **patch** is a run of random signs and zeros. Each writer has a patch at each of these places:

    * both ends of the large tensor, and the small tensor behind it;
    * around the boundary, and around its half and its quarter, where offsets in bytes reach 2^32 and 2^31;
    * behind the boundary, far from all others. An offset that wraps leads from there to zeros.
    """

    def __init__(self, entries: int, boundary: int) -> None:
        self.sizes = {LARGE: entries, SMALL: SMALL_ENTRIES}
        group = (len(WRITERS) - 1) * STRIDE + PATCH
        around = boundary // 4, boundary // 2, boundary, (boundary + entries) // 2
        # At each of these places, another writer's patch lies across the place itself.
        across = [place - PATCH // 2 - number * STRIDE for number, place in enumerate(around)]
        sides = [across[2] - len(WRITERS) * STRIDE, across[2] + len(WRITERS) * STRIDE]
        self._groups = {LARGE: [0, *across, *sides, entries - group], SMALL: [STRIDE, SMALL_ENTRIES - group]}

    def changes(self, writer: Writer) -> Entries:
        draw, shift = random.Random(str(writer)), WRITERS.index(writer) * STRIDE
        return {
            name: {
                group + shift + at: sign * CHANGE
                for group, at in product(groups, range(PATCH))
                if (sign := draw.choice((-1, 1) if at in (0, PATCH - 1) else (-1, 0, 1)))
            }
            for name, groups in self._groups.items()
        }

    def find(self, tensors: Mapping[str, Any]) -> Entries:
        """The entries that are not zero, or the first of them. tensors: anything that slices give tensors of."""
        found: Entries = {name: {} for name in self.sizes}
        for name, size in self.sizes.items():
            for start in range(0, size, READ_ENTRIES):
                piece = tensors[name][start : min(size, start + READ_ENTRIES)]
                if len(found[name]) < FOUND_MAX and torch.count_nonzero(piece):
                    indices = piece.nonzero().view(-1)[:FOUND_MAX]
                    found[name].update(zip((indices + start).tolist(), piece[indices].tolist()))
        return found

    def faults(self, found: Entries) -> list[str]:
        """How a model with these entries differs from one that has all changes, and else only zeros."""
        faults, left = [], {name: dict(values) for name, values in found.items()}
        for writer in WRITERS:
            for name, changes in self.changes(writer).items():
                values = {index: left[name].pop(index, 0.0) for index in changes}
                wrong = [at for at, value in values.items() if not LEAST <= value * changes[at] / CHANGE <= MOST]
                if wrong:
                    faults.append(
                        f"{len(wrong)} changes of machine {writer.machine} from {writer.phase} the stop are wrong: "
                        f"{name}[{wrong[0]}] is {values[wrong[0]]:g} after a change by {changes[wrong[0]]:g}"
                    )
        for name, values in left.items():
            if values:
                first = min(values)
                faults.append(f"{len(values)} other entries are not zero: {name}[{first}] is {values[first]:g}")
        return faults
