"""Times the operations of a script's two passes over a fragment, on one thread. usage: fragment.py DIMENSION FRAGMENTS

Prints the nanoseconds for each entry of a report, and of a merge.
"""

import statistics
import sys
import time

import torch

BLOCK, TURNS = 1 << 17, 3

torch.set_num_threads(1)
fragments = torch.ones(int(sys.argv[1])).chunk(int(sys.argv[2]))
window = torch.ones_like(fragments[0])
reports, merges = [], []
for fragment in TURNS * fragments:
    began = time.perf_counter()
    values, target = fragment.numpy(), window.numpy()
    for start in range(0, len(values), BLOCK):
        block = target[start : start + BLOCK] = values[start : start + BLOCK]
        block.dot(block)
    reported = time.perf_counter()
    fragment.add_(window)
    merges.append(time.perf_counter() - reported)
    reports.append(reported - began)
print(*(1e9 * statistics.median(each) / len(window) for each in (reports, merges)))
