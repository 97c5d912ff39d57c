"""Sets a served optimiser's learning rate and other scheduled settings for any step number."""

from __future__ import annotations

from typing import Any

import torch
from torch.optim.lr_scheduler import ReduceLROnPlateau

from laconic._serve.step_state import copied
from laconic.errors import UsageError


class Schedule:
    """Caches a scheduler's settings by step, because requests come in any order and a scheduler only advances."""

    def __init__(self, optimizer: torch.optim.Optimizer, scheduler: Any) -> None:
        """scheduler: one of torch.optim.lr_scheduler, or None."""
        self._groups = optimizer.param_groups
        self._scheduler = scheduler
        if scheduler is None and "step" in vars(optimizer) and any("initial_lr" in group for group in self._groups):
            raise UsageError(
                "the optimizer has a schedule, which would stand still: give it to serve, too, "
                "as in scheduler=scheduler, and it advances with every local step"
            )
        if scheduler is not None and getattr(scheduler, "optimizer", None) is not optimizer:
            raise UsageError("scheduler is not one of this optimizer: make it with the optimizer that serve gets")
        if isinstance(scheduler, ReduceLROnPlateau):
            raise UsageError(
                "ReduceLROnPlateau waits for a measurement after each epoch: take a schedule that goes by steps"
            )
        self._settings = [self._current_settings()]

    def _current_settings(self) -> list[tuple[Any, ...]]:
        return [tuple(copied(value) for key, value in group.items() if key != "params") for group in self._groups]

    def set_step(self, step: int) -> None:
        """Gives the optimiser the settings of a step, counted from the beginning of the run."""
        if self._scheduler is None:
            return
        if step >= len(self._settings):
            self._set(len(self._settings) - 1)
        while step >= len(self._settings):
            self._scheduler.step()
            self._settings.append(self._current_settings())
        self._set(step)

    def _set(self, step: int) -> None:
        for group, settings in zip(self._groups, self._settings[step]):
            group.update(zip([key for key in group if key != "params"], map(copied, settings)))
