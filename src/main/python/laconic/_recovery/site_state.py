"""Divides a saved state into what a site keeps, and what a returning site takes from a peer: the position, the rates
and the schedules."""

from __future__ import annotations

from collections.abc import Container
from typing import Any, cast

import torch
from torch.optim import Optimizer

from laconic._recovery.saved_state import SavedState
from laconic._script.object_states import merged
from laconic._script.saved_objects import SavedObjects

KEPT: SavedState = {
    "local": {},
    "local_at_best": {},
    "copies": None,
    "noise": {},
    "site": None,
    "site_steps": None,
    "setup": {},
}
"""The entries that a site keeps besides its moments and objects, with the values that a peer gets."""

OF_GROUP = "params", "param_names"


def own_objects(objects: SavedObjects, has_trainer: bool) -> list[str]:
    """With `data="own"`: all of `state=` but optimizers and schedules."""
    named = {name: each for name, each in objects.named.items() if not (has_trainer and name == "trainer")}
    return [name for name, each in named.items() if not isinstance(each, Optimizer) and not _is_schedule(each)]


def _is_schedule(value: Any) -> bool:
    """Those of timm have a base class of their own, and Accelerate wraps one. A site keeps those of Opacus."""
    if any(kind.__module__.startswith("opacus.") for kind in type(value).__mro__):
        return False
    is_named_so = any(kind.__name__.endswith(("Scheduler", "ReduceLROnPlateau")) for kind in type(value).__mro__)
    return is_named_so and hasattr(getattr(value, "scheduler", value), "optimizer")


def own_modules(objects: SavedObjects) -> list[str]:
    """With `problem.split = own`: the modules of `state=` that a worker trains for itself."""
    outside = set(map(id, objects.outside.values()))
    return [
        name
        for name, each in objects.named.items()
        if isinstance(each, torch.nn.Module) and outside & set(map(id, each.parameters()))
    ]


def for_peer(saved: SavedState, kept: Container[str]) -> SavedState:
    """With `problem.split = own`, which has no gate. kept: the names of the objects that stay."""
    states = {name: each for name, each in saved["states"].items() if name not in kept}
    for name in states.keys() & saved.get("groups", {}).keys():
        states[name] = {"state": {}, "param_groups": states[name]["param_groups"]}
    return {**saved, **KEPT, "states": states}


def completed(peers: SavedState, own: SavedState, kept: Container[str]) -> SavedState:
    """A peer's state with this site's part. The sites may have different numbers of local parameters."""
    states = merged(own["states"], {name: each for name, each in peers["states"].items() if name not in kept})
    for name in peers["groups"].keys() & own["states"].keys():
        for group, mine in zip(states[name]["param_groups"], own["states"][name]["param_groups"]):
            group.update({key: mine[key] for key in OF_GROUP if key in mine})
    requires_grad = (peers if len(peers["requires_grad"]) == len(own["requires_grad"]) else own)["requires_grad"]
    return {
        **peers,
        **cast(SavedState, {key: own.get(key, empty) for key, empty in KEPT.items()}),
        "states": states,
        "requires_grad": requires_grad,
        **_own_layout(peers, own),
    }


def with_own_tensors(finished: SavedState, own: SavedState) -> SavedState:
    """The answer of a peer that has finished, with this site's local tensors."""
    layout = _own_layout(finished, own).get("layout", finished.get("layout"))
    return {**finished, "local": own.get("local", {}), "layout": layout}


def _own_layout(peers: SavedState, own: SavedState) -> SavedState:
    """No layout passes the gate. A site's own one counts, unless the peer's optimizers have got more groups since."""
    counts = [{name: len(each) for name, each in state.get("groups", {}).items()} for state in (peers, own)]
    if peers.get("layout") is None and own.get("layout") and counts[0].items() <= counts[1].items():
        return {"layout": own["layout"], "groups": own["groups"]}
    return {}
