"""Lets each process of a group write its own rows of a saved state, straight into the state's file.

The leader gives `torch.save` an empty tensor in place of each sharded one. Nothing touches that tensor's memory. When
its turn in the file has come, all processes write their rows there. So no process holds a whole tensor.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from itertools import count
from typing import BinaryIO, NamedTuple

import numpy as np
import torch

from laconic import _device
from laconic._channel import group
from laconic._exchange import sharded


class Rows(NamedTuple):
    """One process's part of a tensor."""

    values: torch.Tensor
    start: int  # in entries of the whole tensor
    row_shape: torch.Size  # of the whole tensor


class Write(NamedTuple):
    """Asks for the rows of a save's tensor, which begins at this offset of the file."""

    save: int
    tensor: int
    path: str
    offset: int


class Forget(NamedTuple):
    save: int


_saves = count()
_offered: dict[int, list[Rows | None]] = {}
"""By the number of a save, this process's rows of each tensor; None where another process writes the same ones."""


class Shards:
    """The sharded tensors of one save."""

    def __init__(self, divided: Mapping[int, torch.Tensor], own: Mapping[int, torch.Tensor]) -> None:
        """divided: by any keys, and in the same order in all processes. own: this process's rows of each."""
        self._rows = [
            Rows(own[key].detach(), sharded.offset(each), each.shape[1:]) if sharded.is_first_holder(each) else None
            for key, each in divided.items()
        ]
        self.wholes = {} if group.current.process else {key: _untouched(each) for key, each in divided.items()}
        self._unwritten = {each.data_ptr(): index for index, each in enumerate(self.wholes.values()) if each.numel()}
        self._save = -1

    def offer(self) -> None:
        """All processes call it before the leader writes."""
        self._save = next(_saves)
        _offered[self._save], self._rows = self._rows, []
        group.current.barrier()

    @contextmanager
    def writing(self) -> Iterator[None]:
        """For the leader, around `torch.save`."""
        try:
            yield
        finally:
            _ask_all(Forget(self._save))
        if self._unwritten:
            raise RuntimeError(f"PyTorch {torch.__version__} does not write a tensor in one piece")

    def fill(self, data: memoryview, file: BinaryIO) -> bool:
        """Appends the rows to the file if these bytes stand for a sharded tensor. Returns whether they do."""
        index = self._unwritten.pop(np.frombuffer(data, np.uint8).ctypes.data, None)
        if index is None:
            return False
        _ask_all(Write(self._save, index, os.path.abspath(file.name), file.tell()))
        file.seek(len(data), os.SEEK_CUR)
        return True


def _untouched(like: torch.Tensor) -> torch.Tensor:
    """`torch.empty` would fill the memory in a deterministic script."""
    memory = torch.UntypedStorage(like.numel() * like.element_size(), device="cpu")  # type: ignore[no-untyped-call]
    return torch.empty(0, dtype=like.dtype, device="cpu").set_(memory).view(like.shape)


def _ask_all(question: Write | Forget) -> None:
    own = answer(question)
    for error in own, *group.current.ask_followers(question):
        if error != "":
            raise OSError(error or "a process of the worker could not read its shards")


def answer(question: Write | Forget) -> str:
    """Returns the error, or an empty string. Any thread may call it."""
    if isinstance(question, Forget):
        del _offered[question.save]
    elif (rows := _offered[question.save][question.tensor]) and rows.values.numel():
        if rows.values.shape[1:] != rows.row_shape:
            return "a tensor is not divided by rows"
        try:
            with open(question.path, "r+b") as file:
                file.seek(question.offset + rows.start * rows.values.element_size())
                file.write(_on_host(rows.values).view(-1).view(torch.uint8).numpy().data)
        except OSError as error:
            return str(error)
    return ""


def _on_host(values: torch.Tensor) -> torch.Tensor:
    """torchao's moments lose their codes."""
    place = torch.empty(values.shape, dtype=values.dtype, device="cpu")
    with _device.own_streams(_device.devices_of([values])):
        if type(values) is torch.Tensor:
            _device.download_into(place, values)
        else:
            place.copy_(values)
    return place
