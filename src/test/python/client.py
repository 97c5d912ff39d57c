"""A test client that sends requests to a served model as the JVM does, but within one process."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import numpy as np

from laconic._channel.protocol import PROTOCOL
from laconic._serve.answers import RequestHandler


class Client:
    """A served model after the request `begin`, with its vectors x, g and s."""

    def __init__(self, make: Callable[[], Any], folder: Path, **begin: Any) -> None:
        vectors = folder / "vectors"
        self.handler = RequestHandler(make)
        given = {"protocol": PROTOCOL, "seed": 1, "workers": 2, "split": "contiguous", "steps": False, **begin}
        self.description = self.request("begin", vectors=str(vectors), **given)
        d = self.description["dimension"]
        numbers = np.memmap(vectors, np.float32, "r+")
        vectors.unlink()
        self.x, self.g, self.s = np.split(numbers, [d, 2 * d])

    def request(self, do: str, **request: Any) -> Any:
        """The reply, after a round trip through JSON."""
        return json.loads(json.dumps(self.handler.handle(json.loads(json.dumps({"do": do, **request})))))
