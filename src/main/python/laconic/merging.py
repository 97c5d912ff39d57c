"""Merges the server's answers into a worker's own model, which keeps training during an exchange.

The loop writes its model to a vector in shared memory. The JVM later writes there what the loop must add to its model.
Each direction takes one copy, and does not wait for the JVM. `MergeVector` in the Java sources is the other end.
"""

from __future__ import annotations

import hashlib
import mmap
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Any, Callable

import numpy as np
import torch

from laconic import group
from laconic.step_state import as_real
from laconic.trained_parameters import TrainedParameters


class MergeVector:
    """Copies between the trained parameters and the vector in shared memory."""

    def __init__(self, trained: TrainedParameters, path: str) -> None:
        with open(path, "r+b") as file:
            self.vector = np.frombuffer(mmap.mmap(file.fileno(), 0), np.float32)
        self.parameters, self._parts = trained.parameters, trained.parts(self.vector)
        self._rounding_errors: dict[int, torch.Tensor] = {}
        """The rounding errors of 16-bit parameters. Without them, rounding would count as this worker's progress."""
        self._has_residual = False

    def _tensors(self) -> list[torch.Tensor]:
        return [as_real(p.detach()) for p in self.parameters]

    def _exact(self) -> Iterator[torch.Tensor]:
        for index, tensor in enumerate(self._tensors()):
            yield tensor.float() + self._rounding_errors[index] if index in self._rounding_errors else tensor

    def _set(self, index: int, tensor: torch.Tensor, exact: torch.Tensor) -> None:
        tensor.copy_(exact)
        if tensor.element_size() < exact.element_size():
            self._rounding_errors[index] = (exact.to(tensor.device) - tensor).to(torch.bfloat16)

    @group.runs_on_leader
    def report(self) -> None:
        """Writes the model to the vector. Copies from a GPU go to pinned memory, with one synchronization for all."""
        self.restore_residual()
        values: Iterable[torch.Tensor] = self._exact()
        devices = {p.device for p in self.parameters if p.is_cuda}
        if devices:
            values = [value.to("cpu", non_blocking=value.is_cuda) for value in values]
            for device in devices:
                torch.cuda.current_stream(device).synchronize()
        for part, value in zip(self._parts, values):
            part.copy_(value)

    @group.runs_on_leader
    def digest(self) -> str:
        """A hash of the reported model."""
        return hashlib.sha1(self.vector.data, usedforsecurity=False).hexdigest()

    @group.sets_parameters
    def merge(self) -> None:
        """Adds the vector to the model, without waiting for a GPU."""
        for index, (tensor, exact, part) in enumerate(zip(self._tensors(), self._exact(), self._parts)):
            change = part.pin_memory().to(tensor.device, non_blocking=True) if tensor.is_cuda else part.to(tensor.device)
            if tensor.element_size() < change.element_size():
                self._set(index, tensor, exact + change)
            else:
                tensor.add_(change)

    @group.sets_parameters
    def replace(self, model: Callable[[Callable[[int, torch.Tensor], None]], None], keep_residual: bool = False) -> None:
        """Loads the common model.

        model: calls its argument with the offset and the values of each range.
        keep_residual: whether to store this worker's difference to the common model in the vector, for `restore_residual`.
        """
        vector = torch.from_numpy(self.vector)
        if keep_residual:
            self.report()
        self._has_residual = keep_residual
        self._rounding_errors.clear()
        tensors, offsets = self._tensors(), np.cumsum([0, *(part.numel() for part in self._parts)]).tolist()
        index, exact = 0, torch.empty(0)

        def take(start: int, numbers: torch.Tensor) -> None:
            nonlocal index, exact
            if keep_residual:
                vector[start : start + len(numbers)].sub_(numbers)
            while len(numbers):
                at = start - offsets[index]
                exact = exact if at else torch.empty(tensors[index].numel())
                count = min(len(numbers), len(exact) - at)
                exact[at : at + count] = numbers[:count]
                start, numbers = start + count, numbers[count:]
                if at + count == len(exact):
                    self._set(index, tensors[index], exact.view(tensors[index].shape))
                    index += 1

        model(take)

    @group.sets_parameters
    def restore_residual(self) -> None:
        """Adds the residual that `replace` has stored."""
        if self._has_residual:
            self._has_residual = False
            self.merge()

    @contextmanager
    def preserving(self) -> Iterator[None]:
        """Saves the parameters in a temporary file, and restores them after the `with` block."""
        with tempfile.TemporaryFile() as file:
            for tensor in self._tensors():
                file.write(tensor.cpu().reshape(-1).view(torch.uint8).numpy().data)
            yield
            file.seek(0)
            for tensor in self._tensors():
                own = torch.empty(tensor.numel(), dtype=tensor.dtype)
                file.readinto(own.view(torch.uint8).numpy().data)
                tensor.copy_(own.view(tensor.shape))

    def saved(self) -> dict[str, Any]:
        """A copy of the model, for a checkpoint."""
        return {"parameters": [tensor.to("cpu", copy=True) for tensor in self._tensors()], "lost": dict(self._rounding_errors)}

    def restore(self, saved: dict[str, Any]) -> None:
        for tensor, value in zip(self._tensors(), saved["parameters"]):
            tensor.copy_(value)
        self._rounding_errors = dict(saved["lost"])
