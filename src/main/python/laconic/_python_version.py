"""Refuses an older Python when it is imported. Such a Python must be able to parse the package's `__init__.py`.

pip checks the version too. But `LACONIC_PYTHON` may name any Python, which then imports the package from the jar.
"""

import sys

OLDEST = 3, 12

if sys.version_info[:2] < OLDEST:
    sys.exit(
        f"Laconic needs Python {OLDEST[0]}.{OLDEST[1]} or newer, and {sys.executable} is Python "
        f"{sys.version.split()[0]}; LACONIC_PYTHON can name another Python"
    )
