"""Trains a convolutional network with batch norm under Lightning, in mixed precision and channels_last."""

from __future__ import annotations

import argparse
from itertools import pairwise
from typing import Any

import laconic
import lightning
import torch
from torch import nn
from torch.utils.data import DataLoader, TensorDataset

from gpu_jobs.scripts import record
from gpu_jobs.scripts.record import DEVICE

CLASSES, ROWS, EPOCHS, HELD_OUT = 10, 32, 2, 1000


class Net(lightning.LightningModule):
    def __init__(self, width: int, recorder: record.Recorder) -> None:
        super().__init__()
        self._recorder = recorder
        channels = 3, width // 4, width // 2, width
        layers = [
            layer
            for inputs, outputs in pairwise(channels)
            for layer in (nn.Conv2d(inputs, outputs, 3, 2, 1, bias=False), nn.BatchNorm2d(outputs), nn.ReLU())
        ]
        self.layers = nn.Sequential(*layers, nn.Flatten(), nn.Linear(4 * width, CLASSES))
        self.to(memory_format=torch.channels_last)

    def loss(self, images: torch.Tensor, labels: torch.Tensor) -> torch.Tensor:
        return nn.functional.cross_entropy(self.layers(images), labels)

    def training_step(self, batch: list[torch.Tensor], _: int) -> torch.Tensor:
        self._recorder.step()
        return self.loss(*batch)

    def validation_step(self, batch: list[torch.Tensor], _: int) -> None:
        self.log("val_loss", self.loss(*batch))

    def configure_optimizers(self) -> Any:
        optimizer = torch.optim.AdamW(self.parameters())
        schedule = torch.optim.lr_scheduler.OneCycleLR(optimizer, 2e-3, int(self.trainer.estimated_stepping_batches))
        return [optimizer], [{"scheduler": schedule, "interval": "step"}]


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--width", type=int, required=True)
    parser.add_argument("--steps", type=int, required=True)
    parser.add_argument("--step-seconds", type=float, default=0.0)
    args, _ = parser.parse_known_args()  # The job also gives the options of the GPT.
    recorder = record.Recorder(args.step_seconds)
    torch.manual_seed(1)
    labels = torch.randint(CLASSES, (HELD_OUT + args.steps * ROWS // EPOCHS,))
    images = 0.4 * torch.randn(CLASSES, 3, 16, 16)[labels] + torch.randn(len(labels), 3, 16, 16)
    train, test = (TensorDataset(images[rows], labels[rows]) for rows in (slice(HELD_OUT, None), slice(HELD_OUT)))
    net = Net(args.width, recorder)

    def held_out_loss() -> float:
        with torch.no_grad():
            loss = float(net.to(DEVICE).eval().loss(*(each.to(DEVICE) for each in test.tensors)))
        net.train()
        return loss

    first_loss = held_out_loss()
    trainer = lightning.Trainer(
        max_epochs=EPOCHS, devices=1, precision="bf16-mixed", enable_progress_bar=False, logger=False
    )
    loaders = DataLoader(train, ROWS, shuffle=True, pin_memory=DEVICE == "cuda"), DataLoader(test, HELD_OUT // 2)
    laconic.prepare(trainer, pace="own").fit(net, *loaders)
    recorder.finish(net, first_loss, held_out_loss())


if __name__ == "__main__":
    main()
