"""The two tasks of the benchmark methods."""

from __future__ import annotations

import gzip
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import numpy as np
import torch
from torch import nn
from torch.nn.functional import cross_entropy

CONTEXT, WIDTH = 32, 64


class Task(NamedTuple):
    model: nn.Module
    loss: Callable[[torch.Generator, int], torch.Tensor]
    """Of so many batches, which the generator draws."""
    test_loss: Callable[[], float]


def fashion(folder: Path, part: str) -> tuple[torch.Tensor, torch.Tensor]:
    """The images as rows of bytes, and their classes."""

    def read(name: str, header: int) -> torch.Tensor:
        content = gzip.decompress((folder / f"{part}-{name}-ubyte.gz").read_bytes())
        return torch.from_numpy(np.frombuffer(content, np.uint8, offset=header).copy())

    return read("images-idx3", 16).view(-1, 784), read("labels-idx1", 8).long()


def perceptron() -> nn.Module:
    return nn.Sequential(nn.Linear(784, 256), nn.ReLU(), nn.Linear(256, 256), nn.ReLU(), nn.Linear(256, 10))


def mlp(folder: Path) -> Task:
    """269 322 parameters learn Fashion-MNIST, in batches of 32 images."""
    model, (images, classes), (test_images, test_classes) = (
        perceptron(),
        *(fashion(folder, part) for part in ("train", "t10k")),
    )

    def loss(generator: torch.Generator, batches: int) -> torch.Tensor:
        rows = torch.randint(len(classes), (32 * batches,), generator=generator)
        return cross_entropy(model(images[rows] / 255), classes[rows])

    return Task(model, loss, torch.no_grad()(lambda: cross_entropy(model(test_images / 255), test_classes).item()))


class Gpt(nn.Module):
    def __init__(self, letters: int) -> None:
        super().__init__()
        self.letters, self.places = nn.Embedding(letters, WIDTH), nn.Embedding(CONTEXT, WIDTH)
        layer = nn.TransformerEncoderLayer(WIDTH, 4, 4 * WIDTH, 0.0, "gelu", batch_first=True, norm_first=True)
        self.layers = nn.TransformerEncoder(layer, 2, nn.LayerNorm(WIDTH), enable_nested_tensor=False)
        self.head = nn.Linear(WIDTH, letters, bias=False)
        self._mask = nn.Transformer.generate_square_subsequent_mask(CONTEXT)
        for each in self.letters, self.places:
            nn.init.normal_(each.weight, std=0.02)

    def forward(self, rows: torch.Tensor) -> torch.Tensor:
        """The loss of each row's letters after the first."""
        hidden = self.layers(self.letters(rows[:, :-1]) + self.places.weight, mask=self._mask, is_causal=True)
        return cross_entropy(self.head(hidden).flatten(0, 1), rows[:, 1:].flatten())


def gpt(file: Path) -> Task:
    """About 110 000 parameters learn a text's letters, in batches of 8 rows. The last tenth has the test rows."""
    letters, numbers = np.unique(np.frombuffer(file.read_bytes(), np.uint8), return_inverse=True)
    text, cut, model = torch.from_numpy(numbers), len(numbers) * 9 // 10, Gpt(len(letters))

    def loss(generator: torch.Generator, batches: int) -> torch.Tensor:
        starts = torch.randint(cut - CONTEXT - 1, (8 * batches, 1), generator=generator)
        value: torch.Tensor = model(text[starts + torch.arange(CONTEXT + 1)])
        return value

    test = text[cut:].unfold(0, CONTEXT + 1, CONTEXT + 1)[:1500]
    return Task(model, loss, torch.no_grad()(lambda: model.eval()(test).item()))


def generator_of(seed: int, number: int) -> torch.Generator:
    """Each batch of a run has its own number."""
    return torch.Generator().manual_seed(1_000_000 * seed + number)


class AdamSteps:
    """The optimizer of `gpt`, with a warm-up and a linear decay."""

    def __init__(self, task: Task, rate: float, steps: int) -> None:
        self._task = task
        self.optimizer = torch.optim.AdamW(task.model.parameters(), rate, (0.9, 0.95), weight_decay=0.1, fused=True)
        self._schedule = torch.optim.lr_scheduler.LambdaLR(
            self.optimizer, lambda step: min(step / steps / 0.05 + 1e-3, (1 - step / steps) / 0.95)
        )

    def backward(self, generator: torch.Generator, batches: int = 1) -> None:
        self.optimizer.zero_grad()
        self._task.loss(generator, batches).backward()  # type: ignore[no-untyped-call]
        nn.utils.clip_grad_norm_(self._task.model.parameters(), 1, foreach=True)

    def update(self) -> None:
        self.optimizer.step()
        self._schedule.step()
