"""Puts laconic.jar and its launcher into the wheel.

For a build that is asked for in this folder, it is also the backend.
"""

from __future__ import annotations

import os
import subprocess
import sys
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


class WithJar(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """An editable installation uses the launcher of the sources."""
        if os.name == "nt":
            sys.exit("Laconic runs on Linux and macOS; on Windows use WSL")
        # The launcher builds the jar first where that is missing or older than its sources.
        subprocess.run(["bash", ROOT / "laconic", "--version"], check=True)
        if version != "editable":
            build_data["force_include"].update(
                {"target/laconic.jar": "laconic/laconic.jar", "laconic": "laconic/laconic"}
            )
