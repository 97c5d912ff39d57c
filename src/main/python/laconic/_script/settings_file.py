"""Reduces a settings file to hashes, without what may differ between the machines of one training."""

from __future__ import annotations

import hashlib
import json
import re
from contextlib import suppress
from itertools import takewhile
from typing import Any, NamedTuple

LINES_MAX, LINE_DIGITS = 400, 3

COMMENT = re.compile(r"""("(?:[^"\\]|\\.)*"|'[^']*')|(?:^|\s)#.*|^\s*(?:;|//).*""")
ENTRY = re.compile(r"""(?<![\w.-])([\w.-]+["']?\s*[:=]\s*)("(?:[^"\\]|\\.)*"|'[^']*'|[^\s,{}\[\]]+)""")

OWN_KEY = re.compile(
    r"(^|[_.-])(dir|directory|folder|password|secret|api_?key|(access|secret)_key|(hf|hub|api|auth|access)_token"
    r"|device|gpu|gpu_id|hostname|run_name|pin_memory|num_workers|num_threads)$|^(token|root|_name_or_path)$"
    r"|[_.-]root$|^(transformers|peft|trl|diffusers)_version$"
)
"""The value of such a key is a machine's own."""

PATH_KEY = re.compile(r"(^|[_.-])(data|dataset|file|path)$")
ABSOLUTE = re.compile(r"""["']?(/(?!/)|~/|[A-Za-z]:[\\/])""")

Hashes = list[str]
"""Of a whole file, and of its first lines. Only these travel, and are saved."""


class SettingsFile(NamedTuple):
    hashes: Hashes
    numbers: list[int]  # of the lines that have a hash

    @staticmethod
    def of(name: str, content: bytes) -> SettingsFile:
        """Leaves out line ends, a byte order mark, comments, empty lines, paths, secrets, and the layout of JSON."""
        is_wide = content.startswith((b"\xff\xfe", b"\xfe\xff"))
        text = content.decode("utf-16" if is_wide else "utf-8-sig", "replace")
        lines = {
            number: shared
            for number, line in enumerate(re.split(r"\r\n|\r|\n", text), 1)
            if (shared := ENTRY.sub(_shared, COMMENT.sub(lambda it: it[1] or "", line)).rstrip())
        }
        whole = "\n".join(lines.values())
        if name.lower().endswith(".json"):
            with suppress(ValueError, RecursionError):
                whole = json.dumps(json.loads(whole, object_hook=_without_order), sort_keys=True)
        numbers = list(lines)[:LINES_MAX]
        return SettingsFile([_hash(whole), "".join(_hash(lines[each])[:LINE_DIGITS] for each in numbers)], numbers)

    def difference(self, other: Hashes) -> str | None:
        """None for an equal file. Else such as " from line 3 on", or empty if the line is unknown."""
        if self.hashes[0] == other[0]:
            return None
        equal = takewhile(bool, map(str.__eq__, self.hashes[1], other[1]))
        index = sum(equal) // LINE_DIGITS
        return f" from line {self.numbers[index]} on" if index < len(self.numbers) else ""


def _shared(entry: re.Match[str]) -> str:
    """A key and its value, which is empty if it belongs to the machine. `drop_path: 0.1` names no path."""
    key, value = entry[1].strip("\"':= \t").lower(), entry[2]
    is_own = OWN_KEY.search(key) or ABSOLUTE.match(value) or PATH_KEY.search(key) and "/" in value
    return f'{entry[1]}""' if is_own else entry[0]


def _without_order(entries: dict[str, Any]) -> dict[str, Any]:
    """peft writes this set as a list, in an order that changes from process to process."""
    modules = entries.get("target_modules")
    return {**entries, "target_modules": sorted(map(str, modules))} if isinstance(modules, list) else entries


def _hash(text: str) -> str:
    return hashlib.blake2b(text.encode(errors="replace"), digest_size=8).hexdigest()
