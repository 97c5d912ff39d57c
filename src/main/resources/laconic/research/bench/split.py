"""Times the split rule's matrix products on one thread. usage: split.py ROWS COLUMNS

Prints the nanoseconds for each entry, in float64 and in float32.
"""

import sys
import time

import torch

DIRECTIONS, SECONDS = 16, 1.0


def nanoseconds(rows: int, columns: int, dtype: torch.dtype) -> float:
    total, result = (torch.randn(rows, columns, dtype=dtype) for _ in range(2))
    basis = torch.randn(DIRECTIONS, columns, dtype=dtype)
    best, end = float("inf"), time.perf_counter() + SECONDS
    while (began := time.perf_counter()) < end:
        projected = total @ basis.T
        torch.mm(projected.T, total)
        result.addmm_(projected, basis)
        best = min(best, time.perf_counter() - began)
    return 1e9 * best / (rows * columns)


torch.set_num_threads(1)
print(*(nanoseconds(*map(int, sys.argv[1:]), dtype=each) for each in (torch.float64, torch.float32)))
