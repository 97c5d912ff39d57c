"""Passes each step of the script's optimizers on to a loop's parts."""

from __future__ import annotations

import threading
from typing import Any

from torch.optim import Optimizer

from laconic._loop.connected_script import ConnectedScript
from laconic._loop.parts import Parts
from laconic._loop.tensors import Tensors
from laconic._pace.rate_scale import RateScale, follows_gradient
from laconic._script import optimizers


class OptimizerHooks:
    """Sees all optimizers of the process, until `remove`."""

    def __init__(self, script: ConnectedScript, tensors: Tensors, parts: Parts) -> None:
        self._script, self._tensors, self._parts = script, tensors, parts
        self._rate_scale = RateScale(script.connection, tensors.with_masters())
        self._thread = threading.current_thread()
        self._hooks = optimizers.hook_steps(self._before_step, self._after_step)

    def scale_rate(self, optimizer: Optimizer) -> None:
        """Call it last before an optimizer's step."""
        script = self._script
        weight = 1.0 if follows_gradient(optimizer) else self._parts.tokens.usual_weight
        if script.settings.scales_rate or script.connection.spoiling != 1 or weight != 1:
            self._rate_scale.apply(optimizer, script.position.step, script.settings.scales_rate, weight)

    def remove(self) -> None:
        for hook in self._hooks:
            hook.remove()

    def _before_step(self, optimizer: Optimizer, *_: Any) -> None:
        script, parts = self._script, self._parts
        self._rate_scale.restore(optimizer)
        if script.ended:
            return
        # A GPU now has the backward pass in its queue. All processes of a group have the optimizers that are saved.
        is_polled = parts.rounds.is_staged and threading.current_thread() is self._thread
        if is_polled and any(optimizer is each for each in script.objects.optimizers.values()):
            parts.rounds.poll()
        parts.step_check.reset()
        with script.reporting_errors():
            self._tensors.late.before_step(optimizer)
        if parts.script_checks.is_new(optimizer):
            self._admit(optimizer)
        self._tensors.exchange.copies.before_step(optimizer)
        parts.screen.before_step()
        with script.reporting_errors():
            parts.merge_check.before_step(optimizer)
        if script.interface != "laconic.sync":  # That block may still move the schedules.
            self.scale_rate(optimizer)

    def _admit(self, optimizer: Optimizer) -> None:
        parts, buffers, resumption = self._parts, self._tensors.buffers, self._parts.recovery.resumption
        self._tensors.late.look()
        resumption.on_new_optimizer()
        if parts.pace:
            parts.rate_comparison.admit(resumption.settings.compared(parts.exchanged_ids))
        buffers.stepped.update(map(id, optimizers.parameters(optimizer)))
        buffers.following -= buffers.stepped
        parts.script_checks.check_optimizer(optimizer, self._tensors.with_masters())

    def _after_step(self, optimizer: Optimizer, *_: Any) -> None:
        self._rate_scale.restore(optimizer)
        if not self._script.ended:
            self._tensors.exchange.copies.after_step(optimizer)
            self._parts.merge_check.after_step(optimizer)
            self._parts.healthy_rates.after_step(optimizer)
