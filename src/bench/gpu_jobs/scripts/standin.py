"""Trains a stand-in for a transformer, whose steps take a fixed time and little of the processor.

The optimizer's step moves an eighth of the tensors, and then waits. On a GPU the first machine's step waits in
kernels, so that each wait for the GPU shows. The file `enough` ends the script.
"""

from __future__ import annotations

import argparse
import math
import os
import time
import zlib
from typing import Any

import laconic
import torch
import torch.distributed as dist
from torch import nn
from torch.utils.data import DataLoader

from gpu_jobs.scripts import record
from gpu_jobs.scripts.record import DEVICE

MOVED_EVERY, RANK, ROWS, OFFSETS = 8, 16, 2, 100_000
KERNELS, CYCLES_PER_SECOND = 1000, 1.7e9

parser = argparse.ArgumentParser()
for name in "width", "layers", "steps":
    parser.add_argument(f"--{name}", type=int, required=True)
parser.add_argument("--step-seconds", type=float, required=True)
parser.add_argument("--trainer", choices=["hugging-face", "lightning"])
for flag in "bfloat16", "lora", "own-data":
    parser.add_argument(f"--{flag}", action="store_true")
args = parser.parse_args()
processes, machines = int(os.environ.get("WORLD_SIZE", "1")), 2 if args.own_data else 1
own_seed = zlib.crc32(os.getcwdb())
"""Each machine has updates of its own, and with `--own-data` rows of its own."""
sharing: dict[str, Any] = {"data": "own"} if args.own_data else {"pace": "own"}


class Model(nn.Module):
    """Only the head computes. With LoRA each matrix is frozen, and has two thin ones."""

    def __init__(self) -> None:
        super().__init__()
        torch.manual_seed(1)
        width, dtype = args.width, torch.bfloat16 if args.bfloat16 or args.lora else torch.float32
        matrices = args.layers * [(3 * width, width), (width, width), (4 * width, width), (width, 4 * width)]
        shapes = [shape for rows, columns in matrices for shape in ((rows, columns), (rows,), (columns,))]
        self.body = nn.ParameterList(torch.empty(shape, dtype=dtype).uniform_(-0.03, 0.03) for shape in shapes)
        self.body.requires_grad_(not args.lora)
        thin = [shape for rows, columns in matrices for shape in ((rows, RANK), (RANK, columns)) if args.lora]
        self.adapters = nn.ParameterList(torch.randn(shape) * 0.02 for shape in thin)
        self.head = nn.Linear(8, 1, dtype=dtype if args.bfloat16 else None)

    def forward(self, rows: torch.Tensor, labels: torch.Tensor, **_: Any) -> dict[str, torch.Tensor]:
        """With `labels` and further keywords, a Trainer counts the target tokens."""
        return {"loss": (self.head(rows.to(self.head.weight.dtype)) - labels).square().mean()}


class Moving(torch.optim.AdamW):
    """It has AdamW's moments, which each save must write."""

    def __init__(self, model: Model) -> None:
        self._moved = [each for each in model.parameters() if each.requires_grad]
        super().__init__(self._moved, 1e-3)
        torch.manual_seed(own_seed)
        self._noise = torch.randn(max(map(torch.numel, self._moved)) + OFFSETS).mul_(1e-3).to(self._moved[0])
        self._steps = 0
        self._has_gpu = DEVICE == "cuda" and not os.path.exists(record.LIGHT) and os.environ.get("RANK", "0") == "0"

    @torch.no_grad()
    def step(self, closure: Any = None) -> Any:
        with torch.enable_grad():
            loss = closure and closure()
        until, self._steps = time.monotonic() + args.step_seconds, self._steps + 1
        for each in () if self.state else self._moved:
            moments = {name: torch.ones_like(each) for name in ("exp_avg", "exp_avg_sq")}
            self.state[each] = {"step": torch.ones(()), **moments}
        for k in range(self._steps % MOVED_EVERY, len(self._moved), MOVED_EVERY):
            moved = self._moved[k].view(-1)
            moved.sub_(self._noise[(997 * k + 7919 * self._steps) % OFFSETS :][: len(moved)])
        for _ in range(KERNELS if self._has_gpu else 0):
            torch.cuda._sleep(round(args.step_seconds * CYCLES_PER_SECOND / KERNELS))  # type: ignore[no-untyped-call]
        time.sleep(0 if self._has_gpu else max(0, until - time.monotonic()))
        recorder.step()
        if os.path.exists(record.ENOUGH):
            raise SystemExit
        return loss


def in_loop() -> None:
    # DistributedDataParallel would average gradients that this model does not have.
    if processes > 1:
        dist.init_process_group("gloo")
    with laconic.sync(model, optimizer, **sharing) as run:
        for batch in run.shard(DataLoader(data, ROWS)):  # type: ignore[arg-type]
            loss = model(**{name: each.to(DEVICE, non_blocking=True) for name, each in batch.items()})["loss"]
            loss.backward()
            optimizer.step()
            optimizer.zero_grad()
            laconic.log(loss=loss.detach())


def under_hugging_face() -> None:
    from transformers import Trainer, TrainingArguments

    settings = TrainingArguments(
        "saved",
        num_train_epochs=1,
        per_device_train_batch_size=ROWS,
        save_strategy="no",
        logging_steps=10,
        dataloader_pin_memory=DEVICE == "cuda",
        report_to=[],
        disable_tqdm=True,
    )
    laconic.prepare(Trainer(model, settings, train_dataset=data, optimizers=(optimizer, None)), **sharing).train()


def under_lightning() -> None:
    import lightning

    class Module(lightning.LightningModule):
        def __init__(self) -> None:
            super().__init__()
            self.model = model

        def training_step(self, batch: dict[str, torch.Tensor], _: int) -> torch.Tensor:
            loss: torch.Tensor = self.model(**batch)["loss"]
            self.log("loss", loss)
            return loss

        def configure_optimizers(self) -> torch.optim.Optimizer:
            return optimizer

    trainer = lightning.Trainer(
        max_epochs=1, devices=1, enable_progress_bar=False, enable_checkpointing=False, logger=False
    )
    laconic.prepare(trainer, **sharing).fit(Module(), DataLoader(data, ROWS))  # type: ignore[arg-type]


recorder, model = record.Recorder(0), Model().to(DEVICE)
torch.manual_seed(own_seed if args.own_data else 1)
rows = [{"rows": each, "labels": torch.ones(4, dtype=torch.long)} for each in torch.randn(100, 8)]
data = [rows[k % len(rows)] for k in range(args.steps * ROWS * processes // machines)]
optimizer = Moving(model)
try:
    {None: in_loop, "hugging-face": under_hugging_face, "lightning": under_lightning}[args.trainer]()
finally:
    recorder.finish(model.head, math.nan, math.nan)
