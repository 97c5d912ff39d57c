"""Finds a site's files in a run's folder, whatever its rank is now, and keeps the secret seed of its random numbers
there.

A site that began as worker 2 has `site-2.json`, and always saves its states as `worker-2.state`. Several sites may
share the folder.
"""

from __future__ import annotations

import glob
import json
import os
import re
import secrets
import sys
import zlib
from collections.abc import Callable
from contextlib import suppress
from itertools import count
from typing import Any, NamedTuple

from laconic._data.generators import Secret

UNCHECKED = {"name", "command", "number", "secret"}
"""The fields of an earlier release's file, which has no checksum."""


class Identity(NamedTuple):
    number: int  # of its files
    secret: Secret


def new_secret(*address: object) -> Secret:
    """With `LACONIC_SITE_SEED` it depends only on that text and the address."""
    return Secret.of(os.environ.get("LACONIC_SITE_SEED") or secrets.token_hex(32), *address)


def find(
    folder: str | None, name: str | None, worker: int, may_have_moved: bool, on_damaged: Callable[[str], None]
) -> Identity:
    """A site without a name is known by its command, and then by its rank. may_have_moved: whether it may have had
    another rank.

    A site whose file is damaged or missing keeps its states, and gets a new secret.
    """
    if not folder:
        return Identity(worker, new_secret(name or worker))
    stored, command = _stored(folder, on_damaged), [os.getcwd(), *sys.argv]

    def fit(number: int) -> tuple[bool, bool, bool]:
        is_unused = name and not glob.glob(os.path.join(glob.escape(str(folder)), f"worker-{number}.state*"))
        return not is_unused, stored[number]["command"] == command, number == worker

    if own := [
        number for number, each in stored.items() if each["name"] == name and (may_have_moved or number == worker)
    ]:
        number = max(own, key=fit)
        return Identity(number, Secret(stored[number]["secret"]))
    unclaimed = _numbers_of_states(folder) - stored.keys()
    if may_have_moved and len(unclaimed) == 1:
        number = unclaimed.pop()
    else:
        number = next(each for each in count(worker) if each not in stored or not may_have_moved)
    new = Identity(number, new_secret(name or worker))
    with suppress(OSError):  # The first save warns of such a folder.
        _write(os.path.join(folder, f"site-{new.number}.json"), {"name": name, "command": command, **new._asdict()})
    return new


def _numbers_of_states(folder: str) -> set[int]:
    paths = glob.glob(os.path.join(glob.escape(folder), "worker-*.state*"))
    return {int(found[1]) for each in paths if (found := re.search(r"(\d+)\.state(-\d+)?$", each))}


def _text(fields: dict[str, Any]) -> bytes:
    return json.dumps({**fields, "checksum": zlib.crc32(json.dumps(fields).encode())}).encode() + b"\n"


def _write(path: str, fields: dict[str, Any]) -> None:
    """Atomically, because another site may be reading the folder."""
    os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
    aside = f"{path}.new"
    with open(os.open(aside, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as file:
        file.write(_text(fields))
        file.flush()
        os.fsync(file.fileno())
    os.replace(aside, path)


def _read(path: str) -> dict[str, Any] | None:
    """None if the file is damaged."""
    with suppress(OSError, ValueError), open(path, "rb") as file:
        fields = json.loads(text := file.read())
        if isinstance(fields, dict):
            is_unchecked = fields.keys() == UNCHECKED
            fields.pop("checksum", None)
            return fields if is_unchecked or text == _text(fields) else None
    return None


def _stored(folder: str, on_damaged: Callable[[str], None]) -> dict[int, dict[str, Any]]:
    found = {}
    for path in sorted(glob.glob(os.path.join(glob.escape(folder), "site-*.json"))):
        if fields := _read(path):
            found[fields["number"]] = fields
        else:
            on_damaged(path)
    return found
