"""Finds a NaN or an infinity in a worker's weights and moments, and heals the worker's state after an accident."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Mapping
from typing import Any

import torch
from torch.optim import Optimizer

from laconic import _device, _torch_internals
from laconic._channel import group
from laconic._exchange import blocks, sharded
from laconic._exchange.buffers import Buffers
from laconic._exchange.exchange import Exchange
from laconic._exchange.finite import Finite
from laconic._exchange.packing import STATISTICS
from laconic._pace.averages import Averages
from laconic._script import in_place, optimizers
from laconic._script.saved_objects import SavedObjects

NESTED_MOMENTS = "__bnb_optimizer_quant_state__"
"""The key under which bitsandbytes saves a parameter's moments."""

AVERAGE_OVER_WEIGHTS = 2
"""An entry of an EMA is spoiled if it exceeds its parameter's largest entry by this factor."""


class Health:
    def __init__(self, exchange: Exchange, objects: SavedObjects, buffers: Buffers, averages: Averages) -> None:
        """Create this object before any training."""
        self._exchange, self._objects, self._buffers, self._averages = exchange, objects, buffers, averages
        # These make their state only once, as Adagrad.
        self._eager = {name for name, each in objects.optimizers.items() if each.state}
        self._maxima: list[float] = []
        self._looks = 0
        self._statistics: dict[str, torch.Tensor] = {}
        self._unjudged: dict[str, torch.Tensor] = {}

    def look_at_moments(self, downloads: _device.Downloads) -> None:
        """Each report takes another parameter.

        An infinite second moment leaves the weights finite, but stops their training.
        """
        states = [state for each in self._objects.optimizers.values() for state in each.state.values()]
        self._looks, self._maxima = self._looks + 1, []
        for tensor in _moments(states[self._looks % len(states)]) if states else ():
            if not _torch_internals.is_paged(tensor):
                downloads.add(tensor.detach().amax(), lambda each: self._maxima.append(float(each)))

    def is_report_healthy(self) -> bool:
        """Call it after the report's downloads."""
        return all(
            self._exchange.trained.on_holders(
                lambda: self._exchange.is_finite and all(map(math.isfinite, self._maxima))
            )
        )

    def copy_statistics(self) -> None:
        """Copies batch norm's statistics with a report."""
        names = [name for name in self._buffers.changed if name.endswith(STATISTICS)]
        self._unjudged = {name: each.clone() for name, each in self._buffers.values(names).items()}

    def keep_statistics(self) -> None:
        """The screen has found the last copy healthy."""
        self._statistics = self._unjudged

    def look_at_all(self, downloads: _device.Downloads) -> Callable[[], bool]:
        """Returns a function to call after `downloads.wait`. It says whether all weights and moments were finite."""
        trained = self._exchange.trained
        moments = [
            moment
            for each in self._objects.optimizers.values()
            for state in each.state.values()
            for moment in _moments(state)
            if not _torch_internals.is_paged(moment)
        ]
        sums: dict[torch.device, list[torch.Tensor]] = {}
        for tensor in [*trained.tensors(), *moments] if trained.is_sharded or not group.current.process else ():
            # A CPU makes a copy in float32.
            sums.setdefault(tensor.device, []).extend(
                each.sum(dtype=torch.float32) for (each,) in blocks.of(tensor.detach())
            )
        are_finite: list[bool] = []
        for each in sums.values():
            downloads.add(torch.stack(each), lambda values: are_finite.append(bool(values.isfinite().all())))
        return lambda: all(trained.on_holders(lambda: all(are_finite)))

    @torch.no_grad()
    def heal(self, saved: Mapping[str, Any], is_finite: bool = False, trusts_saved: bool = True) -> None:
        """Loads the common model, and replaces all else that is spoiled.

        saved: this worker's last saved state; empty for none.
        is_finite: whether no NaN shows which values are spoiled. Then all that the steps have changed is replaced.
        trusts_saved: with False, the moments begin anew.
        """
        buffers, local = {**saved.get("buffers", {}), **self._statistics}, saved.get("local", {})
        are_finite = Finite([*self._to_check(), *filter(torch.is_floating_point, buffers.values()), *local.values()])
        self._exchange.restart()
        for name, optimizer in self._objects.optimizers.items():
            moments = saved.get("states", {}).get(name, {}).get("state", {}) if trusts_saved else {}
            self._heal_moments(optimizer, moments, name in self._eager, is_finite, are_finite)
        self._exchange.copies.reset()
        self._buffers.local.heal(local, is_finite, are_finite)
        for mean, p in [pair for each in self._averages.all for pair in each.pairs()]:
            _heal_average(mean, p, is_finite)
        self._heal_buffers(buffers, is_finite, are_finite)

    def _to_check(self) -> Iterator[torch.Tensor]:
        for optimizer in self._objects.optimizers.values():
            for state in optimizers.inner(optimizer).state.values():
                yield from _moments(state)
        yield from filter(torch.is_floating_point, self._buffers.values(self._buffers.changed, detached=False).values())
        yield from self._buffers.local.tensors().values()

    def _heal_buffers(self, saved: Mapping[str, torch.Tensor], is_finite: bool, are_finite: Finite) -> None:
        for name, tensor in self._buffers.values(self._buffers.changed, detached=False).items():
            earlier = saved.get(name)
            is_suspect = is_finite and (name.endswith(STATISTICS) or id(tensor) in self._buffers.stepped)
            if not tensor.is_floating_point() or not is_suspect and are_finite(tensor):
                continue
            if earlier is not None and earlier.shape == tensor.shape and are_finite(earlier):
                _assign(tensor, earlier)
            elif name.endswith(STATISTICS):
                tensor.fill_(name.endswith("var"))

    def _heal_moments(
        self, optimizer: Optimizer, saved: Mapping[int, Any], is_eager: bool, are_all_spoiled: bool, are_finite: Finite
    ) -> None:
        """A parameter gets its saved moments.

        Without healthy ones it begins anew, so that Adam corrects their bias again.
        """
        inner = optimizers.inner(optimizer)
        for index, (settings, p) in enumerate((each, p) for each in optimizer.param_groups for p in each["params"]):
            if p.grad is not None and _torch_internals.is_plain(sharded.local(p.grad)):
                sharded.local(p.grad).nan_to_num_(0, 0, 0)
            state, earlier = inner.state.get(p, {}), dict(saved.get(index, {}))
            earlier.update(earlier.pop(NESTED_MOMENTS, {}))
            is_healthy = not state or not are_all_spoiled and are_finite(*_moments(state))
            if all(group.current.all_gather(is_healthy)) if sharded.is_sharded(p) else is_healthy:
                continue
            if _shapes(earlier) == _shapes(state) and are_finite(*_moments(earlier)):
                state.update(
                    {
                        key: _assign(state[key], each) if torch.is_tensor(state[key]) else each
                        for key, each in earlier.items()
                    }
                )
            elif in_place.begin_anew(state, settings):
                continue
            elif is_eager:
                for each in _moments(state):
                    each.zero_()
            else:
                del inner.state[p]


