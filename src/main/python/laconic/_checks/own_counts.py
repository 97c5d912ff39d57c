"""Finds the lines of a script with `pace="own"` that assume that a worker sees every step, such as
`if step % 100 == 0`."""

from __future__ import annotations

import ast
import os
import re
from collections.abc import Iterable, Iterator

from laconic._script import source

EVENTS = {"average", "save", "save_pretrained", "eval"}
"""A call with such a name shows that a condition is no accumulation."""

RATE = re.compile(r"^lr$|\['lr']$")

Finding = tuple[ast.expr, str]


def warnings(files: Iterable[str]) -> list[str]:
    """One warning for each kind of mistake, which names its first line."""
    found: dict[str, str] = {}
    for file in dict.fromkeys(each for script in sorted(files) for each in source.files_of(script)):
        for node, advice in _findings(source.tree(file)):
            found.setdefault(
                advice, f'{os.path.basename(file)}, line {node.lineno}: with pace="own", `{ast.unparse(node)}` {advice}'
            )
    return list(found.values())


def _findings(tree: ast.Module) -> Iterator[Finding]:
    assigned = {ast.unparse(each.targets[0]): each.value for each in ast.walk(tree) if isinstance(each, ast.Assign)}
    functions = {each.name: each for each in ast.walk(tree) if isinstance(each, ast.FunctionDef)}
    for loop in [each for each in ast.walk(tree) if isinstance(each, ast.For)]:
        sources = [loop.iter, *(assigned[each] for each in _names(loop.iter) if each in assigned)]
        called = {
            each.func.attr: each.func for one in sources for each in _calls(one) if isinstance(each.func, ast.Attribute)
        }
        if not (dealt := called.get("steps") or called.get("shard")):
            continue
        targets = [ast.unparse(each) for each in getattr(loop.target, "elts", [loop.target])]
        counts = {targets.pop(0)} if any("enumerate" in _names(each) for each in sources) else set()
        counts |= {
            ast.unparse(each.target)
            for each in loop.body
            if isinstance(each, ast.AugAssign) and ast.unparse(each.value) == "1"
        }
        positions = {f"{ast.unparse(dealt.value)}.step", *(targets[:1] if dealt.attr == "steps" else ())}
        yield from _in_body(loop.body, positions, counts, functions)


def _in_body(
    body: list[ast.stmt], positions: set[str], counts: set[str], functions: dict[str, ast.FunctionDef]
) -> Iterator[Finding]:
    """positions: the names of the run's position. counts: those of counters of this worker's batches."""
    for statement in body:
        if isinstance(statement, (ast.If, ast.While)) and "every" in _called(statement.test):
            continue
        if isinstance(statement, ast.If) and not statement.orelse and not isinstance(statement.body[-1], ast.Continue):
            yield from _in_condition(statement.test, statement.body, positions, counts)
        elif isinstance(statement, ast.Assign) and isinstance(statement.value, (ast.Compare, ast.BoolOp)):
            yield from _in_condition(statement.value, [], positions, counts)
        elif (
            isinstance(statement, ast.Assign)
            and RATE.search(ast.unparse(statement.targets[0]))
            and _names(statement.value) & counts
        ):
            yield (
                statement.value,
                "makes the learning rate follow only this worker's batches. Compute it from run.step.",
            )
        for call in _calls(statement) if isinstance(statement, (ast.Expr, ast.Assign)) else ():
            if function := functions.get(ast.unparse(call.func)):
                passed = {name.arg for name, given in zip(function.args.args, call.args) if _names(given) & positions}
                yield from _in_body(function.body, passed, set(), {})
        yield from _in_body(
            [*getattr(statement, "body", ()), *getattr(statement, "orelse", ())], positions, counts, functions
        )


def _in_condition(test: ast.expr, body: list[ast.stmt], positions: set[str], counts: set[str]) -> Iterator[Finding]:
    called = {name for each in body for name in _called(each)}
    breaks = any(isinstance(each, ast.Break) for each in body)
    remainders = [each for each in ast.walk(test) if isinstance(each, ast.BinOp) and isinstance(each.op, ast.Mod)]
    for each in remainders:
        if _names(each.left) & positions and {"step", "zero_grad"} <= called:
            yield (
                each,
                (
                    "makes a worker accumulate unequal numbers of batches. Write `for i, "
                    "step in enumerate(run.steps(…))`, and use i."
                ),
            )
        elif _names(each.left) & positions:
            yield (
                each,
                (
                    "has each value in only one worker, because the steps are dealt. "
                    "Write `if run.every(k):` for a periodic event."
                ),
            )
        elif _names(each.left) & counts and called & EVENTS and "step" not in called:
            yield each, "counts only this worker's batches. Write `if run.every(k):` for a periodic event."
    for compared in [each for each in ast.walk(test) if isinstance(each, ast.Compare) and each.left not in remainders]:
        names, is_equality = (
            _names(compared),
            isinstance(compared.ops[0], ast.Eq) and ast.unparse(compared.comparators[0]) != "0",
        )
        if names & counts and (breaks or is_equality and "len" in names):
            yield compared, "counts only this worker's batches, and not those of the run. Compare run.step, with >=."
        elif (
            names & positions
            and is_equality
            and not remainders
            and not any(isinstance(each, ast.Raise) for each in body)
        ):
            yield (
                compared,
                (
                    "is true in only one worker, because the steps are dealt. Compare with >=, "
                    "or begin another `run.steps(…)` there."
                ),
            )


def _calls(node: ast.AST) -> list[ast.Call]:
    return [each for each in ast.walk(node) if isinstance(each, ast.Call)]


def _called(node: ast.AST) -> set[str]:
    return {ast.unparse(each.func).rpartition(".")[2] for each in _calls(node)}


def _names(node: ast.AST) -> set[str]:
    return {ast.unparse(each) for each in ast.walk(node) if isinstance(each, (ast.Name, ast.Attribute))}
