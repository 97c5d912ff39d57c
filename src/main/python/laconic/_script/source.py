"""Analyzes a script's source code: which Laconic functions it uses, and whether a call is inside a loop over epochs."""

from __future__ import annotations

import ast
import dis
import gc
import inspect
import linecache
import os
import sys
import textwrap
import zlib
from collections.abc import Iterator, Sequence
from functools import cache, partial
from types import FrameType, TracebackType
from typing import Any

from laconic._pinned import pin

FILES = 200
SCOPES = ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef
LIBRARIES = os.path.dirname(os.__file__), os.path.dirname(os.path.dirname(__file__))

root: str | None = None
"""For a script that runs as a module: the folder of its outermost package, where absolute imports begin."""


@cache
def tree(file: str) -> ast.Module:
    """Empty for a file that cannot be read. A notebook's cells are in `linecache`."""
    try:
        return ast.parse("".join(linecache.getlines(file)))
    except (SyntaxError, ValueError):
        return ast.Module([], [])


@cache
def names_used(script: str) -> frozenset[str]:
    """Imports, and attributes such as `laconic.sync` and `.shard`, in a script and in the files of its folder that it
    imports."""
    names = set()
    for file in files_of(script):
        for node in ast.walk(tree(file)):
            if isinstance(node, ast.Attribute):
                names |= {f".{node.attr}", f"{getattr(node.value, 'id', '')}.{node.attr}"}
            elif isinstance(node, ast.ImportFrom):
                names |= {f"{node.module}.{each.name}" for each in node.names}
            elif isinstance(node, ast.Import):
                names |= {each.name for each in node.names}
    return frozenset(names)


@cache
def line_name(file: str, number: int) -> str:
    """A name of a line that stays if the script is edited elsewhere."""
    lines = linecache.getlines(file)[:number]
    return f"{zlib.crc32(lines[-1].encode())} {lines.count(lines[-1])}" if lines else str(number)


def is_in_for_loop(frame: FrameType | None) -> bool:
    """Whether a `for` statement asks for a generator's next item, also through wrappers.

    False for `next(…)`. frame: the generator's.
    """
    while frame and (frame.f_code.co_flags & inspect.CO_GENERATOR or frame.f_code.co_name == "__next__"):
        frame = frame.f_back
    return frame is not None and _instruction(frame) == "FOR_ITER"


def is_raising(frame: FrameType | None) -> bool:
    """Whether an exception closes a generator, other than `sys.exit`.

    Python does not say so, but has the traceback. frame: the generator's.
    """
    while frame and frame.f_code.co_flags & inspect.CO_GENERATOR and (frame := frame.f_back):
        # Else a `break`, or a wrapper that is closed too.
        if (name := _instruction(frame)) not in ("POP_ITER", "POP_TOP", "YIELD_VALUE", "RESUME"):
            raises_again = "RAISE" in name and not frame.f_code.co_flags & inspect.CO_GENERATOR
            found = [each for each in gc.get_referrers(frame) if isinstance(each, TracebackType)]
            if found := [each for each in found if raises_again or each.tb_lasti == frame.f_lasti]:
                return not any(map(_is_exit, found))
    return False


def _is_exit(trace: TracebackType) -> bool:
    """Whether the line at which an exception has begun calls `sys.exit`, or raises `SystemExit`, under any name."""
    while trace.tb_next:
        trace = trace.tb_next
    frame = trace.tb_frame
    names = {**frame.f_builtins, **frame.f_globals, **frame.f_locals}
    for node in ast.walk(tree(frame.f_code.co_filename)):
        if isinstance(node, (ast.Call, ast.Raise)) and node.lineno <= trace.tb_lineno <= (node.end_lineno or 0):
            value = _value_of(node.func if isinstance(node, ast.Call) else node.exc, names)
            value = value.func if type(value) is partial else value
            if value is sys.exit or issubclass(value if isinstance(value, type) else type(value), SystemExit):
                return True
    return False


def _value_of(node: ast.AST | None, names: dict[str, Any]) -> Any:
    """Of a name or an attribute; else None. It runs none of the script's code."""
    if isinstance(node, ast.Attribute):
        return inspect.getattr_static(_value_of(node.value, names), node.attr, None)
    return names.get(node.id) if isinstance(node, ast.Name) else None


def _instruction(frame: FrameType) -> str:
    return next(name for code in frame.f_code.co_code[frame.f_lasti :: -2] if (name := dis.opname[code]) != "CACHE")


def files_of(script: str) -> list[str]:
    """A script, and the files of its folder that it imports."""
    files = list(dict.fromkeys([script, *packages_around(script)]))
    for file in files:
        for node in ast.walk(tree(file)):
            for each in imported(node, file, script):
                if each not in files and len(files) < FILES:
                    files.append(each)
    return files


