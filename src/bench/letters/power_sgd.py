"""DistributedDataParallel with its PowerSGD hook, inside its wrapper for float16. Setting: rank."""

from __future__ import annotations

import torch
from torch import nn
from torch.distributed.algorithms.ddp_comm_hooks import default_hooks, powerSGD_hook

from letters.host import Host

DENSE_STEPS = 2  # the fewest that the hook allows


def _bmm_in_float32(left: torch.Tensor, right: torch.Tensor, out: torch.Tensor) -> torch.Tensor:
    return out.copy_(left.float() @ right.float())


def train(host: Host) -> None:
    torch.bmm = _bmm_in_float32  # a CPU would need longer for the hook's products in float16 than for the whole step  # type: ignore[assignment]
    # One bucket: over gloo the hooks of several race with each other.
    wrapper = nn.parallel.DistributedDataParallel(host.trainer.model, bucket_cap_mb=100)
    state = powerSGD_hook.PowerSGDState(
        None, int(host.settings["rank"]), start_powerSGD_iter=DENSE_STEPS, orthogonalization_epsilon=1e-6
    )
    wrapper.register_comm_hook(state, default_hooks.fp16_compress_wrapper(powerSGD_hook.powerSGD_hook))
    host.trainer.forward = wrapper
    host.start()
    for _ in range(host.trainer.budget):
        host.step(exchanges_in_backward=True)
    host.finish(exchange_bytes=2 * state.total_numel_after_compression // (host.trainer.budget - DENSE_STEPS))
