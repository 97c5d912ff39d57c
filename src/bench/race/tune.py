"""Prints how many steps each setting needs to reach the race's accuracy. Both sides get the same grid and seeds.

All hosts are imitated in one process, without a network.

usage: PYTHONPATH=src/bench:src/main/python python3 -m race.tune DATA
"""

from __future__ import annotations

import itertools
import sys
from concurrent.futures import ProcessPoolExecutor

import torch

from race.model import Images, Trainer, accuracy
from race.settings import AIM, HOSTS, Setting

SEEDS = (7, 8)
STEPS = {32: (384, 416), 64: (448, 576), 128: (640, 768)}
OUTER = ((1, 0.7), (1.2, 0.5))
EXCHANGES = ((32, 1), (64, 1), (128, 1), (32, 0.24), (64, 0.24), (32, 0.1))
"""Local steps and the share that is sent: three for PyTorch, three for Laconic."""


def sent(residual: torch.Tensor, top: float) -> torch.Tensor:
    """Takes about the largest entries of each slice out of a residual, each rounded to the nearest power of two."""
    parts = [part * (part.abs() >= part[::37].abs().quantile(1 - top)) for part in residual.chunk(HOSTS)]
    message = (
        residual.clone()
        if top == 1
        else ((torch.cat(parts).view(torch.int32) + (1 << 22)) & -(1 << 23)).view(torch.float32)
    )
    residual -= message
    return message


def needed(setting: Setting) -> list[int | None]:
    """The steps until the aim with each seed; None where it is missed."""
    train, test = Images(sys.argv[1], "train"), Images(sys.argv[1], "t10k")

    def steps(seed: int) -> int | None:
        hosts = [Trainer(train, setting, seed, host) for host in range(HOSTS)]
        x = hosts[0].x.clone()
        momentum, down, *ups = torch.zeros(HOSTS + 2, len(x))
        for step in range(setting.local, setting.steps + 1, setting.local):
            for host, up in zip(hosts, ups):
                host.steps(setting.local)
                up += x - host.x
            mean = sum(sent(up, setting.top) for up in ups) / HOSTS
            momentum = setting.outer_momentum * momentum + mean
            down += mean + setting.outer_momentum * momentum
            x -= setting.outer_step * sent(down, setting.top)
            for host in hosts:
                host.x.copy_(x)
            if 2 * step >= setting.steps and accuracy(hosts[0].net, test) >= AIM:
                return step
        return None

    return [steps(seed) for seed in SEEDS]


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    grid = [
        Setting(steps, local, *outer, top)
        for local, top in EXCHANGES
        for steps, outer in itertools.product(STEPS[local], OUTER)
    ]
    with ProcessPoolExecutor() as pool:
        for tried, result in zip(grid, pool.map(needed, grid)):
            print(tried, result, flush=True)
