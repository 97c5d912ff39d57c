"""Adds changes to many pieces of the parameters with a few kernels."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import ExitStack

import torch

from laconic import _device
from laconic._exchange import blocks, host_pass
from laconic._exchange.trained_parameters import Piece, TrainedParameters

ENTRIES_MAX = 1 << 24
"""The changes are added once they have so many entries. That bounds the memory on a GPU."""

Change = tuple[Piece, torch.Tensor]
"""The values are on the piece's device."""

RoundingErrors = dict[int, torch.Tensor]
"""By parameter, what a type that is narrower than the changes has lost."""


def add(trained: TrainedParameters, errors: RoundingErrors, changes: Iterable[Change]) -> None:
    """The pieces must not overlap."""
    waiting: dict[tuple[torch.device, torch.dtype], list[Change]] = {}

    def add_waiting() -> None:
        while waiting:
            _add_alike(trained, errors, waiting.popitem()[1])

    entries = 0
    for piece, change in changes:
        waiting.setdefault((change.device, trained.parameters[piece.parameter].dtype), []).append((piece, change))
        entries += len(change)
        if entries >= ENTRIES_MAX or _device.is_on_host(change):  # On the host, small pieces stay in the cache.
            add_waiting()
            entries = 0
    add_waiting()


def errors_of(errors: RoundingErrors, parameter: int, tensor: torch.Tensor) -> torch.Tensor:
    """The first call for a parameter makes them."""
    if parameter not in errors:
        errors[parameter] = tensor.new_zeros(tensor.numel(), dtype=torch.bfloat16)
    return errors[parameter]


def _add_alike(trained: TrainedParameters, errors: RoundingErrors, changes: list[Change]) -> None:
    """For parameters of one device and type."""
    tensors = {piece.parameter: trained.tensor(piece.parameter) for piece, _ in changes}
    others = [piece.parameter for piece, _ in changes if not tensors[piece.parameter].is_contiguous()]
    may_share_row = len(set(others)) < len(others)
    parts = [host_pass.Part(each, slice(0, each.numel()), 0) for each in tensors.values()]
    if may_share_row or not host_pass.are_apart(parts):
        for change in changes:  # One kernel would lose one of two writes to the same memory.
            _add_alike(trained, errors, [change])
        return
    with ExitStack() as stack:

        def values_of(piece: Piece) -> torch.Tensor:
            tensor = tensors[piece.parameter]
            if tensor.is_contiguous():  # A context would cost each of many tensors some microseconds.
                return blocks.entries(tensor, piece.inside)
            return stack.enter_context(blocks.writing(tensor, piece.inside))

        values, terms = [values_of(piece) for piece, _ in changes], [each for _, each in changes]
        if values[0].element_size() < terms[0].element_size():
            lost = [errors_of(errors, piece.parameter, tensors[piece.parameter])[piece.inside] for piece, _ in changes]
            _add_to_narrow(values, lost, terms)
        else:
            torch._foreach_add_(values, terms)


def _add_to_narrow(values: list[torch.Tensor], lost: list[torch.Tensor], terms: list[torch.Tensor]) -> None:
    """Foreach arithmetic takes a kernel for each tensor if the types differ. Its copies do not."""
    lengths = [len(each) for each in values]
    exact = terms[0].new_empty(sum(lengths))
    parts = list(torch.split(exact, lengths))
    torch._foreach_copy_(parts, values)
    exact += torch.cat(lost)
    torch._foreach_add_(parts, terms)
    torch._foreach_copy_(values, parts)
    exact -= torch.cat(values)
    torch._foreach_copy_(lost, parts)
