"""Answers the JVM's quick questions about imports, which `PythonChecks` in the Java sources asks.

It needs only the standard library, imports no other package, and runs none of the script's code.
"""

from __future__ import annotations

import ast
import json
import os
import sys
from collections.abc import Iterator
from importlib import util

from laconic._pinned import pin
from laconic._script import modules, source

PREFIX = "laconic-answer "

CHANGES_PATH = {"sys.path", "sys.modules", "sys.meta_path", "site.addsitedir", "autoroot", "rootutils", "pyrootutils"}
"""With one of these names a script may find further modules."""


def print_file() -> None:
    """The argument is a module's name."""
    sys.path[0] = os.getcwd()
    file = modules.file_of(sys.argv[1])
    _answer([file] if file else [])


def print_missing() -> None:
    """The argument is a script."""
    pin.begin()
    modules.set_path(sys.argv[1])
    _answer(missing(sys.argv[1]))


def _answer(words: list[str]) -> None:
    print(f"\n{PREFIX}{json.dumps(words)}")


def changes_path(script: str) -> bool:
    return any(name in CHANGES_PATH or name.partition(".")[0] in CHANGES_PATH for name in source.names_used(script))


def statements(node: ast.AST) -> dict[str, str]:
    """By each module that an absolute import names: a statement that imports only that module. Else empty."""
    if isinstance(node, ast.Import):
        return {each.name: f"import {each.name}" for each in node.names}
    return {node.module or "": ast.unparse(node)} if isinstance(node, ast.ImportFrom) and not node.level else {}


def missing(script: str) -> list[str]:
    """The packages that Laconic or the script is sure to import, and that this Python lacks."""
    if changes_path(script):
        return []
    packages = {"numpy"}
    for node in _in_order([*source.packages_around(script), script], script, set()):
        if _may_install(node):
            break
        packages.update(module.partition(".")[0] for module in statements(node))
    return sorted(each for each in packages if each not in sys.modules and util.find_spec(each) is None)


def _in_order(files: list[str], script: str, seen: set[str]) -> Iterator[ast.stmt]:
    """The top-level statements of these files, and of the script's files that those import, as Python runs them."""
    for file in files:
        if file not in seen:
            seen.add(file)
            for node in source.tree(file).body:
                if getattr(node, "is_lazy", False):  # Python imports it at its first use, which may never come.
                    continue
                if isinstance(node, (ast.Assign, ast.AnnAssign)) and "__lazy_modules__" in ast.unparse(node):
                    return
                yield node
                yield from _in_order(list(source.imported(node, file, script)), script, seen)


def _may_install(node: ast.stmt) -> bool:
    """Whether a statement makes a call for its effect, or starts a program. Later imports may then find more."""
    if isinstance(node, source.SCOPES):
        return False
    if isinstance(node, ast.If) and ast.unparse(node.test) == "__name__ == '__main__'":
        return False
    return any(
        isinstance(each, ast.Expr) and isinstance(each.value, ast.Call) or getattr(each, "id", "") == "subprocess"
        for each in ast.walk(node)
    )
