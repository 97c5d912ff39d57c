"""Races Laconic against Flower on four sites with different classes. It needs Linux, root, flwr and matplotlib.

A run that OUT has already is not repeated. OUT also gets the table flower.md and the figure flower.svg.
"""

from __future__ import annotations

import argparse
import itertools
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

import torch
from matplotlib import pyplot
from rig import switch
from rig.job import Job, JobFailed, again

from flower import clothes

HERE = Path(__file__).parent
LOCAL_STEPS = 4, 16, 64
DEFAULT_RATE, SERVER_RATES = 0.1, (0.003, 0.01, 0.03)
START_SECONDS = 300

TRAINING_SHARE = 0.9
"""Laconic plans its steps for this share of the time, so that its last exchange ends in time."""

Curve = list[list[float]]
"""Each point has the seconds, the bytes, and the test accuracy."""


class Race:
    def __init__(self, options: argparse.Namespace) -> None:
        self._options, self._words = options, [str(options.data.resolve()), str(options.seed)]

    def _once(self, name: str, train: Callable[[Path], None]) -> Curve:
        given = self._options
        folder = given.out.resolve() / f"{name}_seed{given.seed}_mbit{given.mbit:g}_seconds{given.seconds:g}"
        if not list(folder.rglob("curve.json")):
            print(f"training {name}", flush=True)
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir(parents=True)
            train(folder)
        return list(json.loads(next(folder.rglob("curve.json")).read_text()))

    def steps(self, share: float) -> int:
        return int(share * TRAINING_SHARE * self._options.seconds / clothes.STEP_SECONDS)

    def laconic(self, share: float) -> Curve:
        def train(folder: Path) -> None:
            words, patience = [*self._words, str(self.steps(share))], START_SECONDS + 2 * self._options.seconds
            with Job(folder, clothes.SITES, [HERE / "with_laconic.py"], words, patience=patience) as job:
                switch.limit(clothes.SITES, round(1e6 * self._options.mbit))
                job.inject([again(*range(clothes.SITES))])
                if any(job.finish().exit_codes):
                    raise JobFailed(f"Laconic has failed; see the logs in {folder}")

        return self._once(f"laconic{self.steps(share)}", train)

    def flower(self, steps: int, rate: float) -> Curve:
        def train(folder: Path) -> None:
            def start(host: int, *words: object) -> subprocess.Popen[bytes]:
                command = [
                    "ip",
                    "netns",
                    "exec",
                    switch.namespace(host),
                    sys.executable,
                    HERE / "with_flower.py",
                    *self._words,
                    *words,
                ]
                with (folder / f"{words[0]}-{host}.log").open("w") as log:
                    return subprocess.Popen(list(map(str, command)), cwd=folder, stdout=log, stderr=log)

            with switch.hosts(clothes.SITES):
                switch.limit(clothes.SITES, round(1e6 * self._options.mbit))
                server, deadline = (
                    start(0, "server", self._options.seconds, steps, rate),
                    time.monotonic() + START_SECONDS,
                )
                while (
                    "[ROUND 1]" not in (folder / "server-0.log").read_text()
                    and server.poll() is None
                    and time.monotonic() < deadline
                ):
                    time.sleep(0.2)
                for site in range(clothes.SITES):
                    start(site, "client", site)
                if server.wait(START_SECONDS + 2 * self._options.seconds):
                    raise JobFailed(f"Flower has failed; see the logs in {folder}")

        return self._once(f"flower_steps{steps}_rate{rate:g}", train)

    def pooled(self) -> float:
        """All-reduce on the pooled rows, over a link that costs no time."""
        (model, optimizer), steps = clothes.network(self._options.seed), self.steps(1)
        for step, batch in zip(
            range(steps), itertools.chain.from_iterable(itertools.repeat(clothes.loader(self._options.data, None)))
        ):
            clothes.step(model, optimizer, batch, step / steps, seconds=0)
        return clothes.accuracy(model, clothes.rows(self._options.data, "t10k"))

    def rivals(self) -> dict[str, Curve]:
        """Each with the settings of its best point.

        The server rate is tuned at the middle round length, and then gets all three.
        """
        tuned = max(SERVER_RATES, key=lambda rate: _best(self.flower(LOCAL_STEPS[1], rate))[2])
        found = {}
        for name, rate in ("FedAvg", 0), ("FedAdam", DEFAULT_RATE), (f"FedAdam with the server rate {tuned:g}", tuned):
            _, steps = max((_best(self.flower(each, rate))[2], each) for each in LOCAL_STEPS)
            found[f"Flower, {name}, {steps} steps a round"] = self.flower(steps, rate)
        return found


