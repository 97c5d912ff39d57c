"""Trains the GPT in a loop of its own.

With the file `light` in its folder, a machine stands for a further GPU: it takes tiny batches, and sleeps for the rest
of its step. The file `enough` ends the loop.
"""

from __future__ import annotations

import math
import os

import laconic
import torch
import torch.distributed as dist
from torch.distributed.device_mesh import init_device_mesh
from torch.distributed.fsdp import fully_shard

from gpu_jobs.scripts import gpt, record
from gpu_jobs.scripts.record import DEVICE

parser = gpt.parser()
parser.add_argument("--precision", choices=["autocast", "bfloat16", "float16"], default="autocast")
parser.add_argument("--light-seconds", type=float, default=0.0, help="a light machine's step")
for flag in "compile", "muon", "fsdp", "no-loss":
    parser.add_argument(f"--{flag}", action="store_true")
args = parser.parse_args()


def shard(model: gpt.Gpt) -> None:
    mesh = init_device_mesh(DEVICE, (dist.get_world_size(),))
    for module in *model.blocks, model:
        fully_shard(module, mesh=mesh)


def held_out_loss(model: gpt.Gpt) -> float:
    return math.nan if args.no_loss else gpt.held_out_loss(model, args)


process, processes = int(os.environ.get("LOCAL_RANK", "0")), int(os.environ.get("WORLD_SIZE", "1"))
if args.fsdp:
    backend = "nccl" if DEVICE == "cuda" else "gloo"
    if DEVICE == "cuda":
        torch.cuda.set_device(process)
    dist.init_process_group(backend, f"file://{os.path.abspath('store')}", rank=process, world_size=processes)

is_light = os.path.exists(record.LIGHT)
rows, length = (1, 16) if is_light else (args.rows, args.length)
recorder = record.Recorder(args.light_seconds if is_light else args.step_seconds)
text = gpt.Text(args, "train")
model = gpt.Gpt(args).to(torch.bfloat16 if args.precision == "bfloat16" else torch.float32)
first_loss = held_out_loss(model)
if args.fsdp:
    shard(model)
optimizers = gpt.optimizers(model, args.rate, args.muon)
schedules = [gpt.schedule(each, args.steps) for each in optimizers]
scaler = torch.amp.GradScaler(DEVICE, enabled=args.precision == "float16")
forward = model.__call__
if args.compile:  # That mode captures CUDA graphs. On a CPU the default backend would need a C++ compiler.
    forward = (
        torch.compile(model, mode="reduce-overhead") if DEVICE == "cuda" else torch.compile(model, backend="aot_eager")
    )

with laconic.sync(model, optimizers, pace="own", state={"scaler": scaler}) as run:
    for step in run.steps(args.steps):
        with gpt.autocast(
            torch.float16 if args.precision == "float16" else torch.bfloat16, args.precision != "bfloat16"
        ):
            loss = forward(text.batch(step, rows, length)[process::processes])
        torch.autograd.backward(scaler.scale(loss))
        for optimizer in optimizers:
            scaler.unscale_(optimizer)
        torch.nn.utils.clip_grad_norm_(model.parameters(), 1.0)
        for optimizer, schedule in zip(optimizers, schedules):
            scaler.step(optimizer)
            schedule.step()
        scaler.update()
        model.zero_grad()
        laconic.log(loss=loss.detach(), tokens=rows * length // processes)
        recorder.step()
        if os.path.exists(record.ENOUGH):
            break

recorder.finish(model, first_loss, held_out_loss(model))
if args.fsdp:
    dist.destroy_process_group()
