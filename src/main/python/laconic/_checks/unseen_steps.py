"""Refuses an optimizer whose steps Laconic cannot see, within the script's first batches.

Each worker would train alone.
"""

from __future__ import annotations

import torch
from torch.optim import Optimizer

from laconic._exchange.readings import Readings
from laconic._exchange.trained_parameters import as_real, samples_of
from laconic._rounds.connection import Connection
from laconic._script.optimizers import parameters
from laconic.errors import UsageError

STEPS_MAX = 8


class UnseenSteps:
    def __init__(self, connection: Connection, counted: Optimizer, watches_weights: bool) -> None:
        """watches_weights: for a site.

        It merges answers while it waits for a batch, and each merge resets `StepCheck`.
        """
        self._connection, self._counted, self._watches_weights = connection, counted, watches_weights
        self._is_over = connection.sharing.workers == 1
        self._inner_steps = self._changes = 0
        self._before: list[torch.Tensor] = []
        self._readings = Readings()

    def before_step(self, optimizer: Optimizer) -> None:
        self._is_over |= optimizer is self._counted
        if not self._is_over and (
            name := next((name for name, each in vars(self._counted).items() if each is optimizer), None)
        ):
            self._inner_steps += 1
            if self._inner_steps == STEPS_MAX:
                self._refuse(
                    f"give it the {type(optimizer).__name__} inside, as in laconic.sync(model, optimizer.{name})"
                )

    def before_batch(self) -> None:
        self._before = self._samples()

    def after_batch(self) -> None:
        """A forward pass may change a few tensors, such as an embedding with `max_norm`."""
        self._readings.poll()
        pairs = zip(self._before, self._samples())
        if changed := [(old != new).any() for old, new in pairs if (old.shape, old.device) == (new.shape, new.device)]:
            self._readings.ask(torch.stack(changed), self._count_changes)

    def _count_changes(self, changed: torch.Tensor) -> None:
        self._changes += 2 * int(changed.sum()) > len(changed)
        if self._changes == STEPS_MAX:
            self._refuse("give it the optimizer that changes the weights, and call its step() outside a CUDA graph")

    def _samples(self) -> list[torch.Tensor]:
        watched = parameters(self._counted) if self._watches_weights and not self._is_over else []
        return [each.nan_to_num() for each in samples_of([as_real(p) for p in watched if p.requires_grad])]

    def _refuse(self, remedy: str) -> None:
        self._connection.fail(
            UsageError(f"the script trains, but laconic.sync sees no step of {type(self._counted).__name__}: {remedy}")
        )
