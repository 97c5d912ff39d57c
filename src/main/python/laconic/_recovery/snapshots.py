"""Makes a `SavedState` of a loop's parts, and gives the parts a `SavedState` again."""

from __future__ import annotations

import copy
from collections.abc import Callable, Mapping
from dataclasses import asdict
from typing import Any

from laconic._channel import group
from laconic._data import admission, generators
from laconic._pace import earlier_pace, finished_site
from laconic._pace.own_pace import OwnPace
from laconic._recovery.loop_parts import LoopParts
from laconic._recovery.pass_ends import PassEnds
from laconic._recovery.resumption import Resumption
from laconic._recovery.saved_state import SavedState, position_of
from laconic._recovery.skips import Skips
from laconic._rounds.frozen_norms import FrozenNorms
from laconic._rounds.rounds import AUTO
from laconic._script import object_states, saved_numbers
from laconic.errors import UsageError


class Snapshots:
    def __init__(self, parts: LoopParts) -> None:
        self._connection, self._state, self._position = parts.connection, parts.connection.state, parts.position
        self._rounds, self._meetings, self._buffer_rounds = parts.rounds, parts.meetings, parts.buffer_rounds
        self._objects, self._buffers, self._copies = parts.objects, parts.buffers, parts.copies
        self._admitted, self._multiples = parts.admitted, parts.multiples
        self._yardsticks, self._healthy_rates = parts.yardsticks, parts.healthy_rates
        self._sites, self._kept, self._late = parts.sites, parts.kept, parts.late
        self._pass_ends, self._plan = PassEnds(), parts.plan
        self.resumption = Resumption(
            parts.connection, parts.position, parts.objects, parts.buffers, parts.copies, parts.late
        )
        self.skips = Skips(parts.connection, parts.rounds, parts.position, parts.status)
        self.norms = FrozenNorms(parts.peers, parts.buffers, parts.buffer_rounds)
        self.pace: OwnPace | None = None
        self._figures, self._statistics = parts.figures, parts.statistics
        self.rng_states: tuple[Any, ...] | None = None
        """The generators' states from before a batch that is loaded, but not yet given to the script."""
        self.is_saver = parts.is_sharded or not group.current.process  # whether this process takes part in a save
        self.saved_step = 0  # of this worker's newest state
        self.merged_step = 0  # at which the newest model has come

    def follow(self, pace: OwnPace) -> None:
        def on_over(lane: int, is_settled: Callable[[], bool]) -> None:
            if pace.is_leading(lane) and self.is_saver and self.has_current_state() and not self._objects.sharded:
                with saved_numbers.for_file():
                    self._pass_ends.add(is_settled, self._place())

        def on_met(is_last: bool) -> None:
            pace.lanes.on_meeting(is_last)
            if is_last:
                self._pass_ends.clear()

        self.pace = self.resumption.pace = pace
        pace.lanes.on_over, self._meetings.on_met = on_over, on_met

    def _place(self) -> SavedState:
        """The part of the state that belongs to the script's position."""
        pace = self.pace and self.pace.saved()  # It moves the position, and so comes first.
        self._late.look(describes=True)
        states = {**object_states.states_of(self._objects.all), **self._objects.places.before_batch}
        if mended := self._healthy_rates.mend(states, self._objects.optimizers):
            worker = self._connection.sharing.worker
            self._connection.tell({"remark": f"Worker {worker} saves {mended}, as before its bad updates."})
        place: SavedState = {
            "pace": pace,
            "scale": self.pace.scale() if self.pace and self._rounds.delay == AUTO else None,
            "position": asdict(self._position),
            "loaders": self._admitted.saved(),
            "multiples": self._multiples.told,
            "peaks": {name: each.peak for name, each in self._yardsticks.items()},
            "states": states,
            "settings": self.resumption.settings.saved(),
            "noise": self.resumption.noise.saved(),
            "groups": self._objects.groups(),
            "requires_grad": [p.requires_grad for p in self._objects.tensors],
        }
        return self._late.completed(place)

    def saved(self) -> SavedState:
        """Only for a file."""
        with saved_numbers.for_file():
            return self._pass_ends.rewound(self.current())

    def current(self) -> SavedState:
        buffers = self._buffers
        return {
            **self._place(),
            **self.skips.saved(),
            "round": self._connection.round,
            "taken": self._rounds.taken if self._rounds.delay else 0,
            "unsent": self._rounds.unsent,
            "fragments": self._rounds.fragments,
            "sites": self._sites and self._sites.roster,
            "site": self._sites.index if self._sites else None,
            "site_steps": self._sites.steps if self._sites else None,
            "surplus": self._meetings.surplus,
            "newest_first": self._objects.newest_first,
            "places": sorted(self._objects.places.known),
            "buffers": buffers.values(buffers.without(self._late.changed(), self._mirrors_in_states())),
            "local": self._late.local(),
            "local_at_best": buffers.local.at_best,
            "worker": self._connection.sharing.worker,
            "setup": self._plan.saved(),
            "frozen_norms": buffers.has_frozen_statistics,
            "figures": dict(self._figures.last),
            "statistics": dict(self._statistics.results),
            "copies": self._copies.saved(self._objects.optimizers) if self._copies else None,
            "averaging": self._meetings.is_averaging,
            "drawn": self.rng_states or generators.states(),
        }

    def own_part(self) -> SavedState:
        """What `site_state.completed` needs of the script's present objects.

        Moments that a group has divided begin anew.
        """
        objects = self._objects
        own = {
            **({} if objects.sharded else objects.optimizers),
            **{name: objects.named[name] for name in self._kept or ()},
        }
        copies = self._copies.saved(objects.optimizers) if self._copies else None
        return {
            "states": object_states.states_of(own),
            "copies": copies,
            "noise": self.resumption.noise.saved(),
            "requires_grad": [p.requires_grad for p in objects.tensors],
        }

    def _mirrors_in_states(self) -> dict[str, str]:
        """For each mirror that is saved with an object of the script's `state`, the name of that object."""
        owners = {
            name: name if name in self._objects.named else name.rpartition(".")[0] for name in self._buffers.mirrors
        }
        return {name: owner for name, owner in owners.items() if owner in self._objects.named}

    def has_current_state(self) -> bool:
        return self._state.joined and not self._state.target

    def restore(self, saved: SavedState) -> None:
        if group.current.process:
            drawn = saved.get("followers_drawn", [])[group.current.process - 1 :]
            saved = {**saved, "drawn": drawn[0] if drawn else None}
        self.resumption.restored = saved
        target = position_of(saved)
        self._state.on_loaded(target)
        self._pass_ends.clear()
        self.skips.restore(saved)
        self._position.step, self._position.verdicts = target.step, target.verdicts
        self.saved_step = self.merged_step = target.step
        self._meetings.surplus = saved.get("surplus", 0)
        if bool(self._sites) != (saved.get("sites") is not None):
            raise UsageError(
                f'the run began {"without" if self._sites else "with"} data="own": set that back, or begin a new run'
            )
        if self._sites:
            self._sites.roster = saved["sites"] or self._sites.roster
        if bool(self.pace) != bool(saved.get("pace")):
            began = "without" if self.pace else "with"
            raise UsageError(
                f'the run began {began} pace="own", which counts steps otherwise: continue it {began} that, '
                "or begin a new run"
            )
        if self.pace:
            self.pace.restore(
                earlier_pace.converted(saved["pace"], target, "trainer" in saved["states"] and not target.passes)
            )
            if self._sites and target.unfinished == "nothing":
                finished_site.reopen(self.pace, target.step)
        self._admitted.restore(
            saved["loaders"] if "loaders" in saved else admission.of_verdicts(target.verdicts, bool(target.batches))
        )
        self._objects.newest_first = saved.get("newest_first", False)
        self._multiples.restore(saved.get("multiples", {}))
        for name, peak in saved.get("peaks", {}).items():
            self._yardsticks[name].peak = max(peak, self._yardsticks[name].peak)
        self._figures.last = dict(saved.get("figures", {}))
        self._statistics.results.update(saved.get("statistics", {}))
        self._objects.places.restore(saved.get("places", ()))
        self._buffers.local.at_best = saved.get("local_at_best") or self._buffers.local.at_best
        self._late.restore(saved)
        self.norms.restore(saved.get("frozen_norms", False))
        self.resumption.load()
        self._buffer_rounds.publish(self._connection.round, "meeting" if saved.get("averaging") else "round", {})
        if rng_states := saved.get("drawn"):
            generators.restore(rng_states)

    def merge_restored(self, model: Mapping[str, Any]) -> None:
        """The script has this worker's own model again, from before the merge."""
        self.resumption.load()
        self._buffer_rounds.unfrozen = {
            name: value.to(self._buffers[name].device)
            for name, value in model["unfrozen"].items()
            if name in self._buffers
        }
        if model["averaging"]:
            self._meetings.publish(self._connection.round)
            self._meetings.average()
            self.resumption.restored["averaging"] = False
            self._keep_averaged_mirrors()
        elif not self._rounds.delay:
            self._rounds.merge()

    def load_buffers(self) -> None:
        """Loads the combined buffers that the saved worker was about to get."""
        if not self._state.target:
            return
        self._meetings.restored_step = self._state.target.step
        if self.resumption.restored.get("averaging"):
            self._buffer_rounds.load_for_meeting()
            self._keep_averaged_mirrors()
        elif not self._rounds.ahead:
            self._buffer_rounds.load_for_round()

    def _keep_averaged_mirrors(self) -> None:
        """Stores the averaged mirrors in the restored state.

        Else the next load would replace an EMA's mean by the saved worker's own.
        """
        owners = {name: self._objects.named[name] for name in self._mirrors_in_states().values()}
        self.resumption.restored["states"] = {
            **self.resumption.restored["states"],
            **copy.deepcopy(object_states.states_of(owners)),
        }
