"""Pools the workers' figures, such as their validation losses, so that a run's means can be compared with each other.

Suppose that Oslo's loss is 0.1 and Lima's 0.9. A mean without Lima would be the run's best for ever. So each mean has
the sites of the first one. If a site's figure is not finite, its last finite one **stands in**. While a site is absent
the model forgets that site, and no earlier figure can stand in: the mean is then NaN.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence

from laconic._pace.sites import NO_SAMPLING, Sites
from laconic._rounds.connection import Connection
from laconic._script import plateaus
from laconic.errors import UsageError

Weighted = tuple[float, float]
"""A weight, and a figure."""

Report = tuple[str, Mapping[str, Weighted]]
"""The name of a site or a worker, and its figures by their names. A group may send a report for each process."""

Row = dict[str, Weighted | None]
"""For one figure, each site's last finite value. None for a site that the means leave out."""

ALIKE = 1e-4
"""Workers whose figures differ by less have validated on the same rows."""


class Figures:
    """All workers pool the same reports, and so get the same means."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self.sites: Sites | None = None
        self.last: dict[str, Row] = {}  # by place and figure; a saved state has these rows
        self._renewed: set[str] = set()

    def take_renewed(self) -> set[str]:
        """The figures whose means have gained a site since the last call. Their earlier best values no longer count."""
        renewed, self._renewed = self._renewed, set()
        return renewed

    def report(self, figures: Mapping[str, Weighted]) -> Report:
        if figures and self.sites and self.sites.are_sampled and self.sites.options.all_sites:
            self._connection.fail(UsageError(f"the mean of {listed([*figures])} needs all sites, but {NO_SAMPLING}"))
        return self.sites.own_name() if self.sites else f"worker {self._connection.sharing.worker}", figures

    def lacking(self, reports: Sequence[Report]) -> list[str]:
        """The sites without a report, unless the run may do without them."""
        sites = self.sites
        if not sites or not sites.options.all_sites:
            return []
        present = {name for name, _ in reports}
        return [name for name in map(sites.name, range(len(sites.roster))) if name not in present]

    def pool(self, reports: Sequence[Report], place: str) -> dict[str, float]:
        """Each figure's mean; NaN if there is none to compare. place: where the script asks, such as at a line."""
        names = list(dict.fromkeys(name for _, figures in reports for name in figures))
        if lacking := self.lacking(reports):
            means = dict.fromkeys(names, math.nan)
            if names:
                self._connection.warn_once(
                    f"{listed(lacking)} missed an evaluation, so its result for {listed(names)} is NaN. "
                    "A mean without a site could not be compared with the other means."
                )
        else:
            present = {name for name, _ in reports}
            given = {name: _by_site(reports, name) for name in names}
            means = {name: self._mean(name, f"{place} {name}", each, present) for name, each in given.items() if each}
        if any(map(math.isnan, means.values())):
            plateaus.ignore_nan()
        return means

    def _mean(self, name: str, key: str, given: dict[str, Weighted], present: set[str]) -> float:
        warn = self._connection.warn_once
        finite = {site: each for site, each in given.items() if math.isfinite(each[1])}
        last = self.last.get(key, {})
        if not self.sites and _are_alike(last.values()):  # Any worker's figure then stands for all.
            last = {}
        counted = {site: each for site, each in finite.items() if last.get(site, each)}
        if not counted:
            spoiled = sorted(given.keys() - finite.keys()) or sorted(last.keys() - given.keys())
            warn(f"There is no finite figure for {name} from {listed(spoiled)}, so the result is NaN.")
            return math.nan
        for site in sorted(given.keys() - finite.keys()):
            remedy = "Its last finite figure stands in." if last.get(site) else f"The means leave out {site}."
            warn(f"The figure of {site} for {name} is not finite, but {given[site][1]}. {remedy}")
        for site in sorted(each for each in last.keys() - present if last[each]):
            warn(f"The last figure of {site} for {name} stands in, because {site} is absent.")
        if last and (new := sorted(counted.keys() - last.keys())):
            self._renewed.update([name] if self.sites else ())
            warn(
                f"The figure of {listed(new)} for {name} is new, so the earlier means cannot be compared with the next "
                "ones. A best model from before may lack these rows."
            )
        self.last[key] = row = {**dict.fromkeys(given), **last, **counted}
        return mean_of(each for _, each in sorted(row.items()) if each)


def mean_of(figures: Iterable[Weighted]) -> float:
    pairs = list(figures)
    if len(pairs) == 1:
        return pairs[0][1]
    return sum(weight * figure for weight, figure in pairs) / sum(weight for weight, _ in pairs)


def listed(names: Sequence[str]) -> str:
    return " and ".join([", ".join(names[:-1]), names[-1]] if len(names) > 1 else names)


def _by_site(reports: Sequence[Report], name: str) -> dict[str, Weighted]:
    """A figure without weight, as of a process that had no batch, is left out."""
    parts: dict[str, list[Weighted]] = {}
    for site, figures in reports:
        if name in figures and figures[name][0]:
            parts.setdefault(site, []).append(figures[name])
    return {site: (sum(weight for weight, _ in each), mean_of(each)) for site, each in parts.items()}


def _are_alike(row: Iterable[Weighted | None]) -> bool:
    figures = [each[1] for each in row if each]
    return all(math.isclose(each, figures[0], rel_tol=ALIKE) for each in figures)
