"""Short runs with a cautious learning rate, in which a second machine is worth the least. Run it alone, or with laconic
join.

usage: short.py timm|diffusers FASHION_MNIST_FOLDER STEPS [--scale-lr]
       short.py llama TEXT STEPS [--scale-lr]

Under Laconic each step is padded to 150 ms, as if the model were larger.
"""

from __future__ import annotations

import gzip
import sys
import time
from collections.abc import Callable
from importlib import import_module
from pathlib import Path

import laconic
import torch
from torch.nn import functional

STEP_SECONDS = 0.15
HELD_OUT = 1000

Task = tuple[torch.nn.Module, Callable[[torch.Tensor], torch.Tensor], int, float]
"""A model, its loss on some of 10 000 rows, the rows of a batch, and a learning rate."""


def fashion(folder: Path, name: str, header: int) -> torch.Tensor:
    return torch.frombuffer(
        bytearray(gzip.decompress((folder / f"t10k-{name}-ubyte.gz").read_bytes())), dtype=torch.uint8, offset=header
    )


def timm(folder: Path) -> Task:
    images, labels = (
        fashion(folder, "images-idx3", 16).view(-1, 1, 28, 28) / 255,
        fashion(folder, "labels-idx1", 8).long(),
    )
    model = import_module("timm.models").VisionTransformer(28, 7, 1, 10, embed_dim=64, depth=2, num_heads=2)
    return model, lambda rows: functional.cross_entropy(model(images[rows]), labels[rows]), 32, 1e-3


def diffusers(folder: Path) -> Task:
    library = import_module("diffusers")
    images = functional.adaptive_avg_pool2d(fashion(folder, "images-idx3", 16).view(-1, 1, 28, 28) / 127.5 - 1, 8)
    noise, times = torch.randn_like(images), torch.randint(1000, (len(images),))
    noisy = library.DDPMScheduler().add_noise(images, noise, times)
    blocks = {
        "block_out_channels": [32],
        "down_block_types": ["DownBlock2D"],
        "up_block_types": ["UpBlock2D"],
        "layers_per_block": 1,
    }
    model = library.UNet2DModel(8, 1, 1, norm_num_groups=8, add_attention=False, **blocks)
    return model, lambda rows: functional.mse_loss(model(noisy[rows], times[rows]).sample, noise[rows]), 8, 3e-4


def llama(text: Path) -> Task:
    library = import_module("transformers")
    letters, ids = torch.unique(torch.tensor(list(text.read_bytes()[:330_000])).view(-1, 33), return_inverse=True)
    sizes = {"hidden_size": 64, "intermediate_size": 192, "num_hidden_layers": 2, "num_attention_heads": 4}
    model = library.LlamaForCausalLM(library.LlamaConfig(vocab_size=len(letters), use_cache=False, **sizes))
    return model, lambda rows: model(ids[rows], labels=ids[rows]).loss, 8, 1e-3


def train(name: str, data: Path, steps: int, scale_lr: bool) -> None:
    torch.manual_seed(2)
    model, loss, batch, rate = {"timm": timm, "diffusers": diffusers, "llama": llama}[name](data)
    optimizer = torch.optim.AdamW(model.parameters(), rate, fused=True)
    schedule = torch.optim.lr_scheduler.LambdaLR(
        optimizer, lambda step: min((step + 1) / steps / 0.05, (1 - step / steps) / 0.95)
    )
    with laconic.sync(model, optimizer, pace="own", scale_lr=scale_lr) as run:
        for step in run.steps(steps):
            began = time.monotonic()
            optimizer.zero_grad()
            loss(torch.randint(HELD_OUT, 10_000, (batch,), generator=torch.Generator().manual_seed(step))).backward()  # type: ignore[no-untyped-call]
            torch.nn.utils.clip_grad_norm_(model.parameters(), 1)
            time.sleep(max(0, began + STEP_SECONDS - time.monotonic()) if run.workers > 1 else 0)
            optimizer.step()
            schedule.step()
    if run.rank == 0:
        with torch.no_grad():
            print(f"{name}, {steps} steps: held-out loss {loss(torch.arange(HELD_OUT)):.4f}")


if __name__ == "__main__":
    if (
        len(sys.argv) < 4
        or sys.argv[1] not in ("timm", "diffusers", "llama")
        or not sys.argv[3].isdigit()
        or sys.argv[4:] not in ([], ["--scale-lr"])
    ):
        sys.exit(__doc__)
    train(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), len(sys.argv) == 5)
