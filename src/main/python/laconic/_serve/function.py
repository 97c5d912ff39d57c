"""Adapts a gradient function over NumPy arrays, such as one from JAX, to the model interface of `laconic.serve`."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

import numpy as np

from laconic import tensorfile
from laconic.errors import UsageError

type Arrays = np.ndarray | Mapping[str, np.ndarray]


class Function:
    """A function (x, batch) -> (loss, gradient), with its data and initial parameters."""

    def __init__(
        self,
        gradient: Callable[..., tuple[Any, Any]],
        start: Arrays | None,
        train: Sequence[np.ndarray] | None,
        test: Sequence[np.ndarray] | None,
        batch_size: int,
        measure: Callable[..., Mapping[str, Any]] | None,
    ) -> None:
        if start is None or train is None:
            raise UsageError("serve needs gradient=f, start=x0 and train=(inputs, targets)")
        self._gradient, self._measure, self._batch_size = gradient, measure, batch_size
        self._data = {
            "train": [np.asarray(array) for array in train],
            "test": [np.asarray(array) for array in test or ()],
        }
        for part, arrays in self._data.items():
            if len({len(array) for array in arrays}) > 1:
                raise UsageError(f"the arrays of {part} have {[len(array) for array in arrays]} rows: all need as many")
        self._named = isinstance(start, Mapping)
        self._start = {
            name: np.asarray(array) for name, array in (start if isinstance(start, Mapping) else {"x": start}).items()
        }
        for name, array in self._start.items():
            if array.dtype.kind not in "fiub":
                raise UsageError(
                    f"start has {array.dtype} as its {name}: give real numbers, and complex ones as two arrays"
                )
        self.layers = {name: array.shape for name, array in self._start.items()}
        self.software = f"numpy {np.__version__}"
        self.device = ""

    def size(self, part: str) -> tuple[int, int]:
        return len(self._data[part][0]) if self._data[part] else 0, self._batch_size

    def labels(self) -> np.ndarray:
        return self._data["train"][-1]

    def contents(self, rows: np.ndarray) -> Iterable[bytes]:
        return [array[rows].tobytes() for array in self._data["train"]]

    def dry_run(self, rows: np.ndarray, steps: bool) -> tuple[float, int]:
        if steps:
            raise UsageError("a function has no optimiser that could take local steps: let Laconic ask for gradients")
        return self._checked_gradient(self._start, rows)[0], 0

    def bind(self, x: np.ndarray, g: np.ndarray, s: np.ndarray) -> None:
        self._x, self._g = self._parts(x), self._parts(g)
        for name, array in self._start.items():
            self._x[name][...] = array
            self._x[name].flags.writeable = False

    def _parts(self, vector: np.ndarray) -> dict[str, np.ndarray]:
        ends = np.cumsum([array.size for array in self._start.values()])
        return {
            name: part.reshape(shape) for part, (name, shape) in zip(np.split(vector, ends[:-1]), self.layers.items())
        }

    def gradient(self, rows: np.ndarray) -> float:
        loss, gradient = self._checked_gradient(self._x, rows)
        for name, part in gradient.items():
            self._g[name][...] = part
        return loss

    def _checked_gradient(self, x: Mapping[str, np.ndarray], rows: np.ndarray) -> tuple[float, dict[str, np.ndarray]]:
        """Calls the user's function, and checks the type and shapes of its result."""
        result = self._gradient(*self._arguments("train", x, rows))
        if not isinstance(result, tuple) or len(result) != 2:
            raise UsageError(f"gradient must return (loss, gradient), it returned a {type(result).__name__}")
        loss, gradient = result
        parts = {name: np.asarray(part) for name, part in (gradient if self._named else {"x": gradient}).items()}
        if (shapes := {name: part.shape for name, part in parts.items()}) != self.layers:
            raise UsageError(f"gradient must return arrays of the shapes of x, {self.layers}, it returned {shapes}")
        return float(loss), parts

    def _arguments(self, part: str, x: Mapping[str, np.ndarray], rows: np.ndarray) -> list[Any]:
        return [x if self._named else x["x"], *(array[rows] for array in self._data[part])]

    def steps(self, first: int, batches: Iterable[np.ndarray]) -> float:
        raise NotImplementedError("the reply to begin says so")

    def measure(self, part: str, batches: Iterable[np.ndarray]) -> Iterator[tuple[int, Mapping[str, float]]]:
        for rows in batches:
            arguments = self._arguments(part, self._x, rows)
            measured = {"loss": self._gradient(*arguments)[0], **(self._measure(*arguments) if self._measure else {})}
            yield len(rows), {name: float(value) for name, value in measured.items()}

    def export(self, path: str) -> None:
        dtypes = {name: start.dtype for name, start in self._start.items() if start.dtype.kind == "f"}
        tensorfile.write(path, {name: x.astype(dtypes.get(name, x.dtype)) for name, x in self._x.items()}, {})
