"""A GPT with its batches and its optimizers, as people train it on one GPU."""

from __future__ import annotations

import argparse
from collections.abc import Callable
from pathlib import Path
from statistics import fmean

import numpy as np
import torch
import torch.nn.functional as F
from torch import nn

from gpu_jobs.scripts.record import DEVICE

HEAD_WIDTH = 64
HELD_OUT_BATCHES = 16


def parser() -> argparse.ArgumentParser:
    """The options that all scripts share."""
    options = argparse.ArgumentParser()
    options.add_argument("--corpus", type=Path, required=True)
    for name in "words", "width", "layers", "rows", "length", "steps":
        options.add_argument(f"--{name}", type=int, required=True)
    options.add_argument("--rate", type=float, default=6e-4)
    options.add_argument("--step-seconds", type=float, default=0.0, help="pads each step")
    return options


class Block(nn.Module):
    def __init__(self, width: int) -> None:
        super().__init__()
        self.norm1, self.norm2 = nn.LayerNorm(width), nn.LayerNorm(width)
        self.qkv, self.out = nn.Linear(width, 3 * width, bias=False), nn.Linear(width, width, bias=False)
        self.up, self.down = nn.Linear(width, 4 * width, bias=False), nn.Linear(4 * width, width, bias=False)

    def forward(self, x: torch.Tensor) -> torch.Tensor:
        q, k, v = self.qkv(self.norm1(x)).unflatten(-1, (3, -1, HEAD_WIDTH)).permute(2, 0, 3, 1, 4)
        x = x + self.out(F.scaled_dot_product_attention(q, k, v, is_causal=True).transpose(1, 2).flatten(2))
        result: torch.Tensor = x + self.down(F.gelu(self.up(self.norm2(x))))
        return result


class Gpt(nn.Module):
    """Every process builds the same weights. The head is tied to the embedding."""

    def __init__(self, args: argparse.Namespace) -> None:
        super().__init__()
        torch.manual_seed(1)
        with torch.device(DEVICE):
            self.words, self.places = nn.Embedding(args.words, args.width), nn.Embedding(args.length, args.width)
            self.blocks = nn.Sequential(*(Block(args.width) for _ in range(args.layers)))
            self.norm = nn.LayerNorm(args.width)
        for name, weight in self.named_parameters():
            if weight.dim() == 2:
                is_residual = name.endswith(("out.weight", "down.weight"))
                nn.init.normal_(weight, std=0.02 / (2 * args.layers) ** 0.5 if is_residual else 0.02)

    def forward(self, tokens: torch.Tensor) -> torch.Tensor:
        """The loss of predicting each next token."""
        hidden = self.norm(self.blocks(self.words(tokens[:, :-1]) + self.places.weight[: tokens.shape[1] - 1]))
        return F.cross_entropy(F.linear(hidden, self.words.weight).flatten(0, 1).float(), tokens[:, 1:].flatten())


class Text:
    def __init__(self, args: argparse.Namespace, name: str) -> None:
        self._tokens = np.memmap(args.corpus / f"{name}.bin", np.uint16, "r")

    def rows(self, number: int, rows: int, length: int) -> torch.Tensor:
        """Random rows on the CPU. One number gives the same rows on every machine."""
        starts = np.random.default_rng(number).integers(0, len(self._tokens) - length, rows)
        return torch.from_numpy(np.stack([self._tokens[at : at + length + 1] for at in starts]).astype(np.int64))

    def batch(self, number: int, rows: int, length: int) -> torch.Tensor:
        tokens = self.rows(number, rows, length)
        return tokens.pin_memory().to(DEVICE, non_blocking=True) if DEVICE == "cuda" else tokens


def autocast(dtype: torch.dtype = torch.bfloat16, enabled: bool = True) -> torch.autocast:
    return torch.autocast(DEVICE, dtype, enabled)


def held_out_loss(loss_of: Callable[[torch.Tensor], torch.Tensor], args: argparse.Namespace) -> float:
    text = Text(args, "test")
    with torch.no_grad(), autocast():
        return fmean(float(loss_of(text.batch(number, 8, args.length))) for number in range(HELD_OUT_BATCHES))


def optimizers(model: Gpt, rate: float, with_muon: bool = False) -> list[torch.optim.Optimizer]:
    """Fused AdamW, last in the list. Muon takes the blocks' matrices."""
    hidden = [each for each in model.blocks.parameters() if each.dim() == 2 and with_muon]
    others = [each for each in model.parameters() if all(each is not matrix for matrix in hidden)]
    groups = [
        {"params": [each for each in others if each.dim() == 2], "weight_decay": 0.1},
        {"params": [each for each in others if each.dim() < 2], "weight_decay": 0.0},
    ]
    adam = torch.optim.AdamW(groups, rate, betas=(0.9, 0.95), fused=True)
    return [torch.optim.Muon(hidden, rate, adjust_lr_fn="match_rms_adamw"), adam] if hidden else [adam]


def schedule(optimizer: torch.optim.Optimizer, steps: int) -> torch.optim.lr_scheduler.LRScheduler:
    """A warm-up over a tenth of the steps, and a linear decay."""
    warm = max(1, steps // 10)
    return torch.optim.lr_scheduler.LambdaLR(
        optimizer, lambda step: min((step + 1) / warm, max(0, steps - step) / (steps - warm))
    )
