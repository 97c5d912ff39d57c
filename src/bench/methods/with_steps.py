"""`gpt` with its own optimizer, so that a method runs on local steps.

The arguments: the text, the seed, the steps of all workers, and the learning rate.
"""

import sys
from pathlib import Path

import laconic
import torch
from rig import witness

from methods import tasks

seed, steps, rate = int(sys.argv[2]), int(sys.argv[3]), float(sys.argv[4])
torch.manual_seed(seed)
task = tasks.gpt(Path(sys.argv[1]))
adam = tasks.AdamSteps(task, rate, steps)
with laconic.sync(task.model, adam.optimizer, pace="own") as run:
    for step in run.steps(steps):
        adam.backward(tasks.generator_of(seed, step))
        witness.step(step)
        adam.update()
if run.rank == 0:
    witness.final(task.model, task.test_loss())
