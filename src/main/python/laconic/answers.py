"""Laconic's questions about a model, and their answers.

One rule makes everything else easy: an answer depends on its question alone. The rows of a batch come from (seed,
worker, step), and so does whatever the model or the data draw. Asked again, here or in another process, a question has
the same answer. So a process that dies is replaced, and nothing here needs to be saved or undone.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Callable, Protocol, TypeVar

import numpy as np

from laconic.errors import UsageError
from laconic.generators import seed_all
from laconic.protocol import check, mapped, memory, share
from laconic.rows import Rows

ROWS_COMPARED = 256
"""Of the training data, at all members: enough to notice where one row in fifty differs, and read in a moment."""

T = TypeVar("T")


class Model(Protocol):
    """What is served: a torch module, or a function over arrays. Its data have two parts, `train` and `test`."""

    software: str
    """What computes, with its version."""

    @property
    def layers(self) -> Mapping[str, Sequence[int]]:
        """The shapes of what is trained, by name; x has them one after the other."""

    def size(self, part: str) -> tuple[int, int]:
        """The number of rows, and how many of them make a batch."""

    def labels(self) -> np.ndarray:
        """The class of every row of the training set."""

    def contents(self, rows: np.ndarray) -> Iterable[bytes]:
        """Rows of the training set, as the model gets them."""

    def try_out(self, rows: np.ndarray, steps: bool) -> tuple[float | None, int]:
        """Trains for a step that leaves no trace. Returns the loss, and how many numbers besides x moved: s."""

    def bind(self, x: np.ndarray, g: np.ndarray, s: np.ndarray) -> None:
        """Writes the start into x. From now on questions come with x and s, and answers leave g and s."""

    def gradient(self, rows: np.ndarray) -> float | None:
        """Writes the gradient at x to g, and returns the loss; None where no row has a target that counts."""

    def steps(self, first: int, batches: Iterable[np.ndarray]) -> float | None:
        """Takes a step for each batch, writes x minus where they led to g, and returns the mean loss.

        first: the number of the first of these steps, counted from the beginning of the run.
        """

    def measure(self, part: str, batches: Iterable[np.ndarray]) -> Iterator[tuple[int, Mapping[str, float]]]:
        """The loss at x, and whatever else can be said of the model, as means over each batch, and over how many targets."""

    def export(self, path: str) -> None:
        """Writes the model at x to a file."""


class Answers:
    """Answers questions about a model."""

    def __init__(self, make: Callable[[], Model], progress: Callable[[], None] = lambda: None) -> None:
        """make: makes the model when the first question comes. progress: is called whenever an answer has come on."""
        self._make = make
        self._progress = progress

    def to(self, question: dict[str, Any]) -> dict[str, Any]:
        """The answer to a question, whose `do` names one of the methods below, with what that method takes."""
        methods = (self.begin, share, self.gradient, self.steps, self.look, self.export)
        answer: Callable[..., dict[str, Any]] = {method.__name__: method for method in methods}[question.pop("do")]
        return answer(**question)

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
        """What the model is. Its start is in x.

        steps: whether local steps will be asked. vectors: the file to make for x, g and s, one after the other.
        alpha: of split = dirichlet.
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
        loss, state = model.try_out(self._rows["train"].batch(0, 0), steps)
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
            "memory": memory(),
        }

    def gradient(self, worker: int, round: int) -> dict[str, Any]:
        """The gradient of the mean loss over the worker's batch of this round."""
        self._seed_all(worker, round, 1)
        rows = self._rows["train"].batch(worker, round)
        return _trained(self._model.gradient(rows), len(rows))

    def steps(self, worker: int, round: int, count: int) -> dict[str, Any]:
        """How far so many steps of the model's own optimiser lead."""
        self._seed_all(worker, round, count)
        batches = [self._rows["train"].batch(worker, round * count + step) for step in range(count)]
        return _trained(self._model.steps(round * count, self._coming_on(batches)), sum(map(len, batches)))

    def look(self, part: str, rows: int, worker: int | None = None) -> dict[str, Any]:
        """Means over at most so many rows of a part: of a worker's share or, without a worker, of all."""
        self._seed_all(0, 0, 0)
        of = self._rows[part]
        batches = of.batches(of.sample(worker, rows))
        sums: dict[str, float] = {}
        total = 0
        for count, measured in self._model.measure(part, self._coming_on(batches)):
            total += count
            for name, value in measured.items() if count else ():
                sums[name] = sums.get(name, 0) + value * count
        if batches and not total:
            raise UsageError(f"no row of {part} has a target that counts: the loss is to ignore them all")
        return {**{name: value / total for name, value in sums.items()}, "rows": sum(map(len, batches))}

    def export(self, path: str) -> dict[str, Any]:
        """Writes the model to a file for its users."""
        self._seed_all(0, 0, 0)
        self._model.export(path)
        return {}

    def _seed_all(self, *address: int) -> None:
        seed_all(self._seed, *address)

    def _coming_on(self, items: Iterable[T]) -> Iterator[T]:
        for item in items:
            yield item
            self._progress()

    def _digest(self) -> str:
        """Tells whether members have the same model and data: by shapes, shares, and some rows."""
        shapes = {name: list(shape) for name, shape in self._model.layers.items()}
        digest = hashlib.blake2b(repr(shapes).encode(), digest_size=8)
        for rows in self._rows["train"].shares:
            digest.update(rows.astype("<i8").tobytes())
        self._seed_all(0, 0, 0)
        for content in self._model.contents(self._rows["train"].sample(None, ROWS_COMPARED)):
            digest.update(content)
        return digest.hexdigest()


def _trained(loss: float | None, rows: int) -> dict[str, Any]:
    return {"rows": rows} if loss is None else {"loss": loss, "rows": rows}
