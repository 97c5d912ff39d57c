"""Trains the model of symbols.py in plain PyTorch, for the table of `laconic try`.

The argument 3x600 means 600 steps of three machines with all-reduce, which equal 600 steps with three times the batch.
Each printed line has the argument, a step, and the test loss after that step.
"""

import math
import sys

import symbols

POINTS = 25  # of a curve


def train(name: str) -> None:
    machines, steps = map(int, name.split("x"))
    model = symbols.new_model()
    # The script's learning rate suits one machine. A larger batch allows a higher rate.
    optimizer, schedule = symbols.new_optimizer(model, steps, symbols.LEARNING_RATE * math.sqrt(machines))
    for step in range(steps):
        if step % math.ceil(steps / POINTS) == 0:
            print(name, step, symbols.test_loss(model))
        optimizer.zero_grad()
        symbols.loss_of(model, symbols.draw(machines * symbols.BATCH)).backward()
        optimizer.step()
        schedule.step()
    print(name, steps, symbols.test_loss(model))


for argument in sys.argv[1:]:
    train(argument)
