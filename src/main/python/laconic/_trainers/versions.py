"""The oldest supported versions of the libraries that `laconic.prepare` takes.

Continuous integration tests these versions.
"""

from __future__ import annotations

import re
import sys
from importlib import import_module

from laconic.errors import UsageError

OLDEST = {"transformers": "4.52.1", "lightning": "2.1.0", "pytorch_lightning": "2.1.0", "accelerate": "1.3.0"}


def require(library: str) -> None:
    """Refuses an old version of a library, which is named as its package or one of its modules."""
    package = library.partition(".")[0]
    if sentence := refusal(package, import_module(package).__version__):
        raise UsageError(sentence)


def refusal(library: str, version: str) -> str | None:
    """None for a supported version."""
    oldest = OLDEST[library]
    if _numbers(version) >= _numbers(oldest):
        return None
    return (
        f"laconic.prepare needs {library} {oldest} or newer, and this Python has {version}: "
        f'pip install "{library}>={oldest}"'
    )


def is_older(package: str, version: str) -> bool:
    """False for a package that the script has not imported."""
    return package in sys.modules and _numbers(sys.modules[package].__version__) < _numbers(version)


def _numbers(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", f"{version}.0.0")[:3]]
