"""What all tests of the main job share."""

import pytest


@pytest.fixture(autouse=True)
def short_lived_jvms(monkeypatch):
    """Most commands here end before Java's second compiler pays off."""
    monkeypatch.setenv("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1")
