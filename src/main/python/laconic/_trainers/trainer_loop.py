"""The shared base of `laconic.prepare` for Hugging Face, Lightning and Accelerate: hooks that exchange the model
between a trainer's steps."""

from __future__ import annotations

import base64
import fcntl
import functools
import math
import os
import sys
import tempfile
import zlib
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from itertools import count
from typing import Any, NoReturn

import torch
from torch.nn import Parameter

from laconic import _device
from laconic._channel import duty, group
from laconic._data.deal import END
from laconic._data.sized_iterable import SizedIterable
from laconic._exchange import sharded, transfer
from laconic._exchange.mirrors import Mirror
from laconic._exchange.model_file import unwrapped
from laconic._loop import loop as loops
from laconic._loop.loop import Loop
from laconic._loop.passes import Passes
from laconic._loop.settings import LoopSettings, TrainerSettings
from laconic._pace.longer_epochs import LongerEpochs
from laconic._pace.own_pace import OwnPace, Pass
from laconic._rounds.worker_state import Phase
from laconic._trainers.final_saves import FinalSaves
from laconic.errors import UsageError

INTERFACE = "laconic.prepare"

Method = Callable[..., Any]


def _has_duty() -> bool:
    return duty.current().writer == int(os.environ["LACONIC_RANK"])


