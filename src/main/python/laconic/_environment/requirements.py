"""Reads what a project requires, from its `requirements.txt` or else its `pyproject.toml`."""

from __future__ import annotations

import codecs
import hashlib
import os
import re
from pathlib import Path
from urllib.parse import unquote

from . import Refusal, pyproject

OPTION = re.compile(r"(--[\w-]+|-\w)[\s=]*(.*)")
LOCAL = re.compile(
    r"(?:[\w.-]+\s*(?P<named_extras>\[[^]]*\])?\s*@\s*)?(?P<scheme>file:(?://)?)?"
    r"(?P<path>[^\[;#]+?)(?P<extras>\[[^]]*\])?(?:#\S*)?(?P<rest>\s*;.*|\s+--.*)?"
)
ARCHIVES = (".whl", ".tar.gz", ".zip")
LACONIC = re.compile(
    r"(?:^|[#&]egg=)(laconic(?:[-_.]+training)?)(?![\w./-])|(?:^|/)(laconic(?:_training)?)-\d[^/]*\.(?:whl|tar\.gz)",
    re.IGNORECASE,
)


class Requirements:
    """A project's requirements, in which the included files are expanded."""

    def __init__(self, project: Path) -> None:
        self.project = project
        self.options: list[str] = []
        self.packages: list[str] = []
        self.constraints: list[str] = []
        self.folders: list[tuple[Path, str]] = []
        """The local packages to build, each with its extras and markers."""
        self.import_path: Path | None = None
        """Where the project's own modules are, if the project requires itself."""
        self.notices: list[str] = []
        self._archives: list[Path] = []
        self._read_files: set[tuple[Path, bool]] = set()
        self.file = project / "requirements.txt"
        if self.file.is_file():
            self._read(self.file, are_constraints=False)
        else:
            self.file = project / "pyproject.toml"
            self._read_pyproject()

    def digest(self) -> str:
        """Changes with the requirements, and with the content of the local packages."""
        files = [*self._archives, *(file for folder, _ in self.folders for file in source_files(folder))]
        contents = [_checksum(file) for file in files]
        parts = (self.options, self.packages, self.constraints, self.folders, self.import_path, files, contents)
        return hashlib.sha256(ascii(parts).encode()).hexdigest()

    def _read_pyproject(self) -> None:
        if not self.file.is_file():
            raise Refusal(f"{self.project} has neither requirements.txt nor pyproject.toml; list its packages in one")
        dependencies = pyproject.dependencies(self.file)
        if dependencies is None:
            raise Refusal(f"{self.file} lists no dependencies under [project]; list them there or in requirements.txt")
        for each in dependencies:
            self._add_package(each, self.file)

    def _read(self, file: Path, are_constraints: bool) -> None:
        if (file.resolve(), are_constraints) in self._read_files:
            return
        self._read_files.add((file.resolve(), are_constraints))
        for line in _lines(file):
            option = OPTION.fullmatch(line)
            if option:
                self._add_option(option[1], option[2], file, are_constraints)
            elif are_constraints:
                self.constraints.append(line)
            else:
                self._add_package(line, file)

    def _add_option(self, name: str, value: str, file: Path, among_constraints: bool) -> None:
        path = file.parent / os.path.expandvars(value.strip("\"'"))
        is_constraint = name in ("-c", "--constraint")
        if (is_constraint or name in ("-r", "--requirement")) and "://" not in value:
            if not os.path.isfile(path):
                raise Refusal(f"{file} includes {value}, but {path} is no file")
            self._read(path, is_constraint or among_constraints)
        elif name in ("-e", "--editable"):
            self._add_package(value, file)
        elif name in ("-f", "--find-links") and os.path.exists(path):
            self.options.append(f"--find-links {path.resolve().as_uri()}")
        elif name in ("-r", "--requirement", "--require-hashes"):
            self.packages.append(f"{name} {value}".strip())
        else:
            self.options.append(f"{name} {value}".strip())

    def _add_package(self, line: str, file: Path) -> None:
        laconic = LACONIC.search(line)
        if laconic:
            name = laconic[1] or laconic[2]
            self.notices.append(f"{name} in {file.name} is left out: scripts get the package of this Laconic")
            if re.search(r"\[[^]]*\btorch\b", line):
                self.packages.append("torch>=2.11")
            return
        local = LOCAL.fullmatch(line)
        if local and (local["scheme"] or re.match(r"\.|.*/", local["path"]) or local["path"].endswith(ARCHIVES)):
            written = os.path.expandvars(unquote(local["path"]) if local["scheme"] else local["path"])
            path = Path(os.path.realpath(self.project / written))
            extras = local["extras"] or local["named_extras"] or ""
            if self.project.is_relative_to(path):
                self._add_project(path, re.findall(r"[\w.-]+", extras))
                return
            if os.path.isdir(path):
                self.folders.append((path, extras + (local["rest"] or "")))
                return
            if os.path.isfile(path):
                self._archives.append(path)
        self.packages.append(line)

    def _add_project(self, root: Path, extras: list[str]) -> None:
        """A build would write into the project's folder, and its result would miss every later correction."""
        if self.import_path:
            return
        sources = root / "src"
        self.import_path = sources if sources.is_dir() and not (sources / "__init__.py").exists() else root
        file = root / "pyproject.toml"
        dependencies = pyproject.dependencies(file, extras) if file.is_file() else None
        unknown = ", and its own dependencies must be in requirements.txt" if dependencies is None else ""
        self.notices.append(f"the project itself is not built: scripts import it from {self.import_path}{unknown}")
        for each in dependencies or []:
            self._add_package(each, file)


def source_files(folder: Path) -> list[Path]:
    """The files of a local package, without caches and hidden folders."""
    files: list[Path] = []
    for parent, folders, names in os.walk(folder):
        folders[:] = [name for name in folders if not name.startswith(".") and name != "__pycache__"]
        files += (Path(parent, name) for name in names)
    return sorted(file for file in files if file.is_file())


def _lines(file: Path) -> list[str]:
    """The lines as pip reads them: continued after a backslash, and without comments."""
    try:
        content = file.read_bytes()
        is_wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))  # as PowerShell writes
        text = content.decode("utf-16" if is_wide else "utf-8-sig", errors="replace")
    except OSError as e:
        raise Refusal(f"{file} cannot be read: {e.strerror}") from e
    uncommented = "\n".join(re.sub(r"(^|\s+)#.*", "", line) for line in text.splitlines())
    return [line.strip() for line in uncommented.replace("\\\n", "").splitlines() if line.strip()]


def _checksum(file: Path) -> str:
    checksum = hashlib.sha256()
    with file.open("rb") as content:
        while block := content.read(1 << 20):
            checksum.update(block)
    return checksum.hexdigest()
