"""Expands a merge that comes as signs and scales, on the device that has the parameters.

The merge is a sum of messages: the worker's counted uplink and the server's answers. The JVM has laid them out in
batches, as `SignBatch` in the Java sources describes. A batch takes a few kernels, however many messages and tensors it
has. Signs give the same bits as the JVM's own sum. A product of low rank may differ in its last bits, and that
difference is sent with the worker's next update.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

import numpy as np
import torch

from laconic import _device
from laconic._exchange.trained_parameters import Piece, Spans, TrainedParameters

ROW = 256
"""The entries that share a scale."""


class Tables(dict[torch.device, tuple[torch.Tensor, torch.Tensor]]):
    """For each byte, its eight bits as eight int8 in one int64: as the signs 1 and −1, and as the masks 0 and −1."""

    def __missing__(self, device: torch.device) -> tuple[torch.Tensor, torch.Tensor]:
        bits = torch.arange(256, device=device)[:, None] >> torch.arange(8, device=device) & 1
        masks = bits.to(torch.int8).neg_().view(-1)
        self[device] = (masks | 1).view(torch.int64), masks.view(torch.int64)
        return self[device]


class Product(NamedTuple):
    """A matrix of low rank."""

    span: Sequence[int]
    at: int  # the index of its first factor
    columns: int
    rank: int

    @property
    def rows(self) -> int:
        return (self.span[1] - self.span[0]) // self.columns

    @property
    def end(self) -> int:
        return self.at + self.rank * (self.rows + self.columns)

    def cut(self, factors: Any) -> tuple[Any, Any]:
        """The left and the right factor, each with a row for each direction."""
        middle = self.at + self.rank * self.rows
        return factors[self.at : middle].reshape(self.rank, -1), factors[middle : self.end].reshape(self.rank, -1)


@dataclass(frozen=True)
class Batch:
    """Rows of signs. Their entries take the place of the window, so the third number of a span is an index in them."""

    spans: Sequence[Sequence[int]]
    layers: Sequence[tuple[float, int]]  # the rate and the planes of each message
    products: Sequence[Product]
    masked: np.ndarray
    masks: np.ndarray
    signs: np.ndarray
    factors: np.ndarray
    scales: np.ndarray

    @classmethod
    def read(cls, fields: Mapping[str, Any], memory: np.ndarray) -> Batch:
        at = fields["at"]

        def take(dtype: str, *shape: int) -> np.ndarray:
            nonlocal at
            array: np.ndarray = np.ndarray(shape, dtype, memory, at)
            at += array.nbytes
            return array

        products: list[Product] = []
        for *span, columns, rank in fields["products"]:
            products.append(Product(span, products[-1].end if products else 0, columns, rank))
        cells = sum(planes for _, planes in fields["layers"]), fields["rows"]
        return cls(
            fields["spans"],
            fields["layers"],
            products,
            masked=take("<i8", fields["masks"]),
            masks=take("u1", fields["masks"], ROW // 8),
            signs=take("u1", *cells, ROW // 8),
            factors=take("<f4", products[-1].end if products else 0),
            scales=take("<i2", *cells),
        )

    def changes(self, trained: TrainedParameters, tables: Tables) -> Iterator[tuple[Piece, torch.Tensor]]:
        """What this process must add to each of its pieces. A device gets only the rows that it needs."""
        on_devices: dict[torch.device, list[Piece]] = {}
        for piece in trained.pieces(self.spans):
            on_devices.setdefault(trained.parameters[piece.parameter].device, []).append(piece)
        for device, pieces in on_devices.items():
            needed = np.zeros(self.scales.shape[1], bool)
            for piece in pieces:
                needed[piece.window.start // ROW : -(-piece.window.stop // ROW)] = True
            dropped = ROW * np.cumsum(~needed)
            sums = (self if needed.all() else self._only(needed))._expand(device, tables)

            def part(piece: Piece, sums: torch.Tensor = sums, dropped: np.ndarray = dropped) -> torch.Tensor:
                shift = int(dropped[piece.window.start // ROW])
                return sums[piece.window.start - shift : piece.window.stop - shift]

            if self.products:
                factors = _upload(self.factors, device)
                for product in self.products:
                    for piece in trained.pieces([product.span]):
                        if trained.parameters[piece.parameter].device == device:
                            _add_product(part(piece), piece.place.start - product.span[0], *product.cut(factors))
            yield from ((piece, part(piece)) for piece in pieces)

    def _only(self, needed: np.ndarray) -> Batch:
        """Only the arrays of signs fit the result."""
        plane, row = np.divmod(self.masked, len(needed))
        stays = needed[row]
        return replace(
            self,
            masked=(plane * needed.sum() + np.cumsum(needed)[row] - 1)[stays],
            masks=self.masks[stays],
            signs=self.signs.compress(needed, axis=1),
            scales=self.scales.compress(needed, axis=1),
        )

    def _expand(self, device: torch.device, tables: Tables) -> torch.Tensor:
        """The sum of the signs, flat. As in the JVM, a message is summed in float64 if float32 could round twice."""
        sums = torch.zeros(self.scales.shape[1], ROW, dtype=torch.float32, device=device)
        if self.scales.size:
            scales = _upload(self.scales, device).view(torch.bfloat16)[..., None]
            signs, first = self._signs(device, tables), 0
            for rate, planes in self.layers:
                wide = sums if planes <= 1 and abs(rate) == 1 else sums.double()
                steps = scales[first : first + planes].to(wide.dtype) * rate
                for plane in range(planes):
                    wide.addcmul_(signs[first + plane], steps[plane])
                first += planes
                if wide is not sums:
                    sums.copy_(wide)
        return sums.view(-1)

    def _signs(self, device: torch.device, tables: Tables) -> torch.Tensor:
        """1, −1 or 0 for each plane, row and entry."""

        def looked_up(table: torch.Tensor, packed: np.ndarray) -> torch.Tensor:
            return table.index_select(0, _upload(packed, device).view(-1).int()).view(-1, ROW // 8)

        of_signs, of_masks = tables[device]
        cells = looked_up(of_signs, self.signs)
        if self.masked.size:
            masked = _upload(self.masked, device)
            cells.index_copy_(0, masked, looked_up(of_masks, self.masks).bitwise_and_(cells.index_select(0, masked)))
        return cells.view(torch.int8).view(*self.scales.shape, ROW)

    def sample(self, stride: int) -> Iterator[tuple[np.ndarray, np.ndarray]]:
        """The coordinates that are multiples of the stride, with terms of their sums. It works on the host."""
        coordinates, entries = np.concatenate([_multiples(span, stride) for span in self.spans], axis=1)
        row, column = np.divmod(entries, ROW)
        values = 1.0 - 2 * (self.signs[:, row, column // 8] >> column % 8 & 1)
        if self.masked.size:
            mask = np.full(self.scales.shape, -1)
            mask.flat[self.masked] = np.arange(len(self.masked))
            mask = mask[:, row]
            values *= (mask < 0) | self.masks[mask, column // 8] >> column % 8 & 1
        rates = [rate for rate, planes in self.layers for _ in range(planes)]
        scales = (self.scales[:, row].astype(np.int32) << 16).view(np.float32)
        yield coordinates, (values * scales * np.reshape(rates, (-1, 1))).sum(axis=0)
        for product in self.products:
            coordinates, (left, right) = _multiples(product.span, stride)[0], product.cut(self.factors)
            row, column = np.divmod(coordinates - product.span[0], product.columns)
            yield coordinates, (left[:, row] * right[:, column]).sum(axis=0)


class Bits:
    """The field `bits` of a request for steps. The JVM leaves the file unchanged until the loop has replied."""

    def __init__(self, fields: Mapping[str, Any] | None = None) -> None:
        self._fields = fields or {"batches": []}

    def __bool__(self) -> bool:
        return bool(self._fields["batches"])

    def __iter__(self) -> Iterator[Batch]:
        if self:
            memory = np.memmap(self._fields["path"], mode="c")
            yield from (Batch.read(each, memory) for each in self._fields["batches"])

    def spans(self) -> Spans:
        """The coordinates that change. Neighbours become one span."""
        joined: list[list[int]] = []
        for start, stop, _ in sorted(span for each in self._fields["batches"] for span in each["spans"]):
            if joined and start <= joined[-1][1]:
                joined[-1][1] = max(stop, joined[-1][1])
            else:
                joined.append([start, stop])
        return joined


NO_BITS = Bits()


def _upload(array: np.ndarray, device: torch.device) -> torch.Tensor:
    return _device.upload(torch.from_numpy(array), device, pin=True)


def _add_product(sums: torch.Tensor, start: int, left: torch.Tensor, right: torch.Tensor) -> None:
    """Adds the product's entries from `start` on. Autocast leaves calls in place alone."""
    columns = right.shape[1]
    first, inside = divmod(start, columns)
    if inside or len(sums) % columns:  # FSDP2 divides a vector, which is a product with one row.
        rows = sums.new_zeros(-(-(inside + len(sums)) // columns) * columns)
        _add_product(rows, start - inside, left, right)
        sums.add_(rows[inside : inside + len(sums)])
    else:
        sums.view(-1, columns).addmm_(left[:, first : first + len(sums) // columns].T, right)


def _multiples(span: Sequence[int], stride: int) -> np.ndarray:
    """Those coordinates of a span, above their indexes in the rows."""
    coordinates = np.arange(span[0] + -span[0] % stride, span[1], stride)
    return np.stack([coordinates, coordinates + span[2] - span[0]])
