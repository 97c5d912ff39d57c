"""Checks that a script that takes up a saved place has the data of the run: a late machine, a restarted one, or a
continued run."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from laconic._data.comparison import Facts, Verdict, difference, facts_of
from laconic._data.shard import Shard, Whole
from laconic.errors import UsageError

LOADERS = 8


class Admission:
    """Keeps the `Facts` of the script's latest loaders.

    Each also says whether a pass over it is `open`, and whether its rows `vary`.
    """

    def __init__(
        self, publish: Callable[[Any], None], of_others: Callable[[Any], list[Any]], warn: Callable[[str], None]
    ) -> None:
        """of_others: publishes a value, and returns those of the other workers."""
        self._publish, self._of_others, self._warn = publish, of_others, warn
        self.loaders: list[Facts] = []  # the newest last; they are saved
        self.accumulation: int | None = None  # a trainer's
        self._unchecked: list[Facts] = []  # of the saved state, until this process has shown its own
        self.is_returning = False  # whether the script has yet to take its first step after a restore

    def restore(self, saved: list[Facts]) -> None:
        if not self.loaders:  # Else this process has been admitted.
            self._unchecked, self.is_returning = [dict(each) for each in saved], True

    def saved(self) -> list[Facts]:
        return [*({**each, "open": False} for each in self._unchecked), *self.loaders][-LOADERS:]

    def check(self, shard: Shard, begins_pass: bool) -> Facts:
        """Raises a UsageError for a loader that is not the run's. A pass sets `open` in the result."""
        shape = {**facts_of(shard, with_rows=False), "accumulation": self.accumulation}
        known = _alike(shape, self.loaders)
        if known and (known["vary"] or not begins_pass or known.pop("fresh", False)):
            return known
        owner = shard.sharing.worker if isinstance(shard, Whole) else None
        mine = {**shape, **facts_of(shard), "owner": owner, "open": False, "vary": False, "fresh": not begins_pass}
        if known:
            known["vary"] = difference(mine, known, "", "") is not None
            return known
        self.loaders = [*self.loaders, mine][-LOADERS:]
        self._publish(self.loaders)
        self._admit(mine, shard.sharing.worker)
        return mine

    def _admit(self, mine: Facts, worker: int) -> None:
        saved = [each for each in self._unchecked if each["owner"] in (None, worker)]
        same = _alike(mine, saved)
        nearest = same or max(
            saved if self.is_returning else (),
            key=lambda each: (each["count"] == mine["count"], each["open"]),
            default=None,
        )
        if not nearest:
            return
        if same:
            self._unchecked.remove(same)
            mine["vary"] = same["vary"]
        found = None if mine["vary"] else difference(mine, nearest, f"worker {worker}", "the run")
        if not found:
            return
        if not same and nearest["open"]:
            raise UsageError(
                f"{found}, so the run's place would be at another row: set that back, "
                "or begin a new run that loads the model"
            )
        others = self._of_others(self.loaders) if mine["owner"] is None else []
        if any(all(difference(mine, each, "", "") for each in loaders) for loaders in others):
            raise UsageError(f"{found}: give this machine the data and the settings of the others")
        if same:
            self._warn(f"Worker {worker} has other rows than the run began with.")


def of_verdicts(verdicts: list[Verdict], is_in_pass: bool) -> list[Facts]:
    """What the state of a release up to f44fc60b says of its loaders."""
    found = []
    for verdict in [each for each in verdicts if not each["own"]]:
        batches, count = (None if word == "None" else int(word) for word in verdict["signatures"][0].split()[1:])
        found.append(
            {
                "batches": batches,
                "count": count,
                "rows": verdict["rows"],
                "owner": None,
                "open": is_in_pass,
                "vary": False,
            }
        )
    return found


def _alike(facts: Facts, among: list[Facts]) -> Facts | None:
    return next((each for each in among if not difference({**facts, "rows": {}}, each, "", "")), None)
