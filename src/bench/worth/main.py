"""Says what machines are worth.

A run that OUT has already is not repeated. OUT also gets the table worth.md and the figure worth.svg.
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

from rig.job import JobFailed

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
        return min(runs, key=lambda seeds: mean(seeds).loss)

    def alone(self, rates: tuple[int, ...]) -> list[list[Point]]:
        goal = min(mean(each).loss for each in (self.by_token(), self.in_one_process(self._options.speeds, 1, rates)))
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
                *given.set,
            ]
        )
        words = [word for each in given.set for word in ("--set", each)]
        return self._seeds(
            name,
            lambda seed, folder: sides.by_token(given.text, seed, given.steps, given.speeds, given.mbit, words, folder)[
                0
            ],
        )


def _cell(seeds: list[Point]) -> str:
    return f"{mean(seeds).loss:.3f} ({min(each.loss for each in seeds):.3f} to {max(each.loss for each in seeds):.3f})"


def table(benchmark: Benchmark, speeds: list[float]) -> Iterator[str]:
    laconic = benchmark.by_token()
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
            f"{worth(mean(laconic), curve)} |"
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
        plot.Series(f"{count} machines, Laconic at {mbit:g} Mbit/s", "#0072b2", [laconic]),
    ]
    return plot.svg(
        f"A small GPT: {count} machines are worth {worth(mean(laconic), [mean(each) for each in alone])}", series
    )


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="worth", description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter
    )
    parser.add_argument("text", type=Path, metavar="TEXT", help="at least 500 kB of text, such as Tiny Shakespeare")
    parser.add_argument("out", type=Path, metavar="OUT", help="a folder")
    parser.add_argument(
        "--speeds", type=float, nargs="+", default=[1, 1, 1, 1], help="of each machine; the fastest has 1"
    )
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3], help="each side runs once with each")
    parser.add_argument("--steps", type=int, default=700, help="of the fastest machine")
    parser.add_argument("--mbit", type=float, default=2, help="each link's Mbit/s")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="for laconic join")
    options = parser.parse_args()
    if not options.text.is_file() or options.text.stat().st_size < 500_000:
        parser.error(f"{options.text} is not a file of at least 500 kB")
    if len(options.speeds) < 2 or max(options.speeds) != 1 or min(*options.speeds, options.steps, options.mbit) <= 0:
        parser.error(
            "--speeds needs two or more numbers, of which the largest is 1; speeds, --steps and --mbit must be above 0"
        )
    return options


def main() -> None:
    options = parse()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the hosts are removed
    options.out.mkdir(parents=True, exist_ok=True)
    benchmark = Benchmark(options)
    text = "\n".join(table(benchmark, options.speeds)) + "\n"
    (options.out / "worth.md").write_text(text)
    (options.out / "worth.svg").write_text("\n".join(figure(benchmark, options.speeds, options.mbit)) + "\n")
    print(f"{text}\nfigure: {options.out / 'worth.svg'}")


if __name__ == "__main__":
    try:
        main()
    except JobFailed as failure:
        sys.exit(f"worth: {failure}")
