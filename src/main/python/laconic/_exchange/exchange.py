"""Reports a training loop's parameters to the JVM, and merges the server's answers into them.

Both go through one vector in shared memory, the window, and neither waits for the JVM. Each request for steps names the
spans to merge and the spans to report, so a round with a fragment touches no other coordinate. A GPU gets signs as
`Bits` instead. `LoopVector` in the Java sources is the other end.
"""

from __future__ import annotations

import math
import mmap
from collections.abc import Callable, Generator, Iterable, Iterator
from contextlib import closing, contextmanager
from functools import partial
from typing import Any

import numpy as np
import torch

from laconic import _device, _torch_internals
from laconic._channel import group
from laconic._exchange import additions, blocks, host_pass, sharded
from laconic._exchange.bits import NO_BITS, Bits, Tables
from laconic._exchange.gradients import Gradients
from laconic._exchange.motion import Motion
from laconic._exchange.residual import Residual
from laconic._exchange.room import Room
from laconic._exchange.staging import Staging
from laconic._exchange.trained_parameters import Piece, Spans, TrainedParameters
from laconic._exchange.weight_copies import WeightCopies

Common = Callable[..., Generator[tuple[Piece, torch.Tensor]]]
"""Gives the common model of the present request, in pieces of the unsharded model. See `Ranges.common`."""

OnPiece = Callable[[Piece, torch.Tensor], None]
"""Gets each piece of the common model, in the worker's first process."""

CACHED = 1 << 17
"""So many numbers of a report stay in one core's cache until they are checked.

A pass of its own would lengthen the loop's pause, and so the turn.
"""


