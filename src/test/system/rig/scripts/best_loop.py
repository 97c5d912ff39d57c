"""Keeps its best weights in a file, and notes each step beside its folder.

Its arguments: the epochs, the best epoch, and an epoch after which the first leader hangs before it can save.
"""

import os
import signal
import sys
import time

import laconic
import torch

epochs, best_epoch, hanging_epoch = map(int, sys.argv[1:])
torch.manual_seed(1)
model = torch.nn.Linear(16, 1)
optimizer = torch.optim.SGD(model.parameters(), 0.001)
best = {}


def note(file, text=""):
    with open(f"../{file}", "a") as out:
        print(text, file=out)


with laconic.sync(model, optimizer, pace="own", state={"best": best}) as run:
    for epoch in run.epochs(epochs):
        for _ in run.shard(range(30)):
            note("steps", run.step)
            inputs = torch.randn(16, 16)
            optimizer.zero_grad()
            (model(inputs) - inputs.sum(1, keepdim=True)).square().mean().backward()
            time.sleep(0.1)
            optimizer.step()
        run.average()
        if epoch == hanging_epoch and os.getcwd().endswith("machine-0"):
            note("hangs")
            signal.pause()
        if epoch <= best_epoch:
            best["weight"] = model.weight.tolist()
            if run.writes_files:
                torch.save(model.state_dict(), "best.pt")
        if os.path.exists(f"../last-epoch-{epoch}"):
            break
if run.writes_files:
    note("loaded", torch.load("best.pt")["weight"].tolist() == best["weight"] != model.weight.tolist())
