"""Resumes a restarted or lagging worker at the run's step and epoch, with its optimizers and schedulers.

A worker loads its own saved state if that is of the current round. Otherwise it copies the state of another worker.
`prepare` does the slow part of that before the worker's first round, while the others train without it.
"""

from __future__ import annotations

import copy
import os
import pickle
from collections.abc import Mapping
from dataclasses import asdict
from functools import partial
from typing import Any, Callable

from laconic import _device
from laconic._channel import group
from laconic._data import admission, generators
from laconic._exchange import sharded
from laconic._exchange.buffers import Buffers
from laconic._exchange.weight_copies import WeightCopies
from laconic._pace import earlier_pace
from laconic._pace.multiples import Multiples
from laconic._pace.own_pace import OwnPace
from laconic._pace.sites import Sites
from laconic._recovery import checkpoint, moments, site_identity, site_state
from laconic._recovery.checkpoint import SavedState, StateFiles
from laconic._recovery.pass_ends import PassEnds
from laconic._recovery.resumption import Resumption
from laconic._rounds.buffer_rounds import BufferRounds
from laconic._rounds.connection import Connection, Request
from laconic._rounds.frozen_norms import FrozenNorms
from laconic._rounds.meetings import Meetings
from laconic._rounds.peers import Peers
from laconic._rounds.rounds import AUTO, Rounds
from laconic._rounds.worker_state import Phase
from laconic._script import object_states
from laconic._script.position import Position
from laconic._script.saved_objects import SavedObjects
from laconic.errors import UsageError

SAVED_PER_SECOND = 50e6
"""The assumed number of parameters whose moments are saved in a second, until a save has been timed."""


