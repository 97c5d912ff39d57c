"""The places of this checkout, and the launcher that the rig drives."""

import os
import shutil
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
PACKAGE = ROOT / "src/main/python"
RELEASED = ROOT / "src/test/resources/released"
SCRIPTS = Path(__file__).resolve().with_name("scripts")

_launcher = os.environ.get("LACONIC", str(ROOT / "laconic"))
LACONIC = os.path.abspath(shutil.which(_launcher) or _launcher)
"""The variable LACONIC may name the launcher of another checkout."""
