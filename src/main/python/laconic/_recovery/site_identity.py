"""Finds a site's files in a run's folder, whatever its rank is now, and keeps the secret seed of its random numbers
there.

A site that began as worker 2 has `site-2.json`, and always saves its states as `worker-2.state`. Several sites may
share the folder.
"""

from __future__ import annotations

import glob
import json
import os
import secrets
import sys
from contextlib import suppress
from itertools import count
from typing import Any, NamedTuple

from laconic._data.generators import Secret


class Identity(NamedTuple):
    number: int  # of its files
    secret: Secret


def new_secret(*address: object) -> Secret:
    """With `LACONIC_SITE_SEED` it depends only on that text and the address."""
    return Secret.of(os.environ.get("LACONIC_SITE_SEED") or secrets.token_hex(32), *address)


def find(folder: str | None, name: str | None, worker: int, may_have_moved: bool) -> Identity:
    """A site without a name is known by its command, and then by its rank. may_have_moved: whether it may have had
    another rank."""
    if not folder:
        return Identity(worker, new_secret(name or worker))
    stored, command = _stored(folder), [os.getcwd(), *sys.argv]

    def fit(number: int) -> tuple[bool, bool, bool]:
        is_unused = name and not glob.glob(os.path.join(glob.escape(str(folder)), f"worker-{number}.state*"))
        return not is_unused, stored[number]["command"] == command, number == worker

    if own := [
        number for number, each in stored.items() if each["name"] == name and (may_have_moved or number == worker)
    ]:
        number = max(own, key=fit)
        return Identity(number, Secret(stored[number]["secret"]))
    new = Identity(
        next(each for each in count(worker) if each not in stored or not may_have_moved), new_secret(name or worker)
    )
    with suppress(OSError):  # The first save warns of such a folder.
        os.makedirs(folder, 0o700, exist_ok=True)
        with open(
            os.open(os.path.join(folder, f"site-{new.number}.json"), os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w"
        ) as file:
            print(json.dumps({"name": name, "command": command, **new._asdict()}), file=file, flush=True)
            os.fsync(file.fileno())
    return new


def _stored(folder: str) -> dict[int, dict[str, Any]]:
    found = []
    for path in sorted(glob.glob(os.path.join(glob.escape(folder), "site-*.json"))):
        with suppress(OSError, ValueError), open(path) as file:  # Another site may be writing its file.
            found.append(json.load(file))
    return {each["number"]: each for each in found}
