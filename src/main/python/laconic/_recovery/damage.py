"""Names a worker's damaged files, and tells the run what they have cost."""

from __future__ import annotations

import os

from laconic._recovery.saved_state import SavedState, position_of
from laconic._rounds.connection import Connection


class Damage:
    def __init__(self, connection: Connection, has_own_part: bool) -> None:
        """has_own_part: whether this worker's state has a part that no peer can give back, as a site's has."""
        self._connection, self._has_own_part = connection, has_own_part
        self._paths: list[str] = []

    def name(self, path: str) -> None:
        if path not in self._paths:
            self._paths.append(path)
            self._connection.tell({"damaged": path})

    @property
    def is_of_state(self) -> bool:
        """Whether a saved state is damaged, and not only a site's identity."""
        return any(".state" in os.path.basename(each) for each in self._paths)

    def tell_cost(self, own: SavedState | None, has_place: bool) -> None:
        """Call it when the worker has chosen its state.

        own: the worker's best state that is intact. has_place: whether the worker goes on at the run's step.
        """
        if not self._paths:
            return
        connection, folder = self._connection, os.path.dirname(self._paths[0])
        worker = connection.sharing.worker
        lost = [] if has_place else ["its place in the training"]
        if (self._has_own_part or not has_place) and not (own and own["round"] == connection.round):
            lost.append("its moments, and any local tensors and own part of state=")
        if lost and self.is_of_state:
            fate = f"are those of step {position_of(own).step}" if own else "begin anew"
            connection.warn_of_lost_state(
                f"Damaged files in {folder} have cost worker {worker} {', '.join(lost)}: these {fate}."
            )
        else:
            connection.warn(f"Worker {worker} has found damaged files in {folder}, and has taken an intact state.")
