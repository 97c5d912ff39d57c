"""Runs pip or uv for one new virtual environment."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from . import Refusal
from .project import Project
from .settings import Settings

ERROR = re.compile(r"(ERROR|error|cause|Caused by):|×|[╰├]─▶")
MISLEADING = {
    *("PYTHONPATH", "PYTHONHOME", "VIRTUAL_ENV", "PIP_TARGET", "PIP_PREFIX", "PIP_ROOT", "PIP_PYTHON"),
    *("PIP_REQUIRE_VIRTUALENV", "UV_SYSTEM_PYTHON", "UV_PROJECT", "UV_WORKING_DIR", "UV_LOCKED", "UV_NO_EDITABLE"),
}
"""With these variables an installer would look for packages elsewhere, or put them elsewhere."""

LACONIC_NAMES = "laconic", "laconic-training"
"""Scripts get the package of the Laconic that starts them. On PyPI the first name is a stranger's."""

BUILD_FOLDER = ".laconic-build-"
"""Setuptools would copy a package to `build`, where a later build finds modules that have been deleted since."""


class Failure(Refusal):
    def __init__(self, project: Project, errors: list[str]) -> None:
        super().__init__(f"the packages of {project.files()} cannot be installed: {errors[-1]}")
        self.errors = errors


class Installer:
    def __init__(self, project: Project, folder: Path) -> None:
        self.project = project
        self.folder = folder
        self.python = folder / "bin" / "python"
        self.scratch = folder / "scratch"
        self.scratch.mkdir(parents=True)
        self.variables = {name: value for name, value in os.environ.items() if name not in MISLEADING}
        builds = self.write("setuptools.cfg", ["[build]", f"build_base = {BUILD_FOLDER}{folder.name}"])
        self.variables.setdefault("DIST_EXTRA_CONFIG", str(builds))
        # PyTorch's wheels do not fit into every /tmp.
        self.variables.update(NO_COLOR="1", UV_NO_WRAP="1", TMPDIR=str(self.scratch))

    def install(self, arguments: list[str]) -> None:
        """Takes those arguments of `pip install` that uv has too."""
        raise NotImplementedError

    def write(self, name: str, lines: Iterable[str]) -> Path:
        file = self.scratch / name
        file.write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
        return file

    def call(self, *command: str | Path, quietly: bool = False) -> list[str]:
        """Prints and returns the command's output. Relative paths in the requirements begin at the project."""
        lines = []
        with subprocess.Popen(
            command,
            cwd=self.project.root,
            env=self.variables,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
            errors="replace",
        ) as process:
            for line in filter(None, map(str.strip, process.stdout or ())):
                if not quietly:
                    print(line)
                lines.append(line)
        if process.returncode != 0:
            errors = [line.lstrip("×╰├─▶ ") for line in lines if ERROR.match(line)] or lines[-1:]
            raise Failure(self.project, errors or [f"the installer ended with the code {process.returncode}"])
        return lines


class Pip(Installer):
    def __init__(self, project: Project, settings: Settings, folder: Path) -> None:
        super().__init__(project, folder)
        self.variables.update(settings.for_pip())
        self._pip = self.python, "-I", "-u", "-m", "pip", "--no-input", "--disable-pip-version-check"
        self.call(sys.executable, "-I", "-m", "venv", folder)

    def forget(self, names: Iterable[str]) -> None:
        """pip's cache knows a wheel that it has built only by the archive's path."""
        for name in names:
            with suppress(Failure):  # There is no such wheel, or no cache.
                self.call(*self._pip, "cache", "remove", re.sub(r"[-.]", "_", name), quietly=True)

    def install(self, arguments: list[str]) -> None:
        """pip cannot leave a dependency out. So Laconic seems to be installed meanwhile, in a version that fits."""
        package = self.project.package
        wanted = re.search(r"(?i)laconic[^'\"\n]*?[=~>]=\s*(\d+(\.\d+)*)", f"{package.metadata} {package.setup_text()}")
        version = wanted[1] if wanted else "9999"
        stand_ins = [write_metadata(site_of(self.folder), name, version) for name in LACONIC_NAMES]
        limits = self.write("stand-ins.txt", (f"{name}=={version}" for name in LACONIC_NAMES))
        try:
            self.call(*self._pip, "install", "--no-user", "--no-warn-script-location", "-c", limits, *arguments)
        finally:
            for each in stand_ins:
                shutil.rmtree(each, ignore_errors=True)


