"""Reads and writes the tensors that FSDP2 divides among a worker's processes. Each process has some consecutive rows.

Every function also takes an ordinary tensor, of which each process has all. None uses a collective of torch, or puts a
whole tensor on a device: a group is on one machine, so its processes meet in a file.
"""

from __future__ import annotations

import copy
import math
import mmap
import os
import sys
import tempfile
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack
from itertools import accumulate
from typing import Any

import torch

from laconic._channel import group

ALIGNMENT = 64

wrappers: dict[int, torch.nn.Module] = {}
"""By the id of a model, what Accelerate has sharded in its place.

The wrapper of `torch.compile` is then the root unit.
"""


def _class(module: str, name: str) -> Any:
    """A class for `isinstance`, without an import, which is slow."""
    return getattr(sys.modules.get(module), name, ())


def is_sharded(value: Any) -> bool:
    return isinstance(value, _class("torch.distributed.tensor", "DTensor"))


def units(model: torch.nn.Module) -> list[Any]:
    """The modules that `fully_shard` has got."""
    kind = _class("torch.distributed.fsdp", "FSDPModule")
    return [each for each in wrappers.get(id(model), model).modules() if isinstance(each, kind)] if kind else []


def reshard(model: torch.nn.Module) -> None:
    """Drops the gathered parameters that a forward pass has left, which would hide the shards.

    All processes must call it.
    """
    for each in units(model):
        each.reshard()


def is_supported(tensor: Any) -> bool:
    """Whether all of the worker's processes have a DTensor, which is cut at most once, and by rows."""
    cuts = [(type(each).__name__, getattr(each, "dim", None)) for each in tensor.placements if not each.is_replicate()]
    return cuts in ([], [("Shard", 0)]) and tensor.device_mesh.size() == group.current.size


def local(tensor: Any) -> torch.Tensor:
    """This process's rows; there may be none.

    FSDP2 may move them to other memory in its first forward pass, so do not keep the result.
    """
    rows: torch.Tensor = tensor._local_tensor if is_sharded(tensor) else tensor
    return rows


def whole(tensor: Any) -> torch.Tensor:
    """All rows, on the tensor's device. All processes must call it."""
    rows: torch.Tensor = tensor.full_tensor() if is_sharded(tensor) else tensor
    return rows


def _first_row(tensor: Any) -> int:
    """As `torch.chunk` cuts."""
    mesh = tensor.device_mesh
    cuts = zip(tensor.placements, mesh.get_coordinate(), mesh.shape)
    return sum(
        min(tensor.shape[0], at * math.ceil(tensor.shape[0] / count)) for each, at, count in cuts if each.is_shard()
    )


def offset(tensor: torch.Tensor) -> int:
    """Where this process's rows begin in the flattened tensor."""
    return _first_row(tensor) * math.prod(tensor.shape[1:]) if is_sharded(tensor) else 0


def is_first_holder(tensor: Any) -> bool:
    """True in one of the processes that have the same rows."""
    if not is_sharded(tensor):
        return not group.current.process
    return not any(
        at for each, at in zip(tensor.placements, tensor.device_mesh.get_coordinate()) if each.is_replicate()
    )


def part(whole: torch.Tensor, like: torch.Tensor) -> torch.Tensor:
    """The rows of `whole` that this process has of `like`."""
    return (
        whole.narrow(0, _first_row(like), len(local(like)))
        if is_sharded(like) and like.dim() and not is_sharded(whole)
        else local(whole)
    )


def assign(tensor: torch.Tensor, whole: torch.Tensor) -> torch.Tensor:
    local(tensor).detach().copy_(part(whole, tensor))
    return tensor


def divided(whole: Any, like: Any) -> Any:
    """A whole tensor, divided as `like` is.

    One of another shape, such as Adafactor's factor, is replicated. Other values stay.
    """
    if not is_sharded(like) or type(whole) is not torch.Tensor or not whole.dim():
        return whole
    return assign(
        like.detach().new_zeros(whole.shape, dtype=whole.dtype)
        if whole.shape != like.shape
        else empty(like, whole.dtype),
        whole,
    )


def empty(like: torch.Tensor, dtype: torch.dtype) -> torch.Tensor:
    return torch.empty_like(like.detach(), dtype=dtype)


def load_state(model: torch.nn.Module, state: Mapping[str, Any], strict: bool = True) -> None:
    """`load_state_dict` for whole tensors."""
    if units(model):
        own = model.state_dict()
        state = {name: assign(own[name], each) if is_sharded(own.get(name)) else each for name, each in state.items()}
    model.load_state_dict(state, strict=strict)


def gathered(state: Any) -> Any:
    """A state of dicts and lists, with whole tensors of `on_disk` in place of the sharded ones.

    If there are any, all processes must call it.
    """
    found: dict[int, torch.Tensor] = {}
    replaced(state, lambda each: found.setdefault(id(each), each))
    if not found:
        return state
    wholes = dict(zip(found, on_disk([(each.shape, each.dtype) for each in found.values()])))
    for key, each in found.items():
        if is_first_holder(each):
            part(wholes[key], each).copy_(local(each).detach())
    group.current.barrier()
    return replaced(state, lambda each: wholes[id(each)])


def replaced(state: Any, replace: Callable[[torch.Tensor], torch.Tensor]) -> Any:
    """A copy of a state of dicts and lists, with other tensors in place of the sharded ones."""
    if type(state) in (list, tuple):
        return type(state)(replaced(each, replace) for each in state)
    if isinstance(state, dict):
        state = copy.copy(state)
        for key in list(state):
            state[key] = replaced(state[key], replace)
    return replace(state) if is_sharded(state) else state


def on_disk(kinds: Sequence[tuple[Sequence[int], torch.dtype]]) -> list[torch.Tensor]:
    """Zeros of these shapes and types in a temporary file, which the worker's processes share.

    On a full disk all raise an OSError.
    """
    sizes = [math.prod(shape) * torch.empty(0, dtype=dtype).element_size() for shape, dtype in kinds]
    starts = [0, *accumulate((size // ALIGNMENT + 1) * ALIGNMENT for size in sizes)]

    def create() -> str | OSError:
        try:
            file = stack.enter_context(tempfile.NamedTemporaryFile(prefix="laconic-"))  # noqa: SIM115
            file.truncate(starts[-1])
            if hasattr(os, "posix_fallocate"):  # Without it a full disk would kill the process.
                os.posix_fallocate(file.fileno(), 0, starts[-1])
        except OSError as error:
            return OSError(
                f"{tempfile.gettempdir()} needs room for {starts[-1] / 1e6:.0f} MB ({error.strerror}), "
                "and TMPDIR can name another folder"
            )
        return file.name

    with ExitStack() as stack:
        path = group.current.from_leader(create)
        if isinstance(path, OSError):
            raise path
        with open(path, "r+b") as file:
            memory = memoryview(mmap.mmap(file.fileno(), 0))
        group.current.barrier()
    rooms = zip(kinds, starts, starts[1:])
    return [
        torch.frombuffer(memory[start:stop], dtype=dtype)[: math.prod(shape)].view(tuple(shape))
        for (shape, dtype), start, stop in rooms
    ]
