"""Reads and loads the states of a script's optimizers and schedulers, and of the objects that it names."""

from __future__ import annotations

import copy
import inspect
from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any

import torch
from torch.optim import Optimizer

from laconic import _device, _torch_internals
from laconic._exchange import sharded
from laconic._script import in_place, saved_numbers, schedulers
from laconic._script.optimizers import inner, parameters
from laconic._script.position import Position
from laconic.errors import UsageError


def check(state: Mapping[str, Any] | None) -> dict[str, Any]:
    """Returns the user's `state` as a dict. Raises a UsageError for an entry that cannot be saved."""
    if state is not None and not isinstance(state, Mapping):
        raise UsageError(f'state is a {type(state).__name__}: it must be a dict, as in state={{"schedule": schedule}}')
    for name, each in (state or {}).items():
        if not isinstance(each, dict) and not (hasattr(each, "state_dict") and hasattr(each, "load_state_dict")):
            raise UsageError(
                f'state["{name}"] is a {type(each).__name__}, which has no state_dict: give state what has one,'
                ' as in state={"optimizer": optimizer, "schedule": schedule}, or a dict'
            )
    return dict(state or {})


def states_of(objects: Mapping[str, Any]) -> dict[str, Any]:
    return {name: each if isinstance(each, dict) else saved_numbers.state_of(each) for name, each in objects.items()}


def merged(own: Any, peers: Any) -> Any:
    """A peer's state, in which each missing entry comes from this site's own state. Changes neither state."""
    if isinstance(own, dict) and isinstance(peers, dict) and not isinstance(peers, Counter):
        whole = copy.copy(own)  # A `state_dict` has its modules' versions in an attribute.
        whole.update({key: merged(own.get(key), each) for key, each in peers.items()})
        return whole
    if isinstance(own, list) and isinstance(peers, list):
        return [*map(merged, own, peers), *peers[len(own) :]]
    return peers


def load(objects: Mapping[str, Any], states: Mapping[str, Any], others: Iterable[Any] = ()) -> list[str]:
    """Loads each object's state. Returns the names of the objects whose state is missing or does not fit.

    The objects' tensors keep their addresses. others: modules and lists whose tensors must not change, as the model's.
    """
    keep_by_themselves = [each for each in objects.values() if isinstance(each, (Optimizer, torch.nn.Module))]
    rest = [each for each in objects.values() if not isinstance(each, (Optimizer, torch.nn.Module))]
    with in_place.keeping_tensors(rest, [*keep_by_themselves, *others]):
        return _load_all(objects, states)


def _load_all(objects: Mapping[str, Any], states: Mapping[str, Any]) -> list[str]:
    failed, replayed = [name for name in objects if name not in states], edited(objects, states)
    for name, each in objects.items():
        if isinstance(each, dict):
            each.update(copy.deepcopy(states.get(name, {})))
        elif name in states and name not in replayed:
            try:
                _load(each, states[name])
            except (ValueError, KeyError, RuntimeError) as error:
                # as for an optimizer that got more parameters in a skipped epoch
                if _device.is_out_of_memory(error):
                    raise
                failed.append(name)
    for name in replayed:
        if schedulers.saved_count(states[name]):  # Else it has not begun, and another schedule has set the rate.
            schedulers.replay(objects[name], states[name])
    for name in objects.keys() - failed:
        schedulers.refresh(objects[name])
    return failed


def edited(objects: Mapping[str, Any], states: Mapping[str, Any]) -> list[str]:
    """The schedules whose length the script has changed. Their saved states would bring the old length back."""
    return [
        name
        for name, each in objects.items()
        if schedulers.counts_steps(each) and schedulers.is_edited(each, states.get(name, {}))
    ]


def _load(each: Any, state: Any) -> None:
    if isinstance(each, Optimizer):
        _load_optimizer(each, state)
    elif isinstance(each, torch.nn.Module) and sharded.units(each):
        sharded.load_state(each, state)
    else:
        each.load_state_dict(state)


