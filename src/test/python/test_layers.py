"""Checks the package's structure from its source, imports for types and inside functions included."""

import ast
import re
from graphlib import TopologicalSorter
from pathlib import Path

ROOT = Path(__file__).parents[2] / "main/python/laconic"

BASE = {"errors", "tensorfile", "_checksums", "_work"}
TORCH = {"_device", "_torch_internals"}
SHARED = {*BASE, *TORCH, "_channel", "_data", "_exchange", "_pinned"}
MAY_USE = {
    "_checksums": {"_work"},
    "_device": {"_torch_internals"},
    "_environment": set(),
    "_pinned": set(),
    "_python_version": set(),
    "_torch_internals": set(),
    "_work": set(),
    "_channel": BASE,
    "_data": {*BASE, *TORCH},
    "_exchange": {*BASE, *TORCH, "_channel"},
    "_serve": SHARED,
    "_script": SHARED,
    "_gate": {*SHARED, "_script"},
    "_rounds": {*SHARED, "_script"},
    "_checks": {*SHARED, "_script", "_rounds"},
    "_pace": {*SHARED, "_script", "_rounds"},
    "_recovery": {*SHARED, "_script", "_rounds", "_checks", "_pace"},
    "_loop": {*SHARED, "_script", "_rounds", "_checks", "_pace", "_recovery", "_gate"},
    "_trainers": {*SHARED, "_script", "_rounds", "_pace", "_loop"},
}

DEVICE_CODE = re.compile(r"torch\.cuda|\.is_cuda|\.cuda\(|\.cpu\(\)|\.to\(\"cpu\"|pin_memory\(|non_blocking")

FILES = {".".join(path.relative_to(ROOT).with_suffix("").parts): path for path in ROOT.rglob("*.py")}


def imports(module):
    """The package's modules that a module imports, by their names below `laconic`."""
    found = set()
    for node in ast.walk(ast.parse(FILES[module].read_text())):
        if isinstance(node, ast.ImportFrom) and (node.level or node.module.split(".")[0] == "laconic"):
            relative = ".".join([*module.split(".")[: -node.level], *filter(None, [node.module])])
            below = relative if node.level else node.module.partition(".")[2]
            named = {f"{below}.{each.name}".lstrip(".") for each in node.names}
            found |= named & FILES.keys() or {below or "__init__"}
        elif isinstance(node, ast.Import):
            found |= {
                each.name.partition(".")[2] or "__init__" for each in node.names if each.name.split(".")[0] == "laconic"
            }
    return found


def test_the_top_has_at_most_twelve_modules():
    assert len([*ROOT.glob("*.py")]) <= 12


def test_no_imports_form_a_circle():
    order = [*TopologicalSorter({module: imports(module) for module in FILES}).static_order()]
    assert order.index("_rounds.connection") < order.index("_loop.loop") < order.index("__init__")


def test_a_package_uses_only_those_below_it():
    assert {path.name for path in ROOT.glob("_*") if path.name[1] != "_"} == {
        *MAY_USE.keys() - {"_checksums", "_device", "_python_version", "_torch_internals", "_work"},
        "_checksums.py",
        "_device.py",
        "_python_version.py",
        "_torch_internals.py",
        "_work.py",
    }
    for module in FILES:
        package = module.split(".")[0]
        if package in MAY_USE:
            assert {each.split(".")[0] for each in imports(module)} <= {package, *MAY_USE[package]}, module


def test_only_modules_that_read_this_machines_own_bytes_unpickle():
    unpickling = {
        module
        for module, path in FILES.items()
        if re.search(r"pickle\.(loads?|Unpickler)|torch\.load\(|allow_pickle", path.read_text())
    }
    assert unpickling == {
        "_device",
        "_recovery.checkpoint",
        "_recovery.live_state",
        "_trainers.best_checkpoint",
        "_trainers.lightning_checkpoints",
    }


def test_only_the_state_machine_changes_a_workers_state():
    targets = [
        node
        for path in FILES.values()
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(getattr(node, "ctx", None), ast.Store)
    ]
    assert not [
        each for each in map(ast.unparse, targets) if re.search(r"state\._(target|missed|stopping|phase)$", each)
    ]


def test_only_one_module_touches_a_device():
    assert {module for module, path in FILES.items() if DEVICE_CODE.search(path.read_text())} == {"_device"}


def test_only_one_module_reads_a_tensors_version():
    assert {module for module, path in FILES.items() if "._version" in path.read_text()} == {"_torch_internals"}
