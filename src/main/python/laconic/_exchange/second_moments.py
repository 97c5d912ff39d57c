"""Reads Adam's second moments as means of rows and of columns, and replaces them by the matrix of rank one with other
such means.

A matrix of 768 × 3072 has 768 + 3072 **factors**. A vector's factors are its values.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from itertools import accumulate
from typing import Any, NamedTuple

import torch
from torch.optim import Adam, AdamW, Optimizer

from laconic import _device
from laconic._exchange import sharded
from laconic._exchange.trained_parameters import TrainedParameters, as_real

BLOCK = 1 << 20
"""About the most entries of a temporary tensor."""

Step = torch.Tensor | float
"""A fused optimizer counts its steps on the GPU."""


class _Moments(NamedTuple):
    """What this process has of a parameter's state."""

    parameter: int
    first: torch.Tensor
    second: torch.Tensor
    rows: slice
    betas: tuple[float, float]
    is_counted: bool  # true in one of the worker's processes that have these rows
    step: Step


def _inner(optimizer: Any) -> Any:
    """A ZeroRedundancyOptimizer has an optimizer for this process's parameters."""
    return optimizer.optim if hasattr(optimizer, "consolidate_state_dict") else optimizer


def is_adam(optimizer: Optimizer) -> bool:
    return isinstance(_inner(optimizer), (Adam, AdamW)) and not any(
        each.get("amsgrad") for each in optimizer.param_groups
    )


class SecondMoments:
    """The factors of all exchanged parameters form one vector.

    They are corrected for Adam's bias, and zero without a state.
    """

    def __init__(self, trained: TrainedParameters, masters: Mapping[int, torch.Tensor]) -> None:
        self.places = {id(masters.get(index, p)): index for index, p in enumerate(trained.parameters)}
        self._shapes = [tuple(shape) or (1,) for shape in trained.layers.values()]
        self._bounds = [0, *accumulate(shape[0] + math.prod(shape[1:]) * (len(shape) > 1) for shape in self._shapes)]
        self.size = self._bounds[-1]
        # by parameter: a step, and what `replace` had added to the factors by then
        self._added: dict[int, tuple[Step, torch.Tensor]] = {}

    def own(self, optimizers: Iterable[Optimizer], downloads: _device.Downloads) -> torch.Tensor:
        """This process's part of the factors that the site's own gradients give. They are there after `downloads.wait`.

        A common value would count again and again.
        """
        factors = torch.zeros(self.size, dtype=torch.float32, device="cpu")
        for each in self._find(optimizers):
            if each.is_counted:
                downloads.add(self._own(each) / (1 - each.betas[1] ** each.step), self._part(factors, each).copy_)
        return factors

    def forget_added(self) -> None:
        """The moments are others now, as after an accident. What `replace` has added to the spoiled ones is gone."""
        self._added.clear()

    def replace(self, optimizers: Iterable[Optimizer], common: torch.Tensor, share: float) -> None:
        """The product of two factors may be far too small for an entry.

        So an entry keeps this share of its value, and of its first moment's square. The latter bounds the step by rate
        / √share.
        """
        found = self._find(optimizers)
        uploaded = {
            device: _device.upload(common, device, pin=True) for device in {each.second.device for each in found}
        }
        for each in found:
            own, shape = self._own(each), self._shapes[each.parameter]
            first_bias, bias = (1 - beta**each.step for beta in each.betas)
            factors = self._part(uploaded[each.second.device], each)
            rows = (factors[each.rows] * bias).view(-1, *[1] * len(shape[1:]))
            columns = factors[shape[0] :].view(shape[1:]) if shape[1:] else factors.new_ones(())
            columns, height = columns / columns.mean().clamp(min=1e-30), max(1, BLOCK // columns.numel())
            for first, second, some in zip(*(torch.split(whole, height) for whole in (each.first, each.second, rows))):
                floor = first.float().square().mul_(bias / first_bias**2).clamp_(min=second.float()).mul_(share)
                second.copy_(floor.clamp_(min=some * columns))
            self._added[each.parameter] = each.step, (self._factors(each) - own).nan_to_num_(0, 0, 0)

    def _part(self, factors: torch.Tensor, of: _Moments) -> torch.Tensor:
        return factors[self._bounds[of.parameter] : self._bounds[of.parameter + 1]]

    def _own(self, of: _Moments) -> torch.Tensor:
        if of.parameter not in self._added:
            return self._factors(of).clamp_(min=0)
        step, added = self._added[of.parameter]
        # In bfloat16 the product with 0.999 is rounded back to the former value.
        decay = of.betas[1] if 1 - of.betas[1] > torch.finfo(of.second.dtype).eps / 2 else 1
        return self._factors(of).sub_(added * _left(decay, of.step - step)).clamp_(min=0)

    def _factors(self, of: _Moments) -> torch.Tensor:
        height, *others = self._shapes[of.parameter]
        rows = of.second.new_zeros(height, dtype=torch.float32)
        rows[of.rows] = of.second.mean(tuple(range(1, of.second.dim()))) if others else of.second
        return torch.cat([rows, of.second.mean(0).float().flatten() * (len(of.second) / height)]) if others else rows

    def _find(self, optimizers: Iterable[Optimizer]) -> list[_Moments]:
        found: list[_Moments] = []

        def add(p: torch.Tensor, state: Mapping[str, Any], betas: Any, is_counted: bool) -> None:
            first, second = (as_real(sharded.local(state[key]).detach()) for key in ("exp_avg", "exp_avg_sq"))
            first, second = (first, second) if first.dim() else (first[None], second[None])
            start = sharded.offset(p) // math.prod(p.shape[1:])
            fields = (
                self.places[id(p)],
                first,
                second,
                slice(start, start + len(second)),
                (float(betas[0]), float(betas[1])),
                is_counted,
            )
            step = state["step"]
            if torch.is_tensor(step) and not _device.is_on_host(step):
                found.append(_Moments(*fields, step.clamp(min=1)))  # Before a first step the moments are zero.
            elif step:
                found.append(_Moments(*fields, float(step)))

        for outer in optimizers:
            optimizer = _inner(outer)
            for settings in optimizer.param_groups:
                for p in settings["params"]:
                    is_exchanged = (
                        id(p) in self.places and (as_real(p.detach()).shape or (1,)) == self._shapes[self.places[id(p)]]
                    )
                    if is_exchanged and {"step", "exp_avg", "exp_avg_sq"} <= optimizer.state.get(p, {}).keys():
                        add(
                            p,
                            optimizer.state[p],
                            settings["betas"],
                            optimizer is not outer or sharded.is_first_holder(p),
                        )
        return [each for each in found if len(each.second)]


def _left(decay: float, steps: Step) -> Step:
    """The share of a value that so many steps leave. Nothing if the count has gone back, as after a load."""
    if isinstance(steps, torch.Tensor):
        return torch.where(steps >= 0, decay**steps, 0)
    return decay**steps if steps >= 0 else 0
