"""Leads `open`, imports and tracebacks to the pinned copies."""

from __future__ import annotations

import builtins
import functools
import io
import linecache
import os
import tokenize
from collections.abc import Callable
from importlib.machinery import SourceFileLoader
from typing import Any

from laconic._pinned.copies import Copies
from laconic._pinned.writes import Writes


class _Open:
    """Stands for the built-in `open`. A function would become a method where a class has it as an attribute."""

    def __init__(self, plain: Callable[..., Any], copies: Copies, writes: Writes) -> None:
        functools.update_wrapper(self, plain)
        self._plain, self._copies, self._writes = plain, copies, writes

    def __call__(self, file: Any, mode: str = "r", *more: Any, **named: Any) -> Any:
        if not isinstance(file, (str, bytes, os.PathLike)) or not isinstance(mode, str):
            return self._plain(file, mode, *more, **named)
        path = os.fsdecode(file)
        if "r" not in mode or "+" in mode:
            return self._writes.watched(path, self._plain(file, mode, *more, **named))
        copy = self._copies.to_read(path)
        if copy and len(more) < 6 and named.get("opener") is None:
            # With an opener, the file object and the audit event keep the real name.
            named["opener"] = lambda _, flags: os.open(copy, flags)
        return self._plain(file, mode, *more, **named)

    def __reduce__(self) -> str:
        return "open"


def redirect(copies: Copies, writes: Writes) -> None:
    pinned_open = _Open(builtins.open, copies, writes)
    pinned_open.__module__ = "builtins"  # where pickle looks for it
    for module, name in (builtins, "open"), (io, "open"), (tokenize, "_builtin_open"):
        setattr(module, name, pinned_open)
    _redirect_loaders(copies)
    _redirect_lines(copies)
    if deleted := copies.lost():
        _redirect_stat(copies, deleted)


def _redirect_stat(copies: Copies, deleted: set[str]) -> None:
    """Lets `os.path.exists` and its like see the files that the user has deleted before this process began.

    Hydra looks for a file before it opens it. And a script would silently do without settings that are optional.
    """
    plain = os.stat

    @functools.wraps(plain)
    def stat(path: Any, *, dir_fd: int | None = None, follow_symlinks: bool = True) -> os.stat_result:
        try:
            return plain(path, dir_fd=dir_fd, follow_symlinks=follow_symlinks)
        except FileNotFoundError:
            name = os.fsdecode(path)
            copy = dir_fd is None and copies.find(name) in deleted and copies.to_read(name)
            if not copy:
                raise
            return plain(copy)

    for supported in os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks:
        supported.add(stat)
    os.stat = stat


def _redirect_loaders(copies: Copies) -> None:
    """The loader's class serves all imports, also those by a file's path. `runpy` uses `open_code`."""
    loader: Any = SourceFileLoader
    get_data, path_stats, open_code = loader.get_data, loader.path_stats, io.open_code

    def readable(path: Any) -> Any:
        return copies.to_read(os.fsdecode(path)) or path

    def stats_unless_pinned(self: SourceFileLoader, path: str) -> Any:
        if copies.find(os.fsdecode(path)):
            raise OSError("a pinned file has no bytecode")  # The loader then neither reads nor writes any.
        return path_stats(self, path)

    loader.get_data = lambda self, path: get_data(self, readable(path))
    loader.path_stats = stats_unless_pinned
    io.open_code = lambda path: open_code(readable(path))


def _redirect_lines(copies: Copies) -> None:
    """By itself `linecache` has no lines for a file that was deleted."""
    update = linecache.updatecache

    def update_from_copy(filename: str, module_globals: dict[str, Any] | None = None) -> list[str]:
        copy = copies.to_read(filename) if isinstance(filename, str) else None
        if copy is None:
            return update(filename, module_globals)
        lines = update(copy)
        linecache.cache[filename] = sum(map(len, lines)), None, lines, filename  # Without a time it never expires.
        return lines

    linecache.updatecache = update_from_copy
