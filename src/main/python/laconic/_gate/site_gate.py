"""Takes each message of a site apart, and refuses the message unless `kinds` lists all its parts."""

from __future__ import annotations

import base64
import json
import re
import struct
import sys
from collections.abc import Iterator
from typing import Any

from laconic._channel.channel import BAD_INPUT
from laconic._channel.gate import Fields, Gate
from laconic._exchange import packing, transfer
from laconic._gate.kinds import kinds
from laconic._gate.shapes import NOTHING, Misfit, Shape, is_number
from laconic._gate.shared import Shared
from laconic.errors import UsageError

Parts = Iterator[tuple[str, Any]]
"""Subjects with their contents."""


class SiteGate(Gate):
    """Reads the very bytes that a channel is about to write."""

    withholds_errors = True

    def __init__(self, shared: Shared) -> None:
        self.shared = shared
        self._shapes = {subject: shape for kind in kinds(shared) for subject, shape in kind.shapes.items()}
        self._offered: dict[int, str] = {}  # by the asking worker, the topic of a state that goes in chunks
        self._unsent: dict[int, int] = {}  # the bytes of that state, once its first chunk has passed

    def _shape(self, subject: str) -> Shape:
        return self._shapes.get(subject) or self._shapes.get(re.sub(r"-?\d+", "N", subject), NOTHING)

    def part(self, subject: str, value: Any) -> Any:
        return self._fit(subject, value, may_drop=True)

    def admit(self, subject: str, value: Any) -> None:
        """Raises a UsageError unless all of the value may leave."""
        self._fit(subject, value, may_drop=False)

    def _fit(self, subject: str, value: Any, may_drop: bool) -> Any:
        try:
            return self._shape(subject)(value, may_drop)
        except Misfit as misfit:
            if misfit.args:  # The refusal travels, and a key may be private.
                print(f'laconic: "{subject}" has the unlisted entry {list(misfit.args)}', file=sys.stderr)
            raise _refusal(subject) from None

    def check(self, fields: Fields, data: bytes, request: Fields | None) -> None:
        for subject, value in _of_fields(fields):
            self.admit(subject, value)
        if not data:
            return
        try:
            for subject, value in self._of_data(fields, data, request):
                self.admit(subject, value)
        except UsageError:
            raise
        except (ValueError, TypeError, LookupError, struct.error) as error:
            raise _refusal("unknown bytes") from error

    def _of_data(self, fields: Fields, data: bytes, request: Fields | None) -> Parts:
        if fields.get("publish") == "buffers":
            yield "buffers", packing.outline(data)
        elif "publish" in fields:
            yield from _of_value(fields["publish"], json.loads(data))
        elif fields.get("ask") == "post moments":
            yield "second moments", data
        elif fields.get("ask") == "state":
            yield "question", json.loads(data)
        elif request and request["do"] == "state":
            yield from self._of_answer(json.loads(request["bytes"]), data)
        else:
            yield "unknown bytes", data

    def _of_answer(self, question: Fields, data: bytes) -> Parts:
        """`Peers.answer` has made the data."""
        if "tensors" in question:
            yield "buffers", packing.outline(data[8:])  # after their round
        elif "chunk" in question:
            yield from self._of_chunk(question["asker"], question["chunk"], data)
        else:
            (topic,) = question.keys() - {"asker"}
            state = _whole(data)
            if isinstance(state, dict) and state.keys() == {"chunks"}:
                self._offered[question["asker"]] = topic
                yield "number", state["chunks"]
            else:
                yield f"answer {topic}", state

    def _of_chunk(self, asker: int, index: int, data: bytes) -> Parts:
        """The first chunk describes the whole state. The further chunks have only the values of its tensors."""
        if index == 0:
            self._unsent[asker] = 0
            state, size = transfer.outline(data)
            yield f"answer {self._offered[asker]}", state
            self._unsent[asker] = size
        self._unsent[asker] -= len(data)
        if self._unsent[asker] < 0:
            yield "unknown bytes", data


def _of_fields(fields: Fields) -> Parts:
    for name, value in fields.items():
        if is_number(value):
            yield "number", value
        elif name == "error" and (fields.get("refused") or fields.get("code") == BAD_INPUT):
            yield "refusal", value
        else:
            yield f"field {name}", value


def _of_value(key: str, value: Any) -> Parts:
    """JSON holds no tensors, so frozen statistics and a trainer's values come as a text in Base64."""
    if key == "frozen norms":
        value = _whole(base64.b64decode(value, validate=True))
    elif key.startswith("meeting") and isinstance(value, dict) and isinstance(value.get("value"), str):
        for place, of_process in _whole(base64.b64decode(value.pop("value"), validate=True)):
            yield f"meeting {place}", of_process
    yield f"value {key}", value


def _whole(data: bytes) -> Any:
    state, size = transfer.outline(data)
    if size != len(data):
        raise ValueError("further bytes follow the state")
    return state


def _refusal(subject: str) -> UsageError:
    return UsageError(
        f'a message with "{subject}" must not leave this site: with data="own" only the kinds under "What leaves a'
        ' site" in docs/reference/own-data.md may travel'
    )
