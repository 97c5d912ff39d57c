"""PyTorch's side: its answers to slow links, one process a host; the environment says which, as torchrun does.

Arguments: the folder of the data, and the seed. Each line of the input is JSON with the arguments of a run; a line of
JSON answers it.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator

import torch
import torch.distributed as dist
from torch import nn
from torch.distributed.algorithms.ddp_comm_hooks import default_hooks, powerSGD_hook

from race.model import Images, Trainer, accuracy, reading
from race.settings import AIM, HOSTS, Setting

RANK = 4  # of PowerSGD
EVERY = 5  # steps of DistributedDataParallel between two readings


def gradients(name: str, host: Trainer, setting: Setting) -> Iterator[int]:
    """DistributedDataParallel and its hooks. Yields the steps so far."""
    dist._DEFAULT_FIRST_BUCKET_BYTES = 100 << 20  # One bucket: over gloo the hooks of several race with each other.
    host.net = nn.parallel.DistributedDataParallel(host.net, bucket_cap_mb=100)
    if name == "fp16":
        host.net.register_comm_hook(None, default_hooks.fp16_compress_hook)
    if name == "power-sgd":
        state = powerSGD_hook.PowerSGDState(None, matrix_approximation_rank=RANK, start_powerSGD_iter=2)
        host.net.register_comm_hook(state, powerSGD_hook.powerSGD_hook)
    dist.barrier()
    yield 0
    for step in range(EVERY, setting.steps + 1, EVERY):
        host.steps(EVERY)
        yield step


def models(name: str, host: Trainer, setting: Setting) -> Iterator[int]:
    """Local SGD with an outer step and Nesterov momentum, as DiLoCo. Yields the steps so far."""
    x, momentum = host.x.clone(), torch.zeros_like(host.x)
    dist.barrier()
    yield 0
    for step in range(setting.local, setting.steps + 1, setting.local):
        host.steps(setting.local)
        change = (x - host.x).to(torch.float16 if name == "local-fp16" else torch.float32)
        dist.all_reduce(change)
        change = change.float()
        torch.add(change, momentum, alpha=setting.outer_momentum, out=momentum)
        x.sub_(change.add_(momentum, alpha=setting.outer_momentum), alpha=setting.outer_step / HOSTS)
        host.x.copy_(x)
        yield step


def agreed(over: bool) -> bool:
    """What the first host says."""
    said = torch.tensor([float(over)])
    dist.broadcast(said, 0)
    return bool(said)


def run(name: str, setting: Setting, until: int | None) -> list[tuple[float, ...]]:
    """The clock's readings until a step. Without one: the steps and accuracy of each evaluation, until the aim."""
    host = Trainer(train, setting, int(sys.argv[2]), dist.get_rank())
    plain, answer = host.net, []
    for step in (models if setting.local > 1 else gradients)(name, host, setting):
        if until is not None:
            answer.append(reading(step))
            if step >= until:
                break
        elif setting.local > 1 or step % (4 * EVERY) == 0:
            answer.append((step, accuracy(plain, test) if dist.get_rank() == 0 else 0))
            if agreed(answer[-1][1] >= AIM):
                break
    return answer


dist.init_process_group("gloo")
train, test = Images(sys.argv[1], "train"), Images(sys.argv[1], "t10k")
for line in sys.stdin:
    asked, numbers, last = json.loads(line)
    print(json.dumps(run(asked, Setting(*numbers), last)), flush=True)
dist.destroy_process_group()
