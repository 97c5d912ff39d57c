"""The sites of a run with `data="own"`: which of them this worker is, and each one's share of the steps."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from laconic._data.generators import seed_of
from laconic._data.loaders import length
from laconic._data.pooled import Pooled, Shares
from laconic._data.shard import Shard
from laconic._data.site_options import SiteOptions
from laconic._pace import roster
from laconic._pace.roster import Arrival, Entry, Roster
from laconic._rounds.connection import Connection
from laconic._rounds.peers import Peers
from laconic.errors import UsageError

NO_SAMPLING = (
    "with participation.fraction only some take part in a round: leave that key out, "
    "and give --participation for rounds in which only some sites send"
)


class Sites:
    """The sites introduce themselves at their first loop.

    A site keeps its index, also if its machine returns with another rank.
    """

    def __init__(self, options: SiteOptions, connection: Connection, peers: Peers) -> None:
        self.options, self._connection, self._peers = options, connection, peers
        self.roster: Roster = []
        self.index: int | None = None  # until `shares` is known, that of this machine's saved state
        self.identity: object = None  # what this site's state folder says of it
        self.shares: Shares | None = None
        self.steps = 0  # this site's, for a run without a dealer
        self._score: dict[str, float] = {}
        self.absent: list[int] = []  # the sites that the dealer skips now
        # a site that has left its block, and the dealer's number after its last one
        self.finished: tuple[int, int] | None = None
        self.on_longer_epochs: Callable[[list[int], list[int]], str] = lambda *_: ""
        """Gets each site's former and present steps in a pass. Returns a sentence on the new position."""

    def name(self, index: int) -> str:
        return roster.name_in(self.roster, index)

    def own_name(self) -> str:
        return self.options.site or f"site {self._connection.sharing.worker if self.index is None else self.index}"

    @property
    def is_new(self) -> bool:
        """Whether the saved roster lacks this site. Without a name: whether that roster has room for a further site."""
        if self.options.site:
            return bool(self.roster) and all(each["name"] != self.options.site for each in self.roster)
        return self.index is None and 0 < len(self.roster) < self._connection.sharing.workers

    @property
    def are_sampled(self) -> bool:
        return self._connection.sampled and bool(self._peers.others)

    def share(self) -> int:
        """This site's steps in a pass; 1 while the site is not known."""
        return roster.counts(self.roster)[self.index] if self.roster and self.index is not None else 1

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
            raise UsageError("the loader has no batch: look at its rows, and at the batch size where drop_last is set")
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
            if self.roster:
                self._follow_changes(mine)
            else:
                self.roster = self._gathered(mine)
            self._publish_arrival(mine, self.roster)
            self.index = self._place_of(mine)
            self.shares = Shares(self.index, roster.counts(self.roster))
            self._peers.publish("site", [self.index])
            self.tell()
        elif steps != self.roster[self.shares.site]["steps"]:
            raise UsageError(
                'with data="own" all training loops of a site have the length of its first one: '
                "use either run.steps or one loader in run.shard, and read other loaders without run.shard"
            )
        return self.shares

    def _gathered(self, mine: Entry) -> Roster:
        found: Roster = self._peers.gather("sites", mine)
        if found and all(found):
            return roster.checked(found)
        needs = f'data="own" needs all {self._connection.sharing.workers} sites at its first step'
        if self.are_sampled:
            raise UsageError(f"{needs}, but {NO_SAMPLING}")
        started = self._peers.gathered("start", wait=False)
        if late := [worker for worker, (entry, start) in enumerate(zip(found, started)) if start and not entry]:
            raise UsageError(f"{needs}, but the script of worker {late[0]} has not come that far")
        raise UsageError(f"{needs}: give --members their number")

    def _publish_arrival(self, mine: Entry, chosen: Roster | None) -> None:
        """chosen: the roster with which this site trains; None while the site has not decided."""
        arrival = {"entry": mine, "index": self.index, "continues": self._connection.is_continued, "roster": chosen}
        self._peers.publish("arrival", {**arrival, "mark": self._mark()})

    def _mark(self) -> int:
        """Equal for a site and its clone: a hash of the site's name, or else of its stored identity."""
        return seed_of("mark", self.options.site or self.identity)

    def _refuse_clone(self, arrivals: dict[int, Any]) -> None:
        """Of two live workers that are one site, the one that trains stays. If neither does, the lower rank stays."""
        same = [worker for worker, each in arrivals.items() if each.get("mark") == self._mark()]
        own = self._connection.sharing.worker
        stays = min(same, key=lambda worker: (not arrivals[worker]["roster"], worker), default=own)
        if stays != own:
            raise UsageError(
                f"{self.own_name()} is in the run already, as worker {stays}, so this machine is a copy: give it "
                + ("its own name with site=" if self.options.site else "an empty LACONIC_STATE")
            )

    def _follow_changes(self, mine: Entry) -> None:
        """With `--continue` the sites that come first renew the roster together. A later site takes their roster."""
        self._publish_arrival(mine, None)
        sharing, before = self._connection.sharing, self.roster
        found = {worker: each for worker, each in enumerate(self._peers.gathered("arrival", brief=True)) if each}
        self._refuse_clone(found)
        if chosen := next((each["roster"] for each in found.values() if each["roster"]), None):
            self.roster = chosen
        elif any(each["continues"] for each in found.values()):
            arrivals = {worker: Arrival(each["entry"], each["index"]) for worker, each in found.items()}
            self.roster, places = roster.renewed(before, arrivals, sharing.workers)
            self.index = places.get(sharing.worker, self.index)
        if self.roster != before:
            counts = roster.counts(before), roster.counts(self.roster)
            position = self.on_longer_epochs(*counts) if before[0]["steps"] and counts[0] != counts[1] else ""
            if not chosen and sharing.worker == min(found):
                said = f"The sites have changed: {roster.changes(before, self.roster)}. {position}"
                self._connection.tell({"remark": said.strip()})

    def _place_of(self, mine: Entry) -> int:
        fitting = [index for index, each in enumerate(self.roster) if each == mine]
        if not fitting:
            known = "; ".join(map(roster.described, self.roster))
            raise UsageError(
                f"the site ({roster.described(mine)}) is none of the run's sites ({known}): set that back; "
                "for a new site or more rows, stop the run, and type --continue on the first machine, "
                "with the number of all sites in --members"
            )
        if self.index is not None and self.index not in fitting:
            raise UsageError(
                "the site has found another site's saved state: give each site its name with site=, "
                "or its own LACONIC_STATE"
            )
        taken = self._peers.of_others("site", None, wait=False) if len(fitting) > 1 else []
        return min(
            fitting, key=lambda each: ([each] in taken, each != self.index, each != self._connection.sharing.worker)
        )
