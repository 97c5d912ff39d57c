"""The part `ways`: what each way into the exchange costs, with a small and a large model. It needs no GPU."""

from __future__ import annotations

from typing import NamedTuple

from gpu_jobs.part import Part
from gpu_jobs.speed import Speed, Training
from gpu_jobs.table import Table

TRAINING_SECONDS, ALONE_SECONDS, JOB_SECONDS = 12, 1.5, 90


class Way(NamedTuple):
    script: tuple[str, ...] = ()  # the options of standin.py
    first: tuple[str, ...] = ()  # the first machine's options
    every: tuple[str, ...] = ()  # all machines' options
    machines: int = 2


class Size(NamedTuple):
    width: int
    layers: int
    step_seconds: float
    mbit: int


WAYS = {
    "loop": Way(),
    "trainer": Way(("--trainer=hugging-face",)),
    "lightning": Way(("--trainer=lightning",)),
    "bfloat16": Way(("--bfloat16",)),
    "lora": Way(("--lora",)),
    "group": Way(every=("--processes-per-worker", "2")),
    "own-data": Way(("--own-data",)),
    "ring": Way(first=("--gossip", "ring"), machines=3),
}
SIZES = {"3M": Size(128, 16, 0.025, 10), "30M": Size(384, 17, 0.15, 50)}
ROWS = [f"{way}-{size}" for size in SIZES for way in WAYS]
COLUMNS = ["of alone", "pause", "sync interval", "link's use", "JVM s", "JVM GB", "disk GB", "before s", "after s"]


def run(part: Part, rows: list[str]) -> Table:
    table = Table(part, rows, COLUMNS)
    alone: dict[tuple[str, ...], float] = {}
    for name in rows:
        way_name, _, size_name = name.rpartition("-")
        way, size = WAYS[way_name], SIZES[size_name]
        options = f"--width={size.width}", f"--layers={size.layers}", f"--step-seconds={size.step_seconds}"
        script = ("standin.py", *way.script, *options)
        speed = Speed(part, Training(script, size.step_seconds, TRAINING_SECONDS, JOB_SECONDS))
        with table.row(name) as cells:
            if script not in alone:
                alone[script] = speed.alone(f"{name}-alone", {}, machines=1, seconds=ALONE_SECONDS)
            speed.by_token(name, cells, alone[script], size.mbit, way.machines, way.first, way.every)
    return table