class Recovery:
    """Saves a loop's position and stateful objects, and restores them from a file or a peer."""

    def __init__(
        self,
        connection: Connection,
        peers: Peers,
        rounds: Rounds,
        meetings: Meetings,
        position: Position,
        objects: SavedObjects,
        buffers: Buffers,
        buffer_rounds: BufferRounds,
        copies: WeightCopies,
        admitted: admission.Admission,
    ) -> None:
        self._connection, self._peers, self._rounds, self._meetings = connection, peers, rounds, meetings
        self._position, self._objects, self._buffers, self._buffer_rounds, self._copies = (
            position,
            objects,
            buffers,
            buffer_rounds,
            copies,
        )
        self._state, self._admitted = connection.state, admitted
        self.resumption = Resumption(connection, position, objects, buffers, copies)
        self.norms = FrozenNorms(peers, buffers, buffer_rounds)
        self.rng_states: tuple[Any, ...] | None = None
        """The generators' states from before a batch that is loaded, but not yet given to the script."""
        self._is_sharded = any(map(sharded.is_sharded, objects.tensors))
        self._saves = self._is_sharded or not group.current.process
        self._files = StateFiles(os.environ.get("LACONIC_LOOP_STATE"), connection.warn, self._is_sharded)
        self._save_again: SavedState | None = None
        self._kept_round: int | None = None  # of a model checkpoint that still lacks this worker's state of that round
        # the round for which `prepare` has read the own state, and that state
        self._read: tuple[int, SavedState | None] | None = None
        # the moments that `prepare` has chosen, and whose they are
        self._prepared: tuple[Mapping[str, Any], str] | None = None
        self._saved_step = 0  # of this worker's newest state
        self.merged_step = 0  # at which the newest model has come
        self.skipped = 0  # the steps that this process has left out to catch up
        self.needs_restart = False  # whether the script can catch up only as a new process, as with a trainer
        self.why_no_return: str | None = None  # for a script that cannot continue at a later step
        self.pace: OwnPace | None = None
        self.sites: Sites | None = None
        self.kept: list[str] | None = None  # if not None, these objects and all moments stay with this worker
        # makes a site's noise new in each process: equal noise in two updates would cancel
        self.salt: tuple[int, ...] = ()
        self.multiples, self._pass_ends = Multiples(), PassEnds()
        self._older: SavedState | None = None  # this worker's state of another round, while it looks for a better one
        peers.topics.update(moments=self._state_for_peer, older=self._older_for_peer)

    def follow(self, pace: OwnPace) -> None:
        def on_over(lane: int, is_settled: Callable[[], bool]) -> None:
            if pace.is_leading(lane) and self._saves and self._has_current_state() and not self._objects.sharded:
                self._pass_ends.add(is_settled, self._place())

        def on_met(is_last: bool) -> None:
            pace.lanes.on_meeting(is_last)
            if is_last:
                self._pass_ends.clear()

        self.pace = self.resumption.pace = pace
        pace.lanes.on_over, self._meetings.on_met = on_over, on_met

    def _place(self) -> SavedState:
        """The part of the state that belongs to the script's position."""
        return {
            "pace": self.pace and self.pace.saved(),  # It moves the position, and so comes first.
            "position": asdict(self._position),
            "loaders": self._admitted.saved(),
            "multiples": self.multiples.told,
            "states": {**object_states.states_of(self._objects.all), **self._objects.places.before_batch},
            "settings": self.resumption.settings.saved(),
            "noise": self.resumption.noise.saved(),
            "groups": self._objects.groups(),
            "requires_grad": [p.requires_grad for p in self._objects.tensors],
        }

    def _saved(self) -> SavedState:
        return self._pass_ends.rewound(self._current())

    def _current(self) -> SavedState:
        buffers = self._buffers
        return {
            **self._place(),
            "round": self._connection.round,
            "taken": self._rounds.taken if self._rounds.delay else 0,
            "unsent": self._rounds.unsent,
            "fragments": self._rounds.fragments,
            "sites": self.sites and self.sites.roster,
            "site": self.sites and self.sites.index,
            "site_steps": self.sites and self.sites.steps,
            "surplus": self._meetings.surplus,
            "newest_first": self._objects.newest_first,
            "places": sorted(self._objects.places.known),
            "buffers": buffers.values(buffers.without(buffers.changed, self._mirrors_in_states())),
            "local": buffers.local.saved(),
            "local_at_best": buffers.local.at_best,
            "worker": self._connection.sharing.worker,
            "frozen_norms": buffers.has_frozen_statistics,
            "copies": self._copies.saved(self._objects.optimizers) if self._copies else None,
            "averaging": self._meetings.is_averaging,
            "drawn": self.rng_states or generators.states(),
        }

    def _mirrors_in_states(self) -> dict[str, str]:
        """For each mirror that is saved with an object of the script's `state`, the name of that object."""
        owners = {
            name: name if name in self._objects.named else name.rpartition(".")[0] for name in self._buffers.mirrors
        }
        return {name: owner for name, owner in owners.items() if owner in self._objects.named}

    def _has_current_state(self) -> bool:
        return self._state.joined and not self._state.target

    def consolidate(self) -> bool:
        """All processes of a worker call this before a save. Returns whether this process has the state to save."""
        if self._has_current_state():
            self._objects.consolidate()
        return self._has_current_state() and self._saves

    def save_periodically(self) -> None:
        due = (
            group.current.from_leader(self._files.is_due)
            if self._objects.sharded or self._is_sharded
            else self._files.is_due()
        )
        if due and not self._state.is_in(Phase.DEPARTING):
            self._save()

    def save_if_quick(self) -> None:
        if group.current.from_leader(self._files.is_quick):
            self._save()
            self._files.wait()

    def _save(self) -> None:
        if self.consolidate():
            self._saved_step = self._position.step
            self._files.save_periodically(self._saved)

    def save_beside_checkpoint(self, with_model: bool = True) -> None:
        """with_model: false if the checkpoint has only the common model.

        The JVM then learns when the checkpoint is complete.
        """
        # A pipe would share a tensor's memory.
        drawn = group.current.gather(pickle.dumps(self.rng_states or generators.states()))
        if self.consolidate():
            model = self._rounds.saved() if with_model else None
            waiting = {"averaging": self._meetings.is_averaging, "unfrozen": self._buffer_rounds.unfrozen}
            own = {
                "round": self._connection.round,
                "model": model and {**model, **waiting},
                "followers_drawn": drawn[1:],
            }
            self._files.save_beside_checkpoint(
                {**self._saved(), **own}, None if with_model else self._telling_kept(self._connection.round)
            )
            self._save_again = own if self._position.unfinished == "epoch" else None

    def save_last(self, round: int) -> None:
        """The JVM has written a checkpoint of the final model, from which a longer script can go on."""
        if self._state.target and self.pace:  # This process has taken no step, but the others may have.
            self.pace.lanes.renew_ledgers(self.resumption.restored["pace"]["lanes"])
        if self.consolidate() or self._state.target and self._saves:
            self._files.save_last(
                {
                    **(self.resumption.restored if self._state.target else self._saved()),
                    "round": round,
                    "model": None,
                    "taken": 0,
                    "unsent": 0,
                }
            )

    def save_at_stop(self, request: Request) -> None:
        """The rounds stand still, and the JVM has written the model of a round. Saves nothing if the last periodic
        state fits that model better.

        A script at its own pace has trained on. Its unsent steps are dealt again, but only within their pass, and with
        the later schedule.
        """
        step, round = self.merged_step, request["round"]
        has_run_ahead = self.pace and (
            self.pace.lanes.has_left_pass() or self._position.step - step > step - self._saved_step
        )
        if not group.current.from_leader(lambda: bool(has_run_ahead)) and self.consolidate():
            if self.pace:
                self.pace.lanes.unsettle()
            saved = {**self._saved(), "round": round, "model": None, "taken": 0, "unsent": 0}
            self._files.save_beside_checkpoint(
                saved, partial(self._connection.tell, {"kept": round, "kept_step": step})
            )
        self._files.wait()

    def last_saved(self) -> SavedState:
        """This worker's newest saved state; empty if it has none."""
        return self._files.newest(self._connection.round, self._peers.devices) or {}

    def _telling_kept(self, round: int) -> Callable[[], None]:
        return partial(self._connection.tell, {"kept": round, "kept_step": self._position.step})

    def keep(self) -> None:
        """The JVM has written a checkpoint of the open round's common model."""
        self._kept_round = self._connection.round
        self._save_kept()

    def _save_kept(self) -> None:
        """A worker that is returning saves the state that it has restored.

        One that has missed rounds saves again when it has caught up.
        """
        if self._kept_round is None or not self._state.joined:
            return
        if not self._state.target:
            self.save_beside_checkpoint(with_model=False)
        elif self._saves:
            self._files.save_beside_checkpoint(
                {**self.resumption.restored, "round": self._kept_round, "model": None},
                self._telling_kept(self._kept_round),
            )
        if self._state.target or not self._state.missed:
            self._kept_round = None

    def before_batch(self) -> None:
        """Rewrites a state that was saved before the last lines of an epoch, now that the script has run them."""
        self._position.unfinished = None
        if self._save_again and self._save_again["round"] == self._connection.round and not self._rounds.taken:
            self._files.save_beside_checkpoint({**self._saved(), **self._save_again})
        self._save_again = None

    def _state_for_peer(self, request: Request) -> SavedState | None:
        # as when all workers restart
        resuming = self._state.target and self.resumption.restored["round"] == self._connection.round
        if self._state.is_in(Phase.LEFT, Phase.DEPARTING) or not (self._has_current_state() or resuming):
            return {"left": True} if self._state.is_in(Phase.LEFT) else None
        saved: SavedState = {**(self.resumption.restored if resuming else self._current()), **checkpoint.WITHOUT_RANK}
        if self.sites:  # The gate takes the part that may travel.
            return saved
        if self.kept is not None:
            return site_state.for_peer(saved, self.kept)
        if not request["moments"] and not saved.get("copies"):  # Copies of the weights are in the moments.
            saved["without_moments"] = names = [name for name in self._objects.optimizers if name in saved["states"]]
            saved["states"] = {**saved["states"], **{name: {**saved["states"][name], "state": {}} for name in names}}
        return saved

    def _older_for_peer(self, _: Request) -> SavedState | None:
        """For a worker without any state, if nobody has that of the open round.

        Else it would begin at step 0, and others might follow it.
        """
        saved = self._older or self.resumption.restored
        return {**saved, **checkpoint.WITHOUT_RANK} if saved and self._connection.sharing.split != "own" else None

    def moments_for_peer(self, request: bytes) -> bytes:
        """Answers in the side channel's thread.

        Empty if there are weight copies: they need all their bits, and the same step's weights.
        """
        if (
            not self._has_current_state()
            or self._state.is_in(Phase.LEFT)
            or self._copies
            or self._objects.sharded
            or self.kept is not None
        ):
            return b""
        return moments.answer(self._objects.optimizers, request) if _device.allow_threads(self._peers.devices) else b""

    def prepare(self, request: Request) -> dict[str, Any]:
        """Reads this worker's state, and copies a peer's moments if its own are too old.

        Replies whether the script must start anew.
        """
        connection, round = self._connection, request["round"]
        connection.sharing = connection.sharing._replace(worker=request["worker"])
        if self._state.is_in(Phase.LEFT, Phase.FAILED) or round <= request.get("first", 0):
            return {}
        self._check_return(round)
        if self._state.joined:
            own, is_recent = None, moments.are_recent(connection.round, round, self._rounds.fragments)
            if self.needs_restart and round - connection.round > self._rounds.fragments:
                self._save()
                self._files.wait()
                return {"restart": True}
        else:
            self._use_folder(request.get("folder"), has_begun=True)
            own = self._files.newest(round, self._peers.devices)
            self._read, is_recent = (
                (round, own),
                bool(own and moments.are_recent(own["round"], round, own.get("fragments", 1))),
            )
        self._prepared = (own["states"], "its own") if own and is_recent else None
        if not is_recent:
            self._copy_moments(own)
        return {}

    def _copy_moments(self, stale: SavedState | None) -> None:
        optimizers = self._objects.optimizers
        for peer in () if self._objects.sharded or self.kept is not None else self._peers.others:
            old = stale["states"] if stale else object_states.states_of(optimizers)
            if copied := moments.copy(
                partial(self._connection.call, {"ask": "moments", "worker": peer}), optimizers, old, self._tell_progress
            ):
                self._prepared = copied, f"worker {peer}'s"
                break

    def _tell_progress(self, progress: str) -> None:
        self._connection.tell(
            {"remark": f"Worker {self._connection.sharing.worker} copies the optimizer's moments: {progress}."}
        )

    def _check_return(self, round: int) -> None:
        if self.why_no_return and round > self._connection.first_round:
            raise UsageError(
                f"worker {self._connection.sharing.worker} cannot continue the run in round {round}: "
                f"{self.why_no_return}"
            )

    def _use_folder(self, folder: str | None, has_begun: bool) -> None:
        worker, warn = self._connection.sharing.worker, self._connection.warn
        if folder and os.access(folder, os.W_OK):
            path = os.path.join(folder, f"worker-{self._identify(folder, has_begun)}.state")
            self._files = StateFiles(path, warn, self._is_sharded, any_rank=not self.sites)
        else:
            self._identify(os.path.dirname(os.environ.get("LACONIC_LOOP_STATE", "")), may_have_moved=False)
            if folder:
                warn(
                    f"Worker {worker} cannot write to {folder}, so its state ends with its member. "
                    "LACONIC_STATE can name another folder."
                )
        self._files.is_private = self.kept is not None

    def _identify(self, folder: str, may_have_moved: bool) -> int:
        """Gives a site its secret seed. Returns the number of this worker's files."""
        connection, worker = self._connection, self._connection.sharing.worker
        if not self.sites or not self._peers.others:
            return worker
        name = self.sites.options.site
        identity = group.current.from_leader(lambda: site_identity.find(folder, name, worker, may_have_moved))
        connection.sharing, self.salt = (
            connection.sharing._replace(seed=identity.secret),
            (site_identity.new_secret(connection.round),),
        )
        return identity.number

    def join(self, returning: bool, folder: str | None, compare_start: Callable[[], None]) -> None:
        """Restores the state for this process's first round.

        returning: whether this process replaces one that has died during the run. folder: of the run's states on a
            cluster.
        """
        connection, rounds = self._connection, self._rounds
        worker, round = connection.sharing.worker, connection.round
        self._check_return(round)
        self._use_folder(folder, has_begun=round > connection.first_round)
        self._files.may_overlap, self._files.devices = rounds.delay == AUTO, self._peers.devices
        if self._read:  # A large save right after the return would stop the others.
            self._files.pause_after(sum(p.numel() for p in self._objects.tensors if p.requires_grad) / SAVED_PER_SECOND)
        generators.seed_all(connection.sharing.seed, connection.sharing.rank, round, *self.salt)
        if self.salt or returning or round > connection.first_round:
            self.resumption.noise.renew(connection.sharing.rank, round, *self.salt)
        if self._read and self._read[0] <= round:  # Else the run has returned to a checkpoint since.
            own = self._read[1]
        else:
            own = self._files.newest(round, self._peers.devices) if round > connection.first_round else None
        if self.sites and own:
            self.sites.index, self.sites.steps = own.get("site"), own.get("site_steps") or 0
        if self.salt and own:
            own = {**own, **checkpoint.WITHOUT_RANK, "model": own.get("model") if own.get("worker") == worker else None}
        if (
            (self.kept or self._buffers.local.patterns)
            and not own
            and round > connection.first_round
            and (returning or not connection.sampled)
        ):
            connection.warn(
                f"Worker {worker} has no saved state, so its local tensors and its own part of state= begin anew."
            )
        exact = (
            round == connection.first_round
            or bool(own and own["round"] == round)
            or connection.sampled
            and not returning
        )
        if own and exact:
            self._restore(own)
        self._older = own
        compare_start()
        recent = own["states"] if own and moments.are_recent(own["round"], round, own.get("fragments", 1)) else None
        # An exact copy would be whole in each process.
        if self._is_sharded and not (exact or recent or self._prepared):
            self._copy_moments(own)
        has_state = exact
        if not has_state:
            has_state = self._copy_peer(recent, lambda _: True, own)
        if not has_state and not own:  # Nobody has the open round's state, and an older one is better than none.
            has_state = self._copy_peer(None, lambda _: True, topic="older")
        if not has_state:
            self._state.on_missed_rounds()
            if own:
                self._restore(own)
            connection.warn(
                f"Worker {worker} continues in round {round} from its own state of round {own['round']}."
                if own
                else f"Worker {worker} begins its training loop anew in round {round}: it has no saved state."
            )
        if worker == 0 and self._state.target and not self._read:
            connection.tell({"remark": f"The run goes on from step {self._position.step}, in round {round}."})
        self._state.on_restored()
        self._read = self._prepared = self._older = None
        if own and own["round"] == round:
            rounds.taken, rounds.unsent = own.get("taken", 0), own.get("unsent", 0)
            if own.get("model") and not returning and rounds.restore(own["model"]):
                self._merge_restored(own["model"])
        self._load_buffers()
        self._save_kept()
        self._meetings.publish(connection.round)

    def _merge_restored(self, model: Mapping[str, Any]) -> None:
        """The script has this worker's own model again, from before the merge."""
        self.resumption.load()
        self._buffer_rounds.unfrozen = {
            name: value.to(self._buffers[name].device) for name, value in model["unfrozen"].items()
        }
        if model["averaging"]:
            self._meetings.publish(self._connection.round)
            self._meetings.average()
            self.resumption.restored["averaging"] = False
            self._keep_averaged_mirrors()
        elif not self._rounds.delay:
            self._rounds.merge()

    def catch_up(self, is_ahead: Callable[[Position], bool]) -> bool:
        """If this worker has missed rounds, takes the state of a worker that is ahead.

        Returns whether there is a new `target`.
        """
        is_due, step = self._state.missed and self._state.is_in(Phase.TRAINING), self._position.step
        if is_due:
            self._state.on("catch up")
            with self._rounds.waiting():
                self._copy_peer(None if self._objects.sharded else object_states.states_of(self._objects.all), is_ahead)
            self._state.on_restored()
            self._prepared = None
            self._load_buffers()
            self._save_kept()
            self.skipped += self._position.step - step
        return is_due and self._state.target is not None

    def _copy_peer(
        self,
        own: Mapping[str, Any] | None,
        is_ahead: Callable[[Position], bool],
        stored: SavedState | None = None,
        topic: str = "moments",
    ) -> bool:
        """Restores another worker's state. Returns whether one had a state, or the others have finished. A peer that
        has begun anew has none.

        own: this worker's states, if their optimizer moments are recent enough to keep. stored: a new process's own
            saved state.
        """
        connection, rounds = self._connection, self._rounds
        worker, finished = connection.sharing.worker, False
        own, whose = self._prepared or (own, "its own")
        for peer in self._peers.others:
            saved = self._peers.fetch(peer, topic, own is None, self._peers.devices)
            finished |= bool(saved and "left" in saved)
            if (
                not saved
                or "left" in saved
                or stored
                and checkpoint.position_of(saved).step == 0 < checkpoint.position_of(stored).step
            ):
                continue
            saved.update(checkpoint.WITHOUT_RANK)
            if not is_ahead(checkpoint.position_of(saved)):
                return True
            for name in saved.get("without_moments", ()):
                saved["states"][name]["state"] = own[name]["state"] if own and name in own else {}
            if self.kept is not None:
                saved = site_state.completed(saved, stored or self._own_part(), self.kept)
            self._restore(saved)
            self._meetings.restored_step = self._position.step
            self._announce(
                saved["round"], peer, whose if "without_moments" in saved or self.kept is not None else "that worker's"
            )
            # The peer has replied at the end of its round. Until that round this worker sends no change.
            while (
                connection.round < saved["round"] <= connection.round + connection.sharing.workers
                and not connection.ended
            ):
                rounds.exchange_now()
            # The script may evaluate that meeting's model.
            while self.pace and saved.get("averaging") and self._meetings.keeps_waiting(peer, saved):
                rounds.exchange_now()
            # Else the peer's steps would count twice.
            keeps_step = rounds.delay and not (self.pace and rounds.delay == AUTO)
            rounds.taken = saved.get("taken", 0) if keeps_step else rounds.taken
            return True
        if finished:
            if stored and self.kept is not None:
                self._buffers.local.restore(stored.get("local", {}))
                object_states.load({name: self._objects.named[name] for name in self.kept}, stored["states"])
            connection.warn(f"Worker {worker} has missed the last steps: it came back when the others had finished.")
            self._meetings.leave()
        return finished

    def _own_part(self) -> SavedState:
        """What `site_state.completed` needs of the script's present objects.

        Moments that a group has divided begin anew.
        """
        objects = self._objects
        own = {
            **({} if objects.sharded else objects.optimizers),
            **{name: objects.named[name] for name in self.kept or ()},
        }
        copies = self._copies.saved(objects.optimizers) if self._copies else None
        return {
            "states": object_states.states_of(own),
            "copies": copies,
            "noise": self.resumption.noise.saved(),
            "requires_grad": [p.requires_grad for p in objects.tensors],
        }

    def _announce(self, round: int, peer: int, whose: str) -> None:
        """A worker that was prepared without any state of its own is a late machine, which is no reason for a
        warning."""
        worker = self._connection.sharing.worker
        place = (
            f"in round {round} at step {self._position.step}, as worker {peer} does, "
            f"with {whose} moments of the optimizer."
        )
        if self._read and not self._read[1]:
            self._connection.tell({"remark": f"Worker {worker} takes part from now on. It begins {place}"})
        elif not self.skipped:  # A slow worker may miss every deadline.
            self._connection.warn(f"Worker {worker} has missed steps. It continues {place}")

    def _restore(self, saved: SavedState) -> None:
        if group.current.process:
            drawn = saved.get("followers_drawn", [])[group.current.process - 1 :]
            saved = {**saved, "drawn": drawn[0] if drawn else None}
        self.resumption.restored = saved
        target = checkpoint.position_of(saved)
        self._state.on_loaded(target)
        self._pass_ends.clear()
        self._position.step, self._position.verdicts = target.step, target.verdicts
        self._saved_step = self.merged_step = target.step
        self._meetings.surplus = saved.get("surplus", 0)
        if bool(self.sites) != (saved.get("sites") is not None):
            raise UsageError(
                f'the run began {"without" if self.sites else "with"} data="own": set that back, or begin a new run'
            )
        if self.sites:
            self.sites.roster = saved["sites"] or self.sites.roster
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
        self._admitted.restore(
            saved["loaders"] if "loaders" in saved else admission.of_verdicts(target.verdicts, bool(target.batches))
        )
        self._objects.newest_first = saved.get("newest_first", False)
        self.multiples.restore(saved.get("multiples", {}))
        self._objects.places.restore(saved.get("places", ()))
        self._buffers.local.restore(saved.get("local", {}))
        self._buffers.local.at_best = saved.get("local_at_best") or self._buffers.local.at_best
        self._buffers.restore(saved.get("buffers", {}))
        self.norms.restore(saved.get("frozen_norms", False))
        self.resumption.load()
        self._buffer_rounds.publish(self._connection.round, "meeting" if saved.get("averaging") else "round", {})
        if saved.get("drawn"):
            generators.restore(saved["drawn"])

    def _load_buffers(self) -> None:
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
