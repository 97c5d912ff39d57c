"""Decides which of a project's files count, and which installer can read them."""

from __future__ import annotations

import operator
import re
import tomllib
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from . import Refusal
from .requirements import LACONIC, Requirements

ONLY_UV_READS = {
    *("sources", "workspace", "index", "index-url", "extra-index-url", "no-index", "find-links", "pip"),
    *("default-groups", "override-dependencies", "constraint-dependencies", "exclude-dependencies", "exclude-newer"),
}
"""The keys of `[tool.uv]` without which pip would install other packages."""

COMPARISONS = {"==": operator.eq, ">=": operator.ge, "<=": operator.le, ">": operator.gt, "<": operator.lt}


class Package:
    """A folder that may have a `pyproject.toml` or a `setup.py`."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.file = root / "pyproject.toml"
        self.tables = read_toml(self.file)
        self.metadata = self.table("project")
        self.uv = self.table("tool", "uv") | read_toml(root / "uv.toml")
        self.lists_dependencies = bool(self.metadata) and "dependencies" not in self.metadata.get("dynamic", ())
        has_builder = "build-system" in self.tables or (root / "setup.py").is_file()
        self.can_be_built = bool(self.uv.get("package", has_builder or self.metadata and not self.lists_dependencies))

    def table(self, *keys: str) -> dict[str, Any]:
        found: Any = self.tables
        for key in keys:
            found = found.get(key) if isinstance(found, dict) else None
        return found if isinstance(found, dict) else {}

    def setup_text(self) -> str:
        files = (self.root / name for name in ("setup.py", "setup.cfg"))
        return "\n".join(file.read_text("utf-8", "replace") for file in files if file.is_file())

    def dependencies(self, extras: Sequence[str]) -> list[str]:
        """For a package that is not built. pip cannot read these without a build."""
        optional = {normalized(name): each for name, each in self.table("project", "optional-dependencies").items()}
        lists = [self.metadata.get("dependencies", []), *optional.values()]
        if not all(isinstance(each, list) and all(isinstance(entry, str) for entry in each) for each in lists):
            raise Refusal(f'{self.file} has dependencies that are no list of strings; write them as in ["torch>=2.0"]')
        name = str(self.metadata.get("name", "unnamed"))
        found, pending = [], [*lists[0], *(f"{name}[{extra}]" for extra in extras)]
        for entry in pending:
            # An extra may include others by the project's name, which on an index may belong to a stranger.
            own = re.match(r"([\w.-]+)\s*\[([^]]*)\]", entry)
            if own and normalized(own[1]) == normalized(name):
                pending += (each for extra in own[2].split(",") for each in optional.pop(normalized(extra), []))
            else:
                found.append(entry)
        return found


class Project:
    def __init__(self, root: Path, extras: Sequence[str] = ()) -> None:
        self.root = root
        self._given_extras = extras
        self.requirements = Requirements(root / "requirements.txt")
        self.lock = root / "uv.lock"
        self.is_locked = self.lock.is_file()
        folders = self.requirements.folders()
        own = [(folder, named) for folder, named in folders if root.is_relative_to(folder)]
        package = self.package = Package(own[0][0] if own and not self.is_locked else root)
        self.extras = sorted({*extras, *(extra for _, named in own for extra in named)})
        self.has_requirements = self.requirements.file.is_file()
        self.reads_package = bool(
            own or extras or self.is_locked or "sources" in package.uv or not self.has_requirements
        )
        """Whether the dependencies in `pyproject.toml` or `setup.py` count."""
        is_declared = "build-system" in package.tables or "package" in package.uv or not package.lists_dependencies
        self.installs_itself = bool(own or self.reads_package and package.can_be_built and is_declared)
        self.needs_uv = self.is_locked or any(
            ONLY_UV_READS & each.uv.keys() for each in (package, *(Package(folder) for folder, _ in folders))
        )
        self._check(extras)

    def read_again(self) -> Project:
        return Project(self.root, self._given_extras)

    def files(self) -> str:
        """The files that count, in words."""
        described = self.package.file if self.package.file.is_file() else self.package.root / "setup.py"
        files = [self.lock] if self.is_locked else [described] if self.reads_package and described.is_file() else []
        files += [self.requirements.file] if self.has_requirements else []
        return " and ".join(map(str, files))

    def _check(self, extras: Sequence[str]) -> None:
        package = self.package
        if self.is_locked and not package.file.is_file():
            raise Refusal(f"{self.lock} needs its pyproject.toml, which is not there")
        if not self.files():
            raise Refusal(f"{self.root} has no requirements.txt, pyproject.toml or setup.py; list its packages in one")
        if not (self.has_requirements or self.is_locked or package.lists_dependencies):
            if not package.can_be_built:
                raise Refusal(
                    f"{package.file} lists no dependencies under [project]; list them there or in requirements.txt"
                )
            if package.table("tool", "poetry").get("source"):
                raise Refusal(f"only Poetry reads the indexes in {package.file}; export a requirements.txt")
        if self.reads_package:
            package.dependencies(self.extras)
        if self.is_locked and package.lists_dependencies:
            self._check_lock()
        if package.metadata and "optional-dependencies" not in package.metadata.get("dynamic", ()):
            known = sorted(map(normalized, package.table("project", "optional-dependencies")))
            for extra in extras:
                if normalized(extra) not in known:
                    raise Refusal(f"{package.file} has no extra {extra}; it has {', '.join(known) or 'none'}")

    def outdated_lock(self) -> Refusal:
        return Refusal(f"{self.lock} does not fit pyproject.toml; update it with uv lock")

    def _check_lock(self) -> None:
        """Finds a new dependency or a new bound before any download. uv judges all else after the installation."""
        if self.package.uv.keys() & {"override-dependencies", "exclude-dependencies"}:
            return
        locked: dict[str, list[str]] = {}
        for each in read_toml(self.lock).get("package", []):
            locked.setdefault(normalized(each.get("name", "")), []).append(each.get("version", ""))
        for entry in self.package.dependencies(self.extras):
            versions = locked.get(normalized(re.split(r"[^\w.-]", entry.strip())[0]), [])
            if ";" not in entry and not LACONIC.search(entry) and not any(_may_fit(each, entry) for each in versions):
                raise self.outdated_lock()


def _may_fit(version: str, requirement: str) -> bool:
    """False only if the numbers of a release are sure to break a bound."""
    release = re.fullmatch(r"(\d+(?:\.\d+)*)(\+.*)?", version)
    if not release or "@" in requirement:
        return True
    bounds = re.findall(r"(?<![=!~<>])(==|>=|<=|>|<)\s*(\d+(?:\.\d+)*)\s*(?:,|$)", requirement)
    return all(COMPARISONS[sign](_numbers(release[1]), _numbers(bound)) for sign, bound in bounds)


def _numbers(release: str) -> list[int]:
    return [int(each) for each in re.sub(r"(\.0+)+$", "", release).split(".")]


def read_toml(file: Path) -> dict[str, Any]:
    """Empty if the file is not there."""
    try:
        return tomllib.loads(file.read_text(encoding="utf-8-sig")) if file.is_file() else {}
    except ValueError as e:
        raise Refusal(f"{file} cannot be read: {e}") from e


def normalized(name: str) -> str:
    return re.sub(r"[-_.]+", "-", name.strip()).lower()
