"""Reports a training loop's parameters to the JVM, and merges the server's answers into them.

Both go through one vector in shared memory, the window, and neither waits for the JVM. Each request for steps names the spans to merge and the
spans to report, so a round with a fragment touches no other coordinate. `LoopVector` in the Java sources is the other end.
"""

from __future__ import annotations

import hashlib
import mmap
import tempfile
from collections.abc import Generator, Iterator
from contextlib import closing, contextmanager
from functools import partial
from typing import Any, Callable

import numpy as np
import torch

from laconic import _device
from laconic._channel import group
from laconic._channel.protocol import mapped
from laconic._exchange.trained_parameters import Piece, Spans, TrainedParameters
from laconic._exchange.weight_copies import WeightCopies

Common = Callable[[], Generator[tuple[Piece, torch.Tensor], None, None]]
"""Gives the common model of the present request, piece by piece."""

OnPiece = Callable[[Piece, torch.Tensor], None]
"""Gets each piece of the common model, in the worker's first process."""


class Exchange:
    """Copies between the trained parameters, the vector and the common model. All processes of a worker make the same calls."""

    def __init__(self, trained: TrainedParameters, common: Common) -> None:
        self.trained, self.common = trained, common
        self.copies = WeightCopies(trained)
        self.vector = torch.empty(0)
        self.merges = False  # whether the worker keeps its own model; else each answer replaces the model
        self._rounding_errors: dict[int, torch.Tensor] = {}
        """The rounding errors of parameters that are narrower than the vector. Without them, rounding would count as this worker's progress."""
        self._residual: torch.Tensor | None = None  # in a file, while the script has the common model

    def open(self, path: str, merges: bool, dtype: torch.dtype = torch.float32) -> None:
        with open(path, "r+b") as file:
            self.vector = torch.from_numpy(np.frombuffer(mmap.mmap(file.fileno(), 0), np.float32)).view(dtype)
        self.merges = merges

    def _exact(self, piece: Piece) -> torch.Tensor:
        values, errors = self.trained.values(piece), self._rounding_errors.get(piece.parameter)
        return values if errors is None else values.to(self.vector.dtype) + errors[piece.inside]

    def _set(self, piece: Piece, exact: torch.Tensor) -> None:
        with self.trained.writing(piece) as values:
            exact = _device.upload(exact, values.device)
            values.copy_(exact)
        if values.element_size() < exact.element_size():
            if piece.parameter not in self._rounding_errors:
                count = self.trained.tensor(piece.parameter).numel()
                self._rounding_errors[piece.parameter] = values.new_zeros(count, dtype=torch.bfloat16)
            self._rounding_errors[piece.parameter][piece.inside] = exact - values

    def _share(self, spans: Spans) -> None:
        group.current.broadcast(self.trained.views(spans))

    def report(self, spans: Spans, downloads: _device.Downloads | None = None) -> None:
        """Writes these spans of the model to the vector. If answers replace the model, it writes how far the steps have moved them.

        downloads: other pending copies from a GPU. The call waits once for all of them.
        """
        self._report(spans, self.vector, downloads or _device.Downloads())

    def _report(self, spans: Spans, vector: torch.Tensor, downloads: _device.Downloads) -> None:
        self.restore_residual()
        self.copies.take_masters()
        for piece in self.trained.pieces(spans) if not group.current.process else ():
            downloads.add(self._exact(piece), partial(self._write, vector[piece.window]))
        downloads.wait()

    def _write(self, part: torch.Tensor, values: torch.Tensor) -> None:
        if self.merges:
            part.copy_(values)
        else:
            part.sub_(values.to(part.dtype))

    def merge(self, spans: Spans) -> None:
        """Adds these spans of the vector to the model, without waiting for a GPU."""
        self._merge(spans, self.vector)

    def _merge(self, spans: Spans, vector: torch.Tensor) -> None:
        with self.copies.following(spans):
            self._add(spans, vector)
            self._share(spans)

    @group.runs_on_leader
    def _add(self, spans: Spans, vector: torch.Tensor) -> None:
        size = sum(span[1] - span[0] for span in spans) * vector.element_size()
        pin = spans is not self.trained.whole and size <= _device.PINNED_BYTES
        for piece in self.trained.pieces(spans):
            tensor = self.trained.tensor(piece.parameter)
            change = _device.upload(vector[piece.window], tensor.device, pin)
            if tensor.element_size() < change.element_size():
                self._set(piece, self._exact(piece) + change)
            else:
                with self.trained.writing(piece) as values:
                    values.add_(change)

    def load(self, observer: OnPiece | None = None) -> None:
        """Puts the common model into the parameters, as for an evaluation. Training cannot go on from there."""
        self._take(self._copy, observer)
        self._share(self.trained.whole)

    def restart(self, keep_residual: bool = False, observer: OnPiece | None = None) -> None:
        """Makes the training go on from the common model.

        keep_residual: whether to store this worker's difference to the common model, for `restore_residual`.
        """
        residual = _on_disk(0 if group.current.process else self.trained.size, self.vector.dtype) if keep_residual else None
        if residual is not None:
            self._report(self.trained.whole, residual, _device.Downloads())
        self._residual = residual
        self._rounding_errors.clear()
        with self.copies.following(self.trained.whole):
            self._take(self._begin_at, observer)
            self._share(self.trained.whole)

    @group.runs_on_leader
    def _take(self, take: OnPiece, observer: OnPiece | None) -> None:
        for piece, common in self.common():
            take(piece, common)
            if observer:
                observer(piece, common)

    def _copy(self, piece: Piece, common: torch.Tensor) -> None:
        with self.trained.writing(piece) as values:
            values.copy_(_device.upload(common, values.device))

    def _begin_at(self, piece: Piece, common: torch.Tensor) -> None:
        if self._residual is not None:
            self._residual[piece.place].sub_(common)
        if self.merges:
            self._set(piece, common)
        else:  # The steps begin at the common model as the parameters round it.
            rounded = common.to(self.trained.tensor(piece.parameter).dtype)
            self._copy(piece, rounded)
            self.vector[piece.place].copy_(rounded)

    def restore_residual(self) -> None:
        """Adds the residual that `restart` has stored."""
        residual, self._residual = self._residual, None
        if residual is not None:
            self._merge(self.trained.whole, residual)

    @group.runs_on_leader
    def differs(self) -> bool:
        """Whether the parameters differ from the common model."""
        with closing(self.common()) as pieces:
            for piece, common in pieces:
                values = _device.to_host(self.trained.values(piece))
                if not torch.equal(common.to(values.dtype).to(common.dtype), values.to(common.dtype)):
                    return True
        return False

    @group.runs_on_leader
    def digest(self) -> str:
        """A hash of the parameters."""
        hashed = hashlib.sha1(usedforsecurity=False)
        for tensor in self.trained.tensors():
            hashed.update(_bytes(_device.to_host(tensor)))
        return hashed.hexdigest()

    @contextmanager
    def preserving(self) -> Iterator[None]:
        """Saves the parameters in a temporary file, and restores them after the `with` block."""
        with tempfile.TemporaryFile() as file:
            for tensor in self.trained.tensors():
                file.write(_bytes(_device.to_host(tensor)))
            yield
            file.seek(0)
            for tensor in self.trained.tensors():
                own = torch.empty(tensor.numel(), dtype=tensor.dtype, device="cpu")
                file.readinto(_bytes(own))
                tensor.copy_(own.view(tensor.shape))

    def saved(self) -> dict[str, Any]:
        """A copy of the model, for a checkpoint."""
        lost = {index: _device.to_host(errors, copy=True) for index, errors in self._rounding_errors.items()}
        return {"parameters": [_device.to_host(tensor, copy=True) for tensor in self.trained.tensors()], "lost": lost}

    def restore(self, saved: dict[str, Any]) -> None:
        for tensor, value in zip(self.trained.tensors(), saved["parameters"]):
            tensor.copy_(value)
        self._rounding_errors = {index: errors.reshape(-1).to(self.trained.tensor(index).device) for index, errors in saved["lost"].items()}


def _on_disk(count: int, dtype: torch.dtype) -> torch.Tensor:
    """A vector in a temporary file, which goes with the tensor."""
    with tempfile.TemporaryDirectory() as folder:
        return torch.from_numpy(mapped(f"{folder}/vector", [max(1, count) * torch.finfo(dtype).bits // 32])[0]).view(dtype)


def _bytes(tensor: torch.Tensor) -> memoryview:
    return tensor.contiguous().view(-1).view(torch.uint8).numpy().data
