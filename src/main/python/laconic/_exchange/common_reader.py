"""Gives a model file the common model's values as they arrive, so that the script's parameters stay as they are."""

from __future__ import annotations

from collections.abc import Generator, Iterator
from functools import partial

import torch

from laconic import _torch_internals
from laconic._exchange.exchange import Exchange
from laconic._exchange.model_file import Pieces, owner_of, unwrapped
from laconic._exchange.trained_parameters import Piece


class CommonReader:
    """Reads the common model of one request by parameters, in any order. The leader uses it alone, and closes it."""

    def __init__(self, exchange: Exchange, model: torch.nn.Module) -> None:
        self._trained, self._common, self._module = exchange.trained, exchange.common, unwrapped(model)
        self._pieces: Generator[tuple[Piece, torch.Tensor]] | None = None
        self._next = 0  # the coordinate at which these go on

    def by_name(self) -> dict[str, Pieces] | None:
        """The trained entries of the module's `state_dict`.

        None if the module may compute an entry from its parameters, as in a hook. It then needs the common ones.
        """
        self._trained.tensors()  # This finds the resized parameters.
        indexes, state = self._trained.indexes, self._module.state_dict(keep_vars=True)
        if not self._trained.is_sharded and any(self._may_depend(state)):
            return None
        return {name: partial(self._values, indexes[id(each)]) for name, each in state.items() if id(each) in indexes}

    def _may_depend(self, state: dict[str, torch.Tensor]) -> Iterator[bool]:
        parameters = dict(self._module.named_parameters(remove_duplicate=False))
        trained = [each for each in parameters.values() if id(each) in self._trained.indexes]
        yield any(map(_torch_internals.is_quantized, trained))
        own = set(map(id, [*parameters.values(), *self._module.buffers()]))
        memory = set(map(_memory, trained)) - {None}
        for name, each in state.items():
            owner = parameters.get(owner_of(name, parameters))
            is_frozen = owner is not None and id(owner) not in self._trained.indexes and id(each) not in own
            if isinstance(each, torch.Tensor) and id(each) not in self._trained.indexes and not is_frozen:
                yield id(each) not in own or _memory(each) in memory

    def _values(self, parameter: int) -> Iterator[torch.Tensor]:
        start, stop = self._trained.span(parameter)
        if not self._pieces or self._next != start:
            self.close()
            self._pieces = self._common(start)
        self._next = start
        while self._next < stop:
            piece, values = next(self._pieces)
            self._next = piece.place.stop
            yield values

    def close(self) -> None:
        if self._pieces:
            self._pieces.close()


def _memory(tensor: torch.Tensor) -> int | None:
    return tensor.untyped_storage().data_ptr() if _torch_internals.is_plain(tensor.detach()) else None
