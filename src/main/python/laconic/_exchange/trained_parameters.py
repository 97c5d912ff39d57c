"""Lists a module's trainable parameters, and maps them to their places in one flat vector."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager
from itertools import accumulate
from typing import NamedTuple

import numpy as np
import torch

from laconic import _device
from laconic._channel import group
from laconic._exchange import blocks, sharded
from laconic.errors import UsageError

SAMPLE = 256

Spans = Iterable[Sequence[int]]
"""Parts of the flat vector, each as its first coordinate and the one behind its last.

A third number is the span's first index in the window, the memory that the loop shares with the JVM. It defaults to the
first coordinate.
"""


class Piece(NamedTuple):
    """A part of a parameter that lies in one span. It is no larger than a block."""

    parameter: int
    inside: slice  # its place in the flattened parameter, or in this process's shard of it
    place: slice  # its place in the flat vector
    window: slice  # its place in the window


class TrainedParameters:
    """A module's parameters that require a gradient, in their order in Laconic's vectors."""

    def __init__(self, model: torch.nn.Module, excluded: Container[int] = ()) -> None:
        """excluded: the ids of parameters to leave out."""
        named = {
            name: p for name, p in model.named_parameters() if p.requires_grad and p.numel() and id(p) not in excluded
        }
        if not named:
            raise UsageError("the model has no parameter that requires a gradient: there is nothing to train")
        self.parameters = list(named.values())
        self.indexes = {id(p): index for index, p in enumerate(self.parameters)}
        self._shapes = [p.shape for p in self.parameters]
        self._last: dict[int, torch.Tensor] = {}  # each parameter's memory at its last use
        self.layers = {name: as_real(p.detach()).shape for name, p in named.items()}
        self._bounds = [0, *accumulate(shape.numel() for shape in self.layers.values())]
        self.size = self._bounds[-1]
        self.whole: Spans = [(0, self.size)]
        self._units = sharded.units(model)
        self.is_sharded = bool(self._units)
        self._offsets = [sharded.offset(p) * (1 + p.is_complex()) for p in self.parameters]
        self.is_first_holder = [sharded.is_first_holder(p) for p in self.parameters]
        self.has_float64 = any(tensor.dtype == torch.float64 for tensor in self.tensors())

    def parts(self, vector: np.ndarray) -> list[torch.Tensor]:
        """Each parameter's view of a vector."""
        parts = torch.split(torch.from_numpy(vector), [shape.numel() for shape in self.layers.values()])
        return [part.view(shape) for part, shape in zip(parts, self.layers.values())]

    def span(self, parameter: int) -> tuple[int, int]:
        """A parameter's first coordinate, and the one behind its last."""
        return self._bounds[parameter], self._bounds[parameter + 1]

    def tensor(self, parameter: int) -> torch.Tensor:
        """What this process has of a parameter.

        A script may resize a parameter through its `data`. The vector then keeps the former values, and `Buffers`
        takes the parameter.
        """
        p = self.parameters[parameter]
        if p.shape != self._shapes[parameter] and parameter in self._last:
            del self.indexes[id(p)]
            p = self.parameters[parameter] = torch.nn.Parameter(self._last[parameter])
        if sharded.is_sharded(p):
            return as_real(sharded.local(p).detach())
        self._last[parameter] = tensor = p.detach()
        return as_real(tensor)

    def release(self) -> None:
        """Lets go of the parameters' memory. The script may move its model after the training."""
        self._last.clear()

    def tensors(self) -> list[torch.Tensor]:
        return [self.tensor(parameter) for parameter in range(len(self.parameters))]

    def reshard(self) -> None:
        """As `sharded.reshard`. Call it before a change of the parameters."""
        for each in self._units:
            each.reshard()

    def on_holders[T](self, compute: Callable[[], T]) -> list[T]:
        """Runs `compute` in the leader, or for a sharded model in each process. All processes wait for all results."""
        return group.current.all_gather(compute()) if self.is_sharded else [group.current.from_leader(compute)]

    def await_holders(self) -> None:
        if self.is_sharded:
            group.current.barrier()

    def pieces(self, spans: Spans) -> Iterator[Piece]:
        """The pieces that this process has."""
        return filter(None, map(self._own, self.whole_pieces(spans)))

    def own_parts(self, whole: Iterable[tuple[Piece, torch.Tensor]]) -> Iterator[tuple[Piece, torch.Tensor]]:
        """Cuts some of `whole_pieces`, and their values, to what this process has."""
        for piece, values in whole:
            if own := self._own(piece):
                yield own, values[own.place.start - piece.place.start : own.place.stop - piece.place.start]

    def _own(self, piece: Piece) -> Piece | None:
        if not self.is_sharded:
            return piece
        first, inside = self._offsets[piece.parameter], piece.inside
        start, stop = max(inside.start, first), min(inside.stop, first + self.tensor(piece.parameter).numel())
        shifts = -first, piece.place.start - inside.start, piece.window.start - inside.start
        return Piece(piece.parameter, *(slice(start + each, stop + each) for each in shifts)) if start < stop else None

    def whole_pieces(self, spans: Spans) -> Iterator[Piece]:
        """The pieces of the unsharded model."""
        for span in spans:
            start, stop = span[:2]
            parameter, shift = bisect_right(self._bounds, start) - 1, in_window(span).start - start
            while start < stop:
                first, behind = self._bounds[parameter : parameter + 2]
                end = min(stop, behind, start + blocks.ENTRIES)
                yield Piece(
                    parameter, slice(start - first, end - first), slice(start, end), slice(start + shift, end + shift)
                )
                start, parameter = end, parameter + (end == behind)

    def values(self, piece: Piece) -> torch.Tensor:
        """A piece's values. They are a copy if the parameter has another layout, such as channels_last."""
        return blocks.entries(self.tensor(piece.parameter), piece.inside)

    def writing(self, piece: Piece) -> AbstractContextManager[torch.Tensor]:
        """A piece's values, for the `with` block to change in place."""
        return blocks.writing(self.tensor(piece.parameter), piece.inside)

    def views(self, spans: Spans) -> Iterator[torch.Tensor]:
        """Views of the parameters that cover these spans, and as little else as their layouts allow."""
        return (blocks.around(self.tensor(piece.parameter), piece.inside)[0] for piece in self.pieces(spans))

    def devices(self) -> list[torch.device]:
        """The accelerators that hold the parameters."""
        return _device.devices_of(self.parameters)


def in_window(span: Sequence[int]) -> slice:
    first = span[2] if len(span) > 2 else span[0]
    return slice(first, first + span[1] - span[0])


def sample(tensor: torch.Tensor) -> torch.Tensor:
    """A copy of a few hundred values of a real tensor, as float32 on its device."""
    tensor = sharded.local(tensor)
    # odd, so not one column
    return tensor.detach().reshape(-1)[:: tensor.numel() // SAMPLE | 1].to(torch.float32, copy=True)


def samples_of(tensors: Sequence[torch.Tensor]) -> list[torch.Tensor]:
    """The `sample` of each tensor, all on the first one's device."""
    return [sample(each).to(tensors[0].device) for each in tensors]


def as_real(tensor: torch.Tensor) -> torch.Tensor:
    """A real view of a tensor, with two values for each complex number."""
    return torch.view_as_real(tensor.resolve_conj()) if tensor.is_complex() else tensor
