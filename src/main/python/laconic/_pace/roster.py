"""The list of a run's sites with `data="own"`: which lists are allowed, and how `--continue` may change the list."""

from __future__ import annotations

from itertools import product
from typing import Any, NamedTuple

from laconic.errors import UsageError

STATED_SHARE = 1000
"""The share of the heaviest site, if stated weights differ and no loader has a length."""

Entry = dict[str, Any]
"""All that a site tells of its data: its `name`, `rows`, `steps` in a pass, `batch_size`, and `weights`.

An unknown value is None.
"""

Roster = list[Entry]


class Arrival(NamedTuple):
    """A site that has come to its first loop in a continued run."""

    entry: Entry
    saved_index: int | None  # its place in the roster, by its own saved state


def name_in(roster: Roster, index: int) -> str:
    return str(roster[index]["name"] or f"site {index}")


def described(entry: Entry) -> str:
    return ", ".join(f"{key} {value}" for key, value in entry.items() if value not in (None, "rows"))


def counts(roster: Roster) -> list[int]:
    """Each site's steps in a pass."""
    if roster[0]["weights"] == "rows":
        return [each["steps"] or 1 for each in roster]
    weights = [1 if each["weights"] == "sites" else each["weights"] for each in roster]
    unit = (
        max(each["steps"] / weight for each, weight in zip(roster, weights))
        if roster[0]["steps"]
        else STATED_SHARE / max(weights)
    )
    return [max(1, round(unit * each)) for each in weights]


def checked(roster: Roster) -> Roster:
    """Raises a UsageError for sites that cannot train together."""
    names = [each["name"] for each in roster if each["name"]]
    if len(set(names)) < len(names):
        raise UsageError(f"two sites have the name {max(names, key=names.count)}: give each its own")
    kinds = [(each["weights"] if isinstance(each["weights"], str) else "", not each["steps"]) for each in roster]
    if other := next((index for index, kind in enumerate(kinds) if kind != kinds[0]), None):
        raise UsageError(
            f"{name_in(roster, 0)} and {name_in(roster, other)} differ in their kind of weights, "
            "or only one of their loaders has a length: make them alike"
        )
    sizes = {each["batch_size"]: name_in(roster, index) for index, each in enumerate(roster) if each["batch_size"]}
    if roster[0]["weights"] == "rows" and roster[0]["steps"] and len(sizes) > 1:
        least, most = min(sizes), max(sizes)
        raise UsageError(
            f"the sites' steps have {least} to {most} rows, from {sizes[least]} to {sizes[most]}, "
            "so their rows would weigh unequally: give all one batch size"
        )
    return roster


def has_grown(before: Entry, now: Entry) -> bool:
    """Whether a site differs only by further rows."""
    return before != now and all(
        now[key] == value or key in ("rows", "steps") and value and now[key] and now[key] > value
        for key, value in before.items()
    )


def renewed(before: Roster, arrivals: dict[int, Arrival], workers: int) -> tuple[Roster, dict[int, int]]:
    """The roster with the new sites and the further rows, and each arrived worker's place in that roster.

    A site that has not arrived keeps its entry. Raises a UsageError for any other change.
    """
    roster, places = list(before), _former_places(before, arrivals)
    for worker, (entry, _) in arrivals.items():
        index = places.setdefault(worker, len(roster))
        if index == len(roster):
            roster.append(entry)
        elif entry == before[index] or has_grown(before[index], entry):
            roster[index] = entry
        else:
            raise UsageError(
                f"{name_in(before, index)} has changed from ({described(before[index])}) to ({described(entry)}), "
                "but a site may only gain rows: set that back, or begin a new run"
            )
    checked(roster)
    if len(roster) > workers:
        missing = next(index for index in range(len(before)) if index not in places.values())
        raise UsageError(
            f"{name_in(roster, len(before))} is new, and {name_in(before, missing)} is missing, but a run keeps its "
            f"sites: correct the name in site=, or make room for the new site with --members {workers}..{len(roster)}"
        )
    return roster, places


def _former_places(before: Roster, arrivals: dict[int, Arrival]) -> dict[int, int]:
    """A site is known by its name. A site without a name is known by its saved state, or else by its entry."""
    places: dict[int, int] = {}
    for is_by_entry, (index, former), (worker, arrival) in product((False, True), enumerate(before), arrivals.items()):
        if worker in places or index in places.values() or arrival.entry["name"] != former["name"]:
            continue
        if arrival.entry == former if is_by_entry else former["name"] or arrival.saved_index == index:
            places[worker] = index
    return places


def changes(before: Roster, now: Roster) -> str:
    """For the user."""
    found = []
    for index, entry in enumerate(now):
        unit = "rows" if entry["rows"] else "steps"
        if index >= len(before):
            found.append(f"{name_in(now, index)} is new" + (f", with {entry[unit]} {unit}" if entry[unit] else ""))
        elif entry != before[index]:
            found.append(f"{name_in(now, index)} has {entry[unit]} {unit}, and had {before[index][unit]}")
    return "; ".join(found)
