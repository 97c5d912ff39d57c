"""With REQUIRE_PYTHON=1, as in continuous integration, a test or a file of tests that is skipped has failed."""

from __future__ import annotations

import os

import pytest


def fail_if_skipped(report: pytest.CollectReport | pytest.TestReport) -> None:
    if os.environ.get("REQUIRE_PYTHON") == "1" and report.skipped and not hasattr(report, "wasxfail"):
        file, line, reason = report.longrepr
        report.outcome = "failed"
        report.longrepr = f"{file}:{line}: {reason}; REQUIRE_PYTHON=1 allows no skipped test"


@pytest.hookimpl(hookwrapper=True)
def pytest_make_collect_report():
    fail_if_skipped((yield).get_result())


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport():
    fail_if_skipped((yield).get_result())
