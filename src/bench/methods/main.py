"""Compares the presets of --method on scripts.

  published   the seven methods with a closure, by token through a killed worker, beside uncompressed SGD
  claims      MCM beside Artemis, and MARINA-P's downlink with 4 and 16 workers
  race        local steps with 4 workers by token and with 16 in one process, beside one machine and all-reduce

A run that OUT has already is not repeated. OUT also gets the table PART.md, and the figure PART.svg.
"""

from __future__ import annotations

import argparse
import signal
import sys
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from statistics import fmean

from rig.job import Job, JobFailed, again, kill, steps

from methods import plot, sides
from methods.results import SEED, Results
from methods.sides import Outcome, Training

Panels = dict[str, dict[str, Outcome]]

OF_PAPERS = "mcm", "rand-mcm", "ef", "marina-p", "m3", "2direction", "choco"
SGD = ["--method", "ef", "--set", "method.up={type=identity}"]
RARE_EVALUATIONS = ["--set", "evaluate.every=100000"]
RATES = 0.03, 0.1, 0.3
UNTRAINED_LOSS = 2.3
TUNING_ROUNDS, GRADIENTS = 256, 512
FEWER_ROUNDS = {"m3": 288, "2direction": 256}
"""For as many gradients: M3 takes a second gradient in seven of nine rounds, and 2Direction in each."""

ON_LOCAL_STEPS = "auto", "mcm", "rand-mcm", "ef", "marina-p", "choco", "diloco", "sparseloco"
SIGNS = "{type=block-signs}"
FIXED_AUTO = [
    f"--set=method={{type=double-squeeze,residual-in-model=true,aggregation=split,up{SIGNS},down{SIGNS}}}",
    "--set=local={steps=1,delay=1}",
    "--set=fragments=8",
]
"""The automatic settings on a link that carries the model's signs in eight steps."""

RACE_STEPS, RACE_STEP_SECONDS, RACE_MBIT = 384, 0.1, 2
CLAIM_SEEDS, TARGET_LOSS = (2, 3, 4), 0.7


def _row(*cells: object) -> str:
    return "| " + " | ".join(map(str, cells)) + " |"


def _head(*names: str) -> str:
    return _row(*names) + "\n" + "|---" * len(names) + "|"


def _kill_and_return(job: Job) -> None:
    """The others take slow steps while the worker is away, so that all sides have nearly the same gradients."""
    job.inject([steps(200)])
    for machine in job.machines:
        machine.pad(1)
    job.inject([kill(2), steps(3), again(2), steps(2)])
    for machine in job.machines:
        machine.pad(0)


def published(results: Results, data: Path, panels: Panels) -> Iterator[str]:
    """A run that ends no better than an untrained model keeps its row, and is repeated with the next lower rate."""
    through_a_kill = partial(sides.by_token, faults=[_kill_and_return])
    yield _head("method", "learning rate", "test loss", "MB up", "MB down", "gradients")
    outcomes = panels["3 machines by token, with a closure"] = {}
    for name, options in {"sgd": SGD, **{each: ["--method", each] for each in OF_PAPERS}}.items():
        short = Training("with_closure.py", data, SEED, TUNING_ROUNDS, 0, 3, [*options, *RARE_EVALUATIONS])
        best = results.tuned(name, short, sides.in_one_process, RATES).rate
        for rate in reversed(RATES[: RATES.index(best) + 1]):
            training = short._replace(steps=FEWER_ROUNDS.get(name, GRADIENTS), rate=rate, options=options)
            outcomes[name] = end = results.of(f"token_{name}", training, through_a_kill)
            yield _row(name, f"{rate:g}", f"{end.loss:.3f}", f"{end.up:.0f}", f"{end.down:.0f}", end.steps)
            if end.loss < UNTRAINED_LOSS:
                break


def _served(training: Training, folder: Path) -> Outcome:
    keys = f"method.step={training.rate}", f"stop.rounds={training.steps}", "local=null", "problem.look-rows=2000"
    options = [*training.options, *(f"--set={each}" for each in keys)]
    return sides.in_one_process(training._replace(options=options), folder)


def _over_seeds(results: Results, side: str, training: Training) -> list[Outcome]:
    return [results.of(side, training._replace(seed=seed), _served) for seed in CLAIM_SEEDS]


def _spread(values: list[float], digits: int) -> str:
    return f"{fmean(values):.{digits}f} ({min(values):.{digits}f} to {max(values):.{digits}f})"


