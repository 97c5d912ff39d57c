"""Answers the JVM's quick questions about imports, which `PythonChecks` in the Java sources asks.

It needs only the standard library, imports no other package, and runs none of the script's code.
"""

from __future__ import annotations

import ast
import json
import os
import re
import sys
from collections.abc import Iterator
from importlib import util

from laconic._pinned import pin
from laconic._script import modules, source

PREFIX = "laconic-answer "

CHANGES_PATH = {"sys.path", "sys.modules", "sys.meta_path", "site.addsitedir", "autoroot", "rootutils", "pyrootutils"}
"""With one of these names a script may find further modules."""

HARMLESS_CALL = re.compile(
    r"print|load_dotenv|os\.(environ\.\w+|makedirs)"
    r"|(warnings|logging|logger|random|torch|np|numpy|matplotlib|mpl|plt|dotenv|faulthandler|multiprocessing|mp)\..+"
)
"""Scripts often have these between their imports."""


def print_file() -> None:
    """The argument is a module's name."""
    sys.path[0] = os.getcwd()
    file = modules.file_of(sys.argv[1])
    _answer([file] if file else [])


def print_origins() -> None:
    """The argument has the names of modules, with spaces between them."""
    _answer([getattr(modules.find(each), "origin", None) or "" for each in sys.argv[1].split()])


def print_missing() -> None:
    """The argument is a script. In the answer each package is followed by the file that imports it."""
    pin.begin()
    modules.set_path(sys.argv[1])
    _answer([word for pair in missing(sys.argv[1]).items() for word in pair])


def _answer(words: list[str]) -> None:
    print(f"\n{PREFIX}{json.dumps(words)}")


def changes_path(script: str) -> bool:
    return any(name in CHANGES_PATH or name.partition(".")[0] in CHANGES_PATH for name in source.names_used(script))


def statements(node: ast.AST) -> dict[str, str]:
    """By each module that an absolute import names: a statement that imports only that module. Else empty."""
    if isinstance(node, ast.Import):
        return {each.name: f"import {each.name}" for each in node.names}
    return {node.module or "": ast.unparse(node)} if isinstance(node, ast.ImportFrom) and not node.level else {}


def missing(script: str) -> dict[str, str]:
    """The packages that Laconic or the script is sure to import, and that this Python lacks, with a file that does."""
    if changes_path(script):
        return {}
    packages = {"numpy": script}
    for file, node in _in_order([*source.packages_around(script), script], script, set()):
        if _may_install(node):
            break
        for module in statements(node):
            packages.setdefault(module.partition(".")[0], file)
    return {each: packages[each] for each in sorted(packages) if each not in sys.modules and not util.find_spec(each)}


def _in_order(files: list[str], script: str, seen: set[str]) -> Iterator[tuple[str, ast.stmt]]:
    """The top-level statements of these files, and of the script's files that those import, as Python runs them."""
    for file in files:
        if file not in seen:
            seen.add(file)
            for node in source.tree(file).body:
                if getattr(node, "is_lazy", False):  # Python imports it at its first use, which may never come.
                    continue
                if isinstance(node, (ast.Assign, ast.AnnAssign)) and "__lazy_modules__" in ast.unparse(node):
                    return
                yield file, node
                yield from _in_order(list(source.imported(node, file, script)), script, seen)


def _may_install(node: ast.stmt) -> bool:
    """Whether a statement makes an unknown call for its effect, or starts a program. Later imports may find more."""
    if isinstance(node, source.SCOPES):
        return False
    if isinstance(node, ast.If) and ast.unparse(node.test) == "__name__ == '__main__'":
        return False
    calls = (each.value for each in ast.walk(node) if isinstance(each, ast.Expr) and isinstance(each.value, ast.Call))
    return any(not HARMLESS_CALL.fullmatch(ast.unparse(each.func)) for each in calls) or any(
        getattr(each, "id", "") == "subprocess" for each in ast.walk(node)
    )
