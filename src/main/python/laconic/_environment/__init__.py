"""Builds a project's virtual environment for the Java class `ProjectEnvironment`. Read `command.py` first.

The Python that runs this package may lack NumPy. So the package is imported as `_environment`, without `laconic`.
"""


class Refusal(Exception):
    """The message is one sentence for the user."""
