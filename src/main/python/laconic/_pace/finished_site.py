"""Lets a site that had finished train longer, without a gap.

The dealer deals about a second ahead. When all sites have left, it settles these numbers, although nobody has trained
them. So the ledger in a finished site's saved state goes back to the training's true end.
"""

from __future__ import annotations

from laconic._pace.lanes import FIRST_LOADER, PASS, STEPS, Lane
from laconic._pace.own_pace import OwnPace
from laconic._pace.timeline import Timeline


def reopen(pace: OwnPace, step: int) -> None:
    """Call it after that state is loaded. A site that was set aside is still in its pass, and keeps its ledger."""
    for number in pace.lanes.saved():
        lane = pace.lanes[number]
        if number == STEPS:
            if lane.reached <= lane.ended or pace.phases.last in pace.phases.broken:
                lane.settled = min(lane.settled, max(lane.ended, lane.reached))
        elif lane.current and not lane.reached:
            lane.settled = min(lane.settled, lane.current * PASS)
            if number == FIRST_LOADER:
                _end_trainers_pass(lane, pace.timeline, step)


def _end_trainers_pass(lane: Lane, timeline: Timeline, step: int) -> None:
    """A trainer leaves its last pass after its own last batch. All sites have trained the steps before this one."""
    clock, begin = timeline.clock, (lane.current - 1) * PASS
    if clock and clock.accumulation and timeline.first is not None:
        end = max(lane.ended, begin + step - timeline.first)
        lane.asked += end - max(lane.ended, begin)
        lane.ended, lane.settled, clock.end = end, min(lane.settled, end), (end - begin) * clock.accumulation
