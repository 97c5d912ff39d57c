"""Where a script is in its training."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any


@dataclass
class Position:
    """A script's step, epoch and batch. The field names are keys of the saved state."""

    step: int = 0
    epoch: tuple[int, int] | None = None  # the number of the call of `run.epochs`, and the epoch's index in it
    passes: int = 0  # the passes begun in this epoch; without `run.epochs`, in the whole run
    passes_before: int = 0  # the passes of the previous epoch
    # for each unfinished pass, the batches that the script has received
    batches: dict[int, int] = field(default_factory=dict)
    unfinished: str | None = None
    """`iteration` or `epoch` if the script has yet to run its last lines, such as `schedule.step()`.

    `nothing` after the block.
    """
    verdicts: list[dict[str, Any]] = field(default_factory=list)  # how each loader is shared; see `comparison`

    def skips_epoch(self) -> bool:
        """Whether a script that continues from here would find no batch in this epoch."""
        return self.epoch is not None and not self.batches and self.passes >= max(1, self.passes_before)