def claims(results: Results, data: Path, _: Panels) -> Iterator[str]:
    yield _head("method", "learning rate", "test loss", "MB up", "MB down")
    qsgd = "{type=qsgd,levels=4,blocks=512}"
    for method in "mcm", "artemis":
        options = [f"--set=method={{type={method},up{qsgd},down{qsgd}}}", *RARE_EVALUATIONS]
        training = results.tuned(method, Training("served.py", data, SEED, 400, 0, 4, options), _served, RATES)
        ends = _over_seeds(results, method, training)
        sent = (f"{fmean(each.up for each in ends):.0f}", f"{fmean(each.down for each in ends):.0f}")
        yield _row(method, f"{training.rate:g}", _spread([each.loss for each in ends], 3), *sent)

    yield "\n" + _head("method", "workers", f"MB down for each worker until a test loss of {TARGET_LOSS}")
    for workers in 4, 16:
        for side, options in ("sgd", SGD), ("marina-p", ["--method", "marina-p"]):
            training = Training("served.py", data, SEED, 250, 0.1, workers, [*options, "--set=evaluate.every=10"])
            curves = [each.curve for each in _over_seeds(results, f"{side}_curve", training)]
            down = [next((sent for sent, loss in curve if loss <= TARGET_LOSS), None) for curve in curves]
            reached = [each / workers for each in down if each is not None]
            yield _row(side, workers, _spread(reached, 0) if len(reached) == len(down) else "not reached")


def _racer(results: Results, name: str, training: Training, rates: list[float]) -> tuple[float, Outcome]:
    """The tuning has fixed settings. Four workers then race by token."""
    if name in ("one machine", "all-reduce"):
        side = name.replace(" ", "-")
        tuned = results.tuned(side, training, lambda each, _: sides.all_reduce(each), rates)
        return tuned.rate, results.of(side, tuned, lambda each, _: sides.all_reduce(each))
    fixed = training._replace(options=[*(FIXED_AUTO if name == "auto" else ["--method", name]), *RARE_EVALUATIONS])
    tuned = results.tuned(name, fixed, sides.in_one_process, rates)
    if training.workers > 4:
        return tuned.rate, results.of(name, tuned, sides.in_one_process)
    by_token = partial(sides.by_token, padding=RACE_STEP_SECONDS, mbit=RACE_MBIT)
    return tuned.rate, results.of(f"token_{name}", tuned._replace(options=["--method", name]), by_token)


def race(results: Results, data: Path, panels: Panels) -> Iterator[str]:
    """Each side tries three rates with 4 workers. With 16 it keeps the best of these."""
    yield _head("side", *(f"{count} workers: {each}" for count in (4, 16) for each in ("rate", "test loss", "MB")))
    few = panels[f"4 machines by token, at {RACE_MBIT} Mbit/s"] = {}
    many = panels["16 workers, with fixed settings"] = {}
    for name in "one machine", "all-reduce", *ON_LOCAL_STEPS:
        cells, rates = [], [0.004, 0.008, 0.016]
        for count, outcomes in (4, few), (16, many):
            workers = 1 if name == "one machine" else count
            training = Training("with_steps.py", data, SEED, RACE_STEPS * workers, 0, workers, [])
            rate, outcomes[name] = _racer(results, name, training, rates)
            end, rates = outcomes[name], [rate]
            cells += [f"{rate:g}", f"{end.loss:.3f}", f"{end.up + end.down:.0f}"]
        yield _row(name, *cells)


PARTS = {"published": published, "claims": claims, "race": race}


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="methods", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("part", choices=PARTS, metavar="PART")
    parser.add_argument("data", type=Path, metavar="DATA", help="the folder of Fashion-MNIST; for race a text of 1 MB")
    parser.add_argument("out", type=Path, metavar="OUT", help="a folder")
    options = parser.parse_args()
    needed = options.data if options.part == "race" else options.data / "train-images-idx3-ubyte.gz"
    if not needed.is_file():
        parser.error(f"{needed} is missing")
    return options


def main() -> None:
    options = parse()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the hosts are removed
    out = options.out / options.part
    out.mkdir(parents=True, exist_ok=True)
    panels: Panels = {}
    table = "\n".join(PARTS[options.part](Results(out), options.data, panels)) + "\n"
    out.with_suffix(".md").write_text(table)
    if panels:
        out.with_suffix(".svg").write_text("\n".join(plot.svg(panels)) + "\n")
    print(table)


if __name__ == "__main__":
    try:
        main()
    except JobFailed as failure:
        sys.exit(f"methods: {failure}")