class TrainerLoop:
    """A subclass connects one library's trainer. `state_dict` has the trainer's position after its last step."""

    resumes = True
    """Whether a new process of the script can go on from a saved position."""

    def __init__(self, trainer: Any, settings: LoopSettings) -> None:
        if "LACONIC_RANK" not in os.environ:
            raise UsageError(f"{INTERFACE} needs a script that Laconic starts: name the script in place of the socket")
        if "_laconic" in vars(trainer):
            raise UsageError(f"{INTERFACE} has had this trainer already")
        trainer._laconic = self
        self.trainer, self._settings, self.site = trainer, settings, settings.site
        self.mirrors: dict[str, Mirror] = {}  # those that the trainer has when it enters the run
        self.writes_files = _has_duty()
        self._final_saves = FinalSaves()
        self.restored: dict[str, Any] | None = None  # the state that an earlier process or another worker has saved
        self.training = self.was_restarted = False
        self.has_run_dry = False  # whether an empty pass has ended this worker's training
        self._loop: Loop | None = None
        self._averaged_at = 0
        self._validated_at: int | None = None

    def model(self) -> torch.nn.Module:
        raise NotImplementedError

    def trainer_state(self) -> dict[str, Any]:
        """What the trainer needs to continue, besides optimizers and schedules."""
        raise NotImplementedError

    def first_batch(self) -> tuple[int, int] | None:
        """The present epoch, and how many of its batches are done; None while the trainer is in no epoch."""
        raise NotImplementedError

    def skip_epoch(self) -> bool:
        """A restart has found all batches of its epoch done. Returns whether `first_batch` is now of the next epoch."""
        return False

    def length_of_epoch(self, batches: int | None) -> int | None:
        """The length that the trainer gets for a loader of which this worker has so many batches."""
        return batches

    def has_fixed_steps(self) -> bool:
        """Whether the script has given the trainer `max_steps`."""
        return False

    def planned(self) -> tuple[float, str] | None:
        """The steps or epochs that the script has given the trainer, with that word. None if it has no loop."""
        return None

    def follow_longer_epochs(self, epochs: LongerEpochs) -> None:
        """The sites of a continued run have changed. The trainer is about to learn the new length of its loader."""

    def stops_early(self) -> bool:
        """Whether a callback has ended the training."""
        raise NotImplementedError

    def description(self) -> tuple[str, str]:
        """For the user: what a round counts, and what else Laconic has understood."""
        return "steps of the trainer", ""

    def state_dict(self) -> dict[str, Any]:
        return {**self.trainer_state(), "stopping": self.loop.state.stopping and not self.loop.state.is_in(Phase.LEFT)}

    def load_state_dict(self, state: dict[str, Any]) -> None:
        self.restored, self.was_restarted = state, True
        if state["stopping"]:
            self.loop.state.on_stop_request()

    @property
    def loop(self) -> Loop:
        """Connects at the first use."""
        if not self._loop:
            if loops.current:
                raise UsageError(
                    f"a script trains once: with one trainer of {INTERFACE}, or in one block of laconic.sync"
                )
            self._loop = loops.connect(self.model(), {"trainer": self}, self._settings)
            assert self._loop
        return self._loop

    @functools.cached_property
    def passes(self) -> Passes:
        return Passes(self.loop)

    @property
    def pace(self) -> OwnPace:
        assert self.loop.pace
        return self.loop.pace

    @property
    def should_stop(self) -> bool:
        return self.loop.ended or self.loop.state.stopping

    def refuse(self, why: str) -> NoReturn:
        self.loop.fail(UsageError(why))

    def enter_run(self, checkpoint: Any, objects: Mapping[str, Any]) -> None:
        """checkpoint: from which the script wants the trainer to resume. objects: further ones to save."""
        loop = self.loop
        if loop.started:
            raise UsageError(f"a script trains once: a trainer of {INTERFACE} cannot train again")
        loop.objects.named.update(objects)
        loop.start(True, None, TrainerSettings(self.mirrors, self.has_fixed_steps(), self.follow_longer_epochs))
        loop.recovery.needs_restart = self.resumes
        if checkpoint and not self.restored and not loop.ended:
            self.refuse(
                f"the trainer is to resume from {checkpoint}: leave that out, "
                "because Laconic continues a run by itself; to begin with that model, "
                "load it before the trainer is made"
            )
        if planned := self.planned():
            loop.plan.on_trainer(*planned)
        self.passes.seed_common(loop.sharing.seed, "block")
        self._averaged_at, self.training = loop.position.step, True

    def on_ready(self) -> None:
        """The trainer has its optimizers, schedules and counters."""
        self.loop.resumption.on_trainer_ready()
        # The restored step's evaluation is still to come, so the workers meet there as usual.
        if self.place < self.loop.position.step:
            self._averaged_at, self.loop.meetings.restored_step = self.place, None

    @contextmanager
    def in_run(self, checkpoint: Any, objects: Mapping[str, Any]) -> Iterator[None]:
        """Takes part in the run during the `with` block. Afterwards the model is the run's final one."""
        self.enter_run(checkpoint, objects)
        try:
            yield
        except Exception as error:
            self.training, self.loop.left_by = False, type(error).__name__
            raise
        self.leave()

    def shard(self, loader: Any) -> SizedIterable[Any]:
        """This worker's share of a training loader."""
        loop = self.loop
        turns: dict[int, Iterator[int]] = {}  # A shorter one of several loaders starts again within an epoch.

        def batches() -> Iterator[Any]:
            first = self.first_batch() if self.training and not self.should_stop else None
            if not first:
                return
            epoch, done = first
            turn = next(turns.setdefault(epoch, count()))
            shard = self.passes.shard(loader, begins_pass=True)
            self.passes.seed_own(loop.sharing.seed, epoch, turn, done)
            items = shard.batches((loop.sharing.seed, epoch, turn), 0 if turn else done % (shard.count() or done + 1))
            batch = self.passes.next(items)
            if batch is END and done and self.skip_epoch():  # An empty epoch would stop the trainer.
                yield from batches()
            while batch is not END:
                yield batch
                batch = self.passes.next(items)

        return SizedIterable(loader, batches, lambda: self.length_of_epoch(self.passes.shard(loader).count()))

    def open_epoch(self, loader: Any, epoch: int, steps: range, accumulation: int) -> Pass:
        """With `pace="own"`. See `OwnPace.open_epoch`."""
        seed, shard = self.loop.sharing.seed, self.passes.shard(loader, begins_pass=True)
        self.passes.seed_own(seed, epoch, self.place)
        return self.pace.open_epoch(shard, (seed, epoch, 0), self.passes.next, epoch, steps, accumulation)

    def before_step(self) -> None:
        self.loop.rounds.before_step()

    def after_step(self) -> None:
        """Counts a step, and exchanges if that is due. `trainer_state` must already include this step."""
        loop = self.loop
        if not loop.ended:
            self.add_step()
            self.passes.describe(*self.description())
            self._report_early_stop()
        if not loop.ended and loop.rounds.due:
            loop.rounds.exchange()
        if loop.pace and loop.pace.lanes.finished_site and not self.should_stop and self._reached != loop.status.steps:
            loop.state.on_stop_request()  # The model would forget that site.

    @property
    def _reached(self) -> int:
        return self.loop.position.step

    def add_step(self) -> None:
        self.loop.count_step()

    @property
    def place(self) -> int:
        """The step for which the trainer evaluates or saves."""
        return self.loop.position.step

    def take_common_model(self) -> None:
        self.loop.average()

    def average(self) -> None:
        """Gives the trainer the common model, at most once per step."""
        if self.training and not self.loop.ended and self._averaged_at != self.place:
            self._averaged_at = self.place
            self._report_early_stop()
            self.take_common_model()
            self._follow_duty()
            self.after_average()

    @property
    def always_writes_files(self) -> bool:
        return self.writes_files and not duty.may_move()

    def _follow_duty(self) -> None:
        """All processes of a worker must agree, because they save together."""
        if duty.may_move():
            self.writes_files = group.current.from_leader(_has_duty)

    def if_writing(self, method: Method, *arguments: Any, **named: Any) -> Any:
        return self.writes_files and method(*arguments, **named)

    def if_saving(self, method: Method, *arguments: Any, **named: Any) -> Any:
        """As `if_writing`, but within `save_result` for each worker that makes that save."""
        writes = self._final_saves.writes
        return (self.writes_files if writes is None else writes) and method(*arguments, **named)

    def true_if_saving(self, owner: Any, name: str) -> property:
        """For `override`: a property of the library, but false while another worker writes the files."""
        return property(functools.partial(self.if_saving, getattr(type(owner), name).fget))

    def save_result(self, target: str, note: str, save: Callable[[], None]) -> None:
        """A save that the script asks for. After the training each machine makes it: see `FinalSaves`."""
        loop = self._loop
        # A bucket's address means one place on all machines.
        if loop and loop.connection.result and "://" not in target and self._final_saves.writes is None:
            self._final_saves.save(loop, target, note, self.writes_files, save)
        else:
            save()

    @contextmanager
    def only_by_writer(self) -> Iterator[None]:
        """For a further save of the library's within `save_result`."""
        outer, self._final_saves.writes = self._final_saves.writes, self.writes_files
        try:
            yield
        finally:
            self._final_saves.writes = outer

    def after_average(self) -> None:
        """The workers have just met."""

    def meeting(self, value: Any) -> list[Any]:
        """Averages, and gathers a value from each process of each worker: None from an absent one. A value may contain
        tensors.

        Outside the run the list has only this worker's processes.
        """
        self.average()
        own = self.within_worker(value)
        if not self.training or self.loop.ended:
            return own
        found = self.loop.meetings.gather(base64.b64encode(transfer.encode(own)).decode())
        return [
            each for text in found for each in (transfer.decode(base64.b64decode(text)) if text else [None] * len(own))
        ] or own

    def meeting_at(self, place: str, value: Any) -> list[Any]:
        """As `meeting`, with only the values of the processes that are at this place.

        One that stops early may be at another.
        """
        return [each[1] for each in self.meeting([place, value]) if each and each[0] == place] or [value]

    def meeting_at_end(self, place: str, value: Any) -> list[Any]:
        """As `meeting_at`, after the last step. A worker that has stopped early waits for those that still train."""
        self._report_early_stop()
        own = [not group.current.process, value]
        found, loop = self.meeting_at(place, own), self.loop
        is_early = loop.state.stopping or self.has_run_dry
        if (
            self.training
            and is_early
            and not loop.ended
            and sum(is_leader for is_leader, _ in found) < loop.sharing.workers
        ):
            loop.average(leaves=True)
            found = self.meeting_at(place, own)
        return [each for _, each in found]

    def within_worker(self, value: Any) -> list[Any]:
        """Gathers a value from each process of this worker."""
        if group.current.size == 1:
            return [value]
        return [transfer.decode(each) for each in group.current.all_gather(transfer.encode(value))]

    def with_common_model(self, method: Method, *arguments: Any, **named: Any) -> Any:
        self.average()
        return method(*arguments, **named)

    def note_logged(self, values: Mapping[str, Any]) -> None:
        """Records the numbers that the trainer gives its loggers."""
        if self._loop and self.training:
            self._loop.logged.note(values, self.place)
        else:
            loops.note(values)

    def with_noting(self, log: Method, *arguments: Any, **named: Any) -> Any:
        """For `wrap`, around a method whose first argument is a dict of values to log."""
        values = arguments[0] if arguments else named.get("values", named.get("metrics"))
        if isinstance(values, Mapping):
            self.note_logged(values)
        return log(*arguments, **named)

    def report_validation(self, loss: Any, accuracy: Any = None, own: dict[str, float] | None = None) -> None:
        """Sends the loss of the trainer's evaluation to the run, also after the last round.

        The first loss of each step counts. own: this site's line in the table of sites, if the loss is a pooled one.
        """
        loop = self._loop
        if loop and loop.started and loss is not None and self._validated_at != self.place:
            self._validated_at, score = self.place, score_of(loss, accuracy)
            if not own or not math.isnan(score["loss"]):  # Else the sites have no common figure.
                loop.status.validation_loss = score["loss"]
                loop.channel.send({"progress": True, "validated": self._validated_at, **score})
            if loop.sites:
                loop.sites.tell(own or score)

    def _report_early_stop(self) -> None:
        if not self.should_stop and not self.has_run_dry and self.stops_early():
            self.loop.state.on_stop_request()
            self.loop.peers.stop_all()

    def leave(self) -> None:
        """The trainer has no more steps. Returns when the run is over, with the run's model."""
        if self.training:
            self.loop.resumption.on_trainer_ready()
            self._report_early_stop()
            self.training = False
            self.loop.report_position()
            self.loop.leave(self._early_end())
            self._follow_duty()

    def _early_end(self) -> str:
        step, steps = self.loop.position.step, self.loop.status.steps
        if not (self.has_run_dry or self.loop.state.stopping) or step >= (steps or step + 1):
            return ""
        if site := self.loop.pace and self.pace.lanes.finished_site:
            return f"the trainer has stopped at step {step}, because that of {site} has"
        why = "the trainer's data had no further batch" if self.has_run_dry else "a callback has stopped the trainer"
        return f"{why} at step {step}" + (f" of {steps}" if steps else "")


