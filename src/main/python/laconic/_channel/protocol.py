"""Helpers for the handshake with the JVM: the protocol version check, shared memory, the thread limit and the memory
report."""

from __future__ import annotations

import mmap
import os
import sys
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

import numpy as np

from laconic.errors import UsageError

PROTOCOL = 1


def check(protocol: int) -> None:
    if protocol != PROTOCOL:
        raise UsageError(
            f"this package speaks protocol {PROTOCOL}, Laconic {protocol}: take the package that came with Laconic"
        )


def limit_threads(threads: int) -> dict[str, Any]:
    """Handles the request `share`: limits torch's threads, because other processes need the other cores."""
    torch = sys.modules.get("torch")
    if torch and torch.get_num_threads() > threads:
        torch.set_num_threads(threads)
    return {}


def memory() -> int:
    """This process's peak resident memory in bytes; 0 if unknown."""
    with suppress(OSError), open("/proc/self/status") as status:  # On Linux, ru_maxrss may be that of the parent.
        for line in status:
            if line.startswith("VmHWM:"):
                return int(line.split()[1]) * 1024
    try:
        import resource
    except ImportError:
        return 0
    most = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    return most if sys.platform == "darwin" else most * 1024


def mapped(path: str, sizes: Sequence[int]) -> list[np.ndarray]:
    """Creates and maps a file with float32 vectors of these sizes."""
    length = 4 * sum(sizes)
    file = os.open(path, os.O_CREAT | os.O_EXCL | os.O_RDWR, 0o600)
    try:
        if hasattr(os, "posix_fallocate"):  # Without it a full disk would kill the process in a later request.
            os.posix_fallocate(file, 0, length)
        else:
            os.truncate(file, length)
        numbers = np.frombuffer(mmap.mmap(file, length), np.float32)
    except OSError as error:
        megabytes = f"{length / 1e6:.0f} MB"
        raise UsageError(f"{os.path.dirname(path)} needs room for vectors of {megabytes}: {error.strerror}") from error
    finally:
        os.close(file)
    return np.split(numbers, np.cumsum(sizes)[:-1])
