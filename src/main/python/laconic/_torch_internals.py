"""The private fields that Laconic reads, of torch and of libraries such as torchao. A new release may change them."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from typing import Any

import torch


def version(tensor: torch.Tensor) -> int:
    """A count of the tensor's changes in place. It misses changes through `.data`."""
    return 0 if tensor.is_inference() else tensor._version


def is_plain(tensor: torch.Tensor) -> bool:
    """Whether a tensor has ordinary values that can be sampled. Those inside `torch.vmap` have not."""
    is_dense = tensor.layout == torch.strided and not (tensor.is_nested or tensor.is_quantized or tensor.is_meta)
    return (
        is_dense
        and type(tensor) is torch.Tensor
        and tensor.numel() > 0
        and not torch._C._functorch.is_functorch_wrapped_tensor(tensor)
    )


def is_quantized(tensor: torch.Tensor) -> bool:
    """Whether a tensor's bytes mean nothing without scales that lie elsewhere, as in torchao and bitsandbytes.

    Pass no DTensor.
    """
    return any(hasattr(tensor, name) for name in ("__tensor_flatten__", "quant_state", "SCB"))


def inner_tensors(tensor: Any) -> list[torch.Tensor]:
    """The codes and scales of one of torchao's tensors; else the tensor itself."""
    if not hasattr(tensor, "__tensor_flatten__"):
        return [tensor]
    return [each for name in tensor.__tensor_flatten__()[0] for each in inner_tensors(getattr(tensor, name))]


def is_paged(owner: Any) -> bool:
    """Of an optimizer of bitsandbytes, or its moment.

    Such a moment seems to be on the host, but WSL crashes at a read while the GPU works.
    """
    return getattr(owner, "is_paged", False)


@contextmanager
def showing_scale(scaler: torch.amp.GradScaler, shown: Callable[[torch.Tensor], object]) -> Iterator[None]:
    """In the `with` block the scaler's `state_dict` reads no tensor, and has what `shown` makes of each."""
    fields, before = vars(scaler), dict(vars(scaler))
    for name in "_scale", "_growth_tracker":
        if fields.get(name) is not None:
            fields.update({f"_init{name}": shown(fields[name]), name: None})
    try:
        yield
    finally:
        fields.update(before)


def own_tensors(module: torch.nn.Module) -> list[tuple[dict[str, Any], Collection[str]]]:
    """The dicts of a module's parameters and of its buffers, each with the keys that `state_dict` has.

    A value may be None.
    """
    persistent = [name for name in module._buffers if name not in module._non_persistent_buffers_set]
    return [(module._parameters, module._parameters), (module._buffers, persistent)]
