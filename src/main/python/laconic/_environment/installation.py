"""Installs requirements into a new virtual environment, by uv or else by venv and pip."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from . import Refusal
from .requirements import Requirements, source_files

ERROR = re.compile(r"(ERROR|error|cause|Caused by):|╰─▶")
MISLEADING = ("PYTHONPATH", "PYTHONHOME", "PIP_TARGET", "PIP_PREFIX", "PIP_ROOT", "UV_SYSTEM_PYTHON")
"""With these variables an installer would look for packages elsewhere, or put them elsewhere."""


class Installation:
    def __init__(self, requirements: Requirements, folder: Path) -> None:
        self._requirements = requirements
        self._folder = folder
        self._python = folder / "bin" / "python"
        self._scratch = folder / "scratch"
        uv = shutil.which("uv")
        self._uv = uv and os.path.abspath(uv)

    def run(self) -> None:
        """Replaces what the folder has. A failure leaves no folder."""
        requirements = self._requirements
        print(f"installing the packages of {requirements.file} into {self._folder}, by {'uv' if self._uv else 'pip'}")
        if self._folder.exists():
            shutil.rmtree(self._folder)
        try:
            self._create()
            packages = [*requirements.packages, *self._copy_local_packages()]
            if packages:
                self._install(packages)
            site = next(self._folder.glob("lib/*/site-packages"))
            # NumPy comes apart from the others, because among requirements with hashes it would need one too.
            if not (site / "numpy").is_dir():
                self._install(["numpy"])
            if requirements.import_path:
                (site / "project.pth").write_bytes(bytes(requirements.import_path) + b"\n")
        except (Refusal, OSError):
            shutil.rmtree(self._folder, ignore_errors=True)
            raise
        shutil.rmtree(self._scratch, ignore_errors=True)

    def _create(self) -> None:
        if self._uv:
            self._call([self._uv, "venv", "--quiet", "--no-project", "--python", sys.executable, self._folder])
        else:
            self._call([sys.executable, "-I", "-m", "venv", self._folder])
        self._scratch.mkdir()

    def _copy_local_packages(self) -> list[str]:
        """A build writes into its package's folder, so it gets a copy. Returns the requirements of the copies."""
        lines = []
        for number, (folder, rest) in enumerate(self._requirements.folders):
            copy = self._scratch / str(number) / folder.name
            for file in source_files(folder):
                target = copy / file.relative_to(folder)
                target.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(file, target)
            lines.append(str(copy) + re.sub(r"\s*;", " ;", rest, count=1))
        return lines

    def _install(self, packages: list[str]) -> None:
        listed = self._write("requirements.txt", [*self._requirements.options, *packages])
        arguments = ["--requirement", listed]
        if self._requirements.constraints:
            arguments += ["--constraint", self._write("constraints.txt", self._requirements.constraints)]
        if self._uv:
            self._call([self._uv, "pip", "install", "--python", self._python, *arguments])
        else:
            quietly = ["--no-input", "--disable-pip-version-check", "--no-warn-script-location"]
            self._call([self._python, "-I", "-u", "-m", "pip", "install", "--no-user", *quietly, *arguments])

    def _write(self, name: str, lines: list[str]) -> str:
        file = self._scratch / name
        file.write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
        return file.as_uri()  # uv splits a path of constraints at its spaces.

    def _call(self, command: list[str | Path]) -> None:
        """Prints the command's output. Relative paths in the requirements begin at the project."""
        variables = {name: value for name, value in os.environ.items() if name not in MISLEADING}
        variables.update(NO_COLOR="1", UV_NO_WRAP="1")
        if self._scratch.is_dir():  # PyTorch's wheels do not fit into every /tmp.
            variables["TMPDIR"] = str(self._scratch)
        last_line = last_error = ""
        with subprocess.Popen(
            command,
            cwd=self._requirements.project,
            env=variables,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
            errors="replace",
        ) as process:
            for line in filter(None, map(str.strip, process.stdout or ())):
                print(line)
                last_line = line
                if ERROR.match(line):
                    last_error = line
        if process.returncode != 0:
            reason = last_error or last_line or f"the installer ended with the code {process.returncode}"
            raise Refusal(f"the packages of {self._requirements.file} cannot be installed: {reason.lstrip('╰─▶ ')}")
