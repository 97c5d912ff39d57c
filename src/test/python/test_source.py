"""Tests of the analysis of a script's source code."""

import runpy
import sys
from contextlib import suppress

import pytest

from laconic._script import source

EPOCH = "def epoch():\n    for _ in steps(): pass\n"


@pytest.mark.parametrize(
    "text, expected",
    [
        ("for _ in steps(): pass", False),
        ("for _ in enumerate(\n    steps()\n):\n    pass", False),
        ("with open(__file__):\n    try:\n        for _ in steps(): pass\n    except OSError:\n        pass", False),
        ("for _ in [1]: pass\nfor _ in steps(): pass", False),
        ("for _ in [1]:\n    pass\nelse:\n    for _ in steps(): pass", False),
        ("[x for x in steps()]", False),
        (EPOCH + "epoch()", False),
        ("for _ in [1]:\n    def epoch():\n        for _ in steps(): pass\nepoch()", False),
        ("for _ in [1]:\n    for _ in steps(): pass", True),
        ("for _ in [1]: list(steps())", True),
        ("for _ in [1]:\n    with open(__file__):\n        for _ in steps(): pass", True),
        ("while True:\n    for _ in steps(): pass\n    break", True),
        ("[list(steps()) for _ in [1]]", True),
        ("[x for _ in [1] for x in steps()]", True),
        (EPOCH + "for _ in [1]: epoch()", True),
        (EPOCH + "[epoch() for _ in [1]]", True),
        (EPOCH + "def main():\n    for _ in [1]:\n        epoch()\nmain()", True),
    ],
)
def test_a_loop_over_epochs_is_found(tmp_path, text, expected):
    found = []
    (tmp_path / "train.py").write_text(text)
    runpy.run_path(str(tmp_path / "train.py"), {"steps": lambda: found.append(source.in_loop(sys._getframe(1))) or []})
    assert found == [expected]


def test_names_are_found_in_the_files_that_a_script_imports(tmp_path):
    files = {
        "train.py": "import os, broken\nfrom parts import loop  # laconic.serve\n'laconic.log'",
        "broken.py": "def (",
        "parts/__init__.py": "from laconic import steps",
        "parts/loop.py": "import train\nfrom .deep import f\nlaconic.sync()",
        "parts/deep.py": "self.run.shard(x)",
        "unused.py": "laconic.read()",
    }
    (tmp_path / "parts").mkdir()
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    used = source.names_used(str(tmp_path / "train.py"))
    assert {name for name in used if name.startswith("laconic.")} == {
        "laconic.steps",
        "laconic.sync",
    } and ".shard" in used


WRAPPERS = """
import contextlib, itertools, sys

def wrapped(items, divisor=1):
    for item in items:
        with contextlib.nullcontext():
            yield item / divisor

def delegated(items):
    yield from items

def with_variable():
    items = enumerate(steps())
    for _ in items: return

try: 1 / 0
except ZeroDivisionError as error: earlier = error
"""


@pytest.mark.parametrize(
    "text, expected",
    [
        ("for _ in steps(): break", False),
        ("for _ in wrapped(delegated(steps())): break", False),
        ("for _ in (each for each in steps()): break", False),
        ("for _ in itertools.islice(steps(), 1): pass", False),
        ("for _ in zip([1], steps()): pass", False),
        ("next(steps())", False),
        ("with_variable()", False),
        ("for _ in steps(): sys.exit(3)", False),
        ("from sys import exit as leave\nfor _ in steps(): leave(3)", False),
        ("import sys as system\nfor _ in steps(): (lambda: system.exit())()", False),
        ("import functools\nleave = functools.partial(sys.exit, 3)\nfor _ in steps(): leave()", False),
        ("class Done(SystemExit): pass\nfor _ in steps(): raise Done(3)", False),
        ("def exit():\n    1 / 0\nfor _ in steps(): exit()", True),
        ("for _ in steps():\n    with contextlib.nullcontext(): raise SystemExit", False),
        ("for _ in steps():\n    try: 1 / 0\n    except ZeroDivisionError: break", False),
        ("for _ in steps(): raise ZeroDivisionError", True),
        ("for _ in enumerate(steps()): (lambda: 1 / 0)()", True),
        ("for _ in wrapped(delegated(steps())): 1 / 0", True),
        ("for _ in (each / 0 for _ in [1] for each in steps()): pass", True),
        ("for _ in zip(steps(), wrapped([1], 0)): pass", True),
        ("for _ in steps():\n    with contextlib.nullcontext(): 1 / 0", True),
        ("for _ in steps():\n    try: 1 / 0\n    finally: pass", True),
        ("for _ in steps():\n    try: 1 / 0\n    except KeyError: pass", True),
        ("for _ in steps():\n    try: 1 / 0\n    except ZeroDivisionError: raise", True),
    ],
)
def test_a_closing_generator_tells_an_exception_from_a_break(tmp_path, text, expected):
    seen = []

    def steps():
        try:
            yield from [1, 2, 3]
        except GeneratorExit:
            seen.append(source.is_raising(sys._getframe()))

    (tmp_path / "train.py").write_text(WRAPPERS + text)
    with suppress(ZeroDivisionError, SystemExit):
        runpy.run_path(str(tmp_path / "train.py"), {"steps": steps})
    assert seen == [expected]