class Uv(Installer):
    def __init__(self, project: Project, settings: Settings, folder: Path) -> None:
        super().__init__(project, folder)
        found = shutil.which("uv")
        self._uv = os.path.abspath(found) if found else self._download(settings)
        self.variables.update(settings.for_uv(project, self.scratch), UV_PROJECT_ENVIRONMENT=str(folder))
        overrides = self.write("overrides.txt", (f"{name}; sys_platform == 'none'" for name in LACONIC_NAMES))
        # uv splits this variable at its spaces.
        self.variables["UV_OVERRIDE"] = f"{os.environ.get('UV_OVERRIDE', '')} {overrides.as_uri()}".strip()
        self._pip_install = self._uv, "pip", "install", "--python", self.python
        self.call(self._uv, "venv", "--quiet", "--no-project", "--allow-existing", "--python", sys.executable, folder)

    def sync(self, with_project: bool) -> None:
        """Installs what `uv.lock` says.

        `--locked` would also refuse a sound lock, on a machine that has another mirror or lacks Laconic's wheel.
        """
        extras = [f"--extra={each}" for each in self.project.extras]
        left_out = [f"--no-install-package={name}" for name in LACONIC_NAMES]
        left_out += [] if with_project else ["--no-install-project"]
        self.call(self._uv, "sync", "--frozen", "--reinstall", "--python", self.python, *extras, *left_out)
        if self.project.package.lists_dependencies and not self._has_dependencies(extras):
            raise self.project.outdated_lock()

    def install(self, arguments: list[str]) -> None:
        """Without `--reinstall`, uv's cache would give an older local wheel of the same name."""
        self.call(*self._pip_install, "--reinstall", *arguments)

    def add(self, arguments: list[str]) -> None:
        """As `install`, but a package stays if it is there and fits."""
        site = site_of(self.folder)
        before = {*site.glob("*.dist-info")}
        self.call(*self._pip_install, *arguments)
        if added := [each.name.partition("-")[0] for each in {*site.glob("*.dist-info")} - before]:
            self.call(*self._pip_install, *(f"--reinstall-package={each}" for each in added), *arguments)

    def _has_dependencies(self, extras: list[str]) -> bool:
        check = "--dry-run", "--no-deps", "--offline", "-r", "pyproject.toml", *extras
        try:
            return not any(line.startswith("+ ") for line in self.call(*self._pip_install, *check, quietly=True))
        except Failure:
            return False

    def _download(self, settings: Settings) -> str:
        print("only uv reads all of this project's settings, and it is not on the PATH, so pip gets it first")
        try:
            pip = Pip(self.project, settings, self.scratch / "installer")
            pip.install(["--only-binary=:all:", "uv"])
        except Failure as e:
            raise Refusal(
                f"{self.project.root} has uv.lock or settings that only uv reads, and pip cannot get uv; "
                "put uv on the PATH"
            ) from e
        return str(pip.python.with_name("uv"))


def site_of(environment: Path) -> Path:
    return next(environment.glob("lib/*/site-packages"))


def write_metadata(site: Path, name: str, version: str) -> Path:
    """Makes a package seem installed."""
    folder = site / f"{re.sub(r'[^A-Za-z0-9]+', '_', name)}-{version.replace('-', '_')}.dist-info"
    folder.mkdir(exist_ok=True)
    (folder / "METADATA").write_text(f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n", encoding="utf-8")
    return folder
