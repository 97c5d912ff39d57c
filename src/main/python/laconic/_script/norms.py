"""Keeps a model's batch norm layers in eval mode from some step on: `run.freeze_norms`."""

from __future__ import annotations

from functools import partial
from numbers import Integral
from typing import Any

import torch

from laconic._exchange.packing import STATISTICS
from laconic._script.script_model import modules_of
from laconic.errors import UsageError


class Norms:
    def __init__(self, model: Any, at: int) -> None:
        if isinstance(at, bool) or not isinstance(at, (int, Integral)) or at < 0:
            raise UsageError(f"run.freeze_norms got at={at!r}: it must be a step, as a whole number from 0 on")
        self.at, self.are_frozen = int(at), False
        layers = [layer for each in modules_of(model) for layer in each.modules()]
        self._layers = [each for each in layers if all(getattr(each, name, None) is not None for name in STATISTICS)]
        if not self._layers:
            raise UsageError(
                "run.freeze_norms needs a layer with running statistics, such as BatchNorm2d, and the model has none"
            )

    def freeze(self) -> None:
        """Replaces each layer's `train`, because a compiled model would not notice a new hook."""
        self.are_frozen = True
        for layer in self._layers:
            layer.training, vars(layer)["train"] = False, _FrozenTrain(layer)

    def release(self) -> None:
        """The next `model.train()` reaches the layers again."""
        for layer in self._layers:
            vars(layer).pop("train", None)


class _FrozenTrain:
    """A layer's `train`, which reaches only that layer's children."""

    def __init__(self, layer: torch.nn.Module) -> None:
        self._layer = layer

    def __call__(self, mode: bool = True) -> torch.nn.Module:
        type(self._layer).train(self._layer, mode)
        self._layer.training = False
        return self._layer

    def __reduce__(self) -> tuple[Any, ...]:
        """A copy or a pickle of the layer gets the usual `train`, on which torch's `update_bn` relies."""
        return partial, (type(self._layer).train, self._layer)
