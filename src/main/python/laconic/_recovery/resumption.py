"""Takes a script from its first line to the position of a loaded state.

On that way the script runs lines that have run before the stop, and may step a schedule or make an optimizer. It
reports each place that it passes. This module alone decides there whether the saved states are loaded again, and
whether the script has arrived.
"""

from __future__ import annotations

from typing import Any

from laconic._checks.script_checks import short_list
from laconic._exchange.buffers import Buffers
from laconic._exchange.weight_copies import WeightCopies
from laconic._pace.own_pace import OwnPace
from laconic._recovery.late_parameters import LateParameters
from laconic._recovery.saved_state import SavedState
from laconic._rounds.connection import Connection
from laconic._script import object_states
from laconic._script.opacus_noise import OpacusNoise
from laconic._script.optimizer_settings import OptimizerSettings
from laconic._script.position import Position
from laconic._script.saved_objects import SavedObjects


class Resumption:
    def __init__(
        self,
        connection: Connection,
        position: Position,
        objects: SavedObjects,
        buffers: Buffers,
        copies: WeightCopies,
        late: LateParameters,
    ) -> None:
        self._connection, self._state, self._position = connection, connection.state, position
        self._objects, self._buffers, self._copies, self._late = objects, buffers, copies, late
        self.settings = OptimizerSettings(objects)
        self.noise = OpacusNoise(objects, position)
        self.restored: SavedState = {}  # until the script has arrived
        self.pace: OwnPace | None = None
        # false if the script may have unfrozen a layer for the iteration in which it gets its state
        self.may_freeze = True
        self._remarks: list[dict[str, str]] = []  # on the last `load`
        self._has_read_step = self._leaves_epoch = False

    def load(self, search: bool = False) -> None:
        """Gives the script's objects their saved states. search: whether the script may have made further objects."""
        objects, saved, target = self._objects, self.restored, self._state.target
        if not target:
            return
        self._late.take_if_made()
        if search:
            objects.search_again()
        states, said = self.settings.applied(saved)
        said += self.settings.overwritten() if search else []
        for p, requires_grad in zip(objects.tensors, saved.get("requires_grad", ())):
            p.requires_grad_(requires_grad or p.requires_grad and not self.may_freeze)
        objects.add_groups(saved.get("groups", {}), states)
        with self.settings.loading():
            failed = self._late.postponed(
                object_states.load(objects.all, self._late.fitted(states), objects.in_model())
            )
            if saved.get("copies"):
                self._copies.restore(saved["copies"], objects.optimizers, states)
            object_states.finish_schedules(objects.schedulers, target, self.pace is not None)
        self.noise.restore(saved.get("noise", {}), target)
        if self.pace:
            self.pace.timeline.on_loaded()
        self._buffers.look_now()  # Else a meeting would take another round to report the reloaded EMA.
        # Another site's state has another length.
        stretched = self.pace.timeline.schedules.stretched() if self.pace else []
        if edited := [name for name in object_states.edited(objects.all, states) if name not in stretched]:
            said.append(f"The run goes on with the script's new length of {short_list(edited)}.")
        self._remarks = [{"remark": each} for each in dict.fromkeys(said)]
        self._remarks += [
            {"warning": f"Worker {self._connection.sharing.worker} has no saved state that fits {short_list(failed)}."}
        ] * bool(failed)

    def _load_new_objects(self) -> None:
        if self._objects.search_again():
            self.load()

    def _begin_training(self, declares: bool = True) -> None:
        if self.settings.is_open:
            self.noise.find()
            self.settings.close(declares)
            if self._state.target and self.settings.applied(self.restored)[1]:
                self.load(search=True)

    def _arrive(self) -> tuple[Any, ...] | None:
        """Returns this worker's saved generator states, if it has any."""
        rng_states: tuple[Any, ...] | None = self.restored.get("drawn")
        for remark in self._remarks:
            self._connection.tell(remark)
        if self._state.target:
            self._state.on("train")
        self.restored, self._remarks = {}, []
        return rng_states

    def on_step_read(self) -> None:
        """A loop without a loader begins by reading `run.step`."""
        self._late.has_loop_begun = True
        self._begin_training()
        if self._state.target and not self._has_read_step:
            self._has_read_step = True
            self._load_new_objects()

    def on_dealt_steps(self, has_begun: bool) -> None:
        """has_begun: whether this loop over `run.steps` had begun before the stop.

        Else its schedule has no saved state.
        """
        if not has_begun:
            self._arrive()
        elif self._state.target:
            self._load_new_objects()

    def on_epochs(self) -> None:
        self._begin_training()
        self.load(search=True)

    def on_epoch_end(self) -> None:
        self._late.on_epoch_end()
        if self._leaves_epoch:  # The epoch's last lines may have stepped a schedule.
            self.load()
        self._leaves_epoch = False

    def on_pass(self, index: int) -> tuple[int | None, tuple[Any, ...] | None]:
        """Returns the batches of the pass that were done before the restart, None for all; and the generators' states
        after them."""
        self._begin_training()
        target = self._state.target
        if target and self._leaves_epoch:
            return None, None
        if not target or self._position.epoch != target.epoch or index >= target.passes:
            self._arrive()
            return 0, None
        if index < target.passes - 1:
            return target.batches.get(index), None
        self.load(search=True)
        return target.batches.get(index), self._arrive()

    def on_caught_up_in_pass(self) -> None:
        """The other workers may be past the script's present epoch."""
        target, epoch = self._state.target, self._position.epoch
        self._leaves_epoch = bool(target and epoch and (target.epoch != epoch or target.skips_epoch()))

    def on_caught_up_in_steps(self) -> None:
        if not self.pace:
            self._arrive()

    def on_new_optimizer(self) -> None:
        """An optimizer is about to take its first step."""
        self._begin_training(declares=False)
        self._load_new_objects()
        self.noise.find()

    def on_step(self) -> None:
        target, worker = self._state.target, self._connection.sharing.worker
        if target and target.epoch and not target.passes:
            self._connection.warn(
                f"Worker {worker} repeats the beginning of epoch {target.epoch[1]}, which has no run.shard."
            )
        elif target and not target.passes and not self._has_read_step and not self._objects.named:
            self._connection.warn(
                f"Worker {worker} continues after step {target.step}, but its script does not read run.step. So it"
                " counts its steps from the beginning again, and so does a schedule that it computes from them."
            )
        self._arrive()

    def on_trainer_ready(self) -> None:
        """A trainer has made its optimizers and schedulers."""
        if self.settings.is_open:
            self._objects.search_again()
            self.noise.find()
            self.settings.note_new()
            self.settings.close(declares=True)
        self.load()
        self._arrive()
