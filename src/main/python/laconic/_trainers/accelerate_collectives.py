"""Makes an accelerator's `gather`, `reduce` and their like span all workers.

Between two training steps the workers do not meet. There a worker's own values stand for those of the others.
"""

from __future__ import annotations

from importlib import import_module
from typing import Any

import torch

from laconic._channel import group
from laconic._trainers.accelerate_loaders import Loaders
from laconic._trainers.accelerate_meetings import AccelerateMeetings
from laconic._trainers.trainer_loop import Method, wrap


class Collectives:
    """Replaces these methods of one accelerator."""

    def __init__(self, owner: AccelerateMeetings, loaders: Loaders) -> None:
        self._owner, self._accelerator, self._loaders = owner, owner.trainer, loaders
        self._each_tensor = import_module("accelerate.utils").recursively_apply
        self._warned = False
        for name in "gather", "reduce", "pad_across_processes", "check_trigger":
            setattr(owner.trainer, name, getattr(self, name))
        wrap(owner.trainer, "gather_for_metrics", self._gather_for_metrics)

    def _of_all(self, name: str, value: Any) -> list[Any]:
        """The value of each process."""
        owner = self._owner
        owner.begin()
        passes = self._loaders.open
        if not passes or not passes[-1].trains or owner.is_common and not owner.in_step or owner.loop.ended:
            return owner.gather(name, value)
        if (
            owner.in_step
            and torch.is_tensor(value)
            and value.dim()
            and (value.nan_to_num() != value.flatten()[:1].nan_to_num()).any()
        ):
            owner.refuse(
                f"the script calls {name} on several numbers before the optimizer's step, "
                "where the workers do not meet: call it after the step, and do not compute the loss from other "
                "workers' rows"
            )
        if not self._warned and owner.loop.sharing.workers > 1:
            self._warned = True
            owner.loop.warn(
                f"During a training pass {name} repeats a worker's own values, because the workers do not meet there."
            )
        return owner.within_worker(value) * owner.loop.sharing.workers

    def _tensors(self, name: str, tensor: torch.Tensor) -> list[torch.Tensor]:
        found = self._of_all(name, tensor.detach())
        spoiled = {process // group.current.size for process, each in enumerate(found) if not each.isfinite().all()}
        if 0 < len(spoiled) < self._owner.loop.sharing.workers and tensor.numel() == 1:
            self._owner.loop.connection.warn_once(
                f"Worker {min(spoiled)} gave the accelerator's {name} a figure that is not finite. "
                "A mean of the result cannot choose a best model, or stop the training."
            )
        return [each.to(tensor.device) for each in found]

    def gather(self, tensor: Any) -> Any:
        def gathered(one: torch.Tensor) -> torch.Tensor:
            return torch.cat(self._tensors("gather", one if one.dim() else one[None]))

        return self._each_tensor(gathered, tensor, error_on_other_type=True)

    def reduce(self, tensor: Any, reduction: str = "sum", scale: float = 1.0) -> Any:
        """Accelerate applies `scale` only on a TPU."""

        def reduced(one: torch.Tensor) -> torch.Tensor:
            parts = torch.stack(self._tensors("reduce", one))
            total = parts.amax(0) if reduction == "max" else parts.sum(0, dtype=one.dtype)
            return total / len(parts) if reduction == "mean" else total

        return self._each_tensor(reduced, tensor, error_on_other_type=True)

    def pad_across_processes(self, tensor: Any, dim: int = 0, pad_index: int = 0, pad_first: bool = False) -> Any:
        def padded(one: torch.Tensor) -> torch.Tensor:
            if not -one.dim() <= dim < one.dim():
                return one
            shape = list(one.shape)
            shape[dim] = max(self._of_all("pad_across_processes", shape[dim])) - shape[dim]
            padding = one.new_full(shape, pad_index)
            return torch.cat([padding, one] if pad_first else [one, padding], dim)

        return self._each_tensor(padded, tensor, error_on_other_type=True)

    def _gather_for_metrics(self, gather: Method, input_data: Any, use_gather_object: bool = False) -> Any:
        passes, state = self._loaders.open, self._accelerator.gradient_state
        if passes and passes[-1].by_laconic and not passes[-1].trains and state.end_of_dataloader:
            self._owner.refuse(
                "gather_for_metrics cannot tell which rows of a stream are padding: "
                "evaluate on a data set with row numbers"
            )
        try:
            self._each_tensor(lambda one: one, input_data, error_on_other_type=True)
        except TypeError:
            use_gather_object = True
        if not use_gather_object:
            return gather(input_data)
        items = [item for each in self._of_all("gather_for_metrics", input_data) for item in each]
        return items[: state.remainder] if state.end_of_dataloader and state.remainder > 0 else items

    def check_trigger(self) -> bool:
        """All workers must take the same decision, so they meet."""
        self._owner.begin()
        flag, self._accelerator.flag_tensor = self._accelerator.flag_tensor, None
        return any(self._owner.gather("check_trigger", bool(flag)))
