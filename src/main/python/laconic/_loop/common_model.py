"""Evaluates, exports and finally installs the common model in a training loop, by loading it into the script's own model."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Callable

import torch

from laconic import tensorfile
from laconic._channel import group
from laconic._data.generators import preserving_generators
from laconic._exchange import state
from laconic.errors import UsageError

if TYPE_CHECKING:
    from laconic._loop.loop import Loop

Evaluate = Callable[[], Mapping[str, Any]]


class CommonModel:
    """Handles a loop's requests about the common model. Each argument `buffers` is the packed mean of the workers' buffers."""

    def __init__(self, loop: Loop, evaluate: Evaluate | None) -> None:
        self._loop, self._evaluate = loop, evaluate
        self._final: tuple[list[torch.Tensor], bytes] | None = None

    def evaluation(self, buffers: bytes) -> dict[str, Any]:
        loop = self._loop
        if self._evaluate is None:
            return {}
        modes = [(module, module.training) for module in loop.model.modules()]
        loop.model.eval()
        loop.evaluating = True
        with loop.rounds.preserving_own_model(), torch.no_grad(), preserving_generators(), loop.buffers.using(buffers):
            loop.exchange.load()
            numbers = self._evaluate()
            if not isinstance(numbers, Mapping):
                raise UsageError(f"evaluate must return a dict of numbers, it returned a {type(numbers).__name__}")
            measured = {name: float(value) for name, value in numbers.items()}  # A value may be a view of a buffer.
        loop.evaluating = False
        for module, training in modes:
            module.training = training
        return measured

    def export(self, path: str, buffers: bytes) -> None:
        loop = self._loop
        with loop.rounds.preserving_own_model(), loop.buffers.using(buffers) as changed:
            loop.exchange.load()
            trained = [*loop.trained.parameters, *changed]
            tensorfile.write(path, *state.arrays(loop.model, set(map(id, trained))))

    def load_final(self, buffers: bytes) -> None:
        loop = self._loop
        if loop.failed:
            return
        residual_check = loop.rounds.residual_check
        warning = residual_check and group.current.on_leader(lambda: residual_check.warning(loop.sharing.worker))
        if warning:
            loop.warn(warning)
        loop.exchange.load()
        loop.buffers.load_mean(buffers)
        if not loop.left and loop.interface != "laconic.steps":  # The script still has to leave its block.
            self._final = [p.detach().to("cpu", copy=True) for p in loop.trained.parameters], buffers

    @torch.no_grad()
    def restore_final(self) -> None:
        """Restores the final model, which the script may have changed while it left the block."""
        if self._final:
            for p, final in zip(self._loop.trained.parameters, self._final[0]):
                p.copy_(final)
            self._loop.buffers.load_mean(self._final[1])
            self._final = None
