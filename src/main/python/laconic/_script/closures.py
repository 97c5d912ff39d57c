"""Finds in a script's source whether it calls `optimizer.step(closure)`.

The run must know that before the first step.
"""

from __future__ import annotations

import ast
from collections.abc import Iterable
from types import FrameType

from torch.optim import Optimizer

from laconic._script import optimizers, source


def are_used(scripts: Iterable[str], caller: FrameType | None) -> bool:
    """Whether a `step` gets a function, in these files or in those of their folders that they import.

    caller: the frame with the script's variables. They show which names are no optimizers, such as a scheduler's.
    """
    files = {file for script in scripts for file in source.files_of(script)}
    nodes = [node for file in files for node in ast.walk(source.tree(file))]
    functions, variables = _Functions(nodes), list(optimizers.variables(caller, {}))
    others = {name for name, _ in variables} - {name for name, each in variables if _may_optimize(each)}

    def has_closure(call: ast.Call, owner: ast.AST) -> bool:
        if isinstance(owner, ast.Name) and owner.id in others:
            return False
        is_named = any(each.arg == "closure" for each in call.keywords)
        return is_named or len(call.args) == 1 and functions.include(call.args[0])

    return any(
        has_closure(node, node.func.value)
        for node in nodes
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr == "step"
    )


def _may_optimize(value: object) -> bool:
    """`isinstance` would initialize lazy objects."""
    return value is None or issubclass(type(value), Optimizer)


class _Functions:
    """The names that stand for functions."""

    def __init__(self, nodes: list[ast.AST]) -> None:
        defined = [node for node in nodes if isinstance(node, ast.FunctionDef)]
        self._names = {node.name for node in defined}
        self._makers = {"partial", *(node.name for node in defined if _returns_function(node))}
        for node in nodes:
            if isinstance(node, ast.Assign) and self.include(node.value):
                self._names.update(map(_name, node.targets))
        self._names.discard("")

    def include(self, node: ast.AST) -> bool:
        """Whether an expression gives a function."""
        if isinstance(node, ast.Call):
            return _name(node.func) in self._makers
        is_own = not isinstance(node, ast.Attribute) or _name(node.value) == "self"
        return isinstance(node, ast.Lambda) or is_own and _name(node) in self._names or "closure" in _name(node)


def _name(node: ast.AST | None) -> str:
    """Of a variable or an attribute; else empty."""
    return str(getattr(node, "attr", getattr(node, "id", "")))


def _returns_function(function: ast.FunctionDef) -> bool:
    inner = {node.name for node in function.body if isinstance(node, ast.FunctionDef)}
    results = [node.value for node in function.body if isinstance(node, ast.Return)]
    return any(isinstance(each, ast.Lambda) or _name(each) in inner for each in results)
