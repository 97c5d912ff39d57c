"""Trains an image classifier with Lightning, on files in MNIST's format. One line is new."""

import argparse
import gzip
from pathlib import Path

import laconic
import lightning
import torch
from torch import nn
from torch.utils.data import DataLoader, TensorDataset

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("data", type=Path, help="a folder with train-images-idx3-ubyte.gz and its three siblings")
parser.add_argument("--devices", type=int, default=1)
parser.add_argument("--output", default="classifier")
options = parser.parse_args()


def read(name: str, header: int) -> torch.Tensor:
    return torch.frombuffer(bytearray(gzip.decompress((options.data / name).read_bytes())), dtype=torch.uint8, offset=header)


def data(part: str) -> TensorDataset:
    images = read(f"{part}-images-idx3-ubyte.gz", 16).view(-1, 1, 28, 28) / 255
    return TensorDataset(images, read(f"{part}-labels-idx1-ubyte.gz", 8).long())


def block(inputs: int, outputs: int) -> nn.Module:
    return nn.Sequential(nn.Conv2d(inputs, outputs, 3, padding=1), nn.BatchNorm2d(outputs), nn.ReLU(), nn.MaxPool2d(2))


class Classifier(lightning.LightningModule):
    def __init__(self) -> None:
        super().__init__()
        self.layers = nn.Sequential(block(1, 16), block(16, 32), nn.Flatten(), nn.Linear(32 * 7 * 7, 10))

    def training_step(self, batch: list[torch.Tensor]) -> torch.Tensor:
        return nn.functional.cross_entropy(self.layers(batch[0]), batch[1])

    def validation_step(self, batch: list[torch.Tensor]) -> None:
        outputs = self.layers(batch[0])
        accuracy = (outputs.argmax(1) == batch[1]).float().mean()
        self.log_dict({"val_loss": nn.functional.cross_entropy(outputs, batch[1]), "accuracy": accuracy}, sync_dist=True)

    def configure_optimizers(self) -> dict[str, object]:
        optimizer = torch.optim.AdamW(self.parameters())
        schedule = torch.optim.lr_scheduler.OneCycleLR(optimizer, 0.003, self.trainer.estimated_stepping_batches)
        return {"optimizer": optimizer, "lr_scheduler": {"scheduler": schedule, "interval": "step"}}


lightning.seed_everything(1)
model, test_loader = Classifier(), DataLoader(data("t10k"), 500)
trainer = lightning.Trainer(max_epochs=3, devices=options.devices, default_root_dir=options.output, enable_progress_bar=False)
trainer = laconic.prepare(trainer, pace="own")  # new
trainer.fit(model, DataLoader(data("train"), 64, shuffle=True), test_loader)
(result,) = trainer.validate(model, test_loader, verbose=False)
if trainer.is_global_zero:
    print(
        f"test loss {result['val_loss']:.4f} and accuracy {result['accuracy']:.4f} after {trainer.global_step} steps,"
        f" learning rate {model.lr_schedulers().get_last_lr()[0]:.1e}"
    )
