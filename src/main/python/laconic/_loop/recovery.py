"""Resumes a restarted or lagging worker at the run's step and epoch, with its optimizers and schedulers.

A worker loads its own saved state if that is of the current round. Otherwise it copies the state of another worker.
"""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from dataclasses import asdict
from types import FrameType
from typing import TYPE_CHECKING, Any, Callable
from weakref import WeakKeyDictionary

import torch
from torch.optim import Optimizer
from torch.optim.optimizer import register_optimizer_step_pre_hook

from laconic._channel import group
from laconic._data import generators
from laconic._exchange import transfer
from laconic._exchange.buffers import Buffers
from laconic._loop import checkpoint, optimizers
from laconic._loop.checkpoint import Position, SavedState, StateFiles

if TYPE_CHECKING:
    from laconic._loop.loop import Loop

RECENT_ROUNDS = 50
"""A worker reuses its own optimizer moments up to this age, and does not copy a peer's."""


SEARCHES_MAX = 20
"""A search of the process's objects takes a tenth of a second, and a script may make an optimizer for each batch."""


class Recovery:
    """Tracks a loop's position and stateful objects, saves them, and restores them from a file or a peer."""

    def __init__(self, loop: Loop, objects: Mapping[str, Any] | None) -> None:
        self.named = checkpoint.check(objects)  # the script's argument `state`
        self.position = Position()
        self.target: Position | None = None  # the position to resume at, until the script has reached it
        self.averaging = False  # whether the script is about to get the mean of the buffers
        self.rng_states: tuple[Any, ...] | None = None
        """The generators' states from before a batch that is loaded, but not yet given to the script."""
        self._loop = loop
        self._files = StateFiles(os.environ.get("LACONIC_LOOP_STATE"), loop.warn)
        self._found: dict[str, Any] = {}
        self._schedulers: list[Any] = []
        self._restored: SavedState = {}
        self._groups: WeakKeyDictionary[Optimizer, int] = WeakKeyDictionary()
        self._searches = 0
        self._joined = self._missed = self._sampled = self._stopped = False
        self._save_again: SavedState | None = None

    @property
    def objects(self) -> dict[str, Any]:
        """All objects whose state is saved, by name."""
        named = {id(optimizers.unwrapped(each) if isinstance(each, Optimizer) else each) for each in self.named.values()}
        return {**{name: each for name, each in self._found.items() if id(each) not in named}, **self.named}

    def find_objects(self, caller: FrameType | None) -> None:
        """Finds the optimizers, their schedulers, and the tensors that may change besides the exchanged ones."""
        loop = self._loop
        found = optimizers.in_process()
        inside = set(map(id, loop.model.parameters()))
        self._names = optimizers.variable_names(caller, self.named)
        held = [p for optimizer in found[0] for p in optimizers.parameters(optimizer)]
        outside = {self._names[id(p)]: p for p in held if id(p) not in inside and id(p) in self._names}
        shared = dict(sorted(outside.items())) if loop.sharing.split != "own" else {}  # Else they may be meant to differ.
        self.buffers = Buffers(loop.model, set(map(id, loop.trained.parameters)), shared)
        self._tensors = [*loop.model.parameters(), *(outside[name] for name in sorted(outside))]
        self._name(*found)
        self.hook = register_optimizer_step_pre_hook(self._before_step)

    def _name(self, found: list[Optimizer], schedulers: list[Any]) -> None:
        self._found = optimizers.named(found, schedulers, self._tensors)
        self._schedulers = [each for each in self._found.values() if not isinstance(each, Optimizer)]

    def _search_again(self) -> bool:
        """Searches for optimizers and schedulers again. Returns whether there is a new one."""
        before = set(self._found)
        if self._searches < SEARCHES_MAX:
            self._searches += 1
            self._found, self._schedulers = {}, []  # Else they would keep alive what the script has replaced.
            self._name(*optimizers.in_process())
        return bool(set(self._found) - before)

    def load_new_objects(self) -> None:
        """Loads the saved state of a scheduler that the script has created inside the block."""
        if self._search_again() and self.target:
            self.reload_states(search=False)

    def _before_step(self, optimizer: Optimizer, *_: Any) -> None:
        """Checks an optimizer at its first step, and when it has got more parameters."""
        if self._loop.ended or self._groups.get(optimizer) == len(optimizer.param_groups):
            return
        self._groups[optimizer] = len(optimizer.param_groups)
        self.load_new_objects()
        shared = {*map(id, self._loop.trained.parameters), *(id(self.buffers[name]) for name in self.buffers.names)}
        held = [p for p in optimizers.parameters(optimizer) if isinstance(p, torch.nn.Parameter) and p.grad is not None]
        names = [self._names.get(id(p), f"a parameter of shape {list(p.shape)}") for p in held if id(p) not in shared]
        if names and self._searches < SEARCHES_MAX:
            self._loop.warn(
                f"The optimizer {type(optimizer).__name__} moves {_short_list(names)}, which the workers do not exchange, so each"
                f" trains its own. To exchange them, give {self._loop.interface} a list of all modules."
            )

    def find_changes(self) -> None:
        """Finds the tensors that the round has changed besides the exchanged ones, and warns of newly trained ones."""
        new, interface = self.buffers.find_changes(), self._loop.interface
        unfrozen = [name for name in new if name not in self.buffers.outside]
        outside = [name for name in new if name in self.buffers.outside]
        if unfrozen:
            self._loop.warn(
                f"The script has unfrozen {_short_list(unfrozen)}. The workers average them after every round, without compression."
                f" To compress them, freeze them only after {interface} has begun."
            )
        if outside:
            self._loop.warn(
                f"An optimizer moves {_short_list(outside)}, which the model does not have. The workers average them after every"
                f" round, without compression, and model.safetensors lacks them. Give {interface} a list of all modules."
            )

    def check_schedules(self) -> None:
        """Warns of a schedule whose length was computed from the whole loader."""
        workers = self._loop.sharing.workers
        for scheduler in self._schedulers if workers > 1 else ():
            total = getattr(scheduler, "total_steps", None) or getattr(scheduler, "T_max", None)
            if total and scheduler.last_epoch == self.position.step and 0.75 <= scheduler.last_epoch * workers / total <= 1.25:
                self._loop.warn(
                    f"{type(scheduler).__name__} has taken only {scheduler.last_epoch} of its {total} steps, because each of"
                    f" {workers} workers has a share of the batches. Compute its length from that share."
                )

    def _saved(self) -> SavedState:
        return {
            "round": self._loop.round,
            "taken": self._loop.rounds.taken if self._loop.rounds.delay else 0,
            "unsent": self._loop.rounds.unsent,
            "position": asdict(self.position),
            "states": checkpoint.states_of(self.objects),
            "buffers": self.buffers.values(self.buffers.changed),
            "requires_grad": [p.requires_grad for p in self._tensors],
            "averaging": self.averaging,
            "drawn": self.rng_states or generators.states(),
        }

    def _has_current_state(self) -> bool:
        return self._joined and not self.target and not self._stopped and not group.current.process

    def stop_saving(self) -> None:
        """Call it when the script has failed: its state may be that of half a step."""
        self._stopped = True

    def save_periodically(self) -> None:
        if self._has_current_state():
            self._files.save_periodically(self._saved)

    def save_beside_checkpoint(self, with_model: bool = True) -> None:
        """with_model: false if the checkpoint has only the common model."""
        if self._has_current_state():
            own = {"round": self._loop.round, "model": self._loop.rounds.saved() if with_model else None}
            self._files.save_beside_checkpoint({**self._saved(), **own})
            self._save_again = own if self.position.unfinished == "epoch" else None

    def before_batch(self) -> None:
        """Rewrites a state that was saved before the last lines of an epoch, now that the script has run them."""
        self.position.unfinished = None
        if self._save_again and self._save_again["round"] == self._loop.round and not self._loop.rounds.taken:
            self._files.save_beside_checkpoint({**self._saved(), **self._save_again})
        self._save_again = None

    def reply_to_peer(self, request: bytes) -> bytes:
        """The reply to another worker's `Peers.state`."""
        fields = json.loads(request)
        peers = self._loop.peers
        if "chunk" in fields:
            return peers.chunk(fields["chunk"], fields["asker"])
        if "digests" in fields:
            digests = peers.start_digests
            differing = [name for name in digests if digests[name] != fields["digests"].get(name)]
            return peers.offer({"digests": digests, "values": self.buffers.values(differing)}, fields["asker"])
        if "end" in fields:
            return transfer.encode({"end": self._loop.round if self._loop.left else None})
        resuming = self.target and self._restored["round"] == self._loop.round  # as when all workers restart
        if self._loop.left or not (self._has_current_state() or resuming):
            return transfer.encode({"left": True}) if self._loop.left else b""
        saved: SavedState = {**(self._restored if resuming else self._saved()), "drawn": None, "model": None}
        saved["states"] = dict(saved["states"])
        of_optimizers = [name for name, each in self.objects.items() if isinstance(each, Optimizer) and name in saved["states"]]
        if not fields["moments"]:
            saved["without_moments"] = of_optimizers
            saved["states"].update({name: {**saved["states"][name], "state": {}} for name in of_optimizers})
        return peers.offer(saved, fields["asker"])

    def on_round_opened(self, round: int, sampled: bool) -> None:
        """sampled: whether only some workers take part in each round."""
        self._sampled = sampled
        self._missed |= self._joined and not sampled and round > self._loop.round

    def join(self, returning: bool, folder: str | None) -> None:
        """Restores the state for this process's first round.

        returning: whether this process replaces one that has died during the run. folder: of the run's states on a cluster.
        """
        loop = self._loop
        worker, round = loop.sharing.worker, loop.round
        if folder:
            self._files = StateFiles(os.path.join(folder, f"worker-{worker}.state"), loop.warn)
        generators.seed_all(loop.sharing.seed, loop.sharing.rank, round)
        own = self._files.newest(round) if round > loop.first_round else None
        exact = round == loop.first_round or bool(own and own["round"] == round) or self._sampled and not returning
        if own and exact:
            self._restore(own)
        loop.peers.compare_start()
        recent = own["states"] if own and round - own["round"] <= RECENT_ROUNDS else None
        if not exact and not self._copy_peer(recent, lambda position: True):
            self._missed = True
            if own:
                self._restore(own)
            loop.warn(
                f"Worker {worker} continues in round {round} from its own state of round {own['round']}."
                if own
                else f"Worker {worker} begins its training loop anew in round {round}: it has no saved state."
            )
        self._joined = True
        if own and own["round"] == round:
            loop.rounds.taken, loop.rounds.unsent = own.get("taken", 0), own.get("unsent", 0)
            if own.get("model") and not returning:
                loop.rounds.restore(own["model"])
        self._average_restored()

    def catch_up(self, is_ahead: Callable[[Position], bool]) -> None:
        """Before an epoch, if this worker has missed rounds: skips the epochs and batches that the others have done."""
        if self._missed and not self.target:
            self._missed = self._joined = False
            self._copy_peer(checkpoint.states_of(self.objects), is_ahead)
            self._joined = True
            self._average_restored()

    def is_left_behind(self) -> bool:
        """Whether this worker has missed rounds, and the others have finished before the open one."""
        loop, finished = self._loop, False
        for peer in [k for k in range(loop.sharing.workers) if k != loop.sharing.worker] if self._missed else ():
            reply = loop.peers.state(peer, {"end": True})
            if reply and (reply["end"] is None or reply["end"] > loop.round):
                return False
            finished |= bool(reply)
        if finished:
            loop.warn(f"Worker {loop.sharing.worker} has missed rounds. It leaves out its last steps: the others have finished.")
        return finished

    def _copy_peer(self, own: Mapping[str, Any] | None, is_ahead: Callable[[Position], bool]) -> bool:
        """Restores another worker's state. Returns whether one had a state, or the others have finished.

        own: this worker's states, if their optimizer moments are recent enough to keep.
        """
        loop = self._loop
        worker, finished = loop.sharing.worker, False
        for peer in [k for k in range(loop.sharing.workers) if k != worker]:
            saved = loop.peers.state(peer, {"moments": own is None})
            finished |= bool(saved and "left" in saved)
            if not saved or "left" in saved:
                continue
            if not is_ahead(checkpoint.position_of(saved)):
                return True
            for name in saved.get("without_moments", ()):
                saved["states"][name]["state"] = own[name]["state"] if own and name in own else {}
            self._restore(saved)
            moments = "its own" if own else "that worker's"
            loop.warn(
                f"Worker {worker} has missed steps. It continues in round {saved['round']} at step {self.position.step}, as"
                f" worker {peer} does, with {moments} moments of the optimizer."
            )
            # The peer has replied at the end of its round. Until that round this worker sends no change.
            while loop.round < saved["round"] <= loop.round + loop.sharing.workers and not loop.ended:
                loop.rounds.exchange_now()
            loop.rounds.taken = saved.get("taken", 0) if loop.rounds.delay else loop.rounds.taken
            return True
        if finished:
            loop.warn(f"Worker {worker} has missed the last steps: it came back when the others had finished.")
            loop.leave()
        return finished

    def _restore(self, saved: SavedState) -> None:
        self._restored = saved = {**saved, "drawn": None} if group.current.process else saved  # The states are the leader's.
        self.target = target = checkpoint.position_of(saved)
        self.position.step, self.position.verdicts = target.step, target.verdicts
        self.buffers.load(saved.get("buffers", {}))
        self.reload_states(search=False)
        self.buffers.find_changes()
        self._loop.peers.publish_buffers()
        if saved.get("drawn"):
            generators.restore(saved["drawn"])

    def _average_restored(self) -> None:
        """Loads the mean of the buffers, if the saved worker was about to get it."""
        averaging = self._restored.get("averaging")
        if self.target:
            self._loop.rounds.restored_step = self.target.step
        if self.target and not self._loop.ended and (self.buffers.changed if averaging else self.buffers.trained):
            self.buffers.load_mean(self._loop.peers.mean(), only_trained=not averaging)

    def reload_states(self, search: bool = True) -> None:
        """Loads the saved states. The script may have changed them, or created a scheduler, on its way to the target."""
        assert self.target
        if search:
            self._search_again()
        for p, requires_grad in zip(self._tensors, self._restored.get("requires_grad", ())):
            p.requires_grad_(requires_grad)
        failed = checkpoint.load(self.objects, self._restored["states"])
        checkpoint.finish_schedules(self._schedulers, self.target)
        if failed:
            self._loop.warn(f"Worker {self._loop.sharing.worker} has no saved state that fits {_short_list(failed)}.")

    def finish_restore(self) -> tuple[Any, ...] | None:
        """Ends the recovery: the script has reached the target. Returns this worker's saved generator states, if it has any."""
        rng_states: tuple[Any, ...] | None = self._restored.get("drawn")
        self.target, self._restored = None, {}
        return rng_states


def _short_list(names: list[str]) -> str:
    return ", ".join(names[:3]) + (f" and {len(names) - 3} more" if len(names) > 3 else "")
