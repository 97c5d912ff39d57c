"""What all tests of the main job share."""

import sys
from pathlib import Path

import pytest


@pytest.fixture(autouse=True)
def short_lived_jvms(monkeypatch):
    """Most commands here end before Java's second compiler pays off."""
    monkeypatch.setenv("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1")


@pytest.fixture(autouse=True)
def forked_python(request, monkeypatch):
    """The slow tests start hundreds of scripts, and each import of PyTorch would take seconds."""
    if request.node.get_closest_marker("slow"):
        monkeypatch.setenv("LACONIC_PYTHON", f"{sys.executable} -S {Path(__file__).parents[3]}/.ci/forked_python.py")
