"""Merges one fragment and reports the next in one pass over the window, for tensors on the host.

The rate at which one core reads memory limits this pass. So if torch has only one thread, a second one takes some of
the blocks. It has the core of the JVM, which waits for the report. No thread works on after the pass, because the
script may then read or change any weight.
"""

from __future__ import annotations

import itertools
import math
import os
from collections import defaultdict, deque
from functools import partial
from typing import Any, NamedTuple

import numpy as np
import torch

from laconic._exchange.second_thread import SecondThread

BLOCK = 1 << 19
"""So many numbers of the window stay in the cache from a thread's merge until its check of the report."""

SHARED_FROM = 3
"""The fewest blocks that are worth waking the second thread."""

_second_thread = SecondThread()


class Part(NamedTuple):
    """Some numbers of a contiguous tensor of the window's type."""

    tensor: torch.Tensor
    inside: slice  # their place in the flattened tensor
    at: int  # their first index in the window


Vector = Any
"""A flat tensor or NumPy array."""

_Steps = list[tuple[Vector, int, bool]]
"""The parts that reach into one block of the window: their numbers, their first index, and whether they are merged."""


def are_apart(parts: list[Part]) -> bool:
    """Whether no two parts share memory. Two parameters may, if a script ties them through `.data`."""
    bounds = []
    for tensor, inside, _ in parts:
        address, size = tensor.data_ptr(), tensor.element_size()
        bounds.append((address + size * inside.start, address + size * inside.stop))
    bounds.sort()
    return all(one[1] <= following[0] for one, following in itertools.pairwise(bounds))


def merge_and_report(window: torch.Tensor, merged: list[Part], reported: list[Part]) -> bool:
    """Adds the window to `merged`, and overwrites it with `reported`. Returns whether the report is finite.

    A merged part must be apart from all others. The blocks are then independent, and any order gives the same bits.
    """
    threads = torch.get_num_threads()

    def flat(tensor: torch.Tensor) -> Vector:
        """NumPy writes and checks a report faster than torch, but has only one thread."""
        return tensor.numpy().reshape(-1) if threads == 1 and reported else tensor.view(-1)

    length = BLOCK * threads
    blocks: defaultdict[int, _Steps] = defaultdict(list)
    for parts, is_merged in (merged, True), (reported, False):
        for tensor, inside, at in parts:
            step = flat(tensor)[inside], at, is_merged
            for first in range(at - at % length, at + inside.stop - inside.start, length):
                blocks[first].append(step)
    work = partial(_work, flat(window), deque(blocks.items()), length)
    shares = threads == 1 and len(blocks) >= SHARED_FROM and int(os.environ.get("LACONIC_CORES", "1")) > 1
    return _second_thread.share(work) if shares else work()


def _work(window: Vector, blocks: deque[tuple[int, _Steps]], length: int) -> bool:
    """Each thread takes the next block, so on a busy machine the script's thread takes most or all of them."""
    is_finite = True
    with np.errstate(all="ignore"):
        while True:
            try:
                first, steps = blocks.popleft()
            except IndexError:
                return is_finite
            for values, at, is_merged in steps:
                start, stop = max(first, at), min(first + length, at + len(values))
                own, shared = values[start - at : stop - at], window[start:stop]
                if is_merged:
                    own += shared
                else:
                    shared[:] = own
                    is_finite &= _is_finite(shared)


def _is_finite(values: Vector) -> bool:
    """A sum is the quickest look, and in NumPy the product of both halves. Finite values may overflow either."""
    half = (len(values) + 1) // 2
    total = values[:half].dot(values[-half:]) if isinstance(values, np.ndarray) else values.sum()
    return math.isfinite(total) or bool(np.isfinite(np.asarray(values)).all())
