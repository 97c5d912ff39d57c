"""Finds the main memory and the disk that a training loop needs, for the JVM's checks before the first step."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import Any

from torch.optim import SGD, Adam, AdamW, Optimizer

from laconic._exchange import sharded


def held() -> int:
    """The bytes of this process that the kernel cannot drop, its part of shared memory included; 0 if unknown."""
    with suppress(OSError), open("/proc/self/smaps_rollup") as figures:
        return sum(1024 * int(line.split()[1]) for line in figures if line.startswith(("Pss_Anon:", "Pss_Shmem:")))
    return 0


def of_first_step(optimizers: Iterable[Optimizer]) -> int:
    """The bytes of the gradients and moments that are still to come on the CPU.

    Only Adam's are known. Another optimizer may have sparse gradients, or smaller moments. Of several optimizers
    only the largest counts, because they may take turns.
    """
    return max((_of_adam(each) for each in optimizers if type(each) in (Adam, AdamW)), default=0)


def of_moments(optimizers: Iterable[Optimizer]) -> tuple[int, int]:
    """The least and the likely bytes of the moments in a saved state. An unknown optimizer is likely to have two."""
    least = likely = 0
    for optimizer in optimizers:
        own = getattr(optimizer, "optimizer", optimizer)  # Accelerate wraps it.
        for group in optimizer.param_groups:
            size = sum(p.numel() * p.element_size() for p in group["params"] if p.requires_grad)
            count = _moments_in(own, group)
            least, likely = least + size * (count or 0), likely + size * (2 if count is None else count)
    return least, likely


def _moments_in(optimizer: object, group: Mapping[str, Any]) -> int | None:
    if type(optimizer) in (Adam, AdamW):
        return 2 + bool(group.get("amsgrad"))
    return int(bool(group.get("momentum"))) if type(optimizer) is SGD else None


def _of_adam(optimizer: Optimizer) -> int:
    return sum(
        ((p.grad is None) + 2 * (p not in optimizer.state)) * sharded.local(p).numel() * p.element_size()
        for group in optimizer.param_groups
        for p in group["params"]
        if p.requires_grad and p.device.type == "cpu"
    )
