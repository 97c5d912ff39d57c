"""For comparison: one host trains alone and sends nothing. usage: alone.py TEXT SEED STEPS..."""

import sys
from pathlib import Path

from model import Trainer
from terms import STEP_SECONDS

for steps in map(int, sys.argv[3:]):
    trainer = Trainer(Path(sys.argv[1]), int(sys.argv[2]), steps, rank=0)
    for _ in range(steps):
        trainer.backward(trainer.loss())
        trainer.update()
    print(f"seed {sys.argv[2]}, {steps} steps of {steps * STEP_SECONDS:.0f} s: test loss {trainer.test_loss():.4f}")
