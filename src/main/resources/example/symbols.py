"""A network learns to read 100 made-up symbols, which are shifted and noisy. `laconic try` trains it.

Every batch is newly generated. So the script needs no download, and more batches give a better model.
"""

from __future__ import annotations

import argparse
import time

import laconic
import torch
from torch import nn

SYMBOLS = 100
SIDE = 16  # of a picture, in pixels
SHIFTS = 5  # in each direction
NOISE = 1.0
BATCH = 64
LEARNING_RATE = 0.003

SHAPES = torch.randn(SYMBOLS, SIDE + SHIFTS - 1, SIDE + SHIFTS - 1, generator=torch.Generator().manual_seed(0))
PICTURES = SHAPES.unfold(1, SIDE, 1).unfold(2, SIDE, 1).reshape(SYMBOLS, SHIFTS**2, SIDE**2)

Batch = tuple[torch.Tensor, torch.Tensor]


def draw(rows: int, generator: torch.Generator | None = None) -> Batch:
    labels = torch.randint(SYMBOLS, (rows,), generator=generator)
    shifts = torch.randint(SHIFTS**2, (rows,), generator=generator)
    return PICTURES[labels, shifts] + NOISE * torch.randn(rows, SIDE**2, generator=generator), labels


TEST_SET = draw(2000, torch.Generator().manual_seed(2))


def new_model() -> nn.Module:
    torch.manual_seed(1)
    return nn.Sequential(nn.Linear(SIDE**2, 384), nn.ReLU(), nn.Linear(384, 384), nn.ReLU(), nn.Linear(384, SYMBOLS))


def new_optimizer(
    model: nn.Module, steps: int, rate: float = LEARNING_RATE
) -> tuple[torch.optim.Optimizer, torch.optim.lr_scheduler.LambdaLR]:
    optimizer = torch.optim.AdamW(model.parameters(), lr=rate)
    return optimizer, torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / steps)


def loss_of(model: nn.Module, batch: Batch) -> torch.Tensor:
    pictures, labels = batch
    return nn.functional.cross_entropy(model(pictures), labels)


@torch.no_grad()
def test_loss(model: nn.Module) -> float:
    return loss_of(model, TEST_SET).item()


def train(steps: int, step_seconds: float) -> None:
    model = new_model()
    optimizer, schedule = new_optimizer(model, steps)

    with laconic.sync(model, optimizer, pace="own", evaluate=lambda: {"loss": test_loss(model)}) as run:
        for _ in run.steps(steps):  # was: in range(steps)
            end = time.monotonic() + step_seconds
            optimizer.zero_grad()
            loss = loss_of(model, draw(BATCH))
            loss.backward()
            time.sleep(max(0.0, end - time.monotonic()))  # The padding stands for the work of a GPU.
            optimizer.step()
            schedule.step()
            laconic.log(loss=loss)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--steps", type=int, default=2000, help="of all machines together")
    parser.add_argument("--step-seconds", type=float, default=0, help="pads each step to this time")
    train(**vars(parser.parse_args()))
