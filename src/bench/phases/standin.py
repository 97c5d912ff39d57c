"""A model with a transformer's matrices, whose steps take a fixed time and little of the processor, as on a GPU.

The file `times` gets the moments at which the first step begins and the last step ends.
"""

import argparse
import time

import laconic
import torch

ROWS, COLUMNS = 768, 3072
NOISE_SHIFTS = 100_000
MOVED_EVERY = 8
"""A step changes one of so many matrices."""

parser = argparse.ArgumentParser()
parser.add_argument("--millions", type=float)
parser.add_argument("--steps", type=int)
parser.add_argument("--step-seconds", type=float)
parser.add_argument("--pace")
parser.add_argument("--adam", action="store_true")
given = parser.parse_args()

torch.manual_seed(1)
count = round(given.millions * 1e6 / (ROWS * COLUMNS))
model = torch.nn.ParameterList(torch.randn(ROWS, COLUMNS).mul_(0.02) for _ in range(count))
optimizer = torch.optim.Adam(model.parameters(), 0) if given.adam else torch.optim.SGD(model.parameters(), 0)
noise = torch.randn(ROWS * COLUMNS + NOISE_SHIFTS) * 1e-3

options = {"pace": given.pace} if given.pace else {}
with laconic.sync(model, optimizer, **options) as run, torch.no_grad(), open("times", "a", buffering=1) as times:
    for step in run.steps(given.steps):
        began = time.time()
        print("began", began, file=times)
        for index in range(step % MOVED_EVERY, count, MOVED_EVERY):
            change = noise[(index * 997 + step * 7919) % NOISE_SHIFTS :][: ROWS * COLUMNS].view(ROWS, COLUMNS)
            model[index].sub_(change)
            if given.adam and model[index] not in optimizer.state:  # The moments appear at the first gradient.
                model[index].grad = change
        time.sleep(max(0, began + given.step_seconds - time.time()))
        print("ended", time.time(), file=times)
        optimizer.step()
        optimizer.zero_grad()
