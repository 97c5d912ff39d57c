"""Loads the saved state of an optimizer whose parameters the script is about to change.

That takes two steps. At first the optimizer gets all saved groups, so that its schedules fit, and the groups that the
script has added stay empty. When the model has its saved parameters, the groups get these, with their moments.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from typing import Any

import torch
from torch.optim import Optimizer

MOMENTS = "exp_avg", "exp_avg_sq", "momentum_buffer", "square_avg", "sum", "state1"
"""These have their parameter's shape."""

PER_GROUP = "base_lrs", "_last_lr", "lr_lambdas", "min_lrs"
"""A script that adds a group may lengthen these lists of a schedule."""


def open_groups(optimizer: Optimizer, saved: Sequence[Mapping[str, Any]]) -> Callable[[], None]:
    """Adds an empty group for each further saved one. `add_param_group` fills these, until the result is called."""
    optimizer.param_groups.extend({**each, "params": []} for each in saved[len(optimizer.param_groups) :])
    add, own = optimizer.add_param_group, vars(optimizer)
    before = {"add_param_group": add} if "add_param_group" in own else {}

    def fill(param_group: dict[str, Any]) -> None:
        groups = optimizer.param_groups
        empty, count = next((each for each in groups if not each["params"]), None), len(groups)
        add(param_group)
        if empty is not None and len(groups) > count:
            empty["params"] = groups.pop()["params"]

    def close() -> None:
        del own["add_param_group"]
        own.update(before)

    own["add_param_group"] = fill
    return close


def arrange(optimizer: Optimizer, wanted: list[list[torch.Tensor]], known: Container[int]) -> None:
    """Gives the groups these parameters. One stays only if its id is not known: the script has just made it."""
    groups = optimizer.param_groups
    for index, group in enumerate(groups):
        new = [p for p in group["params"] if id(p) not in known]
        group["params"] = [*(wanted[index] if index < len(wanted) else ()), *new]
    groups[len(wanted) :] = [each for each in groups[len(wanted) :] if each["params"]]


def trim(scheduler: Any) -> None:
    """A script that adds a group again has lengthened lists that were loaded with that group's entries."""
    for key in PER_GROUP:
        if isinstance(vars(scheduler).get(key), list):
            del vars(scheduler)[key][len(scheduler.optimizer.param_groups) :]


def fitted(
    optimizer: Optimizer,
    saved: Mapping[str, Any],
    sources: Iterable[Sequence[int | None]],
    resized: Container[int],
    keeps_settings: bool,
) -> dict[str, Any]:
    """The saved state, for the parameters that the optimizer has now.

    sources: for each group and parameter, its key in the saved state. resized: the ids of the parameters whose moments
        may have another shape.
    """
    state, groups, count = {}, [], 0
    for index, (group, keys) in enumerate(zip(optimizer.param_groups, sources)):
        is_saved = index < len(saved["param_groups"]) and not keeps_settings
        settings = saved["param_groups"][index] if is_saved else group
        groups.append({**settings, "params": list(range(count, count + len(keys)))})
        for p, key in zip(group["params"], keys):
            moments = saved["state"].get(key)
            if moments := (_resized(moments, p) if moments and id(p) in resized else moments):
                state[count] = moments
            count += 1
    return {**saved, "state": state, "param_groups": groups}


def _resized(moments: dict[str, Any], p: torch.Tensor) -> dict[str, Any]:
    former = next((moments[key].shape for key in MOMENTS if torch.is_tensor(moments.get(key))), p.shape)
    if former == p.shape:
        return moments
    if len(former) != p.dim():
        return {}
    return {
        key: copy_corner(each.new_zeros(p.shape), each) if torch.is_tensor(each) and each.shape == former else each
        for key, each in moments.items()
    }


def copy_corner(target: torch.Tensor, source: torch.Tensor) -> torch.Tensor:
    """Copies the entries whose indexes are in both tensors. Returns the target."""
    corner = tuple(slice(min(sizes)) for sizes in zip(target.shape, source.shape))
    target.detach()[corner] = source.detach()[corner].to(target.device)
    return target
