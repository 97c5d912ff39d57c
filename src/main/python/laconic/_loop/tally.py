"""Tells the run how many steps a script has asked for, reached and lost."""

from __future__ import annotations

from laconic._loop.connected_script import ConnectedScript
from laconic._pace.own_pace import OwnPace
from laconic._recovery.accidents import Accidents


class Tally:
    """`Tally` in the Java sources describes the fields."""

    def __init__(self, script: ConnectedScript) -> None:
        self._script = script
        self._asked: int | None = None  # once the script has ended, the steps that it has asked for; 0 if unknown

    def close(self, is_early: bool) -> None:
        """The script has no more steps."""
        script = self._script
        is_planned = is_early or script.interface == "laconic.prepare"
        self._asked = (script.status.steps or 0) if is_planned else script.position.step

    def tell(self, pace: OwnPace | None, accidents: Accidents) -> None:
        """Does nothing before `close`."""
        if self._asked is None:
            return
        script, leapt = self._script, pace.timeline.leapt if pace else 0
        tally = {
            "asked": max(0, self._asked - leapt),
            "reached": (script.status.last_step or script.position.step) - leapt,
            "lost": accidents.lost_steps / (1 if pace else script.sharing.workers),
            "numbersInStep": pace.timeline.batches_in_step if pace else 1,
            "isRetired": accidents.is_retired,
        }
        script.connection.tell({"tally": tally})
