"""Which part of the data belongs to this process."""

from __future__ import annotations

from typing import NamedTuple


class Sharing(NamedTuple):
    """How the workers share the data, and which of them this process is."""

    worker: int
    workers: int
    split: str
    alpha: float | None
    seed: int
    process: int = 0
    processes: int = 1  # of this worker
    dealt_to: int = 0  # with `pace="own"`, among how many processes a worker's batches are split; else 0
    usual_processes: int = 0  # those of the experiment, if this worker has another number

    @property
    def ways(self) -> tuple[int, int]:
        """This process's place in the fixed split, and the number of its parts.

        Dealt batches are split only within a worker.
        """
        return (self.worker % self.dealt_to, self.dealt_to) if self.dealt_to else (self.worker, self.workers)

    @property
    def rank(self) -> int:
        """This process's number among the processes of all workers. Groups of different sizes leave gaps."""
        usual = self.usual_processes or self.processes
        return self.worker * usual + self.process if self.process < usual else self.process * self.workers + self.worker

    def among_processes(self) -> Sharing:
        """This sharing with each process counted as a worker."""
        workers, dealt_to = self.workers * self.processes, self.dealt_to * self.processes
        return self._replace(
            worker=self.worker * self.processes + self.process,
            workers=workers,
            process=0,
            processes=1,
            dealt_to=dealt_to,
            usual_processes=0,
        )
