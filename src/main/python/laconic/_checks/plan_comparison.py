"""Compares what the machines of a cluster plan to train: their steps or epochs, settings files and libraries.

Other steps or epochs are a refusal, because one machine would train on alone. Other files or versions may be harmless,
so they are a warning. Each worker publishes its plan before it reads the others', so the later of two sees both.
"""

from __future__ import annotations

import math
import os
import sys
from typing import Any, NamedTuple, TypedDict

from laconic._channel import group
from laconic._checks.script_checks import short_list
from laconic._rounds.connection import Connection
from laconic._rounds.peers import Peers
from laconic._script import libraries, opened_files, planned_range
from laconic._script.settings_file import Hashes
from laconic.errors import UsageError

REMEDY = "give all machines the same settings, or add --allow-different on a machine that is meant to differ"


class Length(NamedTuple):
    """Of one loop of the script."""

    end: float
    unit: str
    base: int = 0  # the step from which the script may have computed the end, as in `run.steps(run.step + 100)`


class Plan(TypedDict):
    worker: int
    round: int  # in which this process has begun
    may_differ: bool
    loops: dict[str, Any]  # a `Length` by the loop's place in the script
    files: dict[str, Hashes]
    libraries: dict[str, str]


class PlanComparison:
    def __init__(self, connection: Connection, peers: Peers) -> None:
        self._connection, self._peers = connection, peers
        self._plan: Plan | None = None  # None without other machines
        self._has_compared = self._has_stepped = False
        self._saved: dict[str, Any] = {}  # of the state that this process has taken up, until its first step
        self._libraries: dict[str, str] = {}

    @property
    def _is_private(self) -> bool:
        """Whether the worker has rows of its own. Then its files are its own, too."""
        return self._connection.sharing.split == "own"

    def begin(self, is_on_cluster: bool) -> None:
        """Call it in this process's first round. The workers of one `laconic run` differ only if the script says so."""
        connection, may_differ = self._connection, "LACONIC_MAY_DIFFER" in os.environ
        self._libraries = libraries.versions()
        if is_on_cluster and self._peers.others:
            self._plan = Plan(
                worker=connection.sharing.worker,
                round=connection.round,
                may_differ=may_differ,
                loops={},
                files={},
                libraries={} if self._is_private else self._libraries,
            )
            if may_differ:  # Another script may come to its loop later, so nobody must wait for that.
                self._peers.publish("plan", self._plan)

    def on_loop(self, place: str, length: Length) -> None:
        """The script begins a loop. Only the first loop at each place counts."""
        if self._plan and place not in self._plan["loops"]:
            self._plan["loops"][place] = length
            self._compare(place)

    def on_trainer(self, end: float, unit: str) -> None:
        self.on_loop("trainer", Length(end, unit))

    def on_step(self) -> None:
        """Call it within the script's loop, before a step is counted."""
        if self._has_stepped:
            return
        self._has_stepped = True
        opened_files.current.close()
        self._name_changes()
        if self._plan:
            frame = sys._getframe()
            found = None if self._plan["loops"] else group.current.from_leader(lambda: planned_range.around(frame))
            if found:
                self.on_loop(found[0], Length(*found[1:]))
            elif not self._has_compared or self._files() != self._plan["files"]:
                self._compare(None)

    def describe(self) -> str:
        """A phrase for the user on what is compared; empty without other machines. Call it after `on_step`."""
        if not self._plan:
            return ""
        lengths = ", ".join(_words(Length(*each)) for each in self._plan["loops"].values())
        loops = f"the loop of {lengths}" if lengths else "no loop's length"
        files = ", ".join(self._plan["files"]) or "no settings file"
        return f"compared between the machines: {loops}, and {files}"

    def _files(self) -> dict[str, Hashes]:
        """Those that may travel. All processes of a group must decide alike."""
        return {} if self._is_private else group.current.from_leader(_hashes)

    def _compare(self, place: str | None) -> None:
        plan, connection = self._plan, self._connection
        if not plan or connection.ended:
            return
        plan["files"] = self._files()
        waits = not (self._has_compared or plan["may_differ"] or connection.sampled)
        self._has_compared = True
        others: list[Plan] = self._peers.of_others("plan", plan, wait=waits)
        # A machine that comes late or returns must follow those that train already.
        earlier = [each for each in others if each["round"] != plan["round"]]
        for other in earlier or others:
            if place in other["loops"]:
                self._compare_loop(plan, other, str(place), is_late=bool(earlier))
        if reference := min(earlier or others, key=lambda each: each["may_differ"], default=None):
            self._warn_of_settings(plan, reference)

    def _compare_loop(self, plan: Plan, other: Plan, place: str, is_late: bool) -> None:
        own, theirs = Length(*plan["loops"][place]), Length(*other["loops"][place])
        if own.unit == theirs.unit and (own.end == theirs.end or own.end - own.base == theirs.end - theirs.base):
            return
        (first, one), (second, two) = sorted([(plan["worker"], own), (other["worker"], theirs)])
        found = f"{first} plans {_words(one)}, but worker {second} plans {_words(two)}"
        # With problem.split = own, a worker may count the steps of its own rows.
        is_free = self._is_private and not self._connection.sharing.dealt_to and own.unit == theirs.unit == "steps"
        if plan["may_differ"] or other["may_differ"] or own.base != theirs.base or is_free:
            self._connection.warn_once(f"Worker {found}.")
            return
        if files := _differences(other["files"]):
            found += f", and they differ in {short_list([name + where for name, where in files.items()])}"
        if is_late:
            self._peers.publish("plan", None)
        if not group.current.process:  # The error goes to the first machine, but this one may need the edit.
            print(f"laconic: worker {found}", file=sys.stderr, flush=True)
        self._connection.fail(UsageError(f"worker {found}: {REMEDY}"))

    def _warn_of_settings(self, plan: Plan, other: Plan) -> None:
        """Two workers that see each other say the same sentence, which the run then has once."""
        first, second = (plan, other) if plan["worker"] < other["worker"] else (other, plan)
        one, two = f"worker {first['worker']}", f"worker {second['worker']}"
        for name, where in _differences(other["files"]).items():
            self._connection.warn_once(
                f"{name} differs{where} between {one} and {two}, so they may train with different settings. "
                "Give all machines the same file."
            )
        if names := [name for name, own in first["libraries"].items() if second["libraries"].get(name, own) != own]:
            ones, twos = (", ".join(f"{name} {each['libraries'][name]}" for name in names) for each in (first, second))
            self._connection.warn_once(
                f"{one.capitalize()} has {ones}, but {two} has {twos}. They may compute different results for one "
                "model, so install the same versions."
            )

    def saved(self) -> dict[str, Any]:
        """For this worker's own state. Until its first step a process has not trained with its settings."""
        written = sorted(opened_files.current.written)
        return self._saved or {"files": _hashes(), "written": written, "libraries": self._libraries}

    def restore(self, saved: dict[str, Any]) -> None:
        self._saved = saved
        opened_files.current.written.update(saved.get("written", ()))

    def _name_changes(self) -> None:
        """Says what has changed since the saved state. A site says so only in its own output."""
        saved, self._saved = self._saved, {}
        changes = [f"{name} has changed{where}" for name, where in _differences(saved.get("files", {})).items()]
        changes += [
            f"The library {name} has changed from {before} to {self._libraries[name]}"
            for name, before in saved.get("libraries", {}).items()
            if self._libraries.get(name, before) != before
        ]
        for change in changes:
            sentence = f"{change} since the run's last checkpoint. The run goes on with that change."
            if not self._is_private:
                self._connection.warn(sentence)
            elif not group.current.process:
                print(f"laconic: {sentence}", file=sys.stderr, flush=True)


def _hashes() -> dict[str, Hashes]:
    return {name: each.hashes for name, each in opened_files.current.settings().items()}


def _differences(others: dict[str, Hashes]) -> dict[str, str]:
    """Where each file differs from the other one of its name. Only a file that both sides have read counts."""
    own = opened_files.current.settings() if others else {}
    found = {name: each.difference(others[name]) for name, each in own.items() if name in others}
    return {name: where for name, where in found.items() if where is not None}


def _words(length: Length) -> str:
    if length.end == math.inf:
        return f"endless {length.unit}"
    return f"{length.end:.15g} {length.unit.removesuffix('s') if length.end == 1 else length.unit}"
