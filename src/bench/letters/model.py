"""A GPT of 417 536 parameters that predicts the next letter of a text, and its training on one host."""

from __future__ import annotations

import hashlib
import math
from pathlib import Path

import torch
from torch import nn

CONTEXT, WIDTH, HEADS, LAYERS = 32, 128, 4, 2
BATCH, TEST_ROWS = 4, 1500
WARM_UP = 40


class Gpt(nn.Module):
    def __init__(self, alphabet: int) -> None:
        super().__init__()
        self.tokens = nn.Embedding(alphabet, WIDTH)
        self.positions = nn.Embedding(CONTEXT, WIDTH)
        block = nn.TransformerEncoderLayer(
            WIDTH, HEADS, 4 * WIDTH, dropout=0.0, activation="gelu", batch_first=True, norm_first=True
        )
        self.blocks = nn.TransformerEncoder(block, LAYERS, nn.LayerNorm(WIDTH), enable_nested_tensor=False)
        self.output = nn.Linear(WIDTH, alphabet, bias=False)
        nn.init.normal_(self.tokens.weight, std=0.02)
        nn.init.normal_(self.positions.weight, std=0.02)

    def forward(self, rows: torch.Tensor) -> torch.Tensor:
        """The mean loss of rows of CONTEXT + 1 letters."""
        mask = nn.Transformer.generate_square_subsequent_mask(CONTEXT)
        hidden = self.blocks(self.tokens(rows[:, :-1]) + self.positions.weight, mask=mask, is_causal=True)
        return nn.functional.cross_entropy(self.output(hidden).flatten(0, 1), rows[:, 1:].flatten())


class Trainer:
    """AdamW on nine tenths of the text, with a warm-up and a cosine that ends with the budget of steps."""

    def __init__(
        self, text: Path, seed: int, budget: int, rank: int, batch: int = BATCH, rate_factor: float = 1
    ) -> None:
        torch.set_num_threads(1)
        letters = torch.frombuffer(bytearray(text.read_bytes()), dtype=torch.uint8)
        alphabet, tokens = torch.unique(letters, return_inverse=True)
        self._train, self._test = tokens.tensor_split([len(tokens) * 9 // 10])
        self._batch_seed = 100 * seed + rank
        self._batches = torch.Generator().manual_seed(self._batch_seed)
        torch.manual_seed(seed)
        self.budget, self._batch = budget, batch
        self.model = Gpt(len(alphabet))
        self.forward: nn.Module = self.model  # DistributedDataParallel puts its wrapper here
        self.optimizer = torch.optim.AdamW(
            self.model.parameters(), 3e-3 * rate_factor, (0.9, 0.95), weight_decay=0.1, fused=True
        )
        self._schedule = torch.optim.lr_scheduler.LambdaLR(self.optimizer, self._rate)

    def _rate(self, step: int) -> float:
        return min((step + 1) / WARM_UP, (1 + math.cos(math.pi * min(1, step / self.budget))) / 2)

    def seek(self, step: int) -> None:
        """Makes the next batch depend only on the step and the host, so that a new process repeats none."""
        self._batches.manual_seed(self._batch_seed + 1000 * step)

    def loss(self) -> torch.Tensor:
        """The forward pass of the next batch."""
        starts = torch.randint(len(self._train) - CONTEXT - 1, (self._batch, 1), generator=self._batches)
        loss: torch.Tensor = self.forward(self._train[starts + torch.arange(CONTEXT + 1)])
        return loss

    def backward(self, loss: torch.Tensor) -> None:
        self.optimizer.zero_grad()
        torch.autograd.backward(loss)
        nn.utils.clip_grad_norm_(self.model.parameters(), 1.0)

    def update(self) -> None:
        self.optimizer.step()
        self._schedule.step()

    def test_loss(self) -> float:
        with torch.no_grad():
            return float(self.model(self._test[: TEST_ROWS * (CONTEXT + 1)].view(-1, CONTEXT + 1)))

    def digest(self) -> str:
        """Equal on hosts that have the same model."""
        vector = nn.utils.parameters_to_vector(self.model.parameters()).detach()
        return hashlib.sha256(vector.numpy().tobytes()).hexdigest()[:16]
