"""Lets the project's own packages win over an installed copy, and makes them importable where none is installed.

Suppose that the project has `src/shop`. Then `import shop` gets that folder, and not the `shop` of an earlier
`pip install .`. But `src/datasets` does not hide the library `datasets`, because that is no copy of this project.
"""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Sequence
from importlib.machinery import EXTENSION_SUFFIXES, FileFinder, ModuleSpec, PathFinder
from types import ModuleType

from laconic._pinned import finders
from laconic._pinned.copies import Copies

NEVER = {*sys.stdlib_module_names, "laconic", "tests", "testing", "docs", "examples", "setup", "conftest", "__main__"}

PACKAGING = "pyproject.toml", "setup.cfg", "setup.py"

GENERATED = "_version", "version"
"""Modules that a build writes only into the installed copy."""


class OwnPackages:
    """The first of all finders."""

    def __init__(self, copies: Copies, project: str) -> None:
        self._copies, self._project = copies, project
        self._installed = set(map(os.path.realpath, sys.path))  # The script's folder is not among them yet.
        self._hidden: dict[str, list[str]] = {}  # by package, the folders of its installed copy
        self._homes: dict[str, str] = {}  # by package or module, the folder that has it
        sources = os.path.realpath(os.path.join(project, "src"))
        for home in sources, project:
            for file in copies.files:
                if file.endswith(".py") and file.startswith(os.path.join(home, "")):
                    first, *rest = file[len(home) :].strip(os.sep).split(os.sep)
                    if home == sources or rest in ([], ["__init__.py"]):
                        self._homes.setdefault(first.removesuffix(".py"), home)

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        if path is not None:
            return self._built(name, path) if name.partition(".")[0] in self._hidden else None
        own = PathFinder.find_spec(name, [self._homes[name]]) if name in self._homes and name not in NEVER else None
        if own is None:
            return None
        other = self._usual(name)
        places = [each for each in _places(other) if other and (other.origin or self._has_code(each))]
        if not own.origin:
            is_checkout = any(self._copies.find(os.path.join(self._homes[name], name, each)) for each in PACKAGING)
            return (
                None
                if is_checkout or other and other.origin
                else finders.namespace(name, [*_places(own), *_places(other)])
            )
        if any(map(self._stays, places)):
            return None
        self._hidden[name] = places
        return own

    def _usual(self, name: str) -> ModuleSpec | None:
        """What Python would import."""
        for finder in sys.meta_path[sys.meta_path.index(self) + 1 :]:
            if finder is not finders.NewModules and hasattr(finder, "find_spec"):
                found = finder.find_spec(name, None)
                if found:
                    return found
        return None

    def _has_code(self, folder: str) -> bool:
        """For a folder without `__init__.py`, which may as well have data."""
        return not self._is_chosen(folder) or os.path.realpath(folder) in self._copies.code_folders

    def _is_chosen(self, place: str) -> bool:
        """Whether a package lies beside the script, or where the script itself has pointed `sys.path`."""
        parent = os.path.realpath(os.path.dirname(place))
        return parent not in self._installed and any(os.path.realpath(each) == parent for each in sys.path)

    def _stays(self, place: str) -> bool:
        """Whether the package or module at this place is no installed copy of the project's."""
        if self._is_chosen(place):
            return True
        owners = _distributions_with(place)
        return bool(owners) and not any(map(self._is_named, owners))

    def _is_named(self, distribution: str) -> bool:
        """Whether the project's packaging files give it this name."""
        name = "[-_.]+".join(map(re.escape, re.split(r"[-_.]+", distribution)))
        pattern = rf"""(?i)name["']?\s*[=:]\s*["']?{name}(?![\w.-])"""
        for file in filter(None, (self._copies.find(os.path.join(self._project, each)) for each in PACKAGING)):
            with open(self._copies.root + file, encoding="latin-1") as text:
                if re.search(pattern, text.read()):
                    return True
        return False

    def _built(self, name: str, path: Sequence[str]) -> ModuleSpec | None:
        """A compiled or generated module that only the installed copy has."""
        own = PathFinder.find_spec(name, path)
        package, *between, last = name.split(".")
        for place in [] if own and own.origin else self._hidden[package]:
            found = FileFinder(os.path.join(place, *between), *finders.LOADERS).find_spec(name)
            if found and (last in GENERATED or any(map(_is_compiled, _places(found)))):
                return found if found.origin or not own else None
        return None


def _places(spec: ModuleSpec | None) -> list[str]:
    """A package's folders, or a module's file."""
    return list(spec.submodule_search_locations or filter(None, [spec.origin])) if spec else []


def _is_compiled(place: str) -> bool:
    return any(
        each.endswith(tuple(EXTENSION_SUFFIXES)) for each in (os.listdir(place) if os.path.isdir(place) else [place])
    )


def _distributions_with(place: str) -> list[str]:
    """The names of the installed distributions that have brought this package or module."""
    from importlib import metadata  # It takes long, and few runs come here.

    folder, file = os.path.split(place)
    listed = re.compile(rf"(?m)^{re.escape(file.partition('.')[0])}([/.]|$)")
    return [
        each.name
        for each in metadata.distributions(path=[folder])
        if listed.search(f"{each.read_text('RECORD') or ''}\n{each.read_text('top_level.txt') or ''}\n{each.name}")
    ]
