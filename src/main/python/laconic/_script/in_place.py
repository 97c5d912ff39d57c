"""Gives a script's tensors new values at their old addresses.

A CUDA graph keeps the addresses of its capture, and a script usually captures before Laconic loads a state. A replay
would then write to freed memory, and never see the loaded values.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from typing import Any

import torch

from laconic import _device, _torch_internals
from laconic._exchange import sharded

MOMENTS = "exp_avg", "exp_avg_sq", "max_exp_avg_sq", "exp_inf", "momentum_buffer", "square_avg", "grad_avg", "acc_delta"

FIRST_VALUES: dict[str, float | str] = {
    **dict.fromkeys(["step", *MOMENTS, "row_var", "col_var", "variance", "prev", "ax"], 0),
    **dict.fromkeys(["mu", "mu_product"], 1),
    **dict.fromkeys(["eta", "step_size"], "lr"),
    "sum": "initial_accumulator_value",
}
"""What torch's optimizers have in each entry of a state before the first step: a number, or a setting of the group."""

Place = tuple[tuple[Any, ...], Any, torch.Tensor]
"""The keys that lead to a tensor, its dict or list, and the tensor."""


def is_writable(value: Any) -> bool:
    """Whether it is an ordinary tensor that belongs to no computation, so that a copy into it changes nothing else."""
    if not torch.is_tensor(value) or value.requires_grad or _torch_internals.is_paged(value):
        return False
    own = sharded.local(value)
    return _torch_internals.is_plain(own) and not own.is_inference() and (0 not in own.stride() or own.numel() == 1)


def fits(old: Any, new: Any) -> bool:
    """Whether a tensor can hold all bits of another one."""
    return (
        is_writable(old)
        and (not sharded.is_sharded(old) or sharded.is_supported(old))
        and torch.is_tensor(new)
        and _torch_internals.is_plain(sharded.local(new).detach())
        and (old.shape, old.dtype) == (new.shape, new.dtype)
    )


def refilled(old: Any, new: Any) -> Any:
    """`old` with the values of `new`, if it can stand for that tensor. Else `new`."""
    is_alike = old is not new and type(old) is type(new) and fits(old, new) and old.device == new.device
    return sharded.assign(old, new) if is_alike else new


def update(groups: Iterable[dict[str, Any]], settings: Iterable[Mapping[str, Any]]) -> None:
    """Gives parameter groups new settings. One that is a tensor, as a rate or Adam's betas may be, stays that tensor.

    If several settings share a tensor and now differ, the first keeps it.
    """
    written: set[int] = set()

    def setting(old: Any, new: Any) -> Any:
        if type(old) is tuple and isinstance(new, (tuple, list)) and len(old) == len(new):
            return tuple(map(setting, old, new)) if any(map(torch.is_tensor, old)) else new
        is_number = isinstance(new, (int, float)) or torch.is_tensor(new) and new.numel() == 1
        if not (is_number and is_writable(old) and old.numel() == 1 and old.is_floating_point()):
            return new
        if id(old) in written:
            own = _filled(torch.empty_like(old), new)
            return old if _device.to_host(own == old) else own
        written.add(id(old))
        return _filled(old, new)

    for group, new in zip(groups, settings):
        group.update({key: setting(group.get(key), value) for key, value in new.items()})


def _filled(tensor: torch.Tensor, number: Any) -> torch.Tensor:
    return tensor.copy_(number.detach().reshape(())) if torch.is_tensor(number) else tensor.fill_(number)


def begin_anew(state: Mapping[str, Any], group: Mapping[str, Any]) -> bool:
    """Gives a parameter's state the values from before its first step. False, and no change, if those are not known."""
    first = {key: group.get(each) if isinstance(each := FIRST_VALUES.get(key), str) else each for key in state}
    if not all(first[key] is not None and is_writable(state[key]) for key in state):
        return False
    for key, value in first.items():
        _filled(sharded.local(state[key]), value)
    return True


@contextmanager
def keeping_tensors(owners: Iterable[Any], others: Iterable[Any]) -> Iterator[None]:
    """If the `with` block replaces a tensor in these dicts and objects, the old tensor returns with the new values.

    Not so a tensor whose memory has another use, as in `best = model.state_dict()`, or a slice of the data.
    others: the further objects that may use such memory.
    """
    roots = [_content(each) for each in owners]
    before = list(_places(roots))
    users = Counter(_memory(each) for *_, each in [*before, *_places([*map(_content, others)] if before else [])])
    old = {path: each for path, _, each in before if users[_memory(each)] == 1 and _fills_memory(each)}
    del before
    yield
    for path, container, new in list(_places(roots)) if old else ():
        container[path[-1]] = refilled(old.get(path), new)


def _content(owner: Any) -> Any:
    if isinstance(owner, torch.nn.Module):
        return [*owner.parameters(), *owner.buffers()]
    return owner if isinstance(owner, (dict, list)) else getattr(owner, "__dict__", {})


def _places(container: Any, path: tuple[Any, ...] = (), seen: set[int] | None = None) -> Iterator[Place]:
    seen = set() if seen is None else seen
    if id(container) not in seen:
        seen.add(id(container))
        for key, value in container.items() if isinstance(container, dict) else enumerate(container):
            if isinstance(value, (dict, list)):
                yield from _places(value, (*path, key), seen)
            elif isinstance(value, torch.Tensor) and _torch_internals.is_plain(sharded.local(value).detach()):
                yield (*path, key), container, value


def _memory(tensor: torch.Tensor) -> int:
    return sharded.local(tensor).untyped_storage().data_ptr()


def _fills_memory(tensor: torch.Tensor) -> bool:
    own = sharded.local(tensor)
    return own.untyped_storage().nbytes() == own.numel() * own.element_size()