def folder_of(script: str) -> str:
    """The folder in which a script's absolute imports begin."""
    return root if root and script.startswith(os.path.join(root, "")) else os.path.dirname(script)


def packages_around(script: str) -> list[str]:
    """The `__init__.py` files that run before a module, the outermost first."""
    top = folder_of(script)
    parts = script[len(top) :].strip(os.sep).split(os.sep)
    files = (os.path.join(top, *parts[:depth], "__init__.py") for depth in range(1, len(parts)))
    return list(filter(pin.is_module, files))


def is_library(file: str) -> bool:
    return "site-packages" in file or "dist-packages" in file or file.startswith(LIBRARIES)


def imported(node: ast.AST, file: str, script: str) -> Iterator[str]:
    """The script's own files that a node of `file` imports."""
    folder = folder_of(script)
    if isinstance(node, ast.Import):
        modules = [each.name for each in node.names]
    elif isinstance(node, ast.ImportFrom):
        modules = [node.module or "", *(f"{node.module or ''}.{each.name}" for each in node.names)]
        folder = os.path.join(os.path.dirname(file), *[".."] * (node.level - 1)) if node.level else folder
    else:
        return
    if folder == root and is_library(folder):  # The libraries beside an installed package are not the script's.
        package = os.path.relpath(script, folder).split(os.sep)[0]
        modules = [each for each in modules if each.partition(".")[0] == package]
    for module in modules:
        stem = os.path.normpath(os.path.join(folder, *module.split(".")))
        yield from filter(pin.is_module, [f"{stem}.py", os.path.join(stem, "__init__.py")])


def in_loop(frame: FrameType | None) -> bool:
    """Whether the script is in the body of a loop, such as one over epochs: in this frame, or in one that has called
    it."""
    innermost = True
    while frame:
        code = frame.f_code
        if not is_library(code.co_filename):
            if _repeats(tree(code.co_filename), frame.f_lineno or 0, innermost, False):
                return True
            innermost = False
        frame = frame.f_back if code.co_name != "<module>" else None
    return False


def _repeats(node: ast.AST, line: int, innermost: bool, found: bool) -> bool:
    """innermost: whether the line itself has the loop over batches, and not a call that leads to it."""
    for child in ast.iter_child_nodes(node):
        if getattr(child, "lineno", line + 1) <= line <= (getattr(child, "end_lineno", None) or 0):
            return _repeats(
                child,
                line,
                innermost,
                not isinstance(child, SCOPES) and (found or _loop_contains(child, line, innermost)),
            )
        if not hasattr(child, "lineno") and _repeats(child, line, innermost, False):  # such as a case of a match
            return True
    return found


def _loop_contains(node: ast.AST, line: int, innermost: bool) -> bool:
    """Whether a node is a loop that repeats the line."""
    if isinstance(node, (ast.For, ast.AsyncFor)):
        in_header = line <= (node.iter.end_lineno or 0)
        in_body = node.body[0].lineno <= line <= (node.body[-1].end_lineno or 0)
        return in_body and (not (in_header and innermost) or _calls_steps(node.body))
    if isinstance(node, ast.While):
        return line <= (node.body[-1].end_lineno or 0)
    if isinstance(node, (ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)):
        return not innermost or _calls_steps(
            [each for each in ast.iter_child_nodes(node) if each is not node.generators[0]]
        )
    return False


def _calls_steps(nodes: Sequence[ast.AST]) -> bool:
    """Whether the nodes call `steps`.

    That distinguishes the loop over epochs from the loop over batches on the same line.
    """
    called = [each.func for node in nodes for each in ast.walk(node) if isinstance(each, ast.Call)]
    return any(getattr(each, "attr", getattr(each, "id", None)) == "steps" for each in called)


def awaits_global_step(method: Any) -> bool:
    """Whether a trainer's hook waits for certain values of `global_step`, as that of TRL's `sync_ref_model` does."""
    if getattr(method, "__module__", "").startswith(("transformers.", "lightning.", "pytorch_lightning.", "laconic.")):
        return False
    try:
        nodes = list(ast.walk(ast.parse(textwrap.dedent(inspect.getsource(method)))))
    except (OSError, SyntaxError, TypeError):
        return False
    names = {
        "global_step",
        *(
            ast.unparse(each.targets[0])
            for each in nodes
            if isinstance(each, ast.Assign) and _reads(each.value, {"global_step"})
        ),
    }
    remainders = [each for each in nodes if isinstance(each, ast.BinOp) and isinstance(each.op, ast.Mod)]
    equalities = [each for each in nodes if isinstance(each, ast.Compare) and isinstance(each.ops[0], (ast.Eq, ast.In))]
    return any(_reads(each.left, names) for each in remainders) or any(_reads(each.left, names) for each in equalities)


def _reads(node: ast.AST, names: set[str]) -> bool:
    return any(getattr(each, "attr", getattr(each, "id", None)) in names for each in ast.walk(node))
