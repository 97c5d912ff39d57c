"""Puts laconic.jar and its launcher into the wheel, and a Java runtime if LACONIC_WHEEL_JDK names a JDK.

For a build that is asked for in this folder, it is also the backend.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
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

ROOT = Path(__file__).resolve().parents[3]
os.chdir(ROOT)  # where the project's pyproject.toml is
sys.path.append(str(Path(__file__).resolve().parent))  # Hatchling loads this file by its path.

import java_runtime


class WithJar(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """An editable installation uses the launcher of the sources."""
        if os.name == "nt":
            sys.exit("Laconic runs on Linux and macOS; on Windows use WSL")
        jdk = os.environ.get("LACONIC_WHEEL_JDK")
        if jdk and version != "editable":
            self._add_runtime(Path(jdk), build_data)
        # The launcher builds the jar first where that is missing or older than its sources.
        subprocess.run(["bash", ROOT / "laconic", "--version"], check=True)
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
        # Only this wheel has the runtime, and Hatchling gives a build hook no public way to change its metadata.
        core = self.metadata.core
        core._license_expression = f"{core.license_expression} AND GPL-2.0-only WITH Classpath-exception-2.0"
        build_data.update(tag=f"py3-none-{platform}", pure_python=False)
