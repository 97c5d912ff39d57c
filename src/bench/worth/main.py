"""Says what machines are worth.

They are worth 3 if one machine needs three times as long for their final test loss. Laconic's time runs from the first
step until all machines have the final model. The time of one machine and of all-reduce is that of their padded steps.

Many machines need longer steps, so that they do not compete for the cores. With --step-seconds the links get slower as
the steps get longer, so they carry the same bits for each parameter and step: 0.72 by default. Laconic's heartbeats
and time-outs do not scale. The cores suffice if they are at most 80 % busy, and the steps overrun by at most 2 %.
Each run of Laconic prints both. For eight and sixteen machines with all ports open, the measure is:

    worth TEXT OUT --seeds 1 --listen --machines 8 --step-seconds 0.4
    worth TEXT OUT --seeds 1 --listen --machines 16 --step-seconds 0.9 --mbit 6

A run that OUT has already is not repeated. The runs of one machine and of all-reduce serve every --step-seconds.
OUT also gets the table worth.md and the figure worth.svg of the last command.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import signal
import sys
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from letters.terms import STEP_SECONDS
from rig import pairs
from rig.job import PORT, JobFailed

from worth import plot, sides
from worth.curves import Point, mean, worth

LENGTHS = 1, 2, 4, 6, 9, 13, 18
"""One machine's runs take these multiples of the time, until one of them ends below the other sides."""


class Benchmark:
    def __init__(self, options: argparse.Namespace) -> None:
        self._options = options
        self._text = hashlib.sha256(options.text.read_bytes()).hexdigest()[:8]

    def _seeds(self, name: str, train: Callable[[int, Path], Point]) -> list[Point]:
        points = []
        for seed in self._options.seeds:
            folder = self._options.out / f"{name}_seed{seed}_{self._text}"
            file = Path(f"{folder}.json")
            if not file.exists():
                print(f"training {name} with seed {seed}", flush=True)
                file.write_text(json.dumps(train(seed, folder)._asdict()))
            points.append(Point(**json.loads(file.read_text())))
        return points

    def in_one_process(self, speeds: list[float], length: int, rates: tuple[int, ...]) -> list[Point]:
        """The runs with the best of these multiples of the learning rate."""
        steps = length * self._options.steps

        def train(rate: int, seed: int, _: Path) -> Point:
            return sides.in_one_process(self._options.text, seed, steps, rate, speeds)

        runs = [self._seeds(f"machines{sum(speeds):g}_steps{steps}_rate{rate}", partial(train, rate)) for rate in rates]
        best = min(runs, key=lambda seeds: mean(seeds).loss)
        return [Point(steps * self._options.step_seconds, each.loss) for each in best]

    def alone(self, rates: tuple[int, ...]) -> list[list[Point]]:
        laconic = [] if self._options.without_laconic else [self.by_token()]
        goal = min(mean(each).loss for each in (*laconic, self.in_one_process(self._options.speeds, 1, rates)))
        runs = []
        for length in LENGTHS:
            runs.append(self.in_one_process([1], length, rates))
            if mean(runs[-1]).loss <= goal:
                break
        return runs

    def by_token(self) -> list[Point]:
        given = self._options
        name = "_".join(
            [
                "token" + "+".join(f"{each:g}" for each in given.speeds),
                f"steps{given.steps}",
                f"mbit{given.mbit:g}",
                *([f"seconds{given.step_seconds:g}"] if given.step_seconds != STEP_SECONDS else []),
                *(["listen"] if given.listen else []),
                *given.set,
            ]
        )
        words = [word for each in given.set for word in ("--set", each)]
        words += ["--listen", str(PORT)] if given.listen else []

        def train(seed: int, folder: Path) -> Point:
            return sides.by_token(
                given.text, seed, given.steps, given.speeds, link_mbit(given), words, folder, given.step_seconds
            )[0]

        return self._seeds(name, train)


def link_mbit(options: argparse.Namespace) -> float:
    return float(options.mbit * STEP_SECONDS / options.step_seconds)


def _cell(seeds: list[Point]) -> str:
    return f"{mean(seeds).loss:.3f} ({min(each.loss for each in seeds):.3f} to {max(each.loss for each in seeds):.3f})"