def _load_optimizer(optimizer: Optimizer, saved: dict[str, Any]) -> None:
    """torch rounds a loaded state to its parameter's type.

    Float32 master weights of a 16-bit model get their bits back here.
    """
    sizes = [
        [len(each["params"]) for each in groups] for groups in (optimizer.param_groups, saved.get("param_groups", ()))
    ]
    pages = (
        _torch_internals.is_paged(optimizer)
        and "move_to_device" in inspect.signature(optimizer.load_state_dict).parameters
    )
    old = dict(optimizer.state) if pages else {}  # bitsandbytes never frees paged memory, so it is used again.
    settings = [dict(each) for each in optimizer.param_groups]
    kept = {p: dict(state) for p, state in inner(optimizer).state.items() if isinstance(state, dict)}
    if "state" in saved and sizes[0] == sizes[1]:  # Else a GPU would hold the old moments and the new ones.
        optimizer.state.clear()
        groups = list(map(_with_fixed_settings, saved["param_groups"], optimizer.param_groups))
        saved = {**saved, "state": dict(saved["state"]), "param_groups": groups}
        for index, p in enumerate(parameters(optimizer)):
            if isinstance(state := saved["state"].get(index), dict) and state:
                own = kept.get(p, {})
                kept[p] = own = {key: own[key] for key in state if in_place.fits(own.get(key), state[key])}
                saved["state"][index] = {
                    key: sharded.assign(own[key], each) if key in own else sharded.divided(each, p)
                    for key, each in state.items()
                }
    # A ZeroRedundancyOptimizer removes the other processes' entries from what it loads.
    optimizer.load_state_dict(
        {**saved, "state": dict(saved["state"])} if "state" in saved else saved,
        **{"move_to_device": False} if pages else {},
    )
    for index, p in enumerate(parameters(optimizer)):
        for key, loaded in (optimizer.state.get(p) or {}).items():
            value = saved.get("state", {}).get(index, {}).get(key)
            if isinstance(value, torch.Tensor) and isinstance(loaded, torch.Tensor) and value.dtype != loaded.dtype:
                optimizer.state[p][key] = loaded = value.to(loaded.device)
            if (
                type(loaded) is torch.Tensor
                and loaded.layout == p.layout == torch.strided
                and loaded.shape == p.shape
                and loaded.stride() != p.stride()
            ):
                # A fused step pairs moments and weights by their places in memory, which differ with `channels_last`.
                optimizer.state[p][key] = torch.empty_like(p, dtype=loaded.dtype, device=loaded.device).copy_(loaded)
            if pages and isinstance(loaded, torch.Tensor):
                optimizer.state[p][key] = _paged(optimizer, p, key, loaded, old.get(p, {}))
            elif hasattr(optimizer, "_new_buffer") and "exp_avg" in key and type(loaded) is torch.Tensor:
                # torchao's travel without their codes.
                optimizer.state[p][key] = optimizer._new_buffer(p, key == "exp_avg").copy_(loaded)
    _put_back(optimizer, settings, kept)


def _put_back(optimizer: Optimizer, settings: list[dict[str, Any]], states: Mapping[Any, dict[str, Any]]) -> None:
    """Gives an optimizer its tensors from before a load again. A state of which nothing was saved begins anew."""
    in_place.update(settings, optimizer.param_groups)
    for group, updated in zip(optimizer.param_groups, settings):
        group.update({key: updated[key] for key in group})
    owner = inner(optimizer)
    for group in owner.param_groups:
        for p in group["params"]:
            before, state = states.get(p), owner.state.get(p)
            if before and state:
                state.update({key: in_place.refilled(before.get(key), each) for key, each in state.items()})
            elif before and in_place.begin_anew(before, group):
                owner.state[p] = before


def _with_fixed_settings(saved: dict[str, Any], group: dict[str, Any]) -> dict[str, Any]:
    """Another site's state has only the numbers of a group, and lacks settings such as the group's name."""
    return {**{key: each for key, each in group.items() if isinstance(each, (str, tuple, list, dict))}, **saved}


def _paged(
    optimizer: Any, p: torch.Tensor, key: str, loaded: torch.Tensor, old: Mapping[str, torch.Tensor]
) -> torch.Tensor:
    """bitsandbytes would load paged moments into the GPU's own memory."""
    if key not in ("state1", "state2") or loaded.shape != p.shape:
        return loaded.to(p.device)
    room: torch.Tensor = old[key] if key in old else optimizer.get_state_buffer(p, loaded.dtype)
    _device.synchronize(_device.devices_of([p]))
    return room.copy_(loaded)


def finish_schedules(found: list[Any], position: Position, is_dealt: bool) -> None:
    """Takes the `schedule.step()` that the script had not reached when its state was saved, and will not reach now."""
    for scheduler in filter(schedulers.counts_steps, found):
        count = schedulers.count(scheduler)
        lags_step = position.unfinished == "iteration" and count == position.step - 1 and not is_dealt
        if (
            lags_step
            or position.epoch
            and position.skips_epoch()
            and count == position.epoch[1]
            and position.unfinished != "nothing"
        ):
            schedulers.advance(scheduler, count + 1)
