"""Races Laconic against PyTorch's answers to slow links: seconds until four hosts have trained a GPT to a test loss.

The hosts are network namespaces (root), and several calls can run at once. docs/guide/measurements.md has the result.

forms: letters race TEXT OUT                                  all runs of plan.py that OUT lacks, and the results
       letters run TEXT OUT SIDE LINK SEED STEPS [OPTIONS]    one run with a budget of STEPS
       letters reach TEXT OUT SIDE LINK SEED STEPS [OPTIONS]  further budgets, until the target's time is known
       letters results OUT                                    table and figure of what is in OUT
  TEXT   the race has Tiny Shakespeare: data/tinyshakespeare/input.txt of github.com/karpathy/char-rnn
  OUT    gets a JSON file for each run, and a folder with its logs and Laconic's run directory
  SIDE   laconic, blocking or overlapped (local SGD), power-sgd, torchft
  LINK   0.04, 0.2 or 2 bits for each parameter and step; 0.2-unequal has hosts of four speeds;
         free has no limit and no padding
  SEED   the race has 1, 2 and 3, tuning 7; 0 is for short runs that time an exchange
  --set KEY=VALUE    a key of Laconic's experiment, or a rival's setting, as the head of its file lists them
  --name NAME        the row for settings of Laconic; without settings it takes its automatic ones
                     with one-port, only the first host opens a port
  --timeout SECONDS  from the first step to the final model, by default 1800
  --compare OLD NEW  with run and the side laconic: pairs of runs of two checkouts, each in a folder of OUT
  --pairs COUNT      with --compare, by default 3

The side torchft needs torchft==0.2.0 and 'opentelemetry-sdk<1.40'.
"""

from __future__ import annotations

import argparse
import dataclasses
import signal
import sys
from pathlib import Path

from rig import pairs

from letters import figure, plan, record, results, rule
from letters.record import Order, Record
from letters.run import RunFailed, run
from letters.terms import FREE, LINKS, SIDES, TARGET

MOST_BUDGETS = 4
# For choosing the next budget only: a slope for a side that has none yet, and how far to aim beyond the target.
USUAL_SLOPE, BEYOND = -0.25, 0.04


def run_once(order: Order, arguments: argparse.Namespace) -> Record:
    done = run(order, arguments.text.resolve(), arguments.out.resolve(), arguments.timeout)
    print(
        f"{order}: {done.seconds:.1f} s, test loss {done.loss:.4f}, steps overran by {done.overrun:.1f} s", flush=True
    )
    return done


def compare(order: Order, arguments: argparse.Namespace) -> None:
    def figures(launcher: str, name: str) -> pairs.Figures:
        done = run(order, arguments.text.resolve(), arguments.out.resolve() / name, arguments.timeout, launcher)
        return {"seconds": done.seconds, "loss": done.loss}

    old, new = arguments.compare
    for launcher in old, new:
        pairs.prepare(launcher)
    pairs.compare(old, new, arguments.pairs, figures)


def reach(order: Order, arguments: argparse.Namespace) -> None:
    """Tries budgets until the rule gives a time. Runs in the output folder count."""
    for tried in range(MOST_BUDGETS + 1):
        records = record.read_all(arguments.out)
        runs = [each for each in records if dataclasses.replace(each.order, steps=order.steps) == order]
        slope = rule.slope(records, order.side)
        if (seconds := rule.seconds_to_target(rule.retimed(runs), slope)) is not None:
            print(f"{order.side} on {order.link} bits, seed {order.seed}: {seconds:.1f} s to {TARGET}", flush=True)
            return
        if runs:
            last = rule.nearest(runs)
            steps = rule.steps_to_target(last, slope or USUAL_SLOPE) * (
                1 + BEYOND if last.loss > TARGET else 1 - BEYOND
            )
            multiple = int(order.settings["rounds"]) if order.side == "torchft" else 1
            order = dataclasses.replace(order, steps=multiple * round(steps / multiple))
        if tried < MOST_BUDGETS:
            run_once(order, arguments)
    raise RunFailed(f"{MOST_BUDGETS} budgets gave no time to the target; the last run is {order}")


def report(out: Path) -> None:
    records = record.read_all(out)
    text = "\n".join(results.markdown(records)) + "\n"
    (out / "letters.md").write_text(text)
    (out / "letters.svg").write_text("\n".join(figure.svg(records)) + "\n")
    print(f"{text}\nfigure: {out / 'letters.svg'}")


def race(arguments: argparse.Namespace) -> None:
    done = [each.order for each in record.read_all(arguments.out)]
    for order in plan.preparation():
        if order not in done:
            run_once(order, arguments)
    for order in plan.race():
        reach(order, arguments)
    report(arguments.out)


def setting(word: str) -> tuple[str, str]:
    key, value = word.split("=", 1)
    return key, value


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "letters", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("results").add_argument("out", type=Path)
    for name in "race", "run", "reach":
        command = commands.add_parser(name)
        command.add_argument("text", type=Path)
        command.add_argument("out", type=Path)
        command.add_argument("--timeout", type=float, default=1800)
        if name != "race":
            command.add_argument("side", choices=SIDES)
            command.add_argument("link", choices=[*LINKS, FREE])
            command.add_argument("seed", type=int)
            command.add_argument("steps", type=int)
            command.add_argument("--set", type=setting, action="append", default=[])
            command.add_argument("--name", default="")
        if name == "run":
            command.add_argument("--compare", nargs=2, type=pairs.launcher_of, metavar=("OLD", "NEW"))
            command.add_argument("--pairs", type=pairs.count, default=3)
    arguments = parser.parse_args()
    if arguments.command == "results" and not arguments.out.is_dir():
        parser.error(f"{arguments.out} is not a folder")
    if arguments.command != "results" and not arguments.text.is_file():
        parser.error(f"{arguments.text} is not a file")
    if arguments.command in ("run", "reach"):
        if arguments.steps < 1:
            parser.error("a run needs at least one step")
        if arguments.side == "laconic" and arguments.set and not arguments.name:
            parser.error("settings for Laconic need a --name")
    if arguments.command == "run" and arguments.compare and arguments.side != "laconic":
        parser.error("--compare needs the side laconic")
    return arguments


def main() -> None:
    arguments = parse()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the hosts are removed
    if arguments.command == "results":
        report(arguments.out)
    elif arguments.command == "race":
        race(arguments)
    else:
        order = Order(
            arguments.side, arguments.link, arguments.seed, arguments.steps, dict(arguments.set), arguments.name
        )
        (reach if arguments.command == "reach" else compare if arguments.compare else run_once)(order, arguments)


if __name__ == "__main__":
    try:
        main()
    except RunFailed as failure:
        sys.exit(f"letters: {failure}")