def table(benchmark: Benchmark, speeds: list[float], laconic: list[Point]) -> Iterator[str]:
    if laconic:
        yield f"Laconic ends at a test loss of {_cell(laconic)} after {mean(laconic).seconds:.0f} s.\n"
    yield (
        "| the learning rate of one machine and of all-reduce | one machine's loss | all-reduce's loss | all-reduce is "
        "worth | Laconic is worth |\n|---|---|---|---|---|"
    )
    for label, rates in ("the script's", (1,)), ("the script's or twice as high, whichever is better", (1, 2)):
        alone, rival = benchmark.alone(rates), benchmark.in_one_process(speeds, 1, rates)
        curve = [mean(each) for each in alone]
        yield (
            f"| {label} | {_cell(alone[0])} | {_cell(rival)} | {worth(mean(rival), curve)} | "
            f"{worth(mean(laconic), curve) if laconic else '-'} |"
        )


def figure(benchmark: Benchmark, speeds: list[float], mbit: float) -> Iterator[str]:
    """The others have their better learning rate."""
    alone, laconic, count = benchmark.alone((1, 2)), benchmark.by_token(), len(speeds)
    series = [
        plot.Series("one machine", "#777777", alone),
        plot.Series(
            f"{count} machines, all-reduce on a link that costs no time",
            "#e69f00",
            [benchmark.in_one_process(speeds, 1, (1, 2))],
        ),
        plot.Series(f"{count} machines, Laconic at {mbit:.3g} Mbit/s", "#0072b2", [laconic]),
    ]
    return plot.svg(
        f"A small GPT: {count} machines are worth {worth(mean(laconic), [mean(each) for each in alone])}", series
    )


class _Help(argparse.RawDescriptionHelpFormatter, argparse.ArgumentDefaultsHelpFormatter):
    """Keeps the description's lines, and shows the defaults."""


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="worth", description=__doc__, formatter_class=_Help)
    parser.add_argument("text", type=Path, metavar="TEXT", help="at least 500 kB of text, such as Tiny Shakespeare")
    parser.add_argument("out", type=Path, metavar="OUT", help="a folder")
    machines = parser.add_mutually_exclusive_group()
    machines.add_argument("--machines", type=pairs.count, default=4, help="of equal speed")
    machines.add_argument("--speeds", type=float, nargs="+", help="of each machine; the fastest has 1")
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3], help="each side runs once with each")
    parser.add_argument("--steps", type=int, default=700, help="of the fastest machine")
    parser.add_argument("--mbit", type=float, default=2, help=f"each link's Mbit/s at steps of {STEP_SECONDS} s")
    parser.add_argument("--step-seconds", type=float, default=STEP_SECONDS, help="of the fastest machine")
    parser.add_argument("--listen", action="store_true", help="every machine opens a port, not only the first")
    parser.add_argument("--without-laconic", action="store_true", help="runs only one machine and all-reduce")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="for laconic join")
    options = parser.parse_args()
    if not options.text.is_file() or options.text.stat().st_size < 500_000:
        parser.error(f"{options.text} is not a file of at least 500 kB")
    options.speeds = options.speeds or [1] * options.machines
    if len(options.speeds) < 2 or max(options.speeds) != 1:
        parser.error("a run needs two or more machines, of which the fastest has the speed 1")
    if min(*options.speeds, options.steps, options.mbit, options.step_seconds) <= 0:
        parser.error("speeds, --steps, --mbit and --step-seconds must be above 0")
    return options


def main() -> None:
    options = parse()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the hosts are removed
    options.out.mkdir(parents=True, exist_ok=True)
    benchmark = Benchmark(options)
    if options.without_laconic:
        print(*table(benchmark, options.speeds, []), sep="\n")
        return
    text = "\n".join(table(benchmark, options.speeds, benchmark.by_token())) + "\n"
    (options.out / "worth.md").write_text(text)
    (options.out / "worth.svg").write_text("\n".join(figure(benchmark, options.speeds, link_mbit(options))) + "\n")
    print(f"{text}\nfigure: {options.out / 'worth.svg'}")


if __name__ == "__main__":
    try:
        main()
    except JobFailed as failure:
        sys.exit(f"worth: {failure}")