class Exchange:
    """Copies between the trained parameters, the vector and the common model. All processes of a worker make the same
    calls.

    The leader copies an unsharded model, and broadcasts its changes. Of a sharded model each process copies its own
    part.
    """

    def __init__(self, trained: TrainedParameters, common: Common) -> None:
        self.trained, self.common = trained, common
        self.copies = WeightCopies(trained)
        self.motion = Motion(trained)
        self._staging = Staging(trained)
        self.vector = torch.empty(0)
        self.merges = False  # whether the worker keeps its own model; else each answer replaces the model
        self.gradients: Gradients | None = None  # only for a loop that reports gradients
        self.is_as_sent = False  # whether the JVM has got the parameters, and no model has been loaded since
        self.is_finite = True  # of all that this process has written for the last report
        self._rounding_errors: dict[int, torch.Tensor] = {}
        """The rounding errors of parameters that are narrower than the vector.

        Without them, rounding would count as this worker's progress.
        """
        self._tables = Tables()
        self._residual: Residual | None = None  # while the script has the common model
        self._is_reported = False  # whether the last merge has written the next report

    def open(self, path: str, merges: bool, dtype: torch.dtype = torch.float32) -> None:
        with open(path, "r+b") as file:
            self.vector = torch.from_numpy(np.frombuffer(mmap.mmap(file.fileno(), 0), np.float32)).view(dtype)
        self.merges = merges

    def _exact(self, piece: Piece) -> torch.Tensor:
        values, errors = self.trained.values(piece), self._rounding_errors.get(piece.parameter)
        return values if errors is None else values.to(self.vector.dtype) + errors[piece.inside]

    def _set(self, piece: Piece, shown: torch.Tensor, exact: torch.Tensor | None = None) -> None:
        """exact: what the values and their rounding errors add up to, if that is not what the script is shown."""
        with self.trained.writing(piece) as values:
            shown = _device.upload(shown, values.device)
            values.copy_(shown)
        exact = shown if exact is None else exact
        if values.element_size() < exact.element_size() or piece.parameter in self._rounding_errors:
            errors = additions.errors_of(self._rounding_errors, piece.parameter, self.trained.tensor(piece.parameter))
            errors[piece.inside] = exact - values

    def _share(self, spans: Spans) -> None:
        if not self.trained.is_sharded:
            group.current.broadcast(self.trained.views(spans))

    def report(self, spans: Spans, downloads: _device.Downloads | None = None) -> None:
        """Writes these spans of the model to the vector. If answers replace the model, it writes how far the steps have
        moved them, or else the gradient.

        downloads: other pending copies from a GPU. The call waits once for all of them.
        """
        downloads = downloads or _device.Downloads()
        if self.gradients:
            self.is_finite = self.gradients.report(self.vector, downloads)
        elif self._is_reported:
            self._is_reported = False
            downloads.wait()
        else:
            self._download(self._begin_report(spans), downloads)
            self.trained.await_holders()

    def stage(self, spans: Spans, downloads: _device.StagedDownloads) -> None:
        """As `report` for a worker that merges, but the script may train on. The vector and `is_finite` are valid once
        all processes have returned from `downloads.wait`.

        It waits for a GPU only if that has no room for a copy.
        """
        if self._is_reported:  # This fragment is on the host.
            self._is_reported = False
            downloads.start()
            return
        pieces = self._begin_report(spans)
        on_host = [each for each in pieces if _device.is_on_host(self.trained.parameters[each.parameter])]
        on_gpus = [each for each in pieces if not _device.is_on_host(self.trained.parameters[each.parameter])]
        is_staged = self._staging.stage(on_gpus, self._rounding_errors, self.vector, downloads, self._on_not_finite)
        downloads.start()
        self._download(on_host if is_staged else pieces, _device.Downloads())

    def _on_not_finite(self) -> None:
        self.is_finite = False

    def _begin_report(self, spans: Spans) -> list[Piece]:
        """Returns the pieces that this process writes."""
        self.restore_residual()
        self.copies.take_masters()
        self.is_finite = True
        self.trained.await_holders()  # The leader may still read the merged spans, which overlap these in the window.
        return [piece for piece in self.trained.pieces(spans) if self.trained.is_first_holder[piece.parameter]]

    def _download(self, pieces: list[Piece], downloads: _device.Downloads) -> None:
        if self.merges and (read := self._on_host(pieces)):
            self.is_finite = host_pass.merge_and_report(self.vector, [], read)
        else:
            for piece in pieces:
                downloads.add(self._exact(piece), partial(self._write, self.vector[piece.window]))
        downloads.wait()

    def _write(self, part: torch.Tensor, values: torch.Tensor) -> None:
        if self.merges and self._suits_host_pass(values):
            self.is_finite &= host_pass.merge_and_report(part, [], [host_pass.Part(values, slice(0, len(values)), 0)])
            return
        length = CACHED * torch.get_num_threads()
        for block, own in zip(torch.split(part, length), torch.split(values, length)):
            written = block.copy_(own) if self.merges else block.sub_(own.to(block.dtype))
            self.is_finite &= math.isfinite(written.sum())

    def merge(self, spans: Spans, reported: Spans = (), bits: Bits = NO_BITS) -> None:
        """Adds these spans of the vector to the model, and the bits, without waiting for a GPU. reported: the spans of
        a report that follows at once."""
        is_alone = group.current.size == 1 and not (self.trained.is_sharded or self.copies) and self._residual is None
        if (
            is_alone
            and not bits
            and (read := self._on_host(self.trained.pieces(reported)))
            and (changed := self._on_host(self.trained.pieces(spans)))
            and host_pass.are_apart(changed + read)
        ):
            with self.motion.paused():
                self.is_finite, self._is_reported = host_pass.merge_and_report(self.vector, changed, read), True
        else:
            self._merge(spans, bits)

    def _on_host(self, pieces: Iterable[Piece]) -> list[host_pass.Part]:
        """Empty unless all of these pieces suit the pass on the host."""
        parts = []
        for piece in pieces:
            tensor = self.trained.tensor(piece.parameter)
            if not self._suits_host_pass(tensor) or piece.parameter in self._rounding_errors:
                return []
            parts.append(host_pass.Part(tensor, piece.inside, piece.window.start))
        return parts

    def _suits_host_pass(self, tensor: torch.Tensor) -> bool:
        return (
            _device.is_on_host(tensor)
            and _torch_internals.is_plain(tensor)
            and tensor.is_contiguous()
            and tensor.dtype == self.vector.dtype
        )

    def _merge(self, spans: Spans, bits: Bits) -> None:
        def add() -> None:
            self._add(spans, self.vector)
            for batch in bits:
                additions.add(self.trained, self._rounding_errors, batch.changes(self.trained, self._tables))

        with self._changing([*spans, *bits.spans()]):
            self.trained.on_holders(add)

    @contextmanager
    def _changing(self, spans: Spans) -> Iterator[None]:
        """The `with` block changes these spans of the model that the training goes on from."""
        self.trained.reshard()
        with self.motion.paused(), self.copies.following(spans):
            yield
            self._share(spans)

    def _add(self, spans: Spans, vector: torch.Tensor) -> None:
        if (changed := self._on_host(self.trained.pieces(spans))) and host_pass.are_apart(changed):
            host_pass.merge_and_report(vector, changed, [])
            return
        size = sum(span[1] - span[0] for span in spans) * vector.element_size()
        pin = spans is not self.trained.whole and size <= _device.PINNED_BYTES
        changes = (
            (piece, _device.upload(vector[piece.window], self.trained.tensor(piece.parameter).device, pin))
            for piece in self.trained.pieces(spans)
        )
        additions.add(self.trained, self._rounding_errors, changes)

    def load(self, observer: OnPiece | None = None) -> None:
        """Puts the common model into the parameters, as for an evaluation. Training cannot go on from there."""
        with self.motion.paused():
            self._take(self._copy, observer)
            self._share(self.trained.whole)

    def restart(self, observer: OnPiece | None = None) -> None:
        """Makes the training go on from the common model."""
        self.motion.stop()
        self._residual = None
        self._rounding_errors.clear()
        with self._changing(self.trained.whole):
            self._take(self._begin_at, observer)

    def swap(self, may_round: bool = False, has_stepped: bool = True) -> None:
        """Puts the common model into the parameters, and keeps the residual for `restore_residual`. It takes one pass.

        may_round: whether no run can repeat this one's bits. has_stepped: whether a step has shown how much of a GPU
        the script needs. The residual is still there during the next forward and backward pass.
        """
        self.restore_residual()
        self.copies.take_masters()
        self._residual = residual = Residual(self.trained, self.vector.dtype, self._room(has_stepped), may_round)

        def swap(piece: Piece, common: torch.Tensor) -> None:
            own = self._exact(piece).to(common.dtype)
            common = _device.upload(common, own.device)
            if residual.is_rounded and self.trained.tensor(piece.parameter).element_size() == 2:
                self._set(piece, common, exact=own)  # The rounding errors hold the residual, in no further memory.
            else:
                residual.put(piece, own - common)
                self._set(piece, common)

        with self._changing(self.trained.whole):
            self._take(swap, None)

    def _room(self, uses_gpus: bool = True) -> Room:
        return Room(self.trained.devices() if uses_gpus else (), is_alone=not self.trained.is_sharded)

    def begin_as_sent(self) -> bool:
        """Does what `restart` would do with the model that this worker has sent. False if that needs a load."""
        trained = self.trained
        is_exact = self.vector.dtype == torch.float64 or not trained.has_float64
        is_as_sent, self.is_as_sent = self.is_as_sent, False
        if not (is_as_sent and self.merges and is_exact):
            return False
        if not all(trained.on_holders(lambda: all(trained.is_first_holder))):
            return False
        trained.on_holders(self._make_rounding_errors)
        if group.current.size > 1:
            with self.copies.following(trained.whole):
                self._share(trained.whole)
        return True

    def _make_rounding_errors(self) -> None:
        """They exist from the first step on, because the first steps show how much memory is free."""
        for parameter, tensor in enumerate(self.trained.tensors()):
            if tensor.element_size() < self.vector.element_size():
                additions.errors_of(self._rounding_errors, parameter, tensor)

    def _take(self, take: OnPiece, observer: OnPiece | None) -> None:
        def take_all() -> None:
            for whole in self.common():
                for own in self.trained.own_parts([whole]):
                    take(*own)
                if observer:
                    observer(*whole)

        self._is_reported = self.is_as_sent = False
        self.trained.reshard()
        self.trained.on_holders(take_all)

    def _copy(self, piece: Piece, common: torch.Tensor) -> None:
        with self.trained.writing(piece) as values:
            values.copy_(_device.upload(common, values.device))

    def _begin_at(self, piece: Piece, common: torch.Tensor) -> None:
        if self.merges:
            self._set(piece, common)
        else:  # The steps begin at the common model as the parameters round it.
            rounded = common.to(self.trained.tensor(piece.parameter).dtype)
            self._copy(piece, rounded)
            self.vector[piece.place].copy_(rounded)

    def restore_residual(self) -> None:
        """Adds the residual that `swap` has kept. Call it before each step."""
        residual, self._residual, self._is_reported = self._residual, None, False
        if residual is not None:
            with self._changing(self.trained.whole):
                self.trained.on_holders(lambda: additions.add(self.trained, self._rounding_errors, residual.changes()))

    def release(self) -> None:
        """Lets go of all memory that only the training needs."""
        self._residual = None
        self._rounding_errors.clear()
        self.trained.release()

    def differs(self) -> bool:
        """Whether the parameters differ from the common model."""
        return any(self.trained.on_holders(self._differs))

    def _differs(self) -> bool:
        def differs(piece: Piece, common: torch.Tensor) -> bool:
            values = _device.to_host(self.trained.values(piece))
            return not torch.equal(common.to(values.dtype).to(common.dtype), values.to(common.dtype))

        with closing(self.common()) as pieces:
            found = (differs(*own) for own in self.trained.own_parts(pieces))
            # Processes that read in step cannot stop early.
            return any(list(found) if self.trained.is_sharded else found)

    @contextmanager
    def preserving(self) -> Iterator[None]:
        """Copies the parameters, and restores them after the `with` block.

        After an error it calls no other process, because that one may wait elsewhere.
        """
        is_holder = self.trained.is_sharded or not group.current.process
        own = list(map(self._room().copy, self.trained.tensors())) if is_holder else []
        try:
            yield
        finally:
            self.trained.reshard()
            with self.motion.paused():
                for tensor, values in zip(self.trained.tensors(), own):
                    blocks.copy(tensor, values)
        with self.motion.paused():
            self._share(self.trained.whole)

    def saved(self) -> dict[str, Any]:
        """A copy of the model, for a checkpoint. With a sharded model all processes call it."""
        parameters, lost = [], {}
        for index, p in enumerate(self.trained.parameters):
            errors = self._rounding_errors.get(index)
            parameters.append(p if sharded.is_sharded(p) else _device.to_host(self.trained.tensor(index), copy=True))
            if sharded.is_sharded(p) and p.element_size() < self.vector.element_size():
                lost[index] = sharded.empty(p, torch.bfloat16)
                sharded.local(lost[index]).view(-1)[:] = 0 if errors is None else errors
            elif errors is not None:
                lost[index] = _device.to_host(errors, copy=True)
        return dict(sharded.gathered({"parameters": parameters, "lost": lost}))

    def restore(self, saved: dict[str, Any]) -> None:
        self.trained.reshard()
        self.motion.stop()
        self._rounding_errors = {}
        for index, (p, tensor, value) in enumerate(
            zip(self.trained.parameters, self.trained.tensors(), saved["parameters"])
        ):
            tensor.copy_(sharded.part(value, p))
            if index in saved["lost"]:
                self._rounding_errors[index] = (
                    sharded.part(saved["lost"][index].reshape(value.shape), p).reshape(-1).to(tensor.device)
                )
