"""The state machine of a worker's process. Other modules report events to it and ask it questions; only this file
changes it.

An undisturbed worker goes CONNECTED, RESTORING, TRAINING, LEFT, ENDED. After a restart it passes RESUMING before
TRAINING.
"""

from __future__ import annotations

from enum import Enum

from laconic._script.position import Position


class Phase(Enum):
    CONNECTED = "the JVM does not know the model yet"
    RESTORING = "the worker looks for the open round's state, on its disk or at a peer"
    RESUMING = "a saved state is loaded, and the script is on its way to that state's step"
    TRAINING = "the script takes steps"
    DEPARTING = "the machine is about to go: the worker sends its last steps, and takes no more"
    LEFT = "the worker has no more steps, and waits for the final model"
    FAILING = "the script has an error, and waits for a request to which it can reply with that error"
    FAILED = "the JVM knows the error, and may still have the newest model written"
    ENDED = "the run is over"
    ABORTED = "the run is over, and the script has an error"


CONNECTED, RESTORING, RESUMING, TRAINING, DEPARTING, LEFT, FAILING, FAILED, ENDED, ABORTED = Phase

_IN_RUN = RESTORING, RESUMING, TRAINING
_UNMOVED = {each: each for each in (DEPARTING, LEFT, FAILING, FAILED, ENDED, ABORTED)}
"""The run may end during any call to the JVM. The caller's next event then changes nothing."""

TRANSITIONS: dict[str, dict[Phase, Phase]] = {
    "start": {CONNECTED: RESTORING},
    "load": {**_UNMOVED, RESTORING: RESTORING},
    "resume": {**_UNMOVED, RESTORING: RESUMING},
    "train": {**_UNMOVED, RESTORING: TRAINING, RESUMING: TRAINING},
    "catch up": {**_UNMOVED, TRAINING: RESTORING},
    "depart": {**_UNMOVED, **dict.fromkeys(_IN_RUN, DEPARTING)},
    "leave": {**_UNMOVED, **dict.fromkeys([*_IN_RUN, DEPARTING], LEFT)},
    "fail": {**_UNMOVED, **dict.fromkeys([CONNECTED, *_IN_RUN, DEPARTING, LEFT], FAILING)},
    "report error": {FAILING: FAILED, FAILED: FAILED, ENDED: ABORTED, ABORTED: ABORTED},
    "end": {**dict.fromkeys([*_IN_RUN, DEPARTING, LEFT, FAILING, ENDED], ENDED), FAILED: ABORTED, ABORTED: ABORTED},
}
"""For each event, the phases in which it may come, and the phase after it."""


class WorkerState:
    def __init__(self) -> None:
        self._phase = self._last_in_run = CONNECTED
        self._target: Position | None = None
        self._missed = False
        self._stopping = False

    def on(self, event: str) -> None:
        if self._phase not in TRANSITIONS[event]:
            raise RuntimeError(f"a worker cannot {event} while {self._phase.value}")
        self._phase = TRANSITIONS[event][self._phase]
        if self._phase in _IN_RUN:
            self._last_in_run = self._phase
        if event == "train":
            self._target = None
        if event == "catch up":
            self._missed = False

    def on_loaded(self, target: Position) -> None:
        self.on("load")
        self._target = target

    def on_restored(self) -> None:
        self.on("resume" if self.target else "train")

    def on_missed_rounds(self) -> None:
        self._missed = True

    def on_stop_request(self) -> None:
        self._stopping = True

    @property
    def target(self) -> Position | None:
        """The position of the loaded state, until the script has reached it."""
        return self._target

    @property
    def missed(self) -> bool:
        """Whether the others have gone on without this worker.

        The worker trains on until its script comes to a place where it can catch up.
        """
        return self._missed

    @property
    def stopping(self) -> bool:
        """Whether a trainer has asked all workers to stop early."""
        return self._stopping

    @property
    def joined(self) -> bool:
        """Whether this process has the run's state.

        After an error it may have that of half a step, which is neither saved nor copied.
        """
        return self._last_in_run in (RESUMING, TRAINING) and not self.is_in(FAILING, FAILED, ABORTED)

    @property
    def failed(self) -> bool:
        return self.is_in(FAILED, ABORTED)

    @property
    def ended(self) -> bool:
        return self.is_in(ENDED, ABORTED)

    def is_in(self, *phases: Phase) -> bool:
        return self._phase in phases
