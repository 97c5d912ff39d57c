"""Checks that the reference has the package's signatures and docstrings. With LACONIC_DOCS=write it renews the page."""

import ast
import os
import re
import textwrap
from pathlib import Path

import laconic

ROOT = Path(__file__).resolve().parents[3]
PACKAGE = ROOT / "src/main/python/laconic"
PAGE = ROOT / "docs/reference/python.md"
WIDTH = 100


def definitions(file):
    """Of overloads the last one counts."""
    tree = ast.parse((PACKAGE / file).read_text())
    return {node.name: node for node in tree.body if isinstance(node, (ast.FunctionDef, ast.ClassDef))}


def signature(name, function):
    given = function.args
    plain = [each.arg for each in given.args if each.arg != "self"]
    defaults = [None] * (len(plain) - len(given.defaults)) + given.defaults
    named = list(zip(plain, defaults))
    if given.vararg or given.kwonlyargs:
        named.append((f"*{given.vararg.arg if given.vararg else ''}", None))
    named += zip((each.arg for each in given.kwonlyargs), given.kw_defaults)
    named += [(f"**{given.kwarg.arg}", None)] if given.kwarg else []
    words = [each if default is None else f"{each}={ast.unparse(default)}" for each, default in named]
    return textwrap.fill(f"{name}({', '.join(words)})".replace("'", '"'), WIDTH, subsequent_indent="    ")


def markdown(paragraph):
    if paragraph.startswith("    ") or re.match(r"[\w.]+\(.*\)(\n|$)", paragraph):
        return f"```python\n{textwrap.dedent(paragraph)}\n```"
    entries = [" ".join(each.split()) for each in re.split(r"\n(?=\S)", paragraph)]
    arguments = [re.fullmatch(r"(\w+(?:, \w+)*): (.*)", each) for each in entries]
    if all(arguments):
        rows = [f"| `{each[1].replace(', ', '`, `')}` | {each[2]} |" for each in arguments]
        return "\n".join(["| argument | meaning |", "|---|---|", *rows])
    return re.sub("::$", ":", paragraph)


def section(name, node):
    is_call = isinstance(node, ast.FunctionDef) and not any("property" in ast.unparse(d) for d in node.decorator_list)
    assert ast.get_docstring(node), f"{name} has no docstring"
    call = [f"```python\n{signature(name, node)}\n```"] if is_call else []
    return "\n\n".join([f"### `{name}`", *call, *map(markdown, ast.get_docstring(node).split("\n\n"))])


def members(prefix, node):
    public = [each for each in node.body if isinstance(each, ast.FunctionDef) and not each.name.startswith("_")]
    return [section(f"{prefix}.{each.name}", each) for each in public]


def test_the_page_has_every_public_name():
    own, of_runs = definitions("__init__.py"), definitions("runs.py")
    for_scripts = [name for name in own if name in laconic.__all__]
    for_results = [name for name in of_runs if name in laconic.__all__]
    assert sorted(for_scripts + for_results) == sorted(laconic.__all__)
    parts = [
        "# Python functions",
        "This page has the package's docstrings, which `help(laconic.sync)` shows, too.",
        "## In a training script",
        *(section(f"laconic.{name}", own[name]) for name in for_scripts),
        "## In the block of `laconic.sync`",
        *members("run", definitions("_loop/block.py")["Block"]),
        "## For experiments and their results",
    ]
    for name in for_results:
        parts += [section(f"laconic.{name}", of_runs[name])]
        parts += members(name, of_runs[name]) if isinstance(of_runs[name], ast.ClassDef) else []
    text = "\n\n".join(parts) + "\n"

    if os.environ.get("LACONIC_DOCS") == "write":
        PAGE.write_text(text)
    assert PAGE.read_text() == text, "LACONIC_DOCS=write renews the page"
