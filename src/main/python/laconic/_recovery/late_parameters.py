"""Carries over a restart the parameters that a script has added, untied, tied or resized during the training.

A restarted script begins with the model of its first lines. It may make its change again, or skip that epoch. So the
saved tensors **wait** outside the model, where they are exchanged and saved as before. The first forward pass of the
training ends that wait: `ModelLayout` makes what the script has not made, and the model gets the values. If that is
impossible, the script is refused before it has taken a step.
"""

from __future__ import annotations

import operator
import warnings
from collections.abc import Callable, Mapping
from typing import Any
from weakref import WeakSet

import torch
from torch.nn import Module, Parameter
from torch.nn.modules.module import register_module_forward_pre_hook
from torch.optim import Optimizer
from torch.utils.hooks import RemovableHandle

from laconic._channel import group
from laconic._checks.script_checks import short_list
from laconic._exchange import model_file, sharded
from laconic._exchange.buffers import Buffers
from laconic._exchange.model_file import LazyArray
from laconic._exchange.packing import STATISTICS
from laconic._recovery.saved_state import SavedState
from laconic._rounds.connection import Connection
from laconic._script import late_groups, object_states, optimizers
from laconic._script.model_layout import LATE, CannotRebuild, Layout, ModelLayout, Slots
from laconic._script.position import Position
from laconic._script.saved_objects import SavedObjects
from laconic.errors import UsageError

REFUSAL = (
    "the script has changed {} during the training, and has not done so again since its restart: make that change "
    "under a condition that a later step meets too, as in `if epoch >= 3 and not is_changed:`, before the forward pass"
)
REPEATED = (
    "the restarted script has made {} anew after its first forward pass, which would lose the trained values: make "
    "that change before the forward pass, or only if the model lacks it"
)
RENEWED = (
    "The restarted script has made {} anew, so the trained values are gone. If that change is meant to happen only "
    "once, make it only if the model lacks it."
)


