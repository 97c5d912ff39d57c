"""The race's model as a script of the rig's job, for the benchmark failures.

Its arguments: the text, and the steps.
"""

import os
import sys
from pathlib import Path

import laconic
from rig import witness

from letters.model import Trainer

trainer = Trainer(Path(sys.argv[1]), 1, int(sys.argv[2]), int(os.environ["LACONIC_RANK"]))
with laconic.sync(trainer.model, trainer.optimizer, pace="own") as run:
    for step in run.steps(trainer.budget):
        trainer.seek(step)
        trainer.backward(trainer.loss())
        witness.step(step)
        trainer.update()
witness.final(trainer.model, round(trainer.test_loss(), 4))
