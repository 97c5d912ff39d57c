"""What a run is asked to do, and what it leaves in the output folder."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass
from pathlib import Path


@dataclass(frozen=True)
class Order:
    side: str
    link: str
    seed: int
    steps: int
    settings: dict[str, str]
    name: str = ""  # of settings for Laconic that are chosen by hand

    @property
    def variant(self) -> str:
        """Runs of a side with the same variant differ only in link, seed and budget."""
        return self.name or ",".join(f"{key}={value}" for key, value in sorted(self.settings.items()))

    def __str__(self) -> str:
        return "_".join(filter(None, (self.side, self.variant, self.link, f"seed{self.seed}", str(self.steps))))


@dataclass(frozen=True)
class Record:
    order: Order
    seconds: float
    loss: float
    overrun: float  # seconds by which a host's forward and backward passes took longer than their padding, at most
    sent_bytes: list[int]  # by each host
    exchange_bytes: int  # of a rival's tensors in one exchange
    late_step_seconds: float  # the first host's mean over the second half of its steps, with all waits

    def write(self, out: Path) -> None:
        (out / f"{self.order}.json").write_text(json.dumps(asdict(self), indent=1) + "\n")


def read_all(out: Path) -> list[Record]:
    fields = (json.loads(file.read_text()) for file in sorted(out.glob("*.json")))
    return [Record(**{**each, "order": Order(**each["order"])}) for each in fields]
