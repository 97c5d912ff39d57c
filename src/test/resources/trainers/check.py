"""Checks the records of two workers, in their folder."""

import json
import sys
from pathlib import Path

import pytest
from safetensors.torch import load_file

mode = sys.argv[1]
processes = [list(map(json.loads, file.read_text().splitlines())) for file in sorted(Path().glob("records-*"))]
assert len(processes) == (4 if mode == "group" else 2)
per_epoch = 64 // 4 // 2 // len(processes)
total = per_epoch * (50 if mode == "stop" else 3)
run = {name: tensor.tolist() for name, tensor in load_file("run/model.safetensors").items()}

rows, evaluated = {}, {}
for number, records in enumerate(processes):
    (end,) = [each for each in records if "final" in each]
    assert end["final"] == run, "every process ends with the run's model"
    assert 5 <= end["steps"] <= 12 if mode == "stop" else end["steps"] == total, end["steps"]
    steps = [each for each in records if "lr" in each]
    assert [each["lr"] for each in steps] == pytest.approx([0.06 * (1 - each["step"] / total) for each in steps])
    assert [each["step"] for each in steps].count(0) == 1 and steps[-1]["step"] == end["steps"] - 1
    for each in records[: records.index(end)]:
        if "lr" in each:
            batches = rows[number, each["step"]] = []
        elif "rows" in each:
            batches += each["rows"]
        else:
            evaluated.setdefault(each["evaluated"], []).append(each["model"])

for epoch in range(1 if mode == "stop" else 3):
    seen = [row for (_, step), batches in rows.items() if step // per_epoch == epoch for row in batches]
    assert len(seen) == len(set(seen)) >= (56 if mode == "kill" and epoch == 1 else 64), (
        f"epoch {epoch} has each row once"
    )
    first, *others = evaluated[(epoch + 1) * per_epoch]
    assert others and all(each == first for each in others), "evaluations see the common model"
assert rows[0, 0] != rows[0, per_epoch], "each epoch is shuffled anew"

summary = json.loads(Path("run/summary.json").read_text())
losses = {}
for records in reversed(processes[:: len(processes) // 2]):  # of the workers' first processes; worker 0 counts most
    before_end = records[: next(index for index, each in enumerate(records) if "final" in each)]
    losses.update({each["evaluated"]: each["loss"] for each in before_end if "evaluated" in each})
for prefix, step in ("", max(losses)), ("best_", min(losses, key=losses.get)):
    assert summary[prefix + "validation_step"] == step
    assert summary[prefix + "validation_loss"] == pytest.approx(losses[step], rel=1e-6)

assert [file for file in Path("out-0").rglob("*") if file.suffix in (".ckpt", ".safetensors")]
assert not [file for file in Path("out-1").rglob("*") if file.is_file()], "only rank 0 writes"
for saved in Path().glob("out-0/model.safetensors"):
    assert {name: tensor.tolist() for name, tensor in load_file(saved).items()} == run
