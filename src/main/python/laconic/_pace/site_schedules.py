"""Finds out whose steps a schedule counts under `data="own"`.

Sites with 30 and 10 batches train 2 epochs. A schedule of 80 steps counts the steps of all sites. Schedules of 60 and
20 steps count each site's own batches, and are **stretched** over the 80 steps.
"""

from __future__ import annotations

import math
from collections.abc import Container, Mapping
from contextlib import suppress
from itertools import accumulate
from typing import Any

from laconic._pace.sites import Sites
from laconic._rounds.connection import Connection
from laconic._rounds.peers import Peers
from laconic._rounds.status import Status
from laconic._script import schedulers
from laconic.errors import UsageError

TRIED_MAX, TRIED_WITHOUT_END = 100_000, 10_000
"""A schedule is tried for at most so many steps. The second limit holds if the run's length is unknown."""

MARKS = 64

TOLERANCE = 0.05
"""Of the highest rate."""

REMEDY = "make the schedule inside the block, from len(run.shard(loader)), which counts the batches of all sites"


class SiteSchedules:
    def __init__(
        self, connection: Connection, peers: Peers, sites: Sites, status: Status, exchanged: Container[int]
    ) -> None:
        """exchanged: the ids of these parameters. Local ones may have rates of their own."""
        self._connection, self._peers, self._sites, self._status, self._exchanged = (
            connection,
            peers,
            sites,
            status,
            exchanged,
        )
        self._knows_pooled_length = False
        self._told: set[str] = set()

    def on_creation(self) -> None:
        """The script makes a scheduler."""
        self._knows_pooled_length |= self._sites.shares is not None

    def _epoch(self) -> tuple[int, int]:
        """The length of this site's loader, or else 0; and the steps of all sites in an epoch."""
        shares = self._sites.shares
        assert shares
        return self._sites.roster[shares.site]["steps"] or 0, sum(shares.counts)

    def stretched(self, count: int) -> int | None:
        """The count of a stretched schedule, after so many steps of all sites."""
        shares = self._sites.shares  # A script that resumes behind its last loop has none.
        return shares.before(count) * self._epoch()[0] // shares.counts[shares.site] if shares else None

    def to_stretch(self, named: Mapping[str, Any]) -> list[str]:
        """All sites call it before the run's first step."""
        mine = {name: self._facts(each) for name, each in named.items()}
        found = [each for each in self._peers.gather("schedules", mine) if each]
        return [
            name for name in mine if self._is_own(name, [each[name] for each in found if name in each] or [mine[name]])
        ]

    def _facts(self, scheduler: Any) -> dict[str, Any]:
        own, pooled = self._epoch()
        steps = self._status.steps or (self._status.epochs or 0) * pooled
        groups = exchanged_groups(scheduler.optimizer, self._exchanged)
        rates = _tried(
            scheduler, groups or scheduler.optimizer.param_groups, min(steps or TRIED_WITHOUT_END, TRIED_MAX)
        )
        end, lengths = min(steps or pooled, TRIED_MAX) * own // pooled, schedulers.lengths(scheduler)
        is_spent = (
            min(rates[max(0, end - own) : end + 2]) <= min(rates[end:]) < max(rates[: end + 1])
            if end < len(rates)
            else False
        )
        in_epochs = own > 1 and any(each % own == 0 for each in lengths) and max(lengths) <= end
        near = [rates[max(0, at - 1) : at + 2] or [0] for at in (end * mark // MARKS for mark in range(MARKS))]
        return {
            "pooled": [*lengths, *(rates[int(len(rates) ** (mark / MARKS)) - 1] for mark in range(MARKS + 1))],
            "stretched": [(min(each), max(each)) for each in near],
            "is_short": bool(
                own and steps and not self._knows_pooled_length and (in_epochs or is_spent and steps <= TRIED_MAX)
            ),
            "is_local": not groups,
        }

    def _is_own(self, name: str, facts: list[dict[str, Any]]) -> bool:
        are_equally_large = len({each["steps"] for each in self._sites.roster}) == 1
        if all(
            math.isclose(a, b, rel_tol=1e-6, abs_tol=1e-15)
            for each in facts
            for a, b in zip(each["pooled"], facts[0]["pooled"])
        ):
            return are_equally_large and facts[0]["is_short"]
        if not are_equally_large and _agree([each["stretched"] for each in facts]):
            return True
        if not facts[0]["is_local"]:
            remedy = "the same arguments" if self._knows_pooled_length else f"the same rate, and {REMEDY}"
            self._connection.fail(
                UsageError(f"{name} would give the sites different learning rates at one time: give all sites {remedy}")
            )
        return False

    def tell(self, scheduler: Any, count: int, is_stretched: bool) -> None:
        """For a schedule that the script steps in every step."""
        name = type(scheduler).__name__
        if name not in self._told and self._connection.sharing.worker == 0:
            self._told.add(name)
            how = "is as long as a site's own batches, so Laconic stretches it over" if is_stretched else "counts"
            self._connection.tell({"remark": f"The schedule {name} {how} the steps of all sites."})
        end = getattr(scheduler, "total_steps", None) or getattr(scheduler, "T_max", None)
        if end and not is_stretched and count > 1.25 * end:
            self._connection.warn_once(
                f"The training goes on after the {end} steps of {name}. To span the run, {REMEDY}."
            )


def exchanged_groups(optimizer: Any, exchanged: Container[int]) -> list[dict[str, Any]]:
    return [each for each in optimizer.param_groups if any(id(p) in exchanged for p in each["params"])]


def highest_rate(groups: list[dict[str, Any]]) -> float:
    return max([0.0, *(float(each.get("lr") or 0) for each in groups)])


def _tried(scheduler: Any, groups: list[dict[str, Any]], steps: int) -> list[float]:
    """The rates from now on. The schedule then has its state again."""
    before, first, rates = schedulers.Snapshot([scheduler]), schedulers.count(scheduler), [highest_rate(groups)]
    with suppress(Exception):  # A script's function may fail beyond its last step.
        for step in range(1, steps + 1):
            schedulers.advance(scheduler, first + step)
            rates.append(highest_rate(groups))
    before.restore()
    return rates + rates[-1:] * (steps + 1 - len(rates))


def _agree(curves: list[list[list[float]]]) -> bool:
    """A curve has the lowest and the highest rate around each mark.

    A script that accumulates ends where the rate has fallen to zero.
    """
    lows, highs = (
        [max(low for low, _ in each) for each in zip(*curves)],
        [min(high for _, high in each) for each in zip(*curves)],
    )
    for low, high, peak in zip(lows, highs, accumulate(lows, max)):
        if low - high > TOLERANCE * max(lows):
            return False
        if low < TOLERANCE * peak:
            break
    return True
