"""Compares what the machines of a cluster plan to train: their steps or epochs, settings files and libraries.

Other steps, epochs or settings files are a refusal. Other versions are a warning, because a GPU may need them.
Each worker publishes its plan before it reads the others', so the later of two sees both.

Of two machines with different files, one is refused. The first machine of `--invite` or `--server` always stays.
Otherwise a machine that has been accepted stays, and then the one with the lower number.
"""

from __future__ import annotations

import math
import os
import re
import sys
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple, NoReturn, TypedDict, cast

from laconic._channel import group, missing_files
from laconic._checks.script_checks import short_list
from laconic._rounds.connection import Connection, Request
from laconic._rounds.peers import Peers
from laconic._script import libraries, opened_files, planned_range
from laconic._script.settings_file import Hashes
from laconic.errors import UsageError

REMEDY = "give all machines the same settings, or add --allow-different on a machine that is meant to differ"

OF_PROJECT = re.compile(r"[^/]+|conf[^/]*/.+")
"""The places of a project's settings. Another folder may be a machine's own, as for a downloaded model."""


class Length(NamedTuple):
    """Of one loop of the script."""

    end: float
    unit: str
    base: int = 0  # the step from which the script may have computed the end, as in `run.steps(run.step + 100)`


class Plan(TypedDict):
    worker: int
    round: int  # in which this process has begun
    may_differ: bool
    is_first: bool  # whether the worker is on the first machine
    loops: dict[str, Any]  # a `Length` by the loop's place in the script
    files: dict[str, Hashes]
    outputs: list[str]  # those of the files that a script may have written. They are no cause for a refusal
    accepted: list[str]  # those of the files with which the worker may train
    libraries: dict[str, str]


class PlanComparison:
    def __init__(self, connection: Connection, peers: Peers) -> None:
        self._connection, self._peers = connection, peers
        self._plan: Plan | None = None  # None without other machines
        self._has_compared = self._has_stepped = False
        self._saved: dict[str, Any] = {}  # of the state that this process has taken up, until its first step
        self._libraries: dict[str, str] = {}
        self._objection: str | None = None  # of a first machine that has come back with other files
        peers.topics["first plan"] = self._on_first_plan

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
                is_first="LACONIC_FIRST_MACHINE" in os.environ,
                loops={},
                files={},
                outputs=[],
                accepted=[],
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
        if self._objection:
            self._refuse(self._objection)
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
        plan["outputs"] = group.current.from_leader(lambda: opened_files.current.outputs(plan["files"]))
        is_first_look, self._has_compared = not self._has_compared, True
        others = self._others(plan, wait=is_first_look and not (plan["may_differ"] or connection.sampled))
        # A machine that comes late or returns must follow those that train already.
        earlier = [each for each in others if each["round"] != plan["round"]]
        bound = [] if plan["may_differ"] else [each for each in others if not each["may_differ"]]
        objection = group.current.from_leader(
            lambda: _objection(plan, bound) or (_stray_file(plan, bound) if is_first_look else None)
        )
        outvoted = [] if objection else [each for each in bound if _conflicts(plan, each)]
        can_go_on = bool(earlier) or connection.workers_min < connection.sharing.workers
        for other in earlier or others:
            if place in other["loops"] and not (can_go_on and other in outvoted):
                self._compare_loop(plan, other, str(place), is_late=bool(earlier))
        if objection:
            self._refuse(objection)
        self._accept(plan)
        if reference := min(earlier or others, key=lambda each: each["may_differ"], default=None):
            self._warn_of_settings(plan, reference)

    def _others(self, plan: Plan, wait: bool) -> list[Plan]:
        return cast(list[Plan], self._peers.of_others("plan", plan, wait))

    def _accept(self, plan: Plan) -> None:
        """Looks again, because a worker that did not see this one may have been accepted meanwhile."""
        if plan["may_differ"] or plan["accepted"] == [*plan["files"]]:
            return
        before, plan["accepted"] = plan.copy(), [*plan["files"]]
        accepted = [each for each in self._others(plan, wait=False) if each["accepted"]]
        if objection := group.current.from_leader(lambda: _objection(before, accepted)):
            self._refuse(objection)
        for other in accepted:
            if plan["is_first"] and _conflicts(plan, other):
                self._peers.fetch(other["worker"], "first plan", plan)

    def _on_first_plan(self, request: Request) -> None:
        """This worker has outlived the first machine's restart. It ends before it counts another step."""
        if self._plan:
            self._objection = _objection(self._plan, [request["first plan"]])

    def _refuse(self, found: str, withdraws: bool = True) -> NoReturn:
        """withdraws: whether the others may go on."""
        if withdraws:
            self._peers.publish("plan", None)
        if not group.current.process:  # The error goes to the first machine, but this one may need the edit.
            print(f"laconic: {found}", file=sys.stderr, flush=True)
        self._connection.fail(UsageError(f"{found}: {REMEDY}"))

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
        self._refuse(f"worker {found}", withdraws=is_late)

    def _warn_of_settings(self, plan: Plan, other: Plan) -> None:
        """Two workers that see each other say the same sentence, which the run then has once."""
        first, second = (plan, other) if plan["worker"] < other["worker"] else (other, plan)
        one, two = f"worker {first['worker']}", f"worker {second['worker']}"
        refused = [] if plan["may_differ"] or other["may_differ"] else _conflicts(plan, other)
        for name, where in _differences(other["files"]).items():
            if name not in refused:
                self._connection.warn_once(
                    f"{name} differs{where} between {one} and {two}, so they may train with different settings."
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


def _conflicts(plan: Plan, other: Plan) -> list[str]:
    """The files of which two machines must not have different ones, but have."""
    common = plan["files"].keys() & other["files"].keys() - {*plan["outputs"], *other["outputs"]}
    return [name for name in common if plan["files"][name][0] != other["files"][name][0]]


def _objection(plan: Plan, others: list[Plan]) -> str | None:
    """Why this worker must not train. For each file, the worker with the best claim decides."""
    for name in plan["files"]:
        readers = [each for each in others if name in each["files"] and name not in each["outputs"]]
        best = min([plan, *readers], key=partial(_claim, name))
        if name in _conflicts(plan, best):
            where = _differences(best["files"]).get(name, "")
            return f"{name} differs{where} between worker {plan['worker']} and worker {best['worker']}"
    return None


def _stray_file(plan: Plan, others: list[Plan]) -> str | None:
    """A script may read a file only if it exists, and a folder that receives the code may still have an old one."""
    folder = os.environ.get(missing_files.FOLDER)
    if not folder or not any(each["is_first"] for each in others):
        return None
    receipt = Path(folder, ".laconic-code")
    received = receipt.read_text("utf-8", "replace") if receipt.is_file() else ""
    for name in filter(OF_PROJECT.fullmatch, plan["files"]):
        is_known = re.search(rf"[ /]{re.escape(name)}$", received, re.MULTILINE) or name in plan["outputs"]
        if not is_known and not any(name in each["files"] for each in others):
            return f"worker {plan['worker']} has received its code, but reads a {name} that no other machine reads"
    return None


def _claim(name: str, plan: Plan) -> tuple[bool, bool, int]:
    """Lower is better."""
    return not plan["is_first"], name not in plan["accepted"], plan["worker"]


def _words(length: Length) -> str:
    if length.end == math.inf:
        return f"endless {length.unit}"
    return f"{length.end:.15g} {length.unit.removesuffix('s') if length.end == 1 else length.unit}"
