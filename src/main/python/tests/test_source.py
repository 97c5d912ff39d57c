"""Tests of the analysis of a script's source code."""

import runpy
import sys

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
    assert {name for name in used if name.startswith("laconic.")} == {"laconic.steps", "laconic.sync"} and ".shard" in used
