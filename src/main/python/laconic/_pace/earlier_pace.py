"""Converts the state of `pace="own"` that release f44fc60b has saved."""

from __future__ import annotations

import sys
from dataclasses import asdict
from typing import Any

from laconic._pace.counters import Clock, Counter, Rhythm
from laconic._pace.lanes import FIRST_LOADER, PASS, STEPS
from laconic._pace.own_pace import Phases
from laconic._script.position import Position


def converted(saved: dict[str, Any], position: Position, is_trainer: bool) -> dict[str, Any]:
    """That release took the argument of `run.steps` as the number of a pass, and kept one ratio for each schedule."""
    if "timeline" in saved:
        return saved
    lanes, began = dict(saved["lanes"]), saved["began"]
    steps = lanes.get(STEPS, {"reached": 0})
    if STEPS in lanes:
        is_current = steps["settled"] // PASS == steps["current"] and steps["reached"]
        lanes[STEPS] = {
            "current": 0,
            "reached": steps["reached"],
            "settled": steps["settled"] % PASS if is_current else began,
        }
    reached = steps["reached"] - began if steps["reached"] else lanes.get(FIRST_LOADER, steps)["reached"]
    is_open = bool(reached or position.batches)
    clock = Clock("", None if is_open else 0, is_open=is_open, index=max(0, reached - 1))
    gaps = [*saved["gaps"].values(), {1: 1}][0]
    gap = max(1, max(gaps, key=lambda each: gaps[each]))
    schedules = {}
    for name, each in saved["schedules"].items():
        if each["advances"] and each["advanced_at"] >= saved["own_steps"] - 2:
            ratio = max(1, round(each["advances"] / max(1, saved["own_steps"] - each["own_steps"])))
            schedules[name] = asdict(
                Counter(each["count"] + ratio * (began - each["position"]), {"": Rhythm(True, first_gap=gap)})
            )
    timeline = {
        "clock": asdict(clock),
        "first": began if steps["reached"] or is_trainer else None,
        "steps": asdict(Counter(began, {"": Rhythm(True, first_gap=gap)})),
        "schedules": schedules,
    }
    return {"lanes": lanes, "timeline": timeline, "phases": asdict(Phases(sys.maxsize, began))}
