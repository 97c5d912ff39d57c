"""A model of zeros in sparse files. Each process changes its machine's patches once, and its other steps only wait.

Before the stop the loop has no end. After it, the loop ends with the change, and the block's end sends that change.
"""

from __future__ import annotations

import argparse
import itertools
import mmap
import pickle
import tempfile
from pathlib import Path

import laconic
import torch
from gpu_jobs.scripts import record

from billions.places import AFTER, BEFORE, Places, Writer

STEP_SECONDS = 0.1
STEPS_BEFORE_CHANGE = 20
"""The first rounds have tiny fragments, which would cut the patches."""


def mapped_zeros(entries: int, dtype: torch.dtype) -> torch.nn.Parameter:
    """The kernel can evict these pages. The file has no name, so it ends with the process."""
    with tempfile.TemporaryFile(dir=".") as file:
        file.truncate(entries * dtype.itemsize)
        return torch.nn.Parameter(torch.frombuffer(mmap.mmap(file.fileno(), 0), dtype=dtype))


parser = argparse.ArgumentParser()
parser.add_argument("--entries", type=int)
parser.add_argument("--boundary", type=int)
parser.add_argument("--dtype")
given = parser.parse_args()

machine, phase = Path("writer").read_text().split()
places, recorder = Places(given.entries, given.boundary), record.Recorder(STEP_SECONDS)
model = torch.nn.ParameterDict()
for name, size in places.sizes.items():
    model[name] = mapped_zeros(size, getattr(torch, given.dtype))
optimizer = torch.optim.SGD(model.parameters(), 0)
own, others = places.changes(Writer(int(machine), phase)), places.changes(Writer(1 - int(machine), BEFORE))
own_steps = itertools.count()

# Screening may take one machine's change by hand for a bad update.
with laconic.sync(model, optimizer, pace="own", screen=False) as run, torch.no_grad():
    for _ in run.steps(10_000_000):
        changes_now = next(own_steps) == STEPS_BEFORE_CHANGE
        if changes_now:
            for name, changes in own.items():
                model[name][list(changes)] = torch.tensor(list(changes.values()), dtype=model[name].dtype)
        if all(model[name][list(changes)].all() for name, changes in others.items()):
            Path("arrived").touch()
        optimizer.step()
        recorder.step()
        if phase == AFTER and changes_now:
            break

Path("found").write_bytes(pickle.dumps(places.find({name: each.detach() for name, each in model.items()})))
