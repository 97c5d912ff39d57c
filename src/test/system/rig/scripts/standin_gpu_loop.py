"""Pulls 600 000 parameters on the stand-in device to 1, and counts what its merges upload.

The argument `own` gives each site data of its own.
"""

import json
import sys
from pathlib import Path

import gpu
import laconic
import torch
import witness
from laconic._exchange.exchange import Exchange

gpus = gpu.install()
counts = {"entries": 0, "uploaded": 0, "products": 0}
merge = Exchange.merge


def counting(exchange, spans, reported, bits):
    gpus.take_counts()
    merge(exchange, spans, reported, bits)
    counts["uploaded"] += gpus.take_counts()["uploaded"]
    counts["entries"] += sum(span[1] - span[0] for span in [*spans, *bits.spans()])
    counts["products"] += sum(len(batch.products) for batch in bits)


Exchange.merge = counting
model = torch.nn.ParameterList(torch.zeros(200, 1000) for _ in range(3)).to("cuda")
optimizer = torch.optim.SGD(model.parameters(), 0.1)
rows, options = (50, {"data": "own"}) if "own" in sys.argv else (100, {"pace": "own"})
loader = torch.utils.data.DataLoader(range(rows))
with laconic.sync(model, optimizer, **options) as run:
    for _ in run.epochs(1):
        for step, _ in enumerate(run.shard(loader)):
            witness.step(step)
            sum((each - 1 + 0.01 * torch.randn_like(each)).square().sum() / 2 for each in model).backward()
            optimizer.step()
            optimizer.zero_grad()
Path("counts.json").write_text(json.dumps(counts))
witness.final(model.cpu(), max((each - 1).abs().mean().item() for each in model))