def _best(curve: Curve) -> list[float]:
    return max(curve, key=lambda point: point[2])


def draw(laconic: Curve, rivals: dict[str, Curve], pooled: float, file: Path) -> None:
    pyplot.rcParams.update({"svg.fonttype": "none", "svg.hashsalt": "laconic"})
    figure, panels = pyplot.subplots(1, 2, figsize=(9, 4.2), sharey=True, layout="constrained")
    for column, (panel, unit, label) in enumerate(
        zip(panels, (1, 1e6), ("seconds", "MB through the first host's interface"))
    ):
        for name, curve in {"Laconic, the ends of two whole runs": laconic, **rivals}.items():
            panel.plot(
                [each[column] / unit for each in curve],
                [100 * each[2] for each in curve],
                "o" if curve is laconic else "-",
                label=name,
            )
        panel.axhline(100 * pooled, color="grey", linestyle=":", label="all-reduce on the pooled rows")
        panel.set(xlabel=label, xlim=(0, None), ylabel="" if column else "test accuracy, %")
        panel.grid(color="#e4e4e4")
    figure.legend(*panels[0].get_legend_handles_labels(), loc="outside lower center", ncols=2, frameon=False)
    figure.savefig(file, metadata={"Date": None})


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="flower", description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter
    )
    parser.add_argument("data", type=Path, metavar="DATA", help="the folder of Fashion-MNIST's four files")
    parser.add_argument("out", type=Path, metavar="OUT", help="a folder")
    parser.add_argument("--seed", type=int, default=1, help="of the initial model")
    parser.add_argument("--seconds", type=float, default=80, help="of a run")
    parser.add_argument("--mbit", type=float, default=20, help="each link's Mbit/s")
    options = parser.parse_args()
    if not (options.data / "train-images-idx3-ubyte.gz").is_file() or min(options.seconds, options.mbit) <= 0:
        parser.error("DATA must have train-images-idx3-ubyte.gz, and --seconds and --mbit must be above 0")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the hosts are removed
    os.environ.update(FLWR_TELEMETRY_ENABLED="0", FLWR_DISABLE_UPDATE_CHECK="1", OMP_NUM_THREADS="1")
    torch.set_num_threads(1)
    race = Race(options)
    rivals, short, full, pooled = race.rivals(), race.laconic(1 / 3), race.laconic(1), race.pooled()
    lines = [
        "| side | best accuracy | after | bytes until then |",
        "|---|---|---|---|",
        f"| all-reduce on the pooled rows | {100 * pooled:.1f} % | | |",
    ]
    for name, curve in {"Laconic": full, "Laconic, a third of the steps": short, **rivals}.items():
        seconds, size, accuracy = _best(curve)
        lines.append(f"| {name} | {100 * accuracy:.1f} % | {seconds:.0f} s | {size / 1e6:.0f} MB |")
    (options.out / "flower.md").write_text("\n".join(lines) + "\n")
    draw(short + full, rivals, pooled, options.out / "flower.svg")
    print(*lines, f"\nfigure: {options.out / 'flower.svg'}", sep="\n")


if __name__ == "__main__":
    try:
        main()
    except (JobFailed, subprocess.TimeoutExpired) as failure:
        sys.exit(f"flower: {failure}")
