"""Watches a running job: its memory, its disk, its output and the times of its phases."""

from __future__ import annotations

import re
import shutil
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from gpu_jobs.jobs import Job
from gpu_jobs.part import Part

SAMPLE_SECONDS = 0.5
LINE_LETTERS = 240
STACKS = "Full thread dump"
"""After a time-out, a JVM's stacks begin so. They are only for the logs."""


class Peaks:
    """Samples each machine's resident memory, its JVM, and what all machines have put on the disk."""

    def __init__(self, job: Job) -> None:
        self._job, self._sampled = job, 0.0
        self._used_before = shutil.disk_usage(job.folder).used
        self.memory, self.jvm_memory, self.disk = [0] * len(job.folders), [0] * len(job.folders), 0
        self.jvm_seconds = [0.0] * len(job.folders)

    def sample(self) -> None:
        if time.monotonic() < self._sampled + SAMPLE_SECONDS:
            return
        self._sampled = time.monotonic()
        self.disk = max(self.disk, shutil.disk_usage(self._job.folder).used - self._used_before)
        for number, command in self._job.commands.items():
            self.memory[number] = max(self.memory[number], sum(map(_own_bytes, command.family())))
            self.jvm_memory[number] = max(self.jvm_memory[number], _own_bytes(command.process.pid, "Anon"))
            self.jvm_seconds[number] = max(self.jvm_seconds[number], command.processor_seconds())

    def cells(self) -> dict[str, str]:
        sizes = {"host GB": self.memory, "JVM GB": self.jvm_memory, "disk GB": [self.disk]}
        return {name: " + ".join(f"{each / 1e9:.1f}" for each in values) for name, values in sizes.items()}

    def __str__(self) -> str:
        return "peaks: " + ", ".join(f"{name} {cell}" for name, cell in self.cells().items())


def _own_bytes(pid: int, kinds: str = "Anon|Shmem") -> int:
    """A process's resident memory, without the files that it has mapped."""
    with suppress(OSError):
        status = Path(f"/proc/{pid}/status").read_text()
        return 1024 * sum(map(int, re.findall(rf"Rss(?:{kinds}):\s+(\d+)", status)))
    return 0


class Watch:
    """Prints a long job's phases and its machines' lines as they come. So a job that is cut off still tells much."""

    def __init__(self, part: Part, job: Job) -> None:
        self._part, self._job = part, job
        self.peaks = Peaks(job)
        self.seconds: dict[str, float] = {}  # by phase
        self._echoed: dict[Path, int] = {}  # lines, by output
        job.on_poll = self._poll

    @contextmanager
    def phase(self, name: str) -> Iterator[None]:
        began, ending = time.monotonic(), "has failed after"
        try:
            yield
            ending = "has taken"
        finally:
            self.seconds[name] = time.monotonic() - began
            self._poll()
            self._part.say(f"** {name} {ending} {self.seconds[name]:.0f} s; {self.peaks}")

    def _poll(self) -> None:
        self.peaks.sample()
        for number, command in self._job.commands.items():
            lines = command.printed().partition(STACKS)[0].split("\n")[:-1]
            for line in lines[self._echoed.get(command.output, 0) :]:
                if "LACONIC_TOKEN=" not in line:
                    self._part.say(f"{number}| {line[:LINE_LETTERS]}")
            self._echoed[command.output] = len(lines)
