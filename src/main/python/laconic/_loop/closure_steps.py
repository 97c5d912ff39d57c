"""Turns `optimizer.step(closure)` into a round of the run's method.

The JVM asks for a gradient at each point that the method needs, and the closure computes that gradient. The optimizer
itself finds no gradient, and so moves no exchanged parameter. The next round's point replaces the model instead.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import torch
from torch.optim import Optimizer

from laconic._data import generators
from laconic._exchange.exchange import Exchange
from laconic._exchange.gradients import Gradients
from laconic._rounds.connection import Connection, Request
from laconic._rounds.rounds import Rounds
from laconic.errors import UsageError

Arguments = tuple[tuple[Any, ...], dict[str, Any]]
"""Of `optimizer.step`. The first one is the optimizer."""

UNUSED = "momentum", "betas", "alpha", "history_size"
"""Settings of PyTorch's optimizers that no method takes over."""


def learning_rate(optimizer: Optimizer) -> float:
    """The first group's rate, apart from any schedule; 0 for none."""
    group = optimizer.param_groups[0]
    return float(group.get("initial_lr", group.get("lr")) or 0)


class ClosureSteps:
    def __init__(self, connection: Connection, rounds: Rounds, exchange: Exchange, rate: float | None) -> None:
        """rate: the learning rate from which the method has its step size; None if the experiment gives that size."""
        self._connection, self._rounds, self._exchange, self._rate = connection, rounds, exchange, rate
        self._parameters = exchange.trained.parameters
        self._gradients = exchange.gradients = Gradients(exchange.trained)
        self._closure: Callable[[], Any] | None = None  # from a step's beginning to its end
        self._rng_states: tuple[Any, ...] = ()  # at that beginning
        self._groups: dict[int, tuple[float, float, float]] = {}  # by a parameter's id: sign, weight decay, rate
        self._own_gradients: list[torch.Tensor | None] = []
        self._has_begun = self._has_told_of_rate = False
        connection.handlers["again"] = self._answer_again

    def begin(self, optimizer: Optimizer, arguments: Arguments) -> Arguments:
        """Takes the step's first gradient. Returns the arguments with which the optimizer goes on."""
        positional, named = arguments
        self._closure = named.get("closure", positional[1] if len(positional) > 1 else None)
        if not callable(self._closure):
            self._connection.fail(
                UsageError(
                    "the run takes its gradients from optimizer.step(closure), but this step has no closure: "
                    "give each step one, or take local steps (--set local.steps=16)"
                )
            )
        if not self._has_begun:
            self._has_begun = True
            self._tell_of_unused(optimizer)
        self._read_groups(optimizer)
        self._rng_states = generators.states()
        loss = self._differentiate()
        self._own_gradients = [p.grad for p in self._parameters]
        if self._connection.round < 0:  # The method's dense start is no step of the script.
            self._rounds.exchange_now()
            self._repeat()
        self._clear_gradients()
        return (optimizer,), {**named, "closure": lambda: loss}

    def end(self) -> None:
        """Call it after the step's exchange. The script may still look at its gradients."""
        for p, gradient in zip(self._parameters, self._own_gradients):
            p.grad = gradient
        self._closure, self._own_gradients, self._gradients.held = None, [], {}

    def _answer_again(self, _: Request) -> None:
        """Reports the gradient of the same batch at a further point of the round."""
        self._exchange.restart()
        with self._rounds.training():
            self._repeat()
        self._exchange.report(self._exchange.trained.whole)

    def _repeat(self) -> None:
        """With the random numbers of the first call, so that dropout drops the same units."""
        if self._closure:
            with generators.preserving_generators():
                generators.restore(self._rng_states)
                self._differentiate()

    def _clear_gradients(self) -> None:
        for p in self._parameters:
            p.grad = None

    def _differentiate(self) -> Any:
        assert self._closure
        self._clear_gradients()
        with torch.enable_grad():
            loss = self._closure()
        self._gradients.held = {
            number: self._as_in_sgd(p, p.grad)
            for number, p in enumerate(self._parameters)
            if p.grad is not None and id(p) in self._groups
        }
        return loss

    @torch.no_grad()
    def _as_in_sgd(self, p: torch.Tensor, gradient: torch.Tensor) -> torch.Tensor:
        sign, decay, factor = self._groups[id(p)]
        gradient = gradient.to_dense() if gradient.is_sparse else gradient
        if decay:
            gradient = gradient.add(p, alpha=sign * decay)
        return gradient if sign * factor == 1 else gradient * (sign * factor)

    def _read_groups(self, optimizer: Optimizer) -> None:
        """The method's step size is one number. So a schedule, or a group's own rate, multiplies the gradient."""
        self._groups = {}
        for group in optimizer.param_groups:
            factor = float(group["lr"]) / self._rate if self._rate else self._connection.spoiling
            settings = -1.0 if group.get("maximize") else 1.0, float(group.get("weight_decay") or 0), factor
            self._groups.update(dict.fromkeys(map(id, group["params"]), settings))
            if self._rate and factor != 1 and not self._has_told_of_rate:
                self._has_told_of_rate = True
                self._remark(
                    f"The learning rate is not always {self._rate:g}. The method keeps that step size, and Laconic "
                    "multiplies each gradient by the rate's change. So the method's memories see that change, too."
                )

    def _tell_of_unused(self, optimizer: Optimizer) -> None:
        name, group = type(optimizer).__name__, optimizer.param_groups[0]
        unused = [f"{key} = {group[key]}" for key in UNUSED if group.get(key)]
        if not self._rate:
            unused.insert(0, "the learning rate")
        if unused:
            self._remark(f"The method replaces {name}, and does not use {' or '.join(unused)}.")
        if any(p.grad is not None and p.grad.any() for p in self._parameters):
            self._connection.warn(
                "The script has computed gradients before optimizer.step(closure). Only those of the closure count."
            )

    def _remark(self, text: str) -> None:
        """All workers have the same optimizer, so only the first one speaks of it."""
        if self._connection.sharing.worker == 0:
            self._connection.tell({"remark": text})
