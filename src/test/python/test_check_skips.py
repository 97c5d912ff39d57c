"""Tests .ci/check-skips on reports in Surefire's format."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

CHECK = Path(__file__).resolve().parents[3] / ".ci/check-skips"


def check(directory: Path, *options: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([sys.executable, CHECK, *options, directory], capture_output=True, text=True, check=False)


@pytest.mark.parametrize(
    ("suite", "method", "inside", "code", "said"),
    [
        ("a.BTest", "c", "", 0, ""),
        (
            "a.BTest",
            "c(Path)[2]",
            "<skipped>no promtool\nat a.BTest</skipped>",
            1,
            "FAILED: a.BTest#c was skipped, and .ci/skipped-tests does not list it: no promtool\n",
        ),
        (
            "a.BTest",
            None,
            "",
            1,
            "FAILED: a.BTest was skipped, and .ci/skipped-tests does not list it: none of its tests has run\n",
        ),
        ("laconic.math.WideKernelsTest", "c", "<skipped/>", 0, "skipped: laconic.math.WideKernelsTest#c\n"),
        (
            "laconic.command.PageCommandsTest",
            "run(Block, Path)[18]",
            "<skipped/>",
            0,
            "skipped: laconic.command.PageCommandsTest#run\n",
        ),
        (
            "laconic.command.PageCommandsTest",
            "other",
            '<skipped message="why"/>',
            1,
            "FAILED: laconic.command.PageCommandsTest#other was skipped, and .ci/skipped-tests does not list it: why\n",
        ),
    ],
)
def test_only_listed_tests_may_be_skipped(tmp_path, suite, method, inside, code, said):
    case = f'<testcase name="{method}" classname="{suite}">{inside}</testcase>' if method else ""
    (tmp_path / f"TEST-{suite}.xml").write_text(f'<testsuite name="{suite}">{case}</testsuite>')

    ran = check(tmp_path)

    assert (ran.returncode, ran.stdout) == (code, said)


def test_an_allowed_skip_is_named_with_its_reason(tmp_path):
    case = '<testcase name="c" classname="a.BTest"><skipped message="no promtool"/></testcase>'
    (tmp_path / "TEST-a.BTest.xml").write_text(f'<testsuite name="a.BTest">{case}</testsuite>')

    ran = check(tmp_path, "--allow")

    assert (ran.returncode, ran.stdout) == (0, "left out: a.BTest#c: no promtool\n")


def test_a_run_without_reports_has_failed(tmp_path):
    ran = check(tmp_path)

    assert (ran.returncode, ran.stderr) == (1, f"{tmp_path} holds no report of a test\n")
