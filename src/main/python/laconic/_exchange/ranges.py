"""Carries whole models between a training loop and the JVM: the loop's first model, and the common model of a request.

The shared memory holds two ranges of coordinates. The JVM copies one of them while this process copies the other.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Generator, Iterator
from typing import Any

import numpy as np
import torch

from laconic._channel import group
from laconic._channel.protocol import mapped
from laconic._exchange.trained_parameters import Piece, TrainedParameters

RANGE = 1_048_000
"""The length of a range in a process that Laconic has not started."""

RANGES_MAX = 4096
"""The JVM refuses more ranges, but only after it has received the model's description."""


class Ranges:
    """The loop's end of the shared memory. The leader uses it, and with a sharded model all processes in step."""

    def __init__(
        self, trained: TrainedParameters, path: str, send: Callable[[dict[str, Any]], None], receive: Callable[[], Any]
    ) -> None:
        """path: the file to create. send, receive: send a message to the JVM, and read its reply."""
        self.length = min(trained.size, max(int(os.environ.get("LACONIC_RANGE", RANGE)), trained.size // RANGES_MAX))
        self._trained, self._send_line, self._receive = trained, send, receive
        self._count = -(-trained.size // self.length)
        self.dtype = torch.float32
        """The type of all vectors that the loop shares with the JVM."""
        room = 2 * self.length * (2 if trained.has_float64 else 1)
        self._memory = torch.empty(0) if group.current.process else torch.from_numpy(mapped(path, [room])[0])
        trained.await_holders()
        if trained.is_sharded and group.current.process:
            self._memory = torch.from_numpy(np.memmap(path, np.float32))
        trained.await_holders()
        self._pending = 0

    def widen(self) -> None:
        """Makes the vectors float64.

        The JVM requests this before the first copy, and only of a model with a float64 parameter.
        """
        self.dtype = torch.float64

    def _copy(self, what: str, index: int) -> None:
        self._trained.await_holders()
        self._send_line({"progress": True, "copy": what, "range": index})
        self._pending += 1

    def _wait(self, pending: int = 0) -> None:
        """Waits until at most `pending` of the JVM's copies are unfinished."""
        while self._pending > pending:
            self._receive()
            self._pending -= 1

    def _pieces(self, index: int) -> Iterator[tuple[Piece, torch.Tensor]]:
        """The pieces of a range, each with its place in the shared memory."""
        start, slot = index * self.length, self._memory.view(self.dtype)[index % 2 * self.length :]
        for piece in self._trained.whole_pieces([(start, min(self._trained.size, start + self.length))]):
            yield piece, slot[piece.place.start - start : piece.place.stop - start]

    def common(self, start: int = 0) -> Generator[tuple[Piece, torch.Tensor]]:
        """Yields the request's model piece by piece. start: the first coordinate of a parameter.

        A piece's values are valid until the next one. To stop early, close the generator.
        """
        self._copy("read", start // self.length)
        for index in range(start // self.length, self._count):
            self._wait()
            if index + 1 < self._count:
                self._copy("read", index + 1)
            try:
                yield from (each for each in self._pieces(index) if each[0].place.start >= start)
            except GeneratorExit:
                self._wait()
                raise

    def send(self, observer: Callable[[Piece, torch.Tensor], None]) -> None:
        """Sends the parameters to the JVM. observer: gets each piece of the unsharded model."""
        self._trained.on_holders(lambda: self._send(observer))

    def _send(self, observer: Callable[[Piece, torch.Tensor], None]) -> None:
        for index in range(self._count):
            self._wait(1)
            for piece, shared in self._trained.own_parts(self._pieces(index)):
                if self._trained.is_first_holder[piece.parameter]:
                    shared.copy_(self._trained.values(piece))
            self._copy("write", index)
            for whole in self._pieces(index):
                observer(*whole)
        self._wait()
