"""Handles the JVM's requests to a model of `laconic.serve`: gradients, local steps, evaluation and export.

A reply depends only on its request. (seed, worker, step) determines a batch's rows, and all random numbers of model and
data. So any process gives the same reply to a repeated request, and a dead process is replaced without saving or
undoing anything.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import closing
from typing import Any, Protocol

import numpy as np

from laconic._channel.channel import open_channel
from laconic._channel.protocol import check, limit_threads, mapped, memory
from laconic._data.generators import seed_all
from laconic._data.rows import Rows
from laconic._pinned import pin
from laconic.errors import UsageError

ROWS_COMPARED = 256
"""The number of training rows that members compare: enough to notice a difference in one row of fifty, and quick to
read."""


class Model(Protocol):
    """The interface of a served model: a torch module, or a function over arrays.

    Its data have the parts `train` and `test`.
    """

    software: str  # the library that computes, with its version
    device: str  # where it computes; empty if unknown

    @property
    def layers(self) -> Mapping[str, Sequence[int]]:
        """The shapes of the trained tensors by name, in their order in x."""

    def size(self, part: str) -> tuple[int, int]:
        """The number of rows, and the batch size."""

    def labels(self) -> np.ndarray:
        """The class of every row of the training set."""

    def contents(self, rows: np.ndarray) -> Iterable[bytes]:
        """The bytes of these training rows, for the digest."""

    def dry_run(self, rows: np.ndarray, steps: bool) -> tuple[float | None, int]:
        """Takes one training step and undoes it. Returns the loss, and the length of the step state s."""

    def bind(self, x: np.ndarray, g: np.ndarray, s: np.ndarray) -> None:
        """Writes the initial parameters to x.

        From now on a request's input is in x and s, and its output in g and s.
        """

    def gradient(self, rows: np.ndarray) -> float | None:
        """Writes the gradient at x to g, and returns the loss; None if the loss ignores all targets."""

    def steps(self, first: int, batches: Iterable[np.ndarray]) -> float | None:
        """Takes a step per batch, writes x minus the result to g, and returns the mean loss. first: the run's number of
        the first step."""

    def measure(self, part: str, batches: Iterable[np.ndarray]) -> Iterator[tuple[int, Mapping[str, float]]]:
        """For each batch: the number of counted targets, and the mean loss and other metrics at x."""

    def export(self, path: str) -> None:
        """Writes the model at x to a file."""


class RequestHandler:
    """Executes requests on a served model, and builds the replies."""

    def __init__(self, make: Callable[[], Model], progress: Callable[[], None] = lambda: None) -> None:
        """make: creates the model at the first request. progress: is called after each batch of a long request."""
        self._make = make
        self._progress = progress

    def handle(self, request: dict[str, Any]) -> dict[str, Any]:
        """The reply to a request. Its field `do` selects the handler, and its other fields are the arguments."""
        handlers: dict[str, Callable[..., dict[str, Any]]] = {
            "begin": self.begin,
            "share": limit_threads,
            "gradient": self.gradient,
            "steps": self.steps,
            "look": self.evaluate,
            "export": self.export,
        }
        return handlers[request.pop("do")](**request)

    def begin(
        self,
        protocol: int,
        seed: int,
        workers: int,
        split: str,
        steps: bool,
        vectors: str,
        alpha: float | None = None,
    ) -> dict[str, Any]:
        """Creates the model, writes its initial parameters to x, and describes it.

        steps: whether local steps will be requested. vectors: the file to create for x, g and s. alpha: of split =
            dirichlet.
        """
        check(protocol)
        if split == "own":
            raise UsageError("split = own is for scripts with a loop of their own, with laconic.sync or laconic.steps")
        self._seed = seed
        self._model = model = self._make()
        count, batch_size = model.size("train")
        if workers > count:
            raise UsageError(f"{workers} workers cannot share {count} rows of training data: take fewer workers")
        self._rows = {
            "train": Rows(count, batch_size, workers, split, seed, model.labels, alpha),
            "test": Rows(*model.size("test"), workers, "contiguous", seed, model.labels),
        }
        self._seed_all(0, 0, 0)
        loss, state = model.dry_run(self._rows["train"].batch(0, 0), steps)
        if loss is not None and not np.isfinite(loss):
            raise UsageError(f"the loss is {loss} before any training: look at the model's start and at the data")
        dimension = sum(int(np.prod(shape)) for shape in model.layers.values())
        digest = self._digest()
        model.bind(*mapped(vectors, [dimension, dimension, state]))
        return {
            "dimension": dimension,
            "layers": [{"name": name, "shape": list(shape)} for name, shape in model.layers.items()],
            "rows": [len(share) for share in self._rows["train"].shares],
            "test": model.size("test")[0],
            "state": state,
            "digest": digest,
            "software": model.software,
            "device": model.device,
            "memory": memory(),
        }

    def gradient(self, worker: int, round: int) -> dict[str, Any]:
        """The gradient of the mean loss over the worker's batch of this round."""
        self._seed_all(worker, round, 1)
        rows = self._rows["train"].batch(worker, round)
        return _training_reply(self._model.gradient(rows), len(rows))

    def steps(self, worker: int, round: int, count: int) -> dict[str, Any]:
        """Takes `count` local steps with the model's optimiser, and writes the displacement to g."""
        self._seed_all(worker, round, count)
        batches = [self._rows["train"].batch(worker, round * count + step) for step in range(count)]
        return _training_reply(self._model.steps(round * count, self._with_progress(batches)), sum(map(len, batches)))

    def evaluate(self, part: str, rows: int, worker: int | None = None) -> dict[str, Any]:
        """Mean metrics over at most `rows` rows of a part: of a worker's share or, without a worker, of the whole
        part."""
        self._seed_all(0, 0, 0)
        data = self._rows[part]
        batches = data.batches(data.sample(worker, rows))
        sums: dict[str, float] = {}
        total = 0
        for count, measured in self._model.measure(part, self._with_progress(batches)):
            total += count
            for name, value in measured.items() if count else ():
                sums[name] = sums.get(name, 0) + value * count
        if batches and not total:
            raise UsageError(f"no row of {part} has a target that counts: the loss is to ignore them all")
        return {**{name: value / total for name, value in sums.items()}, "rows": sum(map(len, batches))}

    def export(self, path: str) -> dict[str, Any]:
        self._seed_all(0, 0, 0)
        self._model.export(path)
        return {}

    def _seed_all(self, *address: int) -> None:
        seed_all(self._seed, *address)

    def _with_progress[T](self, items: Iterable[T]) -> Iterator[T]:
        for item in items:
            yield item
            self._progress()

    def _digest(self) -> str:
        """A hash of the shapes, the shares and sample rows. It shows whether members have the same model and data."""
        shapes = {name: list(shape) for name, shape in self._model.layers.items()}
        digest = hashlib.blake2b(repr(shapes).encode(), digest_size=8)
        for rows in self._rows["train"].shares:
            digest.update(rows.astype("<i8").tobytes())
        self._seed_all(0, 0, 0)
        for content in self._model.contents(self._rows["train"].sample(None, ROWS_COMPARED)):
            digest.update(content)
        return digest.hexdigest()


def _training_reply(loss: float | None, rows: int) -> dict[str, Any]:
    return {"rows": rows} if loss is None else {"loss": loss, "rows": rows}


def serve(make: Callable[[], Model], attach: str | None) -> None:
    """Handles requests to a served model until the channel closes."""
    if (channel := open_channel(attach)) is None:
        raise SystemExit("laconic.serve: nobody asks; let Laconic start this script, or wait for it at attach=PATH")
    pin.on_training()
    with closing(channel):
        handler = RequestHandler(make, channel.progress)
        for request in channel.requests():
            try:
                reply = handler.handle(request)
            except Exception as error:
                channel.send_error(error)
                raise  # The accelerator may be in a bad state, so a new process takes over.
            except SystemExit:
                channel.on_script_exit()
                raise
            channel.send(reply)
