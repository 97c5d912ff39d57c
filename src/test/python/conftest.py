"""Fixtures for runs of scripts.

With REQUIRE_PYTHON=1, as in continuous integration, a skipped test or file has failed.
"""

from __future__ import annotations

import os
from pathlib import Path

import pytest

# On a busy machine, PyTorch's threads would spin while they wait for each other.
os.environ.setdefault("OMP_NUM_THREADS", "1")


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


@pytest.fixture(scope="session")
def forks():
    pytest.importorskip("torch", reason="there is no torch here")
    from forks import Forks

    started = Forks()
    yield started
    started.close()


@pytest.fixture
def new_run(forks, tmp_path_factory):
    """Makes a run of a script, which has not started yet. A test that fails shows what the workers have printed."""
    from standin import Run

    runs = []

    def new(script, **settings):
        runs.append(Run(forks, tmp_path_factory.mktemp("run"), script, **settings))
        return runs[-1]

    yield new
    for run in runs:
        run.kill()
        print(
            run.script.read_text(),
            run.errors,
            run.warnings,
            *map(Path.read_text, run.folder.glob("output-*")),
            sep="\n",
        )


@pytest.fixture
def finished(new_run):
    """Runs a script to its end, or for so many rounds."""
    return lambda script, rounds=200, **settings: new_run(script, **settings).start().train(rounds).finish()
