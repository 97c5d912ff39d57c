"""Reads the dependencies in a `pyproject.toml`."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Sequence
from pathlib import Path

from . import Refusal


def dependencies(file: Path, extras: Sequence[str] = ()) -> list[str] | None:
    """The project's dependencies with those of some extras. None if the file leaves them to a build tool."""
    try:
        project = tomllib.loads(file.read_text(encoding="utf-8-sig")).get("project")
    except (OSError, ValueError) as e:
        raise Refusal(f"{file} cannot be read: {e}") from e
    if not isinstance(project, dict) or "dependencies" in project.get("dynamic", ()):
        return None
    optional = project.get("optional-dependencies", {})
    lists = [project.get("dependencies", []), *optional.values()]
    if not all(isinstance(each, list) and all(isinstance(entry, str) for entry in each) for each in lists):
        raise Refusal(f'{file} has dependencies that are no list of strings; write them as in ["torch>=2.0"]')
    found: list[str] = []
    pending = [*lists[0], *(entry for extra in extras for entry in optional.get(extra, []))]
    seen = set(extras)
    for entry in pending:
        # An extra may include others by the project's name, which on an index may belong to a stranger.
        own = re.match(r"([\w.-]+)\s*\[([^]]*)\]", entry)
        if own and _normalized(own[1]) == _normalized(str(project.get("name"))):
            for extra in sorted(set(re.findall(r"[\w.-]+", own[2])) - seen):
                seen.add(extra)
                pending += optional.get(extra, [])
        else:
            found.append(entry)
    return found


def _normalized(name: str) -> str:
    return re.sub(r"[-_.]+", "-", name).lower()
