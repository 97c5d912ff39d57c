"""What a script of job.py calls, so that the job knows its steps, its rows and its final model.

Each machine has a copy beside the script.
"""

from __future__ import annotations

import hashlib
import json
import os
import time
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

STEPS, FINAL = "steps.jsonl", "final.json"

PADDING = "padding"
"""While this file exists, a step lasts as many seconds as the file says."""

MISTAKE = "mistake"
"""While this file exists, each step raises an error."""

_last = time.monotonic()


def step(number: int, epoch: int = 0, rows: Iterable[int] = ()) -> None:
    """Call it once in each step, with the number of earlier steps."""
    global _last
    if os.path.exists(MISTAKE):
        raise RuntimeError("a mistake in the script")
    try:
        time.sleep(max(0, _last + float(Path(PADDING).read_text()) - time.monotonic()))
    except FileNotFoundError:
        pass
    _last = time.monotonic()
    with open(STEPS, "a") as steps:
        line = {"time": _last, "number": number, "epoch": epoch, "rows": list(rows), "process": os.getpid()}
        print(json.dumps(line), file=steps)


def digest(arrays: Mapping[str, Any]) -> str:
    return hashlib.sha256(b"".join(arrays[name].tobytes() for name in sorted(arrays))).hexdigest()[:16]


def final(model: Any, loss: float) -> None:
    """Call it after the training."""
    arrays = {name: tensor.numpy() for name, tensor in model.state_dict().items()}
    Path(f"{FINAL}.new").write_text(json.dumps({"model": digest(arrays), "loss": loss}))
    os.replace(f"{FINAL}.new", FINAL)
