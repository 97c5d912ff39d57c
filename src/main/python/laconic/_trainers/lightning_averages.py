"""Gives all workers one result of a Lightning callback that averages the weights over time, such as
`EMAWeightAveraging` or SWA."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import torch

from laconic._trainers.trainer_loop import TrainerLoop


class LightningAverages:
    """A callback's average is a module among its attributes that has the model's shapes.

    The workers combine it when they meet.
    """

    def __init__(self, owner: TrainerLoop, callbacks: Any) -> None:
        """callbacks: the package `callbacks` of Lightning."""
        self._owner, self._model = owner, owner.model()
        shapes = [p.shape for p in self._model.parameters()]
        own = set(map(id, self._model.parameters()))
        self.modules: list[torch.nn.Module] = []
        self._ema: Any = None
        self._swa: Any = None
        for callback in owner.trainer.callbacks:
            for name, module in vars(callback).items():
                parameters = list(module.parameters()) if isinstance(module, torch.nn.Module) else []
                if [p.shape for p in parameters] == shapes and own.isdisjoint(map(id, parameters)):
                    self.modules.append(module)
                    owner.mirrors[f"{type(callback).__name__} {name}"] = module
            self._ema = callback if isinstance(callback, getattr(callbacks, "WeightAveraging", ())) else self._ema
            self._swa = callback if isinstance(callback, callbacks.StochasticWeightAveraging) else self._swa
        if self.modules:
            owner.loop.end_with(self._if_stopped)

    def _if_stopped(self) -> dict[str, torch.Tensor] | None:
        """What the callback would leave in the model if the run ended now."""
        if self._ema:
            return self._weights(self._ema._average_model.module, with_buffers=True)
        if self._swa and (self._owner.trainer.current_epoch >= self._swa.swa_end or self._swa._max_epochs == -1):
            return self._weights(self._swa._average_model, with_buffers=False)
        return None

    @property
    def measures_statistics(self) -> bool:
        """Whether this is SWA's extra epoch, which has the averaged weights and only updates batch norm."""
        return bool(
            self._swa
            and self._swa._max_epochs != -1
            and self._owner.trainer.current_epoch > self._swa.swa_end
            and self._swa.momenta
        )

    def after_meeting(self) -> None:
        if self.measures_statistics:
            self._swa.transfer_weights(self._swa._average_model, self._model)

    def end_with_chosen(self) -> None:
        """The callbacks have had their last hook.

        If the model now has an average, the run ends with the workers' mean of it.
        """
        for module in [getattr(each, "module", each) for each in self.modules]:
            if _are_equal(self._model.parameters(), module.parameters()):
                with_buffers = _are_equal(self._model.buffers(), module.buffers())
                self._owner.loop.end_with(lambda: self._weights(module, with_buffers))  # noqa: B023 (the loop ends here)
                return
        self._owner.loop.end_with(lambda: None)

    def _weights(self, module: torch.nn.Module, with_buffers: bool) -> dict[str, torch.Tensor]:
        """The module's tensors under the model's names."""
        pairs: list[Any] = [*zip(self._model.parameters(), module.parameters())]
        pairs += zip(self._model.buffers(), module.buffers()) if with_buffers else []
        averages = {id(own): average.detach() for own, average in pairs}
        return {
            name: averages[id(own)]
            for name, own in self._model.state_dict(keep_vars=True).items()
            if id(own) in averages
        }


def _are_equal(own: Iterator[torch.Tensor], others: Iterator[torch.Tensor]) -> bool:
    return all(torch.equal(tensor, other.to(tensor)) for tensor, other in zip(own, others))
