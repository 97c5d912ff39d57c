"""A small classification with noisy labels, for the scripts beside this file."""

import torch

ROWS, BATCH, FEATURES, CLASSES = 4800, 8, 32, 4

GOOD_LOSS = 0.61
"""L-BFGS on all rows reaches a test loss of 0.599."""

generator = torch.Generator().manual_seed(1)
inputs = torch.randn(2 * ROWS, FEATURES, generator=generator)
labels = (inputs[:, :CLASSES] + 0.5 * torch.randn(2 * ROWS, CLASSES, generator=generator)).argmax(1)


class Model(torch.nn.Module):
    def __init__(self):
        super().__init__()
        self.linear = torch.nn.Linear(FEATURES, CLASSES)
        self.last_rows = []

    def forward(self, rows):
        self.last_rows = rows.tolist()
        return {"loss": torch.nn.functional.cross_entropy(self.linear(inputs[rows]), labels[rows])}

    def test_loss(self):
        return self(torch.arange(ROWS, 2 * ROWS))["loss"].item()
