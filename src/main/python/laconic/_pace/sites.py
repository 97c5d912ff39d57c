"""The sites of a run with `data="own"`: which of them this worker is, and each one's share of the steps."""

from __future__ import annotations

from typing import Any

from laconic._data.pooled import Pooled, Shares
from laconic._data.shard import Shard, length
from laconic._data.site_options import SiteOptions
from laconic._rounds.connection import Connection
from laconic._rounds.peers import Peers
from laconic.errors import UsageError

STATED_SHARE = 1000
"""The share of the heaviest site, if stated weights differ and no loader has a length."""

Entry = dict[str, Any]
"""All that a site tells of its data: its `name`, `rows`, `steps` in a pass, `batch_size`, and `weights`.

An unknown value is None.
"""


class Sites:
    """The sites introduce themselves at their first loop.

    A site keeps its index, also if its machine returns with another rank.
    """

    def __init__(self, options: SiteOptions, connection: Connection, peers: Peers) -> None:
        self.options, self._connection, self._peers = options, connection, peers
        self.roster: list[Entry] = []
        self.index: int | None = None  # until `shares` is known, that of this machine's saved state
        self.shares: Shares | None = None
        self.steps = 0  # this site's, for a run without a dealer
        self._score: dict[str, float] = {}
        self.absent: list[int] = []  # the sites that the dealer skips now
        # a site that has left its block, and the dealer's number after its last one
        self.finished: tuple[int, int] | None = None

    def name(self, index: int) -> str:
        return str(self.roster[index]["name"] or f"site {index}")

    def own_name(self) -> str:
        return self.options.site or f"site {self._connection.sharing.worker if self.index is None else self.index}"

    def share(self) -> int:
        """This site's steps in a pass; 1 while the site is not known."""
        return _counts(self.roster)[self.index] if self.roster and self.index is not None else 1

    @property
    def weight(self) -> float:
        """This site's weight in a mean of figures: its rows, or else its share of the steps."""
        if not self.roster or self.index is None:
            return 1
        return float(self.roster[self.index]["rows"] if all(each["rows"] for each in self.roster) else self.share())

    def tell(self, score: dict[str, float] | None = None) -> None:
        """Sends this site's line for the table of sites, also after the last round.

        `SiteNote.java` describes the fields.
        """
        self._score = score or self._score
        if self.roster and self.index is not None:
            sites = {
                "names": [self.name(each) for each in range(len(self.roster))],
                "rows": [each["rows"] for each in self.roster],
            }
            own = {
                "index": self.index,
                "needsAll": self.options.all_sites,
                "steps": None if score is None else self.steps,
                "score": self._score,
            }
            self._connection.channel.send({"progress": True, "site_note": {**sites, **own}})

    def pooled(self, own: Shard, together: int) -> Pooled:
        batches, size = own.count(), own.batch_size()
        if batches == 0:
            raise UsageError(
                "this site's loader has no batch: look at its rows, and at the batch size where drop_last is set"
            )
        if type(getattr(own.inner, "batch_sampler", None)).__name__ == "BatchSplittingSampler":
            raise UsageError(
                'data="own" needs the exact length of a loader, and BatchMemoryManager only estimates it: '
                "give run.shard the loader itself"
            )
        rows = length(own.inner.dataset) if own.inner is not None else None
        steps, size = batches and -(-batches // together), size and size * together * self._connection.sharing.processes
        return Pooled(own, self.enter(rows, steps, size), together)

    def enter(self, rows: int | None = None, steps: int | None = None, batch_size: int | None = None) -> Shares:
        """The script begins a loop. `run.steps` has no arguments here."""
        mine = {
            "name": self.options.site,
            "rows": rows,
            "steps": steps,
            "batch_size": batch_size,
            "weights": self.options.weights,
        }
        if not self.shares:
            self.roster = self.roster or self._gathered(mine)
            self.index = self._place_of(mine)
            self.shares = Shares(self.index, _counts(self.roster))
            self._peers.publish("site", [self.index])
            self.tell()
        elif steps != self.roster[self.shares.site]["steps"]:
            raise UsageError(
                'with data="own" all training loops of a site have the length of its first one: '
                "use either run.steps or one loader in run.shard, and read other loaders without run.shard"
            )
        return self.shares

    def _gathered(self, mine: Entry) -> list[Entry]:
        roster: list[Entry] = self._peers.gather("sites", mine)
        if not roster or not all(roster):
            raise UsageError(
                f'data="own" needs all {self._connection.sharing.workers} sites at its first step: '
                "give --members their number"
            )
        names = [each["name"] for each in roster if each["name"]]
        if len(set(names)) < len(names):
            raise UsageError(f"two sites have the name {max(names, key=names.count)}: give each its own")
        if (
            len({(each["weights"] if isinstance(each["weights"], str) else "", not each["steps"]) for each in roster})
            > 1
        ):
            raise UsageError(
                "the sites differ in their kind of weights, or only some of their loaders have a length: "
                "make them alike"
            )
        sizes = sorted({each["batch_size"] for each in roster} - {None})
        if mine["weights"] == "rows" and mine["steps"] and len(sizes) > 1:
            raise UsageError(
                f"the sites' steps have {sizes[0]} to {sizes[-1]} rows, so their rows would weigh unequally: "
                "give all one batch size"
            )
        return roster

    def _place_of(self, mine: Entry) -> int:
        fitting = [index for index, each in enumerate(self.roster) if each == mine]
        if not fitting:
            known = "; ".join(map(_described, self.roster))
            raise UsageError(
                f"this machine ({_described(mine)}) is none of the run's sites ({known}): set that back, "
                "or begin a new run"
            )
        if self.index is not None and self.index not in fitting:
            raise UsageError(
                "this site has found another site's saved state: give each site its name with site=, "
                "or its own LACONIC_STATE"
            )
        taken = self._peers.of_others("site", None, wait=False) if len(fitting) > 1 else []
        return min(
            fitting, key=lambda each: ([each] in taken, each != self.index, each != self._connection.sharing.worker)
        )


def _described(entry: Entry) -> str:
    return ", ".join(f"{key} {value}" for key, value in entry.items() if value not in (None, "rows"))


def _counts(roster: list[Entry]) -> list[int]:
    if roster[0]["weights"] == "rows":
        return [each["steps"] or 1 for each in roster]
    weights = [1 if each["weights"] == "sites" else each["weights"] for each in roster]
    unit = (
        max(each["steps"] / weight for each, weight in zip(roster, weights))
        if roster[0]["steps"]
        else STATED_SHARE / max(weights)
    )
    return [max(1, round(unit * each)) for each in weights]
