"""Tests of `laconic.serve` with a gradient function over arrays."""

from __future__ import annotations

from typing import Any

import numpy as np
import pytest
from client import Client

from laconic._serve.function import Function
from laconic.errors import UsageError

A = np.random.RandomState(3).randn(10, 4)
B = A @ np.array([1.0, 2, 3, 4])


def squares(x: Any, inputs: np.ndarray, targets: np.ndarray) -> tuple[float, Any]:
    residual = inputs @ x - targets
    return 0.5 * float(residual @ residual) / len(inputs), inputs.T @ residual / len(inputs)


START = np.zeros(4)


def function(gradient: Any = squares, start: Any = START, **other: Any) -> Function:
    return Function(gradient, start, **{"train": (A, B), "test": None, "batch_size": 100, "measure": None, **other})


def test_gradient_descent_finds_the_least_squares(tmp_path):
    client = Client(function, tmp_path, workers=1)
    for round in range(2000):
        client.request("gradient", worker=0, round=round)
        client.x[:] -= np.float32(0.2) * client.g
    assert np.allclose(client.x, [1, 2, 3, 4], atol=1e-4)
    assert client.request("look", part="train", rows=100)["loss"] < 1e-8
    assert client.request("look", part="test", rows=100) == {"rows": 0}


def test_a_long_request_reports_progress(tmp_path):
    client, calls = Client(lambda: function(batch_size=3), tmp_path), []
    client.handler._progress = lambda: calls.append(1)
    client.request("look", part="train", rows=10)
    assert len(calls) == 4  # after each batch


def test_a_dict_of_arrays_is_one_vector(tmp_path):
    def gradient(x, rows):
        return 0.0, {"a": x["a"] * 2, "b": np.full((2, 3), float(rows[0]))}

    start = {"a": np.arange(2), "b": np.ones((2, 3))}
    client = Client(lambda: function(gradient, start, train=(np.arange(10),), batch_size=1), tmp_path)
    assert client.description["layers"] == [{"name": "a", "shape": [2]}, {"name": "b", "shape": [2, 3]}]
    assert client.x.tolist() == [0, 1, 1, 1, 1, 1, 1, 1]
    client.x[0] = 5
    client.request("gradient", worker=1, round=0)
    assert client.g[:2].tolist() == [10, 2] and 5 <= client.g[2] < 10


@pytest.mark.parametrize(
    "given, sentence",
    [
        ({"gradient": lambda x, a, b: a.sum(0)}, "must return \\(loss, gradient\\), it returned a ndarray"),
        ({"gradient": lambda x, a, b: (0, b)}, "arrays of the shapes of x"),
        ({"train": (A, B[:3])}, r"the arrays of train have \[10, 3\] rows"),
        ({"start": None}, "serve needs gradient=f, start=x0 and train="),
    ],
)
def test_invalid_arguments_are_refused_in_one_sentence(tmp_path, given, sentence):
    with pytest.raises(UsageError, match=sentence):
        Client(lambda: function(**given), tmp_path)


def test_the_export_has_the_types_of_the_start(tmp_path):
    client = Client(lambda: function(start=np.zeros(4, np.float16)), tmp_path)
    client.x[:] = [1, 2, 3, 4]
    client.request("export", path=str(tmp_path / "model.safetensors"))
    raw = (tmp_path / "model.safetensors").read_bytes()
    head = int.from_bytes(raw[:8], "little")
    assert b'"x": {"dtype": "F16", "shape": [4], "data_offsets": [0, 8]}' in raw[8 : 8 + head]
    assert np.frombuffer(raw[8 + head :], np.float16).tolist() == [1, 2, 3, 4]
