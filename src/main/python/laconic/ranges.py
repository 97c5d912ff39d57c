"""Copies a training loop's parameters to and from the JVM through shared memory, one range of coordinates at a time.

The shared memory holds two ranges. The JVM copies one of them while this process copies the other.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Iterator
from typing import Any, Callable, NamedTuple

import torch

from laconic import group
from laconic.protocol import mapped
from laconic.step_state import as_real
from laconic.trained_parameters import TrainedParameters

RANGE = 1_048_000
"""The length of a range in a process that Laconic has not started."""

RANGES_MAX = 4096
"""The JVM refuses more ranges, but only after it has received the model's description."""


class Piece(NamedTuple):
    """The part of a parameter that lies in one range."""

    parameter: torch.nn.Parameter
    start: int
    shared: torch.Tensor  # its place in the shared memory


class Ranges:
    """A model's trained parameters as the ranges of one vector."""

    def __init__(self, trained: TrainedParameters, path: str, send: Callable[[dict[str, Any]], None], receive: Callable[[], Any]) -> None:
        """path: the file to create. send, receive: send a message to the JVM, and read its reply."""
        self.length = min(trained.size, max(int(os.environ.get("LACONIC_RANGE", RANGE)), trained.size // RANGES_MAX))
        self._send_line, self._receive = send, receive
        self.parameters = trained.parameters
        if group.current.process:  # The leader copies for it.
            return
        self._slots = [torch.from_numpy(slot) for slot in mapped(path, [self.length, self.length])]
        self._pieces: list[list[Piece]] = [[] for _ in range(-(-trained.size // self.length))]
        offset = 0
        for p, shape in zip(trained.parameters, trained.layers.values()):
            start = 0
            while start < shape.numel():
                index, at = divmod(offset + start, self.length)
                count = min(self.length - at, shape.numel() - start)
                self._pieces[index].append(Piece(p, start, self._slots[index % 2][at : at + count]))
                start += count
            offset += start
        self._flat: tuple[torch.nn.Parameter, torch.Tensor] | None = None
        self._pending = 0

    def _copy(self, what: str, index: int) -> None:
        self._send_line({"progress": True, "copy": what, "range": index})
        self._pending += 1

    def _wait(self, pending: int = 0) -> None:
        """Waits until at most so many of the JVM's copies are pending."""
        while self._pending > pending:
            self._receive()
            self._pending -= 1

    def _incoming(self) -> Iterator[tuple[int, list[Piece]]]:
        """Yields each range of the request's model once it is in the shared memory."""
        self._copy("read", 0)
        for index, pieces in enumerate(self._pieces):
            self._wait()
            if index + 1 < len(self._pieces):
                self._copy("read", index + 1)
            yield index, pieces
        self._wait()
        self._flat = None

    def _numbers(self, piece: Piece) -> torch.Tensor:
        """A piece's values in the parameter, or in a contiguous copy if the parameter has another layout, such as channels_last."""
        if not self._flat or self._flat[0] is not piece.parameter:
            self._flat = piece.parameter, as_real(piece.parameter.detach()).contiguous().view(-1)
        return self._flat[1][piece.start : piece.start + len(piece.shared)]

    @group.sets_parameters
    def load(self) -> None:
        """Loads the request's model into the parameters. If they round it, as bfloat16 does, the JVM gets the rounded values back."""
        for index, pieces in self._incoming():
            rounded = False
            for piece in pieces:
                numbers = self._numbers(piece).copy_(piece.shared)
                if numbers.element_size() < piece.shared.element_size():
                    piece.shared.copy_(numbers)
                    rounded = True
                self._write_back(piece)
            if rounded:
                self._copy("rounded", index)

    def each(self, take: Callable[[int, torch.Tensor], None]) -> None:
        """Calls `take` with the offset and the values of each range of the request's model."""
        for index, pieces in self._incoming():
            take(index * self.length, self._slots[index % 2][: sum(len(piece.shared) for piece in pieces)])

    def _write_back(self, piece: Piece) -> None:
        assert self._flat
        real, flat = as_real(piece.parameter.detach()), self._flat[1]
        if piece.start + len(piece.shared) == len(flat) and not real.is_contiguous():
            real.copy_(flat.view(real.shape))

    @group.runs_on_leader
    def differ(self) -> bool:
        """Whether the parameters differ from the request's model."""
        differ = False
        for index, pieces in self._incoming():
            for piece in pieces:
                numbers = self._numbers(piece).cpu()
                differ |= not torch.equal(piece.shared.copy_(piece.shared.to(numbers.dtype)), numbers.float())
            self._copy("rounded", index)
        return differ

    @group.runs_on_leader
    def send(self, digest: bool = False) -> str:
        """Sends the parameters to the JVM. digest: whether to return their hash."""
        hashed = hashlib.sha1(usedforsecurity=False)
        for index, pieces in enumerate(self._pieces):
            self._wait(1)
            for piece in pieces:
                piece.shared.copy_(self._numbers(piece))
                if digest:
                    hashed.update(piece.shared.numpy().data)
            self._copy("write", index)
        self._wait()
        self._flat = None
        return hashed.hexdigest()
