"""A site's script for Laconic. Its arguments: the data's folder, the seed, and the steps of each site."""

import itertools
import sys
import time
from pathlib import Path

import laconic

from flower import clothes

data, steps, site = Path(sys.argv[1]), clothes.SITES * int(sys.argv[3]), int(Path.cwd().name[-1])
model, optimizer = clothes.network(int(sys.argv[2]))
batches = itertools.chain.from_iterable(itertools.repeat(clothes.loader(data, site)))
with laconic.sync(model, optimizer, data="own") as run:
    began = time.monotonic()
    for step in run.steps(steps):
        clothes.step(model, optimizer, next(batches), step / steps)
if site == 0:
    clothes.write_curve(began, [(clothes.meter(), clothes.accuracy(model, clothes.rows(data, "t10k")))])
