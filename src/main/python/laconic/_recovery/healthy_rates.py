"""Keeps a learning rate that has caused an accident out of the saved states.

Suppose that a line of the script sets a far too high rate, and the run diverges. The user deletes that line, and
continues the run. A saved rate would bring the mistake back.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import torch
from torch.optim import Optimizer

RISE = 4
"""A rate is to blame for an accident if it is over so many times that of the last healthy report."""


class HealthyRates:
    def __init__(self) -> None:
        # by the id of an optimizer, its groups' rates: of its last step, in the last report, and in a healthy one
        self._used: dict[int, list[Any]] = {}
        self._reported: dict[int, list[Any]] = {}
        self._healthy: dict[int, list[Any]] = {}
        self._is_in_accident = False  # until a report has a healthy step
        self._has_told = False

    def after_step(self, optimizer: Optimizer) -> None:
        """A rate may be a tensor, as for `torch.compile`. A schedule then changes it in place."""
        rates = [each.get("lr") for each in optimizer.param_groups]
        self._used[id(optimizer)] = [
            each.detach().clone() if isinstance(each, torch.Tensor) else each for each in rates
        ]

    def collect(self) -> None:
        """Call it when a report is copied. Later steps say nothing of that report."""
        self._reported, self._used = self._used, {}

    def on_report(self, is_healthy: bool) -> None:
        if not is_healthy:
            self._is_in_accident = True
        elif self._reported:
            self._is_in_accident = False
            self._healthy.update(self._reported)

    def mend(self, states: Mapping[str, Any], optimizers: Mapping[str, Optimizer]) -> str | None:
        """states: the result of each optimizer's `state_dict`, whose groups are copies.

        Returns a phrase for the user if this call is the first to replace a rate; else None.
        """
        phrase = None
        for name, optimizer in optimizers.items() if self._is_in_accident else ():
            for group, healthy in zip(states[name].get("param_groups", ()), self._healthy.get(id(optimizer), ())):
                if _number(group.get("lr")) > RISE * _number(healthy) > 0:
                    if not self._has_told:
                        phrase = f"the learning rate {_number(healthy):.3g} in place of {_number(group['lr']):.3g}"
                    group["lr"], self._has_told = healthy, True
        return phrase


def _number(rate: object) -> float:
    """0 for an optimizer without a rate."""
    if isinstance(rate, torch.Tensor) and rate.numel() == 1:
        return rate.item()
    return rate if isinstance(rate, (int, float)) else 0
