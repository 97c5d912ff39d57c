"""Gives the pinned code to each Python process that a script starts, such as a loader's. Python imports this by itself.

Such a process may be a tool with an old Python. It must not import `laconic`, which is slow and needs NumPy.
"""

from __future__ import annotations

import os
import sys
from importlib import util
from importlib.machinery import PathFinder
from types import ModuleType

HERE = os.path.dirname(__file__)
OLDEST = 3, 12


def _load_hidden() -> None:
    """Runs the `sitecustomize` that this file hides, if any."""
    spec = PathFinder.find_spec(__name__)
    if spec and spec.loader:
        sys.modules[__name__] = util.module_from_spec(spec)
        spec.loader.exec_module(sys.modules[__name__])


def _begin() -> None:
    """For this time an empty package stands for `laconic`."""
    package = ModuleType("laconic")
    package.__path__ = [os.path.dirname(os.path.dirname(HERE))]
    sys.modules.setdefault("laconic", package)
    try:
        from laconic._pinned import pin
    finally:
        if sys.modules["laconic"] is package:
            del sys.modules["laconic"]
    pin.begin()


sys.path[:] = [each for each in sys.path if os.path.abspath(each) != HERE]
try:
    _load_hidden()
finally:
    if sys.version_info[:2] >= OLDEST and "LACONIC_PIN_START" in os.environ:
        _begin()
