"""Cuts the lines that step a schedule out of a Lightning module's method, so that they can run without a batch.

    def training_step(self, batch, batch_idx):
        ...
        schedule = self.lr_schedulers()
        if self.trainer.is_last_batch:
            schedule.step()

The **excerpt** of this method has its last three lines. An excerpt changes nothing: it yields each call of `step` in
place of making that call. A method has no excerpt if such a call depends on the batch, or on a counter of the script.
"""

from __future__ import annotations

import ast
import copy
import inspect
from collections.abc import Iterator, Sequence
from typing import Any

from laconic._script import source

PLACES = {"is_last_batch", "current_epoch", "global_step"}
"""The attributes that say where the training is."""

HARMLESS = {"lr_schedulers", "optimizers", "isinstance", "len", "int", "min", "max", "list", "zip", "enumerate"}
"""The only functions that an excerpt calls."""

MEASURED = {"callback_metrics", "logged_metrics"}
"""The attributes that differ among the workers."""

Call = tuple[Any, tuple[Any, ...]]
"""A scheduler, and the arguments of its `step`."""


class NoExcerptError(Exception):
    """The method's calls of `step` need more than the place in the training."""


class Excerpt:
    def __init__(self, module: Any, method: str, schedulers: Sequence[Any], callers: Sequence[str] = ()) -> None:
        """callers: the methods through which Lightning reaches this one."""
        self._module, self._schedulers, self._path = module, schedulers, [*callers, method]
        function = inspect.unwrap(getattr(type(module), method))
        self._file = function.__code__.co_filename
        self._definition = _definition(function)
        self._scope = {**function.__globals__, **inspect.getclosurevars(function).nonlocals}
        self._holders = self._names_of_schedulers()
        self._needed: set[str] = set()
        self.lines: set[tuple[str, int]] = set()  # the file and the line of each call of `step`
        self.reads_place = False

        body = ast.Module(self._cut_method(), [])
        self.parameters = [each.arg for each in self._definition.args.args]
        self.used_parameters = [each for each in self.parameters if each in self._needed]
        self.reads_place |= any(each.rpartition(".")[2] in PLACES for each in self._needed)

        variables = {*function.__code__.co_varnames, *function.__code__.co_cellvars} - set(self.parameters)
        if not self._needed & variables <= _names(body, ast.Store):  # as for a function that the method defines
            raise NoExcerptError
        lines = ast.unparse(body).splitlines()
        text = "\n    ".join([f"def excerpt({', '.join(self.used_parameters)}):", *lines, "yield from ()"])
        code = compile(text, f"<the lines of {method} that step a schedule>", "exec")
        exec(code, self._scope)  # noqa: S102 - These are the script's own lines.

    def calls(self, *arguments: Any) -> Iterator[Call]:
        """arguments: those of the method, beginning with the module."""
        given = dict(zip(self.parameters, arguments))
        yield from self._scope["excerpt"](*(given[each] for each in self.used_parameters))

    def _names_of_schedulers(self) -> set[str]:
        """The attributes and variables that hold a scheduler, or a list of them."""
        known = set(map(id, self._schedulers))
        names = {f"self.{name}" for name, value in vars(self._module).items() if id(value) in known}
        names |= {"self.lr_schedulers", "self.trainer.lr_scheduler_configs"}
        bindings = [each for each in ast.walk(self._definition) if isinstance(each, (ast.Assign, ast.For))]
        for each in sorted(bindings, key=lambda each: each.lineno):
            target, value = (each.target, each.iter) if isinstance(each, ast.For) else (each.targets[0], each.value)
            if _names(value, ast.Load) & names:
                names |= _names(target, ast.Store)
        return names

    def _cut_method(self) -> list[ast.stmt]:
        """Each kept line may need further variables, and so further lines."""
        while True:
            needed = set(self._needed)
            body = self._cut(self._definition.body)
            if self._needed == needed:
                return body

    def _cut(self, body: list[ast.stmt]) -> list[ast.stmt]:
        return [kept for statement in body for kept in self._cut_statement(statement)]

    def _cut_statement(self, statement: ast.stmt) -> list[ast.stmt]:
        if isinstance(statement, (ast.If, ast.For)):
            return self._cut_branches(statement)
        if isinstance(statement, ast.With) and not any(map(self._sets_needed, statement.items)):
            return self._cut(statement.body)
        if isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Call):
            return self._cut_call(statement.value)
        if isinstance(statement, (ast.Return, ast.Continue, ast.Break)):
            skips_call = any(file == self._file and line > statement.lineno for file, line in self.lines)
            jump = ast.Return(None) if isinstance(statement, ast.Return) else statement
            return [jump] if skips_call else []
        if not self._sets_needed(statement):
            return []
        if not isinstance(statement, (ast.Assign, ast.AnnAssign)):
            raise NoExcerptError
        self._need(statement)
        return [statement]

    def _cut_branches(self, statement: ast.If | ast.For) -> list[ast.stmt]:
        body, orelse = self._cut(statement.body), self._cut(statement.orelse)
        if not body and not orelse:
            return []
        self._need(statement.test if isinstance(statement, ast.If) else statement.iter)
        kept = copy.copy(statement)
        kept.body, kept.orelse = body or [ast.Pass()], orelse
        return [kept]

    def _cut_call(self, call: ast.Call) -> list[ast.stmt]:
        if not isinstance(call.func, ast.Attribute) or call.keywords:
            return []
        owner, name = call.func.value, call.func.attr
        if name == "step" and _names(owner, ast.Load) & self._holders:
            self._need(owner, *call.args)
            self.lines.add((self._file, call.lineno))
            return [ast.Expr(ast.Yield(ast.Tuple([owner, ast.Tuple(call.args, ast.Load())], ast.Load())))]
        if ast.unparse(owner) == "self" and is_scripts_method(self._module, name) and name not in self._path:
            return self._cut_helper(name, [owner, *call.args])
        return []

    def _cut_helper(self, name: str, arguments: list[ast.expr]) -> list[ast.stmt]:
        """For a call of another method of the module."""
        helper = Excerpt(self._module, name, self._schedulers, self._path)
        if not helper.lines:
            return []
        given = dict(zip(helper.parameters, arguments))
        if not given.keys() >= set(helper.used_parameters):
            raise NoExcerptError
        used = [given[each] for each in helper.used_parameters]
        self._need(*used)
        self.lines |= helper.lines
        self.reads_place |= helper.reads_place
        self._scope[f"excerpt_of_{name}"] = helper._scope["excerpt"]
        return [ast.Expr(ast.YieldFrom(ast.Call(ast.Name(f"excerpt_of_{name}", ast.Load()), used, [])))]

    def _sets_needed(self, node: ast.AST) -> bool:
        return bool(_names(node, ast.Store) & self._needed)

    def _need(self, *kept: ast.AST) -> None:
        for node in kept:
            if not all(map(_is_harmless, ast.walk(node))):
                raise NoExcerptError
            self._needed |= _names(node, ast.Load)


