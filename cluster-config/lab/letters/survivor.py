"""The script of failures.py. Its arguments: the text, the steps, a file for rank 0's times and losses, and a step's seconds."""

import os
import sys
import time
from pathlib import Path

import laconic
from model import Trainer

trainer = Trainer(Path(sys.argv[1]), 1, int(sys.argv[2]), int(os.environ["LACONIC_RANK"]))
with laconic.sync(trainer.model, trainer.optimizer) as run, open(sys.argv[3], "a", buffering=1) as times:
    for step in run.steps(trainer.budget):
        began = time.monotonic()
        trainer.seek(step)
        loss = trainer.loss()
        trainer.backward(loss)
        time.sleep(max(0, began + float(sys.argv[4]) - time.monotonic()))
        trainer.update()
        if run.rank == 0:
            print(step, time.monotonic(), loss.item(), file=times)
if run.rank == 0:
    print(f"test loss {trainer.test_loss():.4f}")
