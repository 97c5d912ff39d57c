"""Lets a saved state lead back into a pass whose last steps still travel.

A step needs a turn to reach the common model. By then the script may be in its next epoch, or behind its loop, and
could not repeat that step after a stop. So until a pass is settled, a saved state has the script's place from the end
of that pass.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable

from laconic._pace.lanes import LEDGER
from laconic._recovery.saved_state import SavedState, slots_of
from laconic._script.schedulers import copied

ENDS_MAX = 64


class PassEnds:
    def __init__(self) -> None:
        self._ends: deque[tuple[Callable[[], bool], SavedState]] = deque(maxlen=ENDS_MAX)

    def add(self, is_settled: Callable[[], bool], place: SavedState) -> None:
        """The place shares the script's tensors, so it takes no memory for them."""
        self._forget_settled()
        kept = copied(place, tensors=False)
        for state in map(kept["states"].__getitem__, kept["groups"]):
            state["param_groups"] = copied(state.get("param_groups"))  # A schedule changes a tensor's rate in place.
        self._ends.append((is_settled, kept))

    def _forget_settled(self) -> None:
        while self._ends and self._ends[0][0]():
            self._ends.popleft()

    def clear(self) -> None:
        self._ends.clear()

    def rewound(self, now: SavedState) -> SavedState:
        """The state with the place of the oldest pass that is not settled.

        The moments and the dealer's ledgers stay the newest ones.
        """
        self._forget_settled()
        if not self._ends or _parameters(self._ends[0][1]) != _parameters(now):
            return now
        then: SavedState = copied(self._ends[0][1], tensors=False)
        for name in now["groups"]:
            then["states"][name] = {**now["states"][name], "param_groups": then["states"][name]["param_groups"]}
        for lane, each in then["pace"]["lanes"].items():
            each.update({key: now["pace"]["lanes"][lane][key] for key in LEDGER})
        return {**now, **then, "averaging": False}


def _parameters(saved: SavedState) -> object:
    return saved["groups"], slots_of(saved)
