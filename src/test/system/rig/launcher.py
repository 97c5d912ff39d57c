"""What the rig does with a checkout's `laconic`, whichever hosts it runs on."""

from __future__ import annotations

import re
import subprocess


def build(launcher: str) -> None:
    """Compiles the checkout if needed. The hosts cannot: they reach no repository."""
    subprocess.run([launcher, "join", "--help"], check=True, stdout=subprocess.DEVNULL)


def token_in(printed: str) -> str:
    """The token that a first machine has printed; empty until the whole token is there.

    A benchmark may compare with an earlier release, which prints the option.
    """
    found = re.search(r"(?:LACONIC_TOKEN=|--token )(lac\S+) ", printed)
    return found[1] if found else ""
