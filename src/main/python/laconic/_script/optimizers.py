"""Finds and names the script's optimizers and schedulers among the process's objects, so that they are saved without
being listed."""

from __future__ import annotations

import gc
from collections.abc import Callable, Iterable, Iterator, Mapping
from types import FrameType
from typing import Any

import torch
from torch.optim import Optimizer
from torch.optim.lr_scheduler import LRScheduler, ReduceLROnPlateau
from torch.optim.optimizer import register_optimizer_step_post_hook, register_optimizer_step_pre_hook

ITEMS_MAX = 1000
"""A longer list or dict has data, and no parameters."""


def unwrapped(optimizer: Any) -> Any:
    """The optimizer inside a wrapper, such as Accelerate's or that of Opacus."""
    for name in "optimizer", "original_optimizer":
        if isinstance(getattr(optimizer, name, None), Optimizer):
            return unwrapped(getattr(optimizer, name))
    return optimizer


def parameters(optimizer: Optimizer) -> list[torch.Tensor]:
    return [p for group in optimizer.param_groups for p in group["params"]]


def inner(optimizer: Any) -> Any:
    """A ZeroRedundancyOptimizer has an optimizer for this process's parameters."""
    return getattr(optimizer, "optim", optimizer)


def add_group_once(optimizer: Optimizer, group: dict[str, Any]) -> None:
    """Adds a parameter group. The script may still add the same group, which torch would refuse."""
    add, added = optimizer.add_param_group, set(map(id, group["params"]))
    add(group)

    def add_other(param_group: dict[str, Any]) -> None:
        given = param_group["params"]
        given = [given] if isinstance(given, torch.Tensor) else list(given)
        if {id(each[1] if isinstance(each, tuple) else each) for each in given} != added:
            add({**param_group, "params": given})

    vars(optimizer)["add_param_group"] = add_other  # An optimizer's copies and pickles leave its attributes out.


def in_process() -> tuple[list[Optimizer], list[Any]]:
    """All optimizers, and all schedulers, that are not part of another one.

    Searching all objects is a guess. Released scripts rely on it: `laconic.steps` gets no optimizer, and no interface
    gets schedulers.
    """
    gc.collect()
    kinds = Optimizer, LRScheduler, ReduceLROnPlateau
    # `isinstance` would initialize lazy objects.
    found = [each for each in gc.get_objects() if issubclass(type(each), kinds)]
    parts = {id(part) for each in found for part in vars(each).get("_schedulers", ())}
    parts |= {id(vars(each).get("optim")) for each in found if hasattr(each, "consolidate_state_dict")}
    optimizers = [
        each for each in found if isinstance(each, Optimizer) and unwrapped(each) is each and id(each) not in parts
    ]
    schedulers = [each for each in found if not isinstance(each, Optimizer) and id(each) not in parts]
    return [each for each in optimizers if hasattr(each, "param_groups")], schedulers


def named(
    optimizers: Iterable[Optimizer],
    schedulers: Iterable[Any],
    trained: Iterable[torch.Tensor],
    age: Callable[[Any], int],
) -> dict[str, Any]:
    """The optimizers of these tensors, and their schedulers, under names that are the same in every process."""
    places = {id(tensor): place for place, tensor in enumerate(trained)}

    def order(optimizer: Optimizer) -> tuple[list[int], str]:
        return [places[id(p)] for p in parameters(optimizer) if id(p) in places], type(optimizer).__name__

    found: dict[str, Any] = {}
    for optimizer in sorted([each for each in optimizers if order(each)[0]], key=order):
        own = [each for each in schedulers if unwrapped(getattr(each, "optimizer", None)) is optimizer]
        for each in [
            optimizer,
            *sorted(own, key=lambda scheduler: (type(scheduler).__name__, age(scheduler), _settings(scheduler))),
        ]:
            kind = type(each).__name__
            earlier = sum(type(other).__name__ == kind for other in found.values())
            found[f"{kind} {earlier + 1}" if earlier else kind] = each
    return found


def _settings(scheduler: Any) -> str:
    """A sort key for schedulers of one class, from settings that training does not change."""
    values = vars(scheduler).items()
    return repr(
        [value for key, value in values if isinstance(value, (int, float)) and key[0] != "_" and key != "last_epoch"]
    )


def variable_names(frame: FrameType | None, state: Mapping[str, Any]) -> dict[int, str]:
    """Names of parameters by their ids, such as `critic.weight`, from the variables of the script and of its
    callers."""
    names: dict[int, str] = {}
    for variable, value in variables(frame, state):
        if issubclass(type(value), torch.nn.Parameter):
            names.setdefault(id(value), variable)
        elif issubclass(type(value), torch.nn.Module):
            for name, p in value.named_parameters(prefix=variable):
                names.setdefault(id(p), name)
    return names


def names_in_containers(frame: FrameType | None, state: Mapping[str, Any]) -> dict[int, str]:
    """As `variable_names`, for the items of small lists, tuples and dicts, such as `heads[0].weight`."""
    items = {
        f"{variable}[{key}]": each
        for variable, value in variables(frame, state)
        if type(value) in (list, tuple, dict) and len(value) <= ITEMS_MAX
        for key, each in (value.items() if type(value) is dict else enumerate(value))
        if type(key) in (str, int)
    }
    return variable_names(None, items)


def variables(frame: FrameType | None, state: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    """The names and values in `state`, in a frame, and in its callers' frames."""
    yield from state.items()
    while frame:
        if not frame.f_globals.get("__name__", "").startswith(("laconic", "torch.")):
            for name, value in [*frame.f_locals.items(), *frame.f_globals.items()]:
                yield name, value
                if name == "self":
                    yield from [(f"self.{key}", each) for key, each in getattr(value, "__dict__", {}).items()]
        frame = frame.f_back


def untraced(function: Callable[..., Any]) -> Callable[..., Any]:
    """Keeps a function out of what `torch.compile` traces."""
    return torch.compiler.disable(function)  # type: ignore[no-untyped-call, no-any-return]


def hook_steps(before: Callable[..., Any], after: Callable[..., None]) -> list[Any]:
    """Has these functions called around each step of any optimizer, outside of what `torch.compile` traces.

    Returns the hooks' handles.
    """
    return [register_optimizer_step_pre_hook(untraced(before)), register_optimizer_step_post_hook(untraced(after))]
