"""Finds and starts a script as Python does: as a file, or as a module of `python -m`."""

from __future__ import annotations

import multiprocessing
import os
import sys
import tokenize
from importlib import util
from importlib.machinery import ModuleSpec, PathFinder
from types import CodeType, ModuleType
from typing import Any

from laconic._channel import missing_files
from laconic._pinned import pin
from laconic._script import source

VARIABLE = "LACONIC_MODULE"
"""Has the name after `-m`."""

LAUNCHING = "laconic.launch", __name__
"""The modules whose frames come before the script's."""


def find(module: str) -> ModuleSpec | None:
    """Unlike `find_spec`, this imports none of the packages around the module."""
    package, *inner = module.split(".")
    spec = util.find_spec(package)
    for part in inner:
        spec = PathFinder.find_spec(part, folders_of(spec))
    return spec


def folders_of(spec: ModuleSpec | None) -> list[str]:
    return list(spec.submodule_search_locations or []) if spec else []


def file_of(module: str) -> str | None:
    """The file that `python -m` would run."""
    spec = find(module)
    if folders_of(spec):
        spec = find(f"{module}.__main__")
    return os.path.abspath(spec.origin) if spec and spec.origin and spec.has_location else None


def set_path(script: str) -> str | None:
    """Makes `sys.path` that of the script. Returns the full name of its module, or None for a plain script."""
    module = os.environ.pop(VARIABLE, None)
    if module is None:
        sys.path[0] = os.path.dirname(os.path.realpath(script))
        return None
    if os.path.basename(script) == "__main__.py" and module.rpartition(".")[2] != "__main__":
        module += ".__main__"
    source.root = os.path.normpath(os.path.join(script, *[".."] * len(module.split("."))))
    sys.path[0] = os.getcwd()
    if not _is_file_of(module, script):  # The command has named the file, or is typed in another folder this time.
        sys.path.insert(0, source.root)
    return module


def _is_file_of(module: str, script: str) -> bool:
    file = file_of(module)
    return file is not None and os.path.realpath(file) == os.path.realpath(script)


def new_main(script: str, module: str | None) -> tuple[CodeType, dict[str, object]]:
    """Replaces `__main__`, and imports the packages around a module. Returns the arguments for `exec`."""
    main = sys.modules["__main__"] = ModuleType("__main__")
    main.__file__ = script
    if module:
        spec = util.find_spec(module) if _is_file_of(module, script) else None
        if spec is None:
            package = module.partition(".")[0]
            raise ImportError(f"{script} is not the module {module}, because Python has another {package}")
        vars(main).update(__spec__=spec, __package__=spec.parent, __loader__=spec.loader, __cached__=spec.cached)
    with tokenize.open(script) as file:
        text = file.read()
    code = compile(text, script, "exec", dont_inherit=True)
    if sys.platform == "linux" and not _has_guard(code):
        _fork_by_default()
    return code, vars(main)


def _has_guard(code: CodeType) -> bool:
    """Whether the script's own statements use `__name__` and the text `__main__`. A comment or a docstring does not."""
    values = [value for each in code.co_consts for value in (each if isinstance(each, tuple | frozenset) else [each])]
    return "__name__" in code.co_names and any(each == "__main__" for each in values if isinstance(each, str))


def _fork_by_default() -> None:
    """By the default of Python 3.14 and newer, each process of a loader would run an unguarded script again, and fail.

    After `set_start_method`, the script could not choose a method itself.
    """
    context: Any = multiprocessing.context
    context._default_context._default_context = multiprocessing.get_context("fork")


def print_error(error: BaseException) -> None:
    """Prints the script's error as Python would, without the launcher's frames."""
    while error.__traceback__ and error.__traceback__.tb_frame.f_globals.get("__name__") in LAUNCHING:
        error.__traceback__ = error.__traceback__.tb_next
    sys.excepthook(type(error), error, error.__traceback__)


def run() -> None:
    """Starts a script or module that serves a model. The arguments are its file, and its own."""
    del sys.argv[0]
    pin.begin()
    try:
        exec(*new_main(sys.argv[0], set_path(sys.argv[0])))  # noqa: S102
    except Exception as error:  # noqa: BLE001
        print_error(error)
        if missing_files.remark(error):
            from laconic._channel import channel  # It needs NumPy, which the JVM's questions must not.

            channel.print_missing_file(error)
        raise SystemExit(1) from None
