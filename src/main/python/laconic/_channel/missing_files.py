"""Recognises the error of a script that has received its code, and misses a file which has stayed behind.

The remark states only the fact. `MissingFile.java` adds the advice, because that depends on `data="own"`.
"""

from __future__ import annotations

import dis
import os
import re
import sys
import traceback
from collections.abc import Iterator

FOLDER = "LACONIC_RECEIVED_CODE"
REMARK = "; {} has not travelled to this machine"
UNNAMED = REMARK.format("a file")

TEXTS = (
    r"No such file or directory: ['\"]?([^'\"\n]+)",  # also as the text of a loader's process
    r"Unable to find '([^'\n]+)'",  # datasets
    r"Couldn't find (?:any data|a dataset script|any class folder) (?:file )?(?:at|in) (\S+?)\.?(?:\s|$)",
    r"File (.+) does not exist",  # pandas
    r"(?m)^(?:FileNotFoundError: )?(\S+) not found\.$",  # numpy
    r"Repo id must [^\n]*: '([^'\n]+)'",  # from_pretrained takes a missing folder for a name on the Hub
    r"Incorrect path_or_model_id: '([^'\n]+)'",
    r"(\S+) is not a local folder",
    r"Can't load (?:the \w+|\w+) (?:of|for) '([^'\n]+)'",
    r"(?i)no file named .* found in directory (\S+?)\.?(?:\s|$)",
    r"(\S+) does not appear to have a file named",
    r"Can't find '[^'\n]+' at '([^'\n]+)'",  # PEFT
    r"Dataset not found",  # torchvision
    r"Cannot find primary config|Primary config directory not found|Could not find '[^']+'\n\nAvailable options",
)
"""How libraries say that a file is missing, with its path if they name it."""


def remark(error: BaseException) -> str:
    """What to append to the error's line; empty for any other error, and on a machine with its own code."""
    folder = os.environ.get(FOLDER)
    if not folder:
        return ""
    for each in _causes(error):
        if isinstance(each, ModuleNotFoundError) and (found := re.search(r"No module named '([\w.]+)'", str(each))):
            return _of_module(found[1], folder)
    paths = [path for each in _causes(error) if (path := _missing_path(each)) is not None]
    known = [relative for path in paths if path and (relative := _relative(path, folder))]
    return REMARK.format(known[0]) if known else UNNAMED if paths else ""


def _causes(error: BaseException, depth: int = 0) -> Iterator[BaseException]:
    yield error
    if depth < 10:  # A chain may be a circle.
        inner = list(error.exceptions) if isinstance(error, BaseExceptionGroup) else []
        for each in filter(None, [error.__cause__ or _handled(error), *inner]):
            yield from _causes(each, depth + 1)


def _handled(error: BaseException) -> BaseException | None:
    """The error that a handler has answered with this one. A mistake in the handler has another cause."""
    last = error.__traceback__
    while last and last.tb_next:
        last = last.tb_next
    is_raised = last and dis.opname[last.tb_frame.f_code.co_code[last.tb_lasti]] == "RAISE_VARARGS"
    earlier = error.__context__
    is_in_handler = last and earlier and earlier.__traceback__ and earlier.__traceback__.tb_frame is last.tb_frame
    return earlier if is_in_handler and (is_raised or isinstance(error, SystemExit)) else None


def _missing_path(error: BaseException) -> str | None:
    """Empty if the error does not name the path. None if nothing is missing."""
    if isinstance(error, FileNotFoundError) and isinstance(error.filename, str | bytes | os.PathLike):
        return None if _is_of_program(error) else os.fsdecode(error.filename)
    if isinstance(error, OSError | ValueError | RuntimeError) or type(error).__module__.startswith("hydra"):
        text = str(error)
        if found := next(filter(None, (re.search(each, text) for each in TEXTS)), None):
            return (found.groups() and found[1]) or ""
    return "" if isinstance(error, FileNotFoundError) else None


def _of_module(name: str, folder: str) -> str:
    """A module at the top may as well be a package that is not installed."""
    package, _, last = name.rpartition(".")
    if not package:
        return REMARK.format(f"if it is the project's, {name}.py")
    places = getattr(sys.modules.get(package), "__path__", [])
    files = (_relative(os.path.join(each, f"{last}.py"), folder) for each in places if "site-packages" not in each)
    return next((REMARK.format(each) for each in files if each), "")


def _is_of_program(error: BaseException) -> bool:
    frames = list(traceback.walk_tb(error.__traceback__))
    return bool(frames) and frames[-1][0].f_globals.get("__name__") == "subprocess"


def _relative(path: str, folder: str) -> str | None:
    """None for a path outside the folder."""
    relative = os.path.relpath(os.path.realpath(path), os.path.realpath(folder))
    return None if relative.split(os.sep)[0] in (os.pardir, os.curdir) or not relative.isprintable() else relative
