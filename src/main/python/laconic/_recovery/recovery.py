"""Resumes a restarted or lagging worker at the run's step and epoch, with its optimizers and schedulers.

A worker loads its own saved state if the run has stood still since that state. Otherwise it copies another worker's.
`prepare` does the slow part of that before the worker's first round, while the others train without it.
"""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

from laconic._channel import group
from laconic._data import generators
from laconic._recovery import moments, shard_writes, site_identity, site_state
from laconic._recovery.checkpoint import StateFiles
from laconic._recovery.damage import Damage
from laconic._recovery.loop_parts import LoopParts
from laconic._recovery.peer_states import PeerStates
from laconic._recovery.saved_state import WITHOUT_RANK, SavedState, first_step_of, position_of, slots_of
from laconic._recovery.saves import Saves
from laconic._recovery.snapshots import Snapshots
from laconic._rounds.connection import Request
from laconic._rounds.rounds import AUTO
from laconic._rounds.worker_state import Phase
from laconic._script import object_states
from laconic._script.position import Position
from laconic.errors import UsageError

SAVED_PER_SECOND = 50e6
"""The assumed number of parameters whose moments are saved in a second, until a save has been timed."""


class Recovery:
    """Chooses the state from which a worker goes on: that of a file, or that of a peer."""

    def __init__(self, parts: LoopParts) -> None:
        self._connection, self._state, self._position = parts.connection, parts.connection.state, parts.position
        self._peers, self._rounds, self._meetings = parts.peers, parts.rounds, parts.meetings
        self._objects, self._buffers, self._is_sharded = parts.objects, parts.buffers, parts.is_sharded
        self._sites, self._kept, self._why_no_return = parts.sites, parts.kept, parts.why_no_return
        self.snapshots, self._plan, self._late = Snapshots(parts), parts.plan, parts.late
        self._damage = Damage(parts.connection, has_own_part=parts.kept is not None)
        self.saves = Saves(parts, self.snapshots, self._damage.name)
        self.peer_states = PeerStates(parts, self.snapshots)
        self.resumption = self.snapshots.resumption
        # the round for which `prepare` has read the own state, and that state
        self._read: tuple[int, SavedState | None] | None = None
        # the moments that `prepare` has chosen, and whose they are
        self._prepared: tuple[Mapping[str, Any], str] | None = None
        self._has_stopped_with_others = False  # during `join`: whether the own state is that of a stop, and recent
        self.follows_stop = False  # whether this process has begun with a run that goes on after a stop
        self.skipped = 0  # the steps that this process has left out to catch up
        self.needs_restart = False  # whether the script can catch up only as a new process, as with a trainer
        # makes a site's noise new in each process: equal noise in two updates would cancel
        self.salt: tuple[int, ...] = ()

    def answer_leader(self, question: shard_writes.Write | shard_writes.Forget | list[moments.Part]) -> object:
        """In a follower's thread. question: about a save, or what a returning worker has asked for."""
        if not isinstance(question, list):
            return shard_writes.answer(question)
        return moments.answer_leader(self._objects.optimizers, question)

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
                self.saves.save()
                self.saves.files.wait()
                return {"restart": True}
        else:
            self._use_folders(request, has_begun=True)
            own = self.saves.newest(round)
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
        for peer in () if self._objects.sharded or self._kept is not None else self._peers.others:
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
        if self._why_no_return and round > self._connection.first_round:
            raise UsageError(
                f"worker {self._connection.sharing.worker} cannot continue the run in round {round}: "
                f"{self._why_no_return}"
            )

    def _use_folders(self, request: Request, has_begun: bool) -> None:
        worker, warn, folder = self._connection.sharing.worker, self._connection.warn, request.get("folder")

        def files_in(parent: str) -> StateFiles:
            path = os.path.join(parent, f"worker-{number}.state")
            return StateFiles(path, warn, self._damage.name, self._is_sharded, any_rank=not self._sites)

        if folder and os.access(folder, os.W_OK):
            number = self._identify(folder, has_begun)
            self.saves.files = files_in(folder)
        else:
            number = self._identify(os.path.dirname(os.environ.get("LACONIC_LOOP_STATE", "")), may_have_moved=False)
            if folder:
                warn(
                    f"Worker {worker} cannot write to {folder}, so its state ends with its member. "
                    "LACONIC_STATE can name another folder."
                )
        if "spare" in request:
            self.saves.spare = files_in(request["spare"])
        self.saves.files.is_private = self.saves.spare.is_private = self._kept is not None

    def _identify(self, folder: str, may_have_moved: bool) -> int:
        """Gives a site its secret seed. Returns the number of this worker's files."""
        connection, worker = self._connection, self._connection.sharing.worker
        if not self._sites or not self._peers.others:
            return worker
        name = self._sites.options.site
        identity = group.current.from_leader(
            lambda: site_identity.find(folder, name, worker, may_have_moved, self._damage.name)
        )
        self._sites.identity = identity
        connection.sharing, self.salt = (
            connection.sharing._replace(seed=identity.secret),
            (site_identity.new_secret(connection.round),),
        )
        return identity.number

    def join(self, request: Request, compare_start: Callable[[], None]) -> None:
        """Restores the state for this process's first round.

        The request says whether this process replaces one that has died during the run, and names the folder of the
        run's states on a cluster. It also has the round and the step of this machine's last stop, and the last position
        that the process before has reported.
        """
        returning, folder = request.get("returning", False), request.get("folder")
        stop_round, stop_step = request.get("stopped") or (None, None)
        connection, rounds = self._connection, self._rounds
        worker, round = connection.sharing.worker, connection.round
        self._check_return(round)
        self._use_folders(request, has_begun=round > connection.first_round)
        for files in self.saves.files, self.saves.spare:
            files.may_overlap, files.devices = rounds.delay == AUTO, self._peers.devices
        if self._read:  # A large save right after the return would stop the others.
            self.saves.files.pause_after(
                sum(p.numel() for p in self._objects.tensors if p.requires_grad) / SAVED_PER_SECOND
            )
        generators.seed_all(connection.sharing.seed, connection.sharing.rank, round, *self.salt)
        if self.salt or returning or round > connection.first_round:
            self.resumption.noise.renew(connection.sharing.rank, round, *self.salt)
        if self._read and self._read[0] <= round:  # Else the run has returned to a checkpoint since.
            own = self._read[1]
        else:
            own = self.saves.newest(round) if round > connection.first_round else None
        self._plan.restore(own.get("setup", {}) if own else {})
        if self._sites and own:
            self._sites.index, self._sites.steps = own.get("site"), own.get("site_steps") or 0
        if self.salt and own:
            own = {**own, **WITHOUT_RANK, "model": own.get("model") if own.get("worker") == worker else None}
        # The others have trained without a prepared worker, perhaps from an older checkpoint. Its state may then have
        # this round's number, and steps that the model lacks.
        is_current = bool(own and own["round"] == round and not self._read)
        exact = is_current or round == connection.first_round or connection.sampled and not returning
        if own and exact:
            self._prepared = None  # A GPU may have room for only one set of moments.
            self.snapshots.restore(own)
        self.peer_states.older = own
        compare_start()
        recent = own["states"] if own and moments.are_recent(own["round"], round, own.get("fragments", 1)) else None
        # An exact copy would be whole in each process.
        if self._is_sharded and not (exact or recent or self._prepared):
            self._copy_moments(own)
        has_state = exact
        self._has_stopped_with_others = bool(own and recent is not None and own["round"] == stop_round)
        if not has_state:
            has_state = self._copy_peer(recent, lambda _: True, own)
        self._prepared = None
        if not has_state and not own:  # Nobody has the open round's state, and an older one is better than none.
            has_state = self._copy_peer(None, lambda _: True, topic="older")
        if not has_state:
            self._state.on_missed_rounds()
            if own:
                self.snapshots.restore(own)
            connection.warn(
                f"Worker {worker} continues in round {round} from its own state of round {own['round']}."
                if own
                else f"Worker {worker} begins its training loop anew in round {round}: it has no saved state."
            )
        if not own and round > connection.first_round and (returning or not connection.sampled):
            self._warn_of_own_part(folder)
        self._damage.tell_cost(own, has_state)
        self._count_skips(request, own)
        self.follows_stop = round == stop_round and not self._read
        if worker == 0 and self._state.target and not self._read:
            step = stop_step if round == stop_round else first_step_of(self.resumption.restored)
            connection.tell({"remark": f"The run goes on from step {step}, in round {round}."})
        self._state.on_restored()
        self._read = self.peer_states.older = None
        self._has_stopped_with_others = False
        if own and is_current:
            rounds.taken, rounds.unsent = own.get("taken", 0), own.get("unsent", 0)
            if (model := own.get("model")) and not returning and rounds.restore(model):
                self.snapshots.merge_restored(model)
        self.snapshots.load_buffers()
        self.saves.save_kept()
        self._meetings.publish(connection.round)

    def _count_skips(self, request: Request, own: SavedState | None) -> None:
        """After the run's end the script can tell nothing. The JVM then counts all its further steps."""
        skips = self.snapshots.skips
        skips.adopt(own or {})
        if self._read or "lost_at" in request:
            skips.on_return(position_of(own).step if own else 0, request.get("lost_at", {}))
        skips.tell()

    def _warn_of_own_part(self, folder: str | None) -> None:
        """A new site has nothing to lose, and damaged states have a warning of their own."""
        is_explained = self._damage.is_of_state or self._sites and self._sites.is_new
        if (self._kept or self._buffers.local.patterns) and not is_explained:
            self._connection.warn_of_lost_state(
                f"Worker {self._connection.sharing.worker} has no saved state{f' in {folder}' if folder else ''}, "
                "so its local tensors and its own part of state= begin anew."
            )

    def catch_up(self, is_ahead: Callable[[Position], bool]) -> bool:
        """If this worker has missed rounds, takes the state of a worker that is ahead.

        Returns whether there is a new `target`.
        """
        is_due, step = self._state.missed and self._state.is_in(Phase.TRAINING), self._position.step
        if is_due:
            self._rounds.finish_report()
            epoch = self.snapshots.skips.epoch
            self._state.on("catch up")
            with self._rounds.waiting():
                self._copy_peer(None if self._objects.sharded else object_states.states_of(self._objects.all), is_ahead)
            self._state.on_restored()
            self._prepared = None
            self.snapshots.load_buffers()
            self.saves.save_kept()
            self.skipped += self._position.step - step
            self.snapshots.skips.on_caught_up(step, epoch)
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
        worker, finished = connection.sharing.worker, SavedState()
        own, whose = self._prepared or (own, "its own")
        for peer in self._peers.others:
            saved = self._peers.fetch(peer, topic, own is None, self._peers.devices)
            own_slots = slots_of(stored) if stored else self._late.slots
            if saved and "without_moments" in saved and whose == "its own" and slots_of(saved) != own_slots:
                own, saved = None, self._peers.fetch(peer, topic, True, self._peers.devices)  # for other parameters
            finished = saved if saved and "left" in saved and "buffers" not in finished else finished
            if not saved or "left" in saved or stored and position_of(saved).step == 0 < position_of(stored).step:
                continue
            saved.update(WITHOUT_RANK)
            saved["peaks"] = stored.get("peaks", {}) if stored else {}  # A peer's sizes are no history of this worker.
            if not is_ahead(position_of(saved)):
                return True
            for name in saved.get("without_moments", ()):
                saved["states"][name]["state"] = own[name]["state"] if own and name in own else {}
            if self._kept is not None:
                saved = site_state.completed(saved, stored or self.snapshots.own_part(), self._kept)
                whose = whose if stored or own else "new"
                self._warn_of_lost_decision(saved, stored)
            self.snapshots.restore(saved)
            self._meetings.restored_step = self._position.step
            self._announce(
                saved["round"], peer, whose if "without_moments" in saved or self._kept is not None else "that worker's"
            )
            # The peer has replied at the end of its round. Until that round this worker sends no change.
            while (
                connection.round < saved["round"] <= connection.round + connection.sharing.workers
                and not connection.ended
            ):
                rounds.exchange_now()
            # The script may evaluate that meeting's model.
            while self.snapshots.pace and saved.get("averaging") and self._meetings.keeps_waiting(peer, saved):
                rounds.exchange_now()
            # Else the peer's steps would count twice.
            keeps_step = rounds.delay and not (self.snapshots.pace and rounds.delay == AUTO)
            rounds.taken = saved.get("taken", 0) if keeps_step else rounds.taken
            return True
        if finished:
            self._late.restore_for_end(
                site_state.with_own_tensors(finished, stored) if stored and self._kept is not None else finished
            )
            if stored and self._kept is not None:
                kept = {name: self._objects.named[name] for name in self._kept}
                object_states.load(
                    kept, stored["states"], [*self._objects.optimizers.values(), *self._objects.in_model()]
                )
            connection.warn(f"Worker {worker} has missed the last steps: it came back when the others had finished.")
            self._meetings.leave()
        return bool(finished)

    def _warn_of_lost_decision(self, peers: SavedState, own: SavedState | None) -> None:
        """The site has died between a `run.mean` and its next save. A trainer gets its best checkpoint from a peer."""
        if own and self._sites and self._kept and "trainer" not in peers["states"]:
            theirs, mine = (json.dumps(each.get("figures", {}), sort_keys=True) for each in (peers, own))
            if theirs != mine:
                self._connection.warn(
                    f"The saved state of {self._sites.own_name()} is from before the last run.mean, "
                    "so its state= may lack that evaluation's best weights."
                )

    def _announce(self, round: int, peer: int, whose: str) -> None:
        """A worker that was prepared without any state of its own is a late machine, which is no reason for a
        warning."""
        if self._sites and self._sites.is_new:  # The sites announce or refuse a new one at their first loop.
            return
        worker = self._connection.sharing.worker
        place = (
            f"in round {round} at step {self._position.step}, as worker {peer} does, "
            f"with {whose} moments of the optimizer."
        )
        if self._read and not self._read[1]:
            self._connection.tell({"remark": f"Worker {worker} takes part from now on. It begins {place}"})
        elif self._has_stopped_with_others:  # Its checkpoint is a few rounds older than theirs.
            self._connection.tell({"remark": f"Worker {worker} continues {place}"})
        elif not self.skipped:  # A slow worker may miss every deadline.
            self._connection.warn(f"Worker {worker} has missed steps. It continues {place}")
