"""Trains the same network by PyTorch's answers to slow links and by Laconic, on four hosts. It needs Linux and root.

The variables RATES="20mbit 100mbit 1gbit 10gbit" and ONLY="ddp local" choose a part of the race. SEED=7 is for trying
settings; the race has seed 1.

Each row of the race leaves a file in OUT/RATE, NAME.json. Its "looks" are [steps, seconds, megabytes that the hosts
have sent, test accuracy], of the run with the median time. Local SGD is timed before and after Laconic, in case the
machine's speed changes.
"""

from __future__ import annotations

import argparse
import json
import os
import pathlib
import signal
import sys
import tempfile
from contextlib import closing

from rig.network import hosts_up_to, limit
from rig.paths import LACONIC

from race import kill, results
from race.settings import AIM, COMPRESSED, DENSE, GRADIENTS, HOSTS, Setting
from race.sides import Laconic, Readings, Torch

HOOKS = ("ddp", "fp16", "power-sgd")
LOCAL = ("local-sgd", "local-fp16")
REPEATS = 3
WARM = 300  # rounds of one step, in which the members' code is compiled
SHORT = {"20mbit": 5, "100mbit": 15}
"""Only so many steps of ddp and fp16 are timed where all would take minutes."""

Curve = list[list[float]]


def elapsed(readings: Readings, step: int) -> tuple[float, float]:
    """The seconds and megabytes from when the first host began until the last one had so many steps behind it."""
    _, began, before = zip(*(reading for reading in readings if reading[0] == 0))
    _, ended, after = zip(*(reading for reading in readings if reading[0] == step))
    return max(ended) - min(began), (sum(after) - sum(before)) / 1e6


def cost(curve: Curve) -> tuple[bool, float]:
    """What makes a run worse: that it misses the aim, then its seconds."""
    return curve[-1][3] < AIM, curve[-1][1]


class Race:
    def __init__(self, out: pathlib.Path) -> None:
        self._out = out
        self._courses: dict[tuple[str, Setting], dict[int, float]] = {}
        self._runs: dict[tuple[str, str], list[Curve]] = {}

    def curve(self, side: Torch | Laconic, rate: str, name: str, setting: Setting) -> Curve:
        """Times a run until the aim."""
        if (name, setting) not in self._courses:
            limit("10gbit")
            self._courses[name, setting] = side.course(name, setting)
        course = self._courses[name, setting]
        last = next((step for step, accuracy in course.items() if accuracy >= AIM), max(course))
        until = SHORT[rate] if estimated(rate, name) else last
        limit(rate)
        readings = side.timed(name, setting, until)
        curve = [
            [step, *(round(part * max(1, step / until), 3) for part in elapsed(readings, min(step, until))), accuracy]
            for step, accuracy in course.items()
            if 0 < step <= last
        ]
        print(f"{rate} {name}, {setting.local} local steps: {curve[-1]}", flush=True)
        return curve

    def record(self, rate: str, name: str, setting: Setting, curve: Curve) -> None:
        runs = self._runs.setdefault((rate, name), [])
        runs.append(curve)
        (self._out / rate).mkdir(exist_ok=True)
        (self._out / rate / f"{name}.json").write_text(
            json.dumps(
                {
                    "name": name,
                    "setting": setting._asdict(),
                    "looks": sorted(runs, key=cost)[len(runs) // 2],
                    "seconds": [run[-1][1] for run in runs],
                    "estimated": estimated(rate, name),
                }
            )
            + "\n"
        )

    def best(self, side: Torch | Laconic, rate: str, name: str, *settings: Setting) -> Setting:
        """Times each setting, and records the fastest."""
        tried = {setting: self.curve(side, rate, name, setting) for setting in settings}
        fastest = min(tried, key=lambda setting: cost(tried[setting]))
        self.record(rate, name, fastest, tried[fastest])
        return fastest


def estimated(rate: str, name: str) -> bool:
    return rate in SHORT and name in ("ddp", "fp16")


def whole(options: argparse.Namespace) -> None:
    race = Race(options.out)
    rows = [(rate, name) for name in options.only for rate in options.rates]
    with closing(Torch(options)) as torch:
        for rate, name in rows:
            if name in HOOKS:
                race.best(torch, rate, name, GRADIENTS)
        chosen = {(rate, name): race.best(torch, rate, name, *DENSE[rate]) for rate, name in rows if name in LOCAL}
        if "local" in options.only:
            with closing(Laconic(options)) as laconic:
                limit("10gbit")
                for setting in dict.fromkeys(COMPRESSED[rate] for rate in options.rates):
                    laconic.train(setting._replace(local=1, steps=WARM, rate=0.01))
                for rate in options.rates * REPEATS:
                    race.best(laconic, rate, "local", COMPRESSED[rate])
        for (rate, name), setting in list(chosen.items()) * (REPEATS - 1):
            race.best(torch, rate, name, setting)


def main() -> None:
    names = [*HOOKS, *LOCAL, "local"]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("data", type=pathlib.Path, help="the folder of Fashion-MNIST")
    parser.add_argument("out", type=pathlib.Path, nargs="?", help="for table, figure and logs (default: a new folder)")
    parser.add_argument("--rates", nargs="+", default=os.environ.get("RATES", "").split() or list(DENSE))
    parser.add_argument("--kill", action="store_true", help="kills one host in the middle, in place of the race")
    parser.add_argument("--only", nargs="+", default=os.environ.get("ONLY", "").split() or names)
    parser.add_argument("--seed", type=int, default=os.environ.get("SEED", "1"))
    parser.add_argument("--laconic", default=LACONIC)
    options = parser.parse_args()
    if not (options.data / "train-images-idx3-ubyte.gz").is_file():
        parser.error("DATA must have train-images-idx3-ubyte.gz")
    for given, allowed in (options.rates, DENSE), (options.only, names):
        if not set(given) <= set(allowed):
            parser.error(f"give some of {', '.join(allowed)} in place of {' '.join(given)}")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the hosts are removed
    options.data = options.data.resolve()
    options.out = (options.out or pathlib.Path(tempfile.mkdtemp())).resolve()
    options.out.mkdir(parents=True, exist_ok=True)
    with hosts_up_to(HOSTS):
        if options.kill:
            limit(options.rates[0])
            if "ddp" in options.only:
                kill.ddp(options)
            kill.laconic(options)
        else:
            whole(options)
            results.write(options.out)


if __name__ == "__main__":
    main()
