"""Continuous integration cannot pass by skipping tests."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

SKIPS = {
    "a file": "pytest.importorskip('no_such_package')\ndef test(): pass",
    "a mark": "@pytest.mark.skipif(True, reason='no_such_package')\ndef test(): pass",
    "a call": "def test(): pytest.importorskip('no_such_package')",
}


@pytest.mark.parametrize("required", [True, False])
@pytest.mark.parametrize("skip", SKIPS)
def test_a_skip_fails_only_where_python_is_required(tmp_path, skip, required):
    shutil.copy(Path(__file__).with_name("conftest.py"), tmp_path)
    (tmp_path / "test_skips.py").write_text(f"import pytest\n{SKIPS[skip]}\n")
    (tmp_path / "test_passes.py").write_text("def test(): pass\n")
    ran = subprocess.run(
        [sys.executable, "-m", "pytest", "-q"],
        cwd=tmp_path,
        env={**os.environ, "REQUIRE_PYTHON": "1" if required else "", "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert (ran.returncode != 0) == required, ran.stdout
    assert ("no_such_package" if required else "1 passed, 1 skipped") in ran.stdout
