"""Puts laconic.jar and its launcher into the wheel, and a Java runtime if LACONIC_WHEEL_JDK names a JDK.

For a build that is asked for in this folder, it is also the backend.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

from hatchling.build import (  # noqa: F401
    build_editable,
    build_sdist,
    build_wheel,
    get_requires_for_build_editable,
    get_requires_for_build_sdist,
    get_requires_for_build_wheel,
)
from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from hatchling.metadata.plugin.interface import MetadataHookInterface

ROOT = Path(__file__).resolve().parents[3]
os.chdir(ROOT)  # where the project's pyproject.toml is
sys.path.append(str(Path(__file__).resolve().parent))  # Hatchling loads this file by its path.

import java_runtime

LICENCES = "Apache-2.0 AND BSD-2-Clause AND BSD-3-Clause AND EPL-2.0 AND MIT AND MIT-0 AND OFL-1.1"
"""Laconic's own, and those of the libraries in the jar, which NOTICE lists."""


class Licences(MetadataHookInterface):
    def update(self, metadata: dict[str, Any]) -> None:
        of_runtime = " AND GPL-2.0-only WITH Classpath-exception-2.0" if os.environ.get("LACONIC_WHEEL_JDK") else ""
        metadata["license"] = LICENCES + of_runtime


def build_jar() -> None:
    """The launcher builds the jar where that is missing or older than its sources."""
    if _launch() != (commit := _commit()) and commit:  # Only other files have changed, such as the manual.
        os.utime(ROOT / "target/laconic.jar", (0, 0))
        _launch()


def _launch() -> str:
    """Returns the start of the commit that the jar names."""
    with ExitStack() as files:
        terminal = None
        with suppress(OSError):  # pip hides a build's output, and Maven takes minutes.
            terminal = files.enter_context(open("/dev/tty", "wb", buffering=0))
        version = subprocess.check_output(["bash", ROOT / "laconic", "--version"], stderr=terminal, text=True)
    return version.partition("(")[2][:7]


def _commit() -> str:
    """Empty where the sources are no checkout."""
    with suppress(OSError, subprocess.CalledProcessError):
        if (ROOT / ".git").exists():
            return subprocess.check_output(["git", "rev-parse", "HEAD"], stderr=subprocess.DEVNULL, text=True)[:7]
    return ""


class WithJar(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """An editable installation uses the launcher of the sources."""
        if os.name == "nt":
            sys.exit("Laconic runs on Linux and macOS; on Windows use WSL")
        jdk = os.environ.get("LACONIC_WHEEL_JDK")
        if jdk and version != "editable":
            self._add_runtime(Path(jdk), build_data)
        build_jar()
        if version != "editable":
            build_data["force_include"].update(
                {"target/laconic.jar": "laconic/laconic.jar", "laconic": "laconic/laconic"}
            )

    def _add_runtime(self, jdk: Path, build_data: dict[str, Any]) -> None:
        self._scratch = tempfile.TemporaryDirectory()  # It is removed when the build's process ends.
        runtime = Path(self._scratch.name, "java-runtime")
        try:
            platform = java_runtime.make(jdk, runtime)
        except java_runtime.UnfitJdk as e:
            sys.exit(
                f"LACONIC_WHEEL_JDK is {jdk}, which {e}; "
                "name a self-contained JDK 25 or newer for Linux, such as Eclipse Temurin"
            )
        # Hatchling stores a copy for each link, as among the licences, and keeps the executable bits.
        build_data["force_include"][str(runtime)] = "laconic/java-runtime"
        build_data.update(tag=f"py3-none-{platform}", pure_python=False)
