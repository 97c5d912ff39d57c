"""Lists a module's trainable parameters, and maps them to their places in one flat vector."""

from __future__ import annotations

import numpy as np
import torch

from laconic.errors import UsageError
from laconic.step_state import as_real


class TrainedParameters:
    """A module's parameters that require a gradient, in their order in Laconic's vectors."""

    def __init__(self, model: torch.nn.Module) -> None:
        named = {name: p for name, p in model.named_parameters() if p.requires_grad and p.numel()}
        if not named:
            raise UsageError("the model has no parameter that requires a gradient: there is nothing to train")
        self.parameters = list(named.values())
        self.layers = {name: as_real(p.detach()).shape for name, p in named.items()}
        self.size = sum(shape.numel() for shape in self.layers.values())

    def parts(self, vector: np.ndarray) -> list[torch.Tensor]:
        """Each parameter's view of a vector."""
        parts = torch.split(torch.from_numpy(vector), [shape.numel() for shape in self.layers.values()])
        return [part.view(shape) for part, shape in zip(parts, self.layers.values())]