def wrap(owner: Any, name: str, around: Method) -> None:
    """Replaces a method of one object. around: gets the method, and then its arguments."""
    method = getattr(owner, name)
    setattr(owner, name, functools.wraps(method)(functools.partial(around, method)))


def override(owner: Any, **values: Any) -> None:
    """Replaces properties of one object. A pickle of the object has its original class."""
    kind: Any = type(owner)
    values["__reduce_ex__"] = lambda self, _: (object.__new__, (kind,), *kind.__reduce_ex__(self, 2)[2:])
    owner.__class__ = type(kind.__name__, (kind,), values)


@contextmanager
def in_turn() -> Iterator[None]:
    """Makes the workers of one machine take turns, by a lock on the script.

    Else they would download into the same files.
    """
    script = os.path.abspath(sys.modules["__main__"].__file__ or os.devnull)
    # NFS locks no file that is only read. A file on this machine then takes the script's place.
    local = f"laconic-turn-{os.getuid()}-{zlib.crc32(os.fsencode(script)):08x}"
    with ExitStack() as stack:
        if not group.current.process:
            try:
                _lock(script, os.O_RDONLY, stack)
            except OSError:
                with suppress(OSError):
                    _lock(os.path.join(tempfile.gettempdir(), local), os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW, stack)
        yield


