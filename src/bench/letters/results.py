"""The table of the race, from the records that are there."""

from __future__ import annotations

import dataclasses
import statistics
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass

from letters import extrapolate, rule
from letters.record import Record
from letters.terms import FREE, LINKS, RIVALS, SEEDS, SIDES, TUNING_SEED

NEAR_FOR_TUNING = 0.08


@dataclass(frozen=True)
class Result:
    """Seconds to the target of one variant of a side on one link."""

    side: str
    variant: str
    by_seed: dict[int, float]

    @property
    def median(self) -> float:
        return statistics.median(self.by_seed.values())

    def __str__(self) -> str:
        if TUNING_SEED in self.by_seed:
            return f"≈ {self.median:.0f}"
        seconds = self.by_seed.values()
        missing = "" if len(seconds) == len(SEEDS) else f", {len(seconds)} of {len(SEEDS)} seeds"
        return f"{self.median:.0f} ({min(seconds):.0f} to {max(seconds):.0f}{missing})"


def _variants(records: list[Record], side: str, link: str) -> dict[str, list[Record]]:
    variants = defaultdict(list)
    for record in records:
        if (record.order.side, record.order.link) == (side, link):
            variants[record.order.variant].append(record)
    return variants


def measured(records: list[Record], side: str, link: str) -> Iterator[Result]:
    slope = rule.slope(records, side)
    for variant, runs in _variants(records, side, link).items():
        of_seed = {seed: rule.retimed([run for run in runs if run.order.seed == seed]) for seed in SEEDS}
        times = {seed: rule.seconds_to_target(of_seed[seed], slope) for seed in SEEDS}
        if by_seed := {seed: seconds for seed, seconds in times.items() if seconds is not None}:
            yield Result(side, variant, by_seed)


def extrapolated(records: list[Record], side: str, link: str) -> Iterator[Result]:
    """Without a delay torchft computes what blocking local SGD does, so those losses count for it, too."""
    variants = _variants(records, side, FREE)
    if side == "torchft":
        for variant, runs in _variants(records, "blocking", FREE).items():
            variants[variant] = [dataclasses.replace(run, exchange_bytes=2 * run.exchange_bytes) for run in runs]
    slope = rule.slope(records, "blocking" if side == "torchft" else side)
    for variant, runs in variants.items():
        times = ((run, extrapolate.seconds(run, link, records)) for run in runs if run.order.seed == TUNING_SEED)
        on_link = [dataclasses.replace(run, seconds=seconds) for run, seconds in times if seconds is not None]
        if (seconds := rule.seconds_to_target(on_link, slope, NEAR_FOR_TUNING)) is not None:
            yield Result(side, variant, {TUNING_SEED: seconds})


def _best(results: Iterator[Result]) -> Result | None:
    return min(results, key=lambda result: (-len(result.by_seed), result.median), default=None)


def best_rival(records: list[Record], link: str) -> Result | None:
    return _best(result for side in RIVALS for result in measured(records, side, link))


def laconic(records: list[Record], link: str, name: str = "") -> Result | None:
    """With an empty name: with the automatic settings."""
    return _best(result for result in measured(records, "laconic", link) if result.variant == name)


def markdown(records: list[Record]) -> Iterator[str]:
    rows = {
        f"{SIDES[side]}, seed {TUNING_SEED}": [_best(extrapolated(records, side, link)) for link in LINKS]
        for side in RIVALS
    }
    rivals = rows["best rival"] = [best_rival(records, link) for link in LINKS]
    own_times = rows["Laconic"] = [laconic(records, link) for link in LINKS]
    for name in sorted({record.order.name for record in records if record.order.side == "laconic"} - {""}):
        rows[f"Laconic, {name}"] = [laconic(records, link, name) for link in LINKS]
    ratios = (f"{rival.median / own.median:.2f}" if rival and own else "-" for rival, own in zip(rivals, own_times))

    yield "| seconds | " + " | ".join(f"{link} bits" for link in LINKS) + " |"
    yield "|---" * (1 + len(LINKS)) + "|"
    for title, results in rows.items():
        yield f"| {title} | " + " | ".join(str(result or "-") for result in results) + " |"
    yield "| best rival / Laconic | " + " | ".join(ratios) + " |"
    yield ""
    for results in rows.values():
        for link, result in zip(LINKS, results):
            if result:
                seeds = ", ".join(f"seed {seed}: {seconds:.1f} s" for seed, seconds in result.by_seed.items())
                yield f"* {result.side}, {link} bits, {result.variant or 'automatic settings'}: {seeds}"
