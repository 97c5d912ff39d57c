"""What all tests of the main job share."""

import os
import sys

import pytest
from rig.job import Job
from rig.paths import ROOT


@pytest.fixture(autouse=True)
def short_lived_jvms(monkeypatch):
    """Most commands here end before Java's second compiler and its concurrent collector pay off."""
    monkeypatch.setenv("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms128m")


@pytest.fixture(autouse=True)
def slow_links(request, monkeypatch):
    """Measuring a link without a limit keeps all cores busy for seconds. Only the slow tests have large models."""
    if not request.node.get_closest_marker("slow"):
        monkeypatch.setattr(Job, "bits_a_second", 2_000_000)


@pytest.fixture(autouse=True)
def forked_python(monkeypatch):
    """Each import of PyTorch would take seconds."""
    monkeypatch.setenv("LACONIC_PYTHON", f"{sys.executable} -S {ROOT}/.ci/forked_python.py")


@pytest.fixture(autouse=True)
def timeouts(request, monkeypatch):
    """Sets the long time-outs of all tests. A test calls the result to change the time-out that it waits for."""

    def change(setting):
        monkeypatch.setenv("LACONIC_TIMEOUTS", f"{os.environ['LACONIC_TIMEOUTS']}\n{setting}")

    monkeypatch.setenv("LACONIC_TIMEOUTS", f'include required(file("{ROOT}/src/test/resources/timeouts.conf"))')
    if request.node.get_closest_marker("slow"):  # Nearly all of these wait until a silent machine counts as lost.
        change("heartbeat = 10s")
    return change