def _lock(path: str, flags: int, until: ExitStack) -> None:
    file = os.open(path, flags, 0o600)
    until.callback(os.close, file)
    fcntl.flock(file, fcntl.LOCK_EX)
    until.callback(fcntl.flock, file, fcntl.LOCK_UN)  # A process that was forked meanwhile would keep the lock.


def weights_of(model: torch.nn.Module) -> dict[str, torch.Tensor]:
    """A copy of the model's tensors on the host, without frozen parameters.

    For a sharded model all processes must call it.
    """
    state = unwrapped(model).state_dict(keep_vars=True)
    plain = {name: each for name, each in state.items() if torch.is_tensor(each)}
    kept = {name: each for name, each in plain.items() if each.requires_grad or not isinstance(each, Parameter)}
    return dict(
        sharded.gathered(
            {
                name: each if sharded.is_sharded(each) else _device.to_host(each, copy=True)
                for name, each in kept.items()
            }
        )
    )


def score_of(loss: Any, accuracy: Any = None) -> dict[str, float]:
    return {"loss": float(loss), **({"accuracy": accuracy} if isinstance(accuracy, (int, float)) else {})}


def rows_of(batch: Any) -> int:
    """The length of the first tensor in a batch; 0 if it has none."""
    if isinstance(batch, torch.Tensor):
        return len(batch) if batch.dim() else 0
    parts = batch.values() if isinstance(batch, Mapping) else batch if isinstance(batch, (list, tuple)) else ()
    return next(filter(None, map(rows_of, parts)), 0)
