"""Finds the main memory that a training loop certainly needs, for the JVM's check against the machine's limit."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress

from torch.optim import Adam, AdamW, Optimizer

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


def _of_adam(optimizer: Optimizer) -> int:
    return sum(
        ((p.grad is None) + 2 * (p not in optimizer.state)) * sharded.local(p).numel() * p.element_size()
        for group in optimizer.param_groups
        for p in group["params"]
        if p.requires_grad and p.device.type == "cpu"
    )
