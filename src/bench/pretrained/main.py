"""Fine-tunes DistilGPT2 with one machine for each text, and prints the held-out loss on all texts.

It needs root, and 4 GB of memory for each text. The first run downloads the model. A run that OUT has already is not
repeated.
"""

from __future__ import annotations

import argparse
import hashlib
import os
import shutil
import signal
import sys
from collections.abc import Callable
from pathlib import Path

import torch
from rig import switch
from rig.job import Job, JobFailed, again

from pretrained.tuning import CHARACTERS, Text, Tuning, pooled_row

GPU_STEP_SECONDS, GPU_BITS_A_SECOND = 0.25, 100e6
"""The links carry as many bits in a step as this link does in this step."""

SIDES = "untrained", "one-pooled", "one-own", "all-reduce", "common", "own"
ONE_MACHINE = {"common": "one-pooled", "own": "one-own"}


def in_one_process(options: argparse.Namespace, side: str) -> float:
    texts = [Text(file, options.seed) for file in options.texts]
    batches: dict[str, Callable[[int], list[torch.Tensor]]] = {
        "one-pooled": lambda step: [pooled_row(texts, step)],
        "one-own": lambda step: [texts[0].row(step)],
        "all-reduce": lambda step: [text.row(step) for text in texts],
    }
    tuning = Tuning(options.steps, options.seed, options.rate)
    for step in range(0 if side == "untrained" else options.steps):
        loss = tuning.step(batches[side](step))
        if step % 20 == 0:
            print(f"  step {step} of {options.steps}, loss {loss:.3f}", flush=True)
    return tuning.held_out_loss(texts)


def by_token(options: argparse.Namespace, side: str, folder: Path) -> float:
    # The machines reach no model hub, so this process fills the cache.
    Text(options.texts[0], options.seed)
    Tuning(options.steps, options.seed, options.rate)
    os.environ["HF_HUB_OFFLINE"] = "1"

    shutil.rmtree(folder, ignore_errors=True)
    machines = len(options.texts)
    files = [Path(__file__).with_name("train.py")]
    texts = [each.resolve() for each in options.texts]
    words = [str(each) for each in (side, options.seed, machines * options.steps, options.rate, *texts)]
    print(f"  its progress is in {folder / 'machine-0.log'}", flush=True)
    with Job(folder, machines, files, words, padding=options.step_seconds, patience=900) as job:
        switch.limit(machines, round(GPU_BITS_A_SECOND * GPU_STEP_SECONDS / options.step_seconds))
        job.inject([again(*range(machines))])
        job.await_end(job.machines)
        result = job.finish()
    if any(result.exit_codes) or len(set(result.models)) != 1 or result.loss is None:
        raise JobFailed(f"{result}; see the logs in {folder}")
    return result.loss


def loss_of(options: argparse.Namespace, side: str) -> float:
    texts = hashlib.sha256(b"".join(file.read_bytes() for file in options.texts)).hexdigest()[:8]
    folder = options.out / f"{side}_steps{options.steps}_rate{options.rate:g}_seed{options.seed}_{texts}"
    file = Path(f"{folder}.loss")
    if not file.exists():
        print(f"training {side}", flush=True)
        file.write_text(str(by_token(options, side, folder) if side in ONE_MACHINE else in_one_process(options, side)))
    return float(file.read_text())


def share_of_way(losses: dict[str, float], side: str) -> str:
    """Empty for a side that is not by token, and if one of the way's ends has not run."""
    if ONE_MACHINE.get(side) not in losses or "all-reduce" not in losses:
        return ""
    alone = losses[ONE_MACHINE[side]]
    return f"{100 * (alone - losses[side]) / (alone - losses['all-reduce']):.0f} %"


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="pretrained", description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter
    )
    parser.add_argument("out", type=Path, metavar="OUT", help="a folder")
    parser.add_argument(
        "texts",
        type=Path,
        nargs="+",
        metavar="TEXT",
        help=f"a file of {CHARACTERS // 1000} kB or more for each machine",
    )
    parser.add_argument(
        "--sides",
        nargs="+",
        choices=SIDES,
        default=SIDES,
        help="one-pooled is one machine with all texts, and one-own has only the first text; common and own run by "
        "token, with all texts on each machine or with one text each",
    )
    parser.add_argument("--steps", type=int, default=120, help="of each machine")
    parser.add_argument("--rate", type=float, default=5e-5, help="the peak learning rate; a Trainer has this default")
    parser.add_argument("--seed", type=int, default=1, help="of the rows' order and of dropout")
    parser.add_argument("--step-seconds", type=float, default=3, help="a shorter step is padded to this time")
    options = parser.parse_args()
    for file in options.texts:
        if not file.is_file() or file.stat().st_size < CHARACTERS:
            parser.error(f"{file} is not a file of at least {CHARACTERS // 1000} kB")
    if len(options.texts) < 2:
        parser.error("give two or more texts")
    for name in "steps", "rate", "step_seconds":
        if not getattr(options, name) > 0:
            parser.error(f"--{name.replace('_', '-')} must be above 0")
    return options


def main() -> None:
    options = parse()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the hosts are removed
    options.out.mkdir(parents=True, exist_ok=True)
    losses = {side: loss_of(options, side) for side in options.sides}
    print("| side | held-out loss | of the way from one machine to all-reduce |\n|---|---|---|")
    for side, loss in losses.items():
        print(f"| {side} | {loss:.3f} | {share_of_way(losses, side)} |")


if __name__ == "__main__":
    try:
        main()
    except JobFailed as failure:
        sys.exit(f"pretrained: {failure}")
