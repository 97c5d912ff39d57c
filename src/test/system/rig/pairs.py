"""Compares two checkouts in pairs of runs. The checkout that runs first alternates, so a drift favours neither."""

from __future__ import annotations

import argparse
import os
import statistics
import subprocess
import sys
from collections.abc import Callable, Mapping
from pathlib import Path

from rig.launcher import build

Figures = Mapping[str, float]
OLD, NEW = "old", "new"


def launcher_of(checkout: str) -> str:
    """The type of an argument that names a checkout."""
    launcher = Path(checkout, "laconic").resolve()
    if not launcher.is_file() or not os.access(launcher, os.X_OK):
        raise argparse.ArgumentTypeError(f"{checkout} is no checkout: it has no launcher laconic")
    return str(launcher)


def count(text: str) -> int:
    """The type of an argument that counts runs or pairs."""
    if not text.isdigit() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text} is no whole number above 0")
    return int(text)


def prepare(launcher: str) -> None:
    """Builds a checkout with its archive of classes, so that no measured run shares the cores with that work."""
    build(launcher)
    subprocess.run(["flock", launcher, "true"], check=True)  # The launcher holds this lock until the archive is made.
    if not any(archive.stat().st_size for archive in Path(launcher).parent.glob("target/laconic-*.jsa")):
        print(f"{launcher} has no archive of classes in target, so its commands may start later", file=sys.stderr)


def show(name: str, figures: Figures) -> None:
    print(f"{name:20}" + "".join(f"{key:>14} {value:8.3f}" for key, value in figures.items()), flush=True)


def medians(runs: list[Figures]) -> Figures:
    return {key: statistics.median(run[key] for run in runs) for key in runs[0]}


def _ratios(new: Figures, old: Figures) -> Figures:
    return {key: new[key] / old[key] for key in new}


def compare(old: str, new: str, pairs: int, measure: Callable[[str, str], Figures]) -> None:
    """Prints each run's figures, their medians, and the ratios.

    measure: gets a launcher and the run's name, such as 2-new.
    """
    launchers = {OLD: old, NEW: new}
    runs: dict[str, list[Figures]] = {OLD: [], NEW: []}
    for pair in range(1, pairs + 1):
        for side in (OLD, NEW) if pair % 2 else (NEW, OLD):
            runs[side].append(measure(launchers[side], f"{pair}-{side}"))
            show(f"pair {pair}, {side}", runs[side][-1])
    for side, figures in runs.items():
        show(f"median, {side}", medians(figures))
    show("ratio of the medians", _ratios(medians(runs[NEW]), medians(runs[OLD])))
    show("median of the ratios", medians(list(map(_ratios, runs[NEW], runs[OLD]))))
