"""Finds modules as they were when the run began: also one that was deleted since, or that a new file would hide."""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from importlib import machinery, util
from importlib.machinery import FileFinder, ModuleSpec
from types import ModuleType

from laconic._pinned.copies import Copies

LOADERS = (
    (machinery.ExtensionFileLoader, machinery.EXTENSION_SUFFIXES),
    (machinery.SourceFileLoader, machinery.SOURCE_SUFFIXES),
    (machinery.SourcelessFileLoader, machinery.BYTECODE_SUFFIXES),
)


class PinnedFolder(FileFinder):
    """Serves one folder of `sys.path`, or of a package, that has pinned code."""

    def __init__(self, path: str, copies: Copies) -> None:
        super().__init__(path, *LOADERS)
        self._copies = copies

    def find_spec(self, fullname: str, target: ModuleType | None = None) -> ModuleSpec | None:
        found = self.on_disk(fullname)
        origin = found.origin if found else None
        if origin and not (self._copies.find(origin) or self._copies.is_new(origin) or origin.endswith(".pyc")):
            return found  # such as a compiled extension, which comes before a Python file of its name
        stem = os.path.join(self.path, fullname.rpartition(".")[2])
        for file in os.path.join(stem, "__init__.py"), f"{stem}.py":
            if self._copies.find(file):
                return util.spec_from_file_location(fullname, file)
        if found and not (origin and self._copies.is_new(origin)):
            return found
        return namespace(fullname, [stem]) if os.path.realpath(stem) in self._copies.code_folders else None

    def on_disk(self, name: str) -> ModuleSpec | None:
        return super().find_spec(name)


class NewModules:
    """The last of all finders. A module that has come later still imports, because the script may have generated it."""

    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        for entry in sys.path if path is None else path:
            finder = sys.path_importer_cache.get(entry or os.getcwd())
            if isinstance(finder, PinnedFolder) and (found := finder.on_disk(name)):
                return found
        return None


def namespace(name: str, folders: list[str]) -> ModuleSpec:
    """A package without `__init__.py`."""
    spec = ModuleSpec(name, None)
    spec.submodule_search_locations = folders
    return spec


def install(copies: Copies) -> None:
    def finder_of(path: str) -> PinnedFolder:
        if os.path.realpath(path) not in copies.code_folders:
            raise ImportError("this folder has no pinned code", path=path)
        return PinnedFolder(path, copies)

    sys.path_hooks.insert(0, finder_of)
    for path in [each for each in sys.path_importer_cache if os.path.realpath(each) in copies.code_folders]:
        del sys.path_importer_cache[path]
    sys.meta_path.append(NewModules)