def is_scripts_method(module: Any, name: str) -> bool:
    method = inspect.getattr_static(type(module), name, None)
    libraries = "lightning.", "pytorch_lightning.", "torch.", "laconic."
    return inspect.isfunction(method) and not method.__module__.startswith(libraries)


def _definition(function: Any) -> ast.FunctionDef:
    code = function.__code__
    for node in ast.walk(source.tree(code.co_filename)):
        if isinstance(node, ast.FunctionDef):
            first_line = node.decorator_list[0].lineno if node.decorator_list else node.lineno
            if first_line == code.co_firstlineno:
                return node
    raise NoExcerptError


def _is_harmless(node: ast.AST) -> bool:
    if isinstance(node, ast.Call):
        return ast.unparse(node.func).rpartition(".")[2] in HARMLESS
    if isinstance(node, ast.Attribute) and node.attr in MEASURED:
        return False
    return not (isinstance(node, (ast.Attribute, ast.Subscript)) and isinstance(node.ctx, ast.Store))


def _names(node: ast.AST, use: type[ast.expr_context]) -> set[str]:
    """The variables and attributes that a node reads, or writes."""
    found = [each for each in ast.walk(node) if isinstance(each, (ast.Name, ast.Attribute))]
    return {ast.unparse(each) for each in found if isinstance(each.ctx, use)}
