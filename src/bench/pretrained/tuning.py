"""The task of the benchmark pretrained: DistilGPT2 learns several texts."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import torch
import transformers

MODEL = "distilbert/distilgpt2"
CHARACTERS = 400_000  # of each text
TOKENS = 64  # of a row
HELD_OUT_ROWS = 32  # of each text
WARM_UP = 0.05


class Text:
    """A file as rows of tokens, in a seeded order."""

    def __init__(self, file: Path, seed: int) -> None:
        tokenizer = transformers.AutoTokenizer.from_pretrained(MODEL)
        tokens = torch.tensor(tokenizer(file.read_text("utf-8")[:CHARACTERS], verbose=False)["input_ids"])
        rows = tokens.unfold(0, TOKENS, TOKENS)
        rows = rows[torch.randperm(len(rows), generator=torch.Generator().manual_seed(seed))]
        self.held_out, self._rows = rows[:HELD_OUT_ROWS], rows[HELD_OUT_ROWS:]

    def row(self, number: int) -> torch.Tensor:
        return self._rows[number % len(self._rows)]


def pooled_row(texts: Sequence[Text], number: int) -> torch.Tensor:
    """The texts take turns."""
    return texts[number % len(texts)].row(number // len(texts))


class Tuning:
    """The model, with the optimizer and the clipping that a Hugging Face Trainer has by default."""

    def __init__(self, steps: int, seed: int, rate: float) -> None:
        torch.manual_seed(seed)
        torch.set_flush_denormal(True)
        self.model: torch.nn.Module = transformers.AutoModelForCausalLM.from_pretrained(MODEL)
        self.model.train()
        self.optimizer = torch.optim.AdamW(self.model.parameters(), rate, weight_decay=0, fused=True)
        self._schedule = torch.optim.lr_scheduler.LambdaLR(
            self.optimizer, lambda step: min((step + 1) / steps / WARM_UP, (1 - step / steps) / (1 - WARM_UP))
        )

    def step(self, rows: Sequence[torch.Tensor]) -> float:
        batch = torch.stack(list(rows))
        self.optimizer.zero_grad()
        loss = self.model(batch, labels=batch).loss
        loss.backward()
        torch.nn.utils.clip_grad_norm_(self.model.parameters(), 1, foreach=True)
        self.optimizer.step()
        self._schedule.step()
        return float(loss.detach())

    def held_out_loss(self, texts: Sequence[Text]) -> float:
        self.model.eval()
        batches = [batch for text in texts for batch in text.held_out.chunk(8)]
        with torch.no_grad():
            return sum(float(self.model(batch, labels=batch).loss) for batch in batches) / len(batches)