class LateParameters:
    def __init__(
        self, connection: Connection, position: Position, model: Module, objects: SavedObjects, buffers: Buffers
    ) -> None:
        """Create this object before any training."""
        self._connection, self._position, self._model = connection, position, model
        self._objects, self._buffers = objects, buffers
        self._layout = ModelLayout(model, objects.tensors)
        self.slots: Slots = {}  # at the last look
        self._since, self._renews, self._described = 0, False, Layout()
        self._rebuilt: list[str] = []  # the late parameters that Laconic has made in place of the script
        self._has_ended_epoch = False  # whether the script has run an epoch's last lines since
        self.dealt_step: Callable[[], int] | None = None  # at its own pace, gives the step of the present batch
        self.has_loop_begun = False  # whether a script that resumes has come to its loop over steps
        self._saved: SavedState | None = None  # while its tensors wait
        self._local: dict[str, torch.Tensor] = {}  # those of them that never leave a site
        self._loaded: WeakSet[Any] = WeakSet()  # the optimizers and schedulers that have their saved settings
        self._unloaded: list[str] = []  # the objects whose saved state has not fitted yet
        self._closers: list[Callable[[], None]] = []
        self._hook: RemovableHandle | None = None
        self.wrong_at_end: str | None = None  # why the script's model is not the run's final one
        self._owed: list[int] | None = (
            None  # the `ties` of a state whose layout is unknown here, until they are checked
        )
        self._unproven: dict[int, str] = {}  # the trained parameters of modules that were rebuilt, until their step

    @property
    def is_waiting(self) -> bool:
        return self._saved is not None

    @property
    def layout(self) -> Layout | None:
        return self._described if self._saved is None else self._saved.get("layout")

    def look(self, describes: bool = False) -> None:
        """Notes the script's changes, but none after its last step, such as the merge of an adapter.

        describes: whether to renew the layout even if the slots are the same, as for a save.
        """
        if self._position.unfinished == "nothing":
            return
        sharded.reshard(self._model)
        objects, (slots, late) = self._objects, self._layout.changes()
        if slots == self.slots and not self.is_waiting and any(map(operator.is_not, late, objects.late)):
            self._on_renewed(late)
        if dropped := set(map(id, objects.late)) - set(map(id, late)):  # An optimizer may still hold them.
            dropped &= {id(p) for each in objects.optimizers.values() for p in optimizers.parameters(each)}
        objects.late = late + [p for p in objects.late if id(p) in dropped]
        if slots != self.slots:
            self.slots, self._since = slots, self._position.step
            describes = True
        if describes:
            self._described = self._layout.describe(slots, self._since, self._renews)

    def _on_renewed(self, late: list[torch.Tensor]) -> None:
        """A script that has never done so before repeats its change, only too late for the saved values.

        In a later epoch that is rather a second change, as with `if epoch in (1, 3):`.
        """
        new, now = set(map(id, late)) - set(map(id, self._objects.late)), self._layout.parameters()
        if not self._renews and (lost := [name for name in self._rebuilt if id(now.get(name)) in new]):
            self._rebuilt = []
            if not self._has_ended_epoch:
                self._connection.fail(UsageError(REPEATED.format(short_list(lost))))
            self._connection.warn(RENEWED.format(short_list(lost)))
        self._renews = True

    def on_epoch_end(self) -> None:
        if self._rebuilt and not self._has_ended_epoch:
            self.look()
            self._has_ended_epoch = True

    def completed(self, place: SavedState) -> SavedState:
        """A place with the layout. While the tensors wait, it has the groups and moments that wait with them."""
        if (saved := self._saved) is None:
            return {**place, "layout": self.layout, "ties": self._owed or [self._ties(), self._since]}
        states = dict(place["states"])
        for name, then in saved.get("states", {}).items():
            if name in saved["groups"] and name in states:
                groups = zip(states[name]["param_groups"], then["param_groups"])
                states[name] = {**then, "param_groups": [{**now, "params": old["params"]} for now, old in groups]}
            elif name in self._unloaded or name not in states:
                states[name] = then
        return {**place, "states": states, "groups": saved.get("groups", {}), "layout": self.layout}

    def _ties(self) -> int:
        """How many parameters the script has removed, or tied to another one. Neither leaves a tensor to save."""
        at_start = self._layout.names_at_start() if self.slots else {}
        return sum(not slot or at_start.get(slot["place"], name) != name for name, slot in self.slots.items())

    def changed(self) -> list[str]:
        """The names of the tensors to save. `Buffers` has only those that a report has seen."""
        slotted = [p for name, p in self._layout.parameters().items() if name in self.slots] if self.slots else []
        unseen = self._buffers.names_of(slotted) if slotted else []
        return list(dict.fromkeys([*self._buffers.changed, *unseen]))

    def restore_for_end(self, saved: SavedState) -> None:
        """As `restore`, in a worker that has come too late. It reports nothing, so no tensor counts as changed."""
        changed = list(self._buffers.changed)
        self.restore(saved)
        self._buffers.changed = changed

    def local(self) -> dict[str, torch.Tensor]:
        """A site's local tensors, to be saved."""
        return {**self._buffers.local.saved(), **self._local}

    def restore(self, saved: SavedState) -> None:
        """Loads a state's tensors, or lets them wait. An earlier release's state has no layout, nor another site's."""
        self._end_wait()
        self.look()
        buffers, layout, values, local = (
            self._buffers,
            saved.get("layout"),
            saved.get("buffers", {}),
            saved.get("local", {}),
        )
        ties = saved.get("ties")
        self._owed = ties if ties and ties[0] and (layout or Layout()).get("since", -1) < ties[1] else None
        waiting, waits = buffers.without_room(values), True
        if layout is not None:
            owners = {name.rpartition(".")[0] for name in layout.get("names", {}).values()}
            own = buffers.local.tensors()
            waiting += [
                *(name for name in local if name not in own),
                *(name for name in [*values, *local] if name.rpartition(".")[0] in owners),
            ]
            has_late = any(map(_has_late, saved.get("groups", {}).values()))
            waits = layout.get("slots", {}) != self.slots or has_late and saved["groups"] != self._objects.groups()
        waiting = [name for name in waiting if waits and "/" not in name and name not in buffers.outside]
        if waits and (layout is not None or waiting):
            self._saved, self._local = saved, {name: local[name] for name in waiting if name in local}
            buffers.waiting = {name: self._stand_in(name, values[name]) for name in waiting if name in values}
            self._hook = register_module_forward_pre_hook(self._hook_for(optimizers.untraced(self._before_forward)))
        buffers.local.restore({name: each for name, each in local.items() if name not in self._local})
        buffers.restore(values)

    def _stand_in(self, name: str, values: torch.Tensor) -> torch.Tensor:
        """`Buffers` must combine it as the other workers combine their own."""
        layout, tensor = self._saved_layout, values.detach().clone()
        if layout is None:
            return Parameter(tensor) if tensor.is_floating_point() and not name.endswith(STATISTICS) else tensor
        for place in [place for place, each in layout["names"].items() if each == name]:
            trains = place not in layout["frozen"] if place < 0 else self._objects.tensors[place].requires_grad
            return Parameter(tensor, trains)
        return tensor

    @property
    def _saved_layout(self) -> Layout | None:
        layout = self._saved.get("layout") if self._saved else None
        empty = Layout(slots={}, names={}, frozen=[], modules={}, attributes={}, since=0, renews=False)
        return None if layout is None else layout or empty

    def _hook_for(self, before_forward: Callable[[Module], None]) -> Callable[[Module, Any], None]:
        """The hook is one for all modules, because a module's own hook would go into its copies and pickles."""
        warnings.filterwarnings("ignore", r"Using `torch.compile\(module\)` when there are global hooks")

        def hook(module: Module, _: Any) -> None:
            if not torch.compiler.is_compiling():
                before_forward(module)

        return hook

    def _end_wait(self) -> None:
        if self._hook:
            self._hook.remove()
        for close in reversed(self._closers):
            close()
        self._saved, self._hook, self._closers, self._local, self._buffers.waiting = None, None, [], {}, {}
        self._loaded, self._unloaded = WeakSet(), []

    def fitted(self, states: Mapping[str, Any]) -> dict[str, Any]:
        """The objects' saved states. While the tensors wait, those of optimizers are for the parameters of now."""
        fitted = dict(states)
        self._loaded.update(self._objects.schedulers if self.is_waiting else ())
        for name, optimizer in self._saved_optimizers().items():
            if optimizer not in self._loaded:
                self._loaded.add(optimizer)
                self._closers.append(late_groups.open_groups(optimizer, states[name]["param_groups"]))
            fitted[name] = self._fitted(name, optimizer, states[name], keeps_settings=False)
        return fitted

    def _saved_optimizers(self) -> dict[str, Optimizer]:
        names = self._saved.get("groups", {}) if self._saved else ()
        return {name: each for name, each in self._objects.optimizers.items() if name in names}

    def _fitted(
        self, name: str, optimizer: Optimizer, state: Mapping[str, Any], keeps_settings: bool
    ) -> dict[str, Any]:
        """A parameter that the saved optimizer lacks takes the moments of the late one at its position."""
        assert self._saved
        keys, own = [each["params"] for each in state["param_groups"]], self._objects.groups()[name]
        # Another site's places mean nothing here.
        saved = own if self._saved_layout is None else self._saved["groups"][name]
        by_place = {place: key for places, some in zip(saved, keys) for place, key in zip(places, some) if place >= 0}
        by_position = {
            (index, at): key
            for index, (places, some) in enumerate(zip(saved, keys))
            for at, (place, key) in enumerate(zip(places, some))
            if place < 0
        }
        sources = [
            [by_place.get(place, by_position.get((index, at))) for at, place in enumerate(places)]
            for index, places in enumerate(own)
        ]
        names = self._buffers.waiting.keys() | self._local.keys()
        resized = {id(p) for name, p in self._model.named_parameters(remove_duplicate=False) if name in names}
        return late_groups.fitted(optimizer, state, sources, resized | set(map(id, self._objects.late)), keeps_settings)

    def postponed(self, failed: list[str]) -> list[str]:
        """Of the objects whose state does not fit, those for which that is final. An EMA may yet grow."""
        self._unloaded = failed if self.is_waiting else []
        return [] if self.is_waiting else failed

    def _lacking(self) -> list[str]:
        if (layout := self._saved_layout) is not None:
            return self._layout.lacking(layout["slots"])
        return self._buffers.without_room(self._buffers.waiting)

    def take_if_made(self) -> None:
        """Ends the wait if the script has made its changes again. Without slots, nothing shows that."""
        if self.is_waiting and self.layout != {} and not self._lacking():
            self._take()

    def _before_forward(self, module: Module) -> None:
        if not self.is_waiting:
            return
        trains = (
            torch.is_grad_enabled() and (self.has_loop_begun or not self._connection.state.target) and self._is_due()
        )
        parts = self._model.modules() if trains else [self._model, *self._model.children()]
        if not set(parts).isdisjoint(module.modules()):
            with self._connection.reporting_errors():
                self._make() if trains else self.take_if_made()

    def _is_due(self) -> bool:
        """At its own pace a worker may get a step from before the change."""
        layout = self._saved_layout
        return not (layout and self.dealt_step and self.dealt_step() < layout["since"])

    def before_step(self, optimizer: Optimizer) -> None:
        """Raises a UsageError if the model is not the saved one. The hook misses a compiled forward pass."""
        if self.is_waiting and (self._is_due() or not self._lacking()):
            self._make()
            self._unproven = {}
            self._model.zero_grad()  # The gradient is that of other weights.
        elif self._unproven and (held := [p for p in optimizers.parameters(optimizer) if id(p) in self._unproven]):
            names, self._unproven = [self._unproven[id(p)] for p in held], {}
            if all(p.grad is None for p in held):  # The change has more to it, such as a variable of the script.
                raise UsageError(REFUSAL.format(short_list(names)))
        if self._owed and not (self.dealt_step and self.dealt_step() < self._owed[1]):
            (count, _), self._owed = self._owed, None
            self.look()
            if self._ties() < count:
                raise UsageError(REFUSAL.format("the model's layers or their ties"))

    def finish(self) -> None:
        """The run is over, and the script has taken no step since its restart."""
        if self.is_waiting:
            try:
                self._make(trains=False)
            except UsageError:
                self.wrong_at_end = (
                    f"Worker {self._connection.sharing.worker} has taken no step since its restart, so the script's "
                    f"model lacks the change of {short_list(self._lacking())}, and the script ends without its last "
                    "lines. Take the run's model.safetensors."
                )
                self._connection.warn(self.wrong_at_end)

    def _make(self, trains: bool = True) -> None:
        """Ends the wait, or raises a UsageError."""
        assert self._saved
        layout, lacking = self._saved_layout, self._lacking()
        if layout is None:
            has_gap = any(not one["params"] for each in self._saved_optimizers().values() for one in each.param_groups)
            if lacking and (
                has_gap or set(lacking) & dict(self._model.named_parameters(remove_duplicate=False)).keys()
            ):
                raise UsageError(REFUSAL.format(short_list(lacking)))
        elif lacking:
            self.look()
            self._objects.search_again(always=True)
            needed = {name for name, each in self._saved.get("groups", {}).items() if _has_late(each)}
            # DistributedDataParallel would not know a new parameter, and only the script can make an optimizer.
            if trains and (group.current.size > 1 or needed - self._objects.optimizers.keys()):
                raise UsageError(REFUSAL.format(short_list(lacking)))
            try:
                has_new_module = self._layout.rebuild(layout, {**self._buffers.waiting, **self._local})
            except CannotRebuild as error:
                raise UsageError(REFUSAL.format(error)) from None
            now = self._layout.parameters()
            late = [name for name in lacking if (slot := layout["slots"][name]) and slot["place"] < 0 and name in now]
            self._rebuilt, self._has_ended_epoch = late, False
            self._unproven = {id(now[name]): name for name in late if has_new_module and now[name].requires_grad}
        self._take()

    def _take(self) -> None:
        """Gives the model and the optimizers what has waited."""
        saved, layout, buffers = self._saved, self._saved_layout, self._buffers
        assert saved
        values, now = {**buffers.waiting, **self._local}, self._layout.parameters()
        slots = layout["slots"].items() if layout else ()
        holders = {slot["place"]: now[name] for name, slot in slots if slot and name in now}
        for place, p in holders.items():
            if layout and (name := layout["names"][place]) in values:
                late_groups.copy_corner(p, values.pop(name))
            if layout and place < 0:
                p.requires_grad_(place not in layout["frozen"])
        self.look()
        self._renews = bool(layout and layout["renews"])
        if "states" in saved:
            self._load_objects(saved, holders)
        local = {name: values.pop(name) for name in self._local if name in values}
        self._end_wait()
        buffers.local.restore(local)
        buffers.restore(values)
        self._since = layout["since"] if layout and layout["slots"] == self.slots else self._since

    def _load_objects(self, saved: SavedState, holders: dict[int, torch.Tensor]) -> None:
        """holders: by place, the parameters of the slots."""
        objects = self._objects
        objects.search_again(always=True)
        states = {name: saved["states"][name] for name in self._unloaded if name in saved["states"]}
        for name, optimizer in self._saved_optimizers().items():
            if self._saved_layout is not None:
                groups = saved["states"][name]["param_groups"][len(optimizer.param_groups) :]
                optimizer.param_groups.extend({**each, "params": []} for each in groups)
                wanted = self._wanted(optimizer, saved["groups"][name], holders)
                known = [*objects.tensors, *holders.values(), *(p for each in wanted for p in each)]
                late_groups.arrange(optimizer, wanted, set(map(id, known)))
            states[name] = self._fitted(name, optimizer, saved["states"][name], optimizer in self._loaded)
        new = [name for name, each in objects.all.items() if each in objects.schedulers and each not in self._loaded]
        states.update({name: saved["states"][name] for name in new if name in saved["states"]})
        loaded = {name: objects.all[name] for name in states if name in objects.all}
        failed = object_states.load(loaded, states, objects.in_model())
        for scheduler in objects.schedulers:
            late_groups.trim(scheduler)
        if failed:
            worker = self._connection.sharing.worker
            self._connection.warn(f"Worker {worker} has no saved state that fits {short_list(failed)}.")

    def _wanted(
        self, optimizer: Optimizer, saved: list[list[int]], holders: Mapping[int, torch.Tensor]
    ) -> list[list[torch.Tensor]]:
        """The parameters of each saved group.

        For one that the model lacks, the script's own counts. Without that, an empty parameter keeps its position.
        """
        known = {**dict(enumerate(self._objects.tensors)), **holders}
        ids = set(map(id, known.values()))
        others = (p for p in optimizers.parameters(optimizer) if id(p) not in ids)

        def at(place: int) -> torch.Tensor:
            if place in known:
                return known[place]
            self._objects.late.append(p := next(others, Parameter(torch.empty(0))))
            return p

        return [list(map(at, each)) for each in saved]

    def with_waiting(self, arrays: dict[str, LazyArray]) -> dict[str, LazyArray]:
        """The arrays of the model file, with the tensors that wait."""
        if not self.is_waiting:
            return arrays
        waiting = self._connection.channel.gate.part("buffers", self._buffers.waiting)
        found = {name: LazyArray(each, is_parameter=False) for name, each in waiting.items()}
        whole = {**arrays, **{model_file.plain_name(self._model, name): each for name, each in found.items()}}
        layout, at_start = self._saved_layout, self._layout.names_at_start()
        for name, slot in layout["slots"].items() if layout else ():
            whole.pop(name, None)
            if layout and slot:
                place = slot["place"]
                if array := found.get(layout["names"][place]) or arrays.get(at_start.get(place, "")):
                    whole[name] = array
        return whole


def _has_late(groups: list[list[int]]) -> bool:
    return any(place <= LATE for each in groups for place in each)
