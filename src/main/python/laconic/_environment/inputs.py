"""Says what an environment is made from, so that a change of any input renews it.

Some inputs are known before an installation: the project's files, the machine's settings and its Python. Which local
wheels and folders count is known only afterwards, from the records that the installer leaves in the environment.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
import platform
import re
import sys
from collections.abc import Iterator
from importlib.metadata import Distribution, distributions
from pathlib import Path

from .project import Package, Project, normalized, read_toml
from .requirements import Requirements, local_path
from .settings import CHOOSES_PACKAGES, Settings

ARCHIVE = re.compile(r"(.+?)-(\d[^-]*)(?:-.*\.whl|\.tar\.gz|\.zip)")
COMPILED = {".c", ".cc", ".cpp", ".cu", ".cuh", ".h", ".hpp", ".pyx", ".pxd", ".rs", ".f90"}
COMPILES = re.compile(r"Extension|ext.modules|cythonize|maturin|scikit.build|meson")
NO_SOURCES = re.compile(r"\..*|__pycache__|.*\.egg-info")
VERSION_FILE = re.compile(r"__init__\.py|__about__\.py|_*version_*(\.py|\.txt)?", re.IGNORECASE)
LIST_BYTES = 1 << 22
"""A larger text file is data, and no list of requirements."""


class Inputs:
    def __init__(self, project: Project, settings: Settings) -> None:
        self._project = project
        lock = read_toml(project.lock)
        sources = [each.get("source") for each in lock.get("package", ())]
        uv_files = [each.get("pip", {}) | each for each in settings.uv_files]
        machine = [{key: value for key, value in each.items() if CHOOSES_PACKAGES.match(key)} for each in uv_files]
        words = [word for value in settings.choices.values() for word in re.split(r"[\s,=]+", value)]
        words += [*settings.choices.values(), *_strings([project.package.uv, sources, machine])]
        words += [word for line in project.requirements.lines for word in re.findall(r"^-.*?(file:\S+)", line)]
        named = {path for word in words if word and (path := local_path(word, project.root))}
        self._folders = sorted(filter(os.path.isdir, {*named, *project.requirements.links}))
        """Any of these may have wheels, be an index, or be a package."""
        self.key = _digest(
            (os.path.realpath(sys.executable), sys.version, platform.machine()),
            (sorted(settings.choices.items()), machine),
            (project.requirements.lines, project.extras, lock, project.package.uv),
            _description(project.package) if project.reads_package else None,
            project.root if project.installs_itself else None,
            [Requirements(file).lines for file in sorted(named) if file.suffix in (".txt", ".in")],
            [_description(Package(each)) for each in self._folders if os.path.isfile(each / "pyproject.toml")],
        )[:16]
        """The digest of what is known before an installation."""

    def source_archives(self) -> set[str]:
        """The names of the packages that an installer may build from a local archive."""
        files = [each.name for folder in self._folders for each in _entries(folder)]
        files += [os.path.basename(word) for line in self._project.requirements.lines for word in line.split()]
        return {found[1] for name in files if not name.endswith(".whl") and (found := ARCHIVE.fullmatch(name))}

    def digest(self, site: Path) -> str:
        """Of the local wheels and folders from which the packages in `site` have come, as they are now."""
        facts, files = self._local(site)
        return _digest(facts, [(file.name, _checksum(file)) for file in files])

    def changed_since(self, start: float, site: Path) -> bool:
        """Whether a wheel or a module has changed during the installation, which may then have the older one."""
        changed = [file for file in self._local(site)[1] if file.is_file() and file.stat().st_ctime > start]
        changed = [file for file in changed if file.suffix == ".py" or ARCHIVE.fullmatch(file.name)]
        if not changed:
            return False
        installed = {file.hash.value for each in installed_in(site) for file in each.files or () if file.hash}
        return any(_checksum(file) not in installed for file in changed)  # A build may write modules.

    def _local(self, site: Path) -> tuple[list[object], list[Path]]:
        facts: list[object] = []
        files: list[Path] = []
        versions = {}
        for each in sorted(installed_in(site), key=lambda each: each.name):
            origin = json.loads(each.read_text("direct_url.json") or "{}")
            path = local_path(origin["url"], self._project.root) if origin else None
            if not origin:
                versions[normalized(each.name)] = each.version
            elif path and "vcs_info" not in origin:
                facts += [self._project.root, path]  # In another project, a relative path means another package.
                if path.is_dir():
                    facts += [_description(package := Package(path)), _versions(package)]
                    files += _sources(package, each, origin.get("dir_info", {}).get("editable", False))
                else:
                    files.append(path)
        for folder in self._folders:
            entries = _entries(folder)
            entries += [inner for each in entries if each.name in versions for inner in _entries(Path(each))]
            for entry in sorted(entries, key=lambda each: each.path):
                if (found := ARCHIVE.fullmatch(entry.name)) and (name := normalized(found[1])) in versions:
                    facts.append(entry.name)
                    files += [Path(entry)] if found[2] == versions[name] else []
        return facts, files


def installed_in(site: Path) -> list[Distribution]:
    return [each for each in distributions(path=[str(site)]) if each.read_text("METADATA")]


def _description(package: Package) -> object:
    """What a package's metadata comes from. That is neither its modules, nor the settings of other tools."""
    builder = str(package.table("build-system")).replace("_", "-")
    tools = {name: each for name, each in package.table("tool").items() if name in builder or "setuptools" in name}
    tables = [package.metadata, package.table("dependency-groups"), package.uv, builder, tools]
    setup = package.setup_text()
    words = {*_strings(tables), *re.findall(r"[\w./-]+", setup)}
    lists = [package.root / word for word in sorted(words) if re.search(r"\.(txt|in)$", word)]
    lists += sorted(package.root.glob("requirements/*.txt")) if "requirements" in words else []
    return tables, setup, [_checksum(each) for each in lists if each.is_file() and each.stat().st_size < LIST_BYTES]


