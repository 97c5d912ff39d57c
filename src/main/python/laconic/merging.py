"""A training loop's own model, which goes on while its exchange is under way.

The loop reports the model in a vector that Laconic maps, too. Laconic later writes there what the loop must add to its model.
Each is one copy, and neither waits for Laconic. `MergeVector` in the Java sources is the other end.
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
from laconic.trained import Trained


class Merging:
    """The trained parameters, and the vector."""

    def __init__(self, trained: Trained, path: str) -> None:
        with open(path, "r+b") as file:
            self.vector = np.frombuffer(mmap.mmap(file.fileno(), 0), np.float32)
        self.parameters, self._parts = trained.parameters, trained.parts(self.vector)
        self._lost: dict[int, torch.Tensor] = {}
        """What a parameter of 16 bits has rounded away. Without it, that would count as this worker's progress."""
        self._aside = False

    def _tensors(self) -> list[torch.Tensor]:
        return [as_real(p.detach()) for p in self.parameters]

    def _exact(self) -> Iterator[torch.Tensor]:
        for index, tensor in enumerate(self._tensors()):
            yield tensor.float() + self._lost[index] if index in self._lost else tensor

    def _set(self, index: int, tensor: torch.Tensor, exact: torch.Tensor) -> None:
        tensor.copy_(exact)
        if tensor.element_size() < exact.element_size():
            self._lost[index] = (exact.to(tensor.device) - tensor).to(torch.bfloat16)

    @group.led
    def report(self) -> None:
        """Writes the model to the vector. A GPU copies to pinned memory, and is waited for once."""
        self.put_back()
        values: Iterable[torch.Tensor] = self._exact()
        devices = {p.device for p in self.parameters if p.is_cuda}
        if devices:
            values = [value.to("cpu", non_blocking=value.is_cuda) for value in values]
            for device in devices:
                torch.cuda.current_stream(device).synchronize()
        for part, value in zip(self._parts, values):
            part.copy_(value)

    @group.led
    def digest(self) -> str:
        """Of what was reported."""
        return hashlib.sha1(self.vector.data, usedforsecurity=False).hexdigest()

    @group.sets_parameters
    def merge(self) -> None:
        """Adds the vector to the model. A GPU is not waited for."""
        for index, (tensor, exact, part) in enumerate(zip(self._tensors(), self._exact(), self._parts)):
            change = part.pin_memory().to(tensor.device, non_blocking=True) if tensor.is_cuda else part.to(tensor.device)
            if tensor.element_size() < change.element_size():
                self._set(index, tensor, exact + change)
            else:
                tensor.add_(change)

    @group.sets_parameters
    def replace(self, model: Callable[[Callable[[int, torch.Tensor], None]], None], keep_residual: bool = False) -> None:
        """Takes the common model.

        model: calls its argument with the position and the numbers of each of its ranges.
        keep_residual: whether this worker's difference to it waits in the vector, for `put_back`.
        """
        vector = torch.from_numpy(self.vector)
        if keep_residual:
            self.report()
        self._aside = keep_residual
        self._lost.clear()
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
    def put_back(self) -> None:
        """Adds the residual that `replace` has kept."""
        if self._aside:
            self._aside = False
            self.merge()

    @contextmanager
    def kept(self) -> Iterator[None]:
        """The block may overwrite the parameters. They wait in a temporary file."""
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
        return {"parameters": [tensor.to("cpu", copy=True) for tensor in self._tensors()], "lost": dict(self._lost)}

    def restore(self, saved: dict[str, Any]) -> None:
        for tensor, value in zip(self._tensors(), saved["parameters"]):
            tensor.copy_(value)
        self._lost = dict(saved["lost"])