def _heal_average(average: torch.Tensor, p: torch.Tensor, is_finite: bool) -> None:
    limit = AVERAGE_OVER_WEIGHTS * torch.maximum(p.max(), -p.min()).to(average.device) if is_finite else None
    for mean, weights in blocks.of(average, p):
        mean.copy_(torch.where(mean.isfinite() if limit is None else mean.abs() <= limit, mean, weights.to(mean)))


def _shapes(state: Mapping[str, Any]) -> dict[str, torch.Size | None]:
    """A script may have resized a parameter since its last save."""
    return {key: each.shape if torch.is_tensor(each) else None for key, each in state.items()}


def _moments(state: Any) -> list[torch.Tensor]:
    values = (
        [each for value in state.values() for each in _torch_internals.inner_tensors(sharded.local(value))]
        if isinstance(state, dict)
        else ()
    )
    return [
        each
        for each in values
        if torch.is_tensor(each) and each.is_floating_point() and _torch_internals.is_plain(each)
    ]


def _assign(tensor: torch.Tensor, whole: torch.Tensor) -> torch.Tensor:
    """As `sharded.assign`, without a wait."""
    for own, values in blocks.of(sharded.local(tensor).detach(), sharded.part(whole, tensor)):
        own.copy_(_device.upload(values, own.device))
    return tensor