def _sources(package: Package, installed: Distribution, is_editable: bool) -> list[Path]:
    """The files of the kinds that an installed package is made from. An editable one has no copies of its modules."""
    root = package.root
    suffixes = set(COMPILED) if COMPILES.search(f"{package.table('build-system')} {package.setup_text()}") else set()
    if not is_editable:
        shipped = (file for file in installed.files or () if not re.search(r"\.dist-info$|^\.\.$", file.parts[0]))
        suffixes |= {".py", *COMPILED, *(file.suffix for file in shipped)} - {".pyc", ".so"}
    files: list[Path] = []
    for parent, folders, names in os.walk(root) if suffixes else ():
        outputs = ("build", "dist", "target") if parent == str(root) else ()
        folders[:] = [name for name in folders if not NO_SOURCES.fullmatch(name) and name not in outputs]
        if "pyvenv.cfg" in names:
            folders.clear()
        else:
            files += (Path(parent, name) for name in names if os.path.splitext(name)[1] in suffixes)
    return sorted(files)


def _versions(package: Package) -> list[str]:
    """The lines from which a build may take the version."""
    if "version" in package.metadata:
        return []
    tops = package.root, package.root / "src"
    folders = [*tops, *(each.parent for top in tops for each in top.glob("*/__init__.py"))]
    files = (Path(each) for folder in folders for each in _entries(folder) if VERSION_FILE.fullmatch(each.name))
    texts = (file.read_text("utf-8", "replace") for file in sorted(files) if file.is_file())
    return [line for text in texts for line in re.findall(r"(?im)^(?:_*version_*\b.*=.*\d.*|v?\d+\.\d.*)$", text)]


def _strings(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, (dict, list)):
        for each in value.values() if isinstance(value, dict) else value:
            yield from _strings(each)


def _entries(folder: Path) -> list[os.DirEntry[str]]:
    try:
        return list(os.scandir(folder))
    except OSError:
        return []


def _checksum(file: Path) -> str | None:
    """As a wheel's RECORD has it. None for a file that is not there."""
    if not os.path.isfile(file):
        return None
    with file.open("rb") as content:
        return base64.urlsafe_b64encode(hashlib.file_digest(content, "sha256").digest()).decode().rstrip("=")


def _digest(*parts: object) -> str:
    return hashlib.sha256(ascii(parts).encode()).hexdigest()
