"""Cuts a large tensor into blocks, so that no temporary tensor is as large as it is."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import torch

from laconic import _torch_internals

ENTRIES = 1 << 24
"""The most entries of a block."""


def of(*tensors: torch.Tensor) -> Iterator[tuple[torch.Tensor, ...]]:
    """Views of the same blocks of tensors that have one shape, in any layouts. A tensor of a subclass stays whole."""
    count = tensors[0].numel()
    if count <= ENTRIES or not all(_torch_internals.is_plain(each.detach()) for each in tensors):
        yield tensors
    elif rows := ENTRIES // (count // len(tensors[0])):
        yield from zip(*(torch.split(each.detach(), rows) for each in tensors))
    else:
        for row in zip(*(each.detach() for each in tensors)):
            yield from of(*row)


def around(tensor: torch.Tensor, inside: slice) -> tuple[torch.Tensor, slice]:
    """A small view that has these entries of the flattened tensor, and their place in the flattened view.

    Flattening copies a tensor of another layout, such as channels_last.
    """
    if tensor.is_contiguous():
        return tensor.view(-1)[inside], slice(0, inside.stop - inside.start)
    width = tensor.numel() // len(tensor)
    first = inside.start // width
    rows = tensor[first : -(-inside.stop // width)]
    return rows, slice(inside.start - first * width, inside.stop - first * width)


def entries(tensor: torch.Tensor, inside: slice) -> torch.Tensor:
    """These entries of the flattened tensor. They are a view if the tensor is contiguous."""
    if tensor.is_contiguous():
        return tensor.view(-1)[inside]
    rows, place = around(tensor, inside)
    return rows.reshape(-1)[place]


@contextmanager
def writing(tensor: torch.Tensor, inside: slice) -> Iterator[torch.Tensor]:
    """As `entries`, for the `with` block to change in place."""
    rows, place = around(tensor, inside)
    flat = rows.contiguous().view(-1)
    yield flat[place]
    if not rows.is_contiguous():
        rows.copy_(flat.view(rows.shape))


def copy(target: torch.Tensor, source: torch.Tensor) -> torch.Tensor:
    """As `copy_`, which makes a whole further copy if it changes both the device and the type or layout."""
    for place, values in of(target, source):
        place.copy_(values)
    return target
