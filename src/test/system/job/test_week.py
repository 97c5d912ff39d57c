"""Measures what a week's logged.csv costs in memory. `pytest -s` prints the figures. It needs 4 GB of disk."""

import json
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import pytest
from rig.loopback import PATIENCE, Loopback

SCRIPT = """
import os, random, time
import laconic, torch

model = torch.nn.Linear(20, 1)
optimizer = torch.optim.SGD(model.parameters(), 0.01)
with laconic.sync(model, optimizer, pace="own") as run:
    for step in run.steps(100_000):
        optimizer.zero_grad()
        model(torch.randn(8, 20)).square().mean().backward()
        time.sleep(0.2)
        optimizer.step()
        laconic.log(**{f"norm_{k}": random.random() for k in range(1000)})
        if run.mean(float(os.path.exists("../last-step"))) > 0:
            break
"""


def peak_memory(pids: list[int]) -> int:
    """Waits for the end of some JVMs. Returns the highest resident memory that one of them has had, in MB."""
    peak, until = 0, time.monotonic() + PATIENCE
    while time.monotonic() < until:
        peaks = []
        for pid in pids:
            with suppress(OSError, IndexError):
                peaks.append(int(Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0]) >> 10)
        if not peaks:
            break
        peak = max(peak, *peaks)
        time.sleep(0.05)
    return peak


def sizes(folder: Path, pattern: str) -> list[int]:
    return [each.stat().st_size for each in folder.glob(pattern)]


def extend(table: Path, minutes: int) -> int:
    """Adds the lines of three workers. Returns the table's size."""
    numbers = table.read_text().splitlines()[1].split(",", 3)[3]
    with table.open("ab", buffering=0) as file:
        for minute in range(1, minutes + 1):
            file.write("".join(f"{60 * minute},{worker},{100 * minute},{numbers}\n" for worker in range(3)).encode())
    return table.stat().st_size


def measure(folder: Path, minutes: int) -> dict[str, int]:
    """Each of the two phases ends with a report."""
    folder.mkdir()
    (folder / "script.py").write_text(SCRIPT)
    tables = "machine-*/runs/*/logged.csv"
    with ThreadPoolExecutor() as meter, Loopback(folder, folder / "script.py", idle=(0,)) as run:
        run.start()
        run.wait("the first numbers", lambda: any(size > 25_000 for size in sizes(folder, tables)))
        (table,) = folder.glob(tables)
        size = extend(table, minutes)
        copies = "machine-*/state/**/history/logged.csv"
        run.wait("the standbys' copies", lambda: sum(each >= size for each in sizes(folder, copies)) == 2)
        run.kill(0)
        tables = "machine-[12]/runs/*/logged.csv"
        run.wait("a successor", lambda: any(each >= size for each in sizes(folder, tables)))
        (taken,) = sizes(folder, tables)
        run.wait("the successor's numbers", lambda: max(sizes(folder, tables)) > taken)
        takeover = meter.submit(peak_memory, run.pids())
        assert run.stop() == 0

        (folder / "last-step").touch()
        run.start()
        continuation = meter.submit(peak_memory, run.pids())
        assert run.await_end() == [0, 0, 0]

    summary = max(folder.glob("machine-*/runs/*/summary.json"), key=lambda each: each.stat().st_mtime)
    assert len(json.loads(summary.read_text())["logged_numbers"]) == 1000
    assert summary.with_name("logged.csv").stat().st_size >= size
    shutil.rmtree(folder)
    figures = {"table": size >> 20, "takeover": takeover.result(), "continuation": continuation.result()}
    print(f"in MB: {figures}", flush=True)
    return figures


@pytest.mark.slow
def test_a_week_of_numbers_takes_at_most_twice_the_memory_of_a_short_run(tmp_path, monkeypatch, timeouts):
    monkeypatch.setenv("JDK_JAVA_OPTIONS", "-Xmx3200m")
    timeouts("leader = 6s, survivors = 5s")
    short = measure(tmp_path / "short", 0)
    week = measure(tmp_path / "week", 7 * 24 * 60)

    assert week["table"] > 500
    assert week["takeover"] <= 2 * short["takeover"]
    assert week["continuation"] <= 2 * short["continuation"]
