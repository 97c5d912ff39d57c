"""Times the operations of a script's two passes over a fragment, on one thread. usage: fragment.py DIMENSION FRAGMENTS

Prints the nanoseconds for each entry of a report, and of a merge.
"""

import statistics
import sys
import time

import torch

CACHED, TURNS = 1 << 17, 3

torch.set_num_threads(1)
fragments = torch.ones(int(sys.argv[1])).chunk(int(sys.argv[2]))
window = torch.ones_like(fragments[0])
reports, merges = [], []
for fragment in TURNS * fragments:
    began = time.perf_counter()
    for block, own in zip(torch.split(window, CACHED), torch.split(fragment, CACHED)):
        block.copy_(own).sum()
    reported = time.perf_counter()
    fragment.add_(window)
    merges.append(time.perf_counter() - reported)
    reports.append(reported - began)
print(*(1e9 * statistics.median(each) / len(window) for each in (reports, merges)))
