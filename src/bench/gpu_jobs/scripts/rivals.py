"""Trains the GPT by all-reduce or by DiLoCo, with all replicas in this process, so that the link costs no time.

`--steps` counts each replica's steps. Together the replicas take the batches that `loop.py` takes with all their steps.
"""

from __future__ import annotations

import argparse
import copy

import torch

from gpu_jobs.scripts import gpt, record

OUTER_RATE, OUTER_MOMENTUM = 0.7, 0.9
"""Those of DiLoCo's paper, arXiv:2311.08105."""


class Replica:
    def __init__(self, model: gpt.Gpt, args: argparse.Namespace) -> None:
        self.model, self._args, self._text = model, args, gpt.Text(args, "train")
        [self._optimizer] = gpt.optimizers(model, args.rate)
        self._schedule = gpt.schedule(self._optimizer, args.steps)

    def step(self, batches: range) -> None:
        """Steps by the mean gradient of these batches."""
        for number in batches:
            with gpt.autocast():
                loss = self.model(self._text.batch(number, self._args.rows, self._args.length))
            (loss / len(batches)).backward()
        torch.nn.utils.clip_grad_norm_(self.model.parameters(), 1.0)
        self._optimizer.step()
        self._schedule.step()
        self.model.zero_grad()


def all_reduce(model: gpt.Gpt, args: argparse.Namespace) -> None:
    replica = Replica(model, args)
    for step in range(args.steps):
        replica.step(range(step * args.replicas, (step + 1) * args.replicas))


def diloco(model: gpt.Gpt, args: argparse.Namespace) -> None:
    replicas = [Replica(copy.deepcopy(model), args) for _ in range(args.replicas)]
    outer = torch.optim.SGD(model.parameters(), OUTER_RATE, OUTER_MOMENTUM, nesterov=True)
    for step in range(args.steps):
        for number, replica in enumerate(replicas, step * args.replicas):
            replica.step(range(number, number + 1))
        if (step + 1) % args.local_steps == 0 or step + 1 == args.steps:
            with torch.no_grad():
                for common, *own in zip(model.parameters(), *(each.model.parameters() for each in replicas)):
                    common.grad = common - torch.stack(own).mean(0)
            outer.step()
            for replica in replicas:
                replica.model.load_state_dict(model.state_dict())


def main() -> None:
    parser = gpt.parser()
    parser.add_argument("--replicas", type=int, required=True)
    parser.add_argument("--local-steps", type=int, help="of DiLoCo; without them, all-reduce")
    args = parser.parse_args()
    recorder, model = record.Recorder(0), gpt.Gpt(args)
    first_loss = gpt.held_out_loss(model, args)
    (diloco if args.local_steps else all_reduce)(model, args)
    recorder.finish(model, first_loss, gpt.held_out_loss(model, args))


if __name__ == "__main__":
    main()
