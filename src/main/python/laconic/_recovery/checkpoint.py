"""The files of a training loop's state apart from the common model: its position, optimizers and schedulers."""

from __future__ import annotations

import glob
import os
import pickle
import shutil
import sys
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from typing import Any

import torch

from laconic import _checksums, _device, _work
from laconic._channel import group
from laconic._recovery import live_state
from laconic._recovery.large_states import LargeStates
from laconic._recovery.saved_state import WITHOUT_RANK, SavedState

EVERY_SECONDS = 5
QUICK_SECONDS = 1
COST = 50
"""The pause between periodic saves is at least this many times as long as the last save took."""

WITHOUT_CHECKPOINT_SECONDS = 900
"""Beside checkpoints, a large state gets a periodic save only if they are so much overdue."""

MAPPED_BYTES = 1 << 30
"""A larger state on its way to a GPU is mapped, and so needs no main memory."""


def _read(path: str, devices: Sequence[torch.device], maps: bool) -> SavedState:
    """The optimizers' moments and copies of the weights wait on the host.

    A return may compare several states, and a GPU may have room for only one.
    """

    def moments(saved: SavedState) -> list[Any]:
        optimizers = [each for each in saved["states"].values() if isinstance(each, dict) and "param_groups" in each]
        return [saved.get("copies"), *(each.get("state") for each in optimizers)]

    maps = maps or bool(devices) and os.path.getsize(path) > MAPPED_BYTES
    with _work.doing(_work.Name.READ_STATE, is_long=os.path.getsize(path) >= _work.LARGE_BYTES):
        saved: SavedState = _device.load(path, devices, moments, maps)
    # Only this machine's own processes have made these bytes: a state from a peer cannot hold the type `bytes`.
    saved["followers_drawn"] = [
        pickle.loads(each) if type(each) is bytes else each for each in saved.get("followers_drawn", ())
    ]
    return saved


def _beside_checkpoints(path: str) -> dict[int, str]:
    files = {each.rpartition("-")[2]: each for each in glob.glob(f"{glob.escape(path)}-*")}
    return {int(round): each for round, each in files.items() if round.isdecimal()}


def nearness(saved: SavedState, round: int) -> tuple[bool, int]:
    """Orders states by how well they fit a round.

    An earlier state is better than a later one, whose steps the model lacks.
    """
    return saved["round"] <= round, -abs(saved["round"] - round)


class StateFiles:
    """A worker's saved states: the newest periodic one, and one beside each of the run's last two checkpoints.

    Of large states there are fewer: see `large_states`. A site keeps all, because no other machine has its own part.

    The leader saves. With a sharded model all processes make the same calls, and a file has whole tensors, so that any
    group can read it. A thread writes the bytes if `live_state` can detach them from the training. Else the training
    stands still until the system's cache has them. That thread waits for the disk, and gives the file its checksum and
    its name.
    """

    def __init__(
        self,
        path: str | None,
        warn: Callable[[str], None],
        on_damaged: Callable[[str], None],
        is_sharded: bool = False,
        any_rank: bool = False,
    ) -> None:
        """path: the file of the periodic state; None to save nothing. on_damaged: gets the path of each file that is
        passed over. any_rank: whether the folder's other states may be read."""
        self._path, self._warn, self._is_sharded, self._any_rank = path, warn, is_sharded, any_rank
        self._on_damaged = on_damaged
        self._next = time.monotonic() + EVERY_SECONDS
        self._has_large_checkpoint = False
        self._is_failing = False
        self._error = ""  # of the last save that has failed
        self._seconds = 0.0  # the duration of the last periodic save
        self._completing: threading.Thread | None = None
        self.may_overlap = False  # whether the optimizers' moments may be of several steps
        self.devices: Sequence[torch.device] = ()  # the model's accelerators
        self.is_private = False  # whether a state has objects of this worker alone, and an error may quote them

    @property
    def _unfinished(self) -> str:
        return f"{self._path}.new"

    @property
    def _large(self) -> LargeStates | None:
        if not (path := self._path) or self.is_private:
            return None
        return LargeStates(path, lambda: [path, *_beside_checkpoints(path).values()])

    def _note_checkpoint(self) -> None:
        self._has_large_checkpoint = bool(self._large and self._large.have_checkpoint())

    def newest(self, round: int, devices: Sequence[torch.device]) -> SavedState | None:
        """The folder's newest intact state up to a round, else a periodic state of a later round. Deletes this worker's
        states of lost rounds.

        A machine may have had another rank before. So any worker's state serves, but this worker's own is preferred.
        """
        if not self._path:
            return None
        group.current.from_leader(self.wait)
        if not group.current.process:
            for later in [path for each, path in _beside_checkpoints(self._path).items() if each > round]:
                os.remove(later)
            with suppress(OSError):  # A killed process may have left it.
                os.remove(self._unfinished)
        self._note_checkpoint()
        found = self._newest_of(self._path, round, devices)
        for other in self._other_workers():
            if found and (found["round"] == round or self.is_private):
                break
            with suppress(FileNotFoundError):  # Its worker shares this folder, and has just replaced the file.
                state = self._newest_of(other, round, devices)
                if state and (not found or nearness(state, round) > nearness(found, round)):
                    found = {**state, **WITHOUT_RANK}
        return found

    def _newest_of(self, path: str, round: int, devices: Sequence[torch.device]) -> SavedState | None:
        beside = {each: file for each, file in _beside_checkpoints(path).items() if each <= round}
        if round in beside and self._is_intact(beside[round]):
            return _read(beside[round], devices, self._is_sharded)
        found = _read(path, devices, self._is_sharded) if os.path.exists(path) and self._is_intact(path) else None
        # At its own pace a loop saves which steps are in the model. So its state from the report of a round still fits
        # that round's model.
        for earlier in sorted(beside.keys() - {round}, reverse=True):
            if found and earlier < found["round"] <= round + bool(found.get("pace")):
                break
            if self._is_intact(beside[earlier]):
                return _read(beside[earlier], devices, self._is_sharded)
        return found

    def _is_intact(self, path: str) -> bool:
        if is_damaged := _checksums.is_damaged(path):
            self._on_damaged(path)
        return not is_damaged

    def _other_workers(self) -> list[str]:
        """The paths of the other ranks that have states in a cluster's folder."""
        files = (
            glob.glob(os.path.join(glob.escape(os.path.dirname(str(self._path))), "worker-*.state*"))
            if self._any_rank
            else []
        )
        return sorted({file.rpartition(".state")[0] + ".state" for file in files} - {str(self._path)})

    def is_due(self) -> bool:
        """Whether it is time for a periodic save."""
        return (
            bool(self._path)
            and time.monotonic() >= self._next + WITHOUT_CHECKPOINT_SECONDS * self._has_large_checkpoint
            and not (self._completing and self._completing.is_alive())
        )

    def is_quick(self) -> bool:
        """Whether a departing worker has time for a save. The others wait for it meanwhile."""
        self.wait()
        return self._seconds <= QUICK_SECONDS and not self._has_large_checkpoint

    def save_periodically(self, saved: Callable[[], SavedState]) -> None:
        began = time.monotonic()
        self._write(saved(), str(self._path), lambda _: self.pause_after(time.monotonic() - began))

    def stage(self, saved: Callable[[], SavedState]) -> Callable[[], None] | None:
        """Copies the state for a periodic save. Returns the function that has it written, which the caller may drop.

        None if the training must stand still for that save.
        """
        began = time.monotonic()
        if not (unwritten := self._detach(saved())):
            return None
        copying = time.monotonic() - began

        def write() -> None:
            began = time.monotonic() - copying
            self._write_detached(unwritten, str(self._path), lambda _: self.pause_after(time.monotonic() - began))

        return write

    def pause_after(self, seconds: float) -> None:
        """Schedules the next periodic save as if the last one had taken this many seconds."""
        self._seconds, self._next = seconds, time.monotonic() + max(EVERY_SECONDS, COST * seconds)

    def save_beside_checkpoint(
        self,
        saved: SavedState,
        on_disk: Callable[[], None] | None = None,
        on_error: Callable[[str], None] = lambda _: None,
    ) -> None:
        """on_disk: another thread calls it when the state is on the disk. Without it, this call waits for the disk."""
        began, round, large = time.monotonic(), saved["round"], self._large

        def make_room(may_wait: bool) -> None:
            if large:
                if may_wait:
                    large.await_model()
                large.remove_needless(round)

        def then(has_worked: bool) -> None:
            if has_worked:
                self._remove_old()
                make_room(may_wait=False)
            self._note_checkpoint()
            if self._has_large_checkpoint:
                self.pause_after(time.monotonic() - began)
            if not has_worked:
                on_error(self._error)
            elif on_disk:
                on_disk()

        if self._path:
            self._write(saved, f"{self._path}-{round}", then, make_room)
        elif not group.current.process:
            on_error("the script cannot write there")
        if not on_disk:
            self.wait()

    def _remove_old(self) -> None:
        """Retains the previous file too, because the run's new checkpoint is not complete yet."""
        beside = _beside_checkpoints(str(self._path))
        for old in sorted(beside)[:-2]:
            os.remove(beside[old])
        if len(beside) > 2:
            self._remove_former_ranks(min(beside))

    def save_last(self, saved: SavedState) -> None:
        """Saves the state of a run that has ended, in place of this worker's other states."""
        self.save_beside_checkpoint(saved)
        if self._path and not self._is_failing and not group.current.process:
            for file in [
                self._path,
                *(file for round, file in _beside_checkpoints(self._path).items() if round != saved["round"]),
            ]:
                with suppress(FileNotFoundError):
                    os.remove(file)

    def _remove_former_ranks(self, round: int) -> None:
        """Deletes the states of ranks that have saved nothing beside a checkpoint since this round."""
        for other in self._other_workers():
            beside = _beside_checkpoints(other)
            for file in [other, *beside.values()] if beside and max(beside) < round else ():
                with suppress(FileNotFoundError):
                    os.remove(file)

    def wait(self) -> None:
        """Returns when the last save is on the disk, or has failed."""
        if self._completing:
            _work.join(self._completing)

    def _write(
        self,
        saved: SavedState,
        path: str,
        then: Callable[[bool], None],
        make_room: Callable[[bool], None] = lambda _: None,
    ) -> None:
        """Writes atomically. then: learns whether that has worked. make_room: learns whether the training goes on.

        After a failure the training continues, and the next save tries again.
        """
        if unwritten := self._detach(saved):
            self._write_detached(unwritten, path, then, partial(make_room, True))
            return
        self.wait()
        if not group.current.process:
            make_room(False)
        try:
            live_state.write_now(saved, self._unfinished, self._is_sharded)
        except Exception as error:  # noqa: BLE001 (a full disk, or any error of an object that cannot be pickled)
            self._fail(path, error)
            then(False)
        else:
            self._start(lambda _: None, path, then)

    def _detach(self, saved: SavedState) -> live_state.Detached | None:
        with suppress(Exception):  # The direct save reports it.
            return live_state.detached(saved, self.devices, self.may_overlap, self._is_sharded)
        return None

    def _write_detached(
        self,
        unwritten: live_state.Detached,
        path: str,
        then: Callable[[bool], None],
        make_room: Callable[[], None] = lambda: None,
    ) -> None:
        def write(checksum: _checksums.Checksum) -> None:
            make_room()
            unwritten.write(self._unfinished, checksum)

        unwritten.offer_shards()
        self._start(write, path, then)

    def _start(self, write: Callable[[_checksums.Checksum], None], path: str, then: Callable[[bool], None]) -> None:
        if group.current.process:
            return
        complete = partial(self._complete, self._completing, write, path, then)
        try:
            thread = threading.Thread(target=complete)
            thread.start()
            self._completing = thread
        except RuntimeError:  # Python starts no thread in `atexit`, where an attached script leaves the run.
            complete()

    def _complete(
        self,
        earlier: threading.Thread | None,
        write: Callable[[_checksums.Checksum], None],
        path: str,
        then: Callable[[bool], None],
    ) -> None:
        if earlier:
            earlier.join()
        try:
            write(checksum := _checksums.Checksum())
            checksum.add_to(self._unfinished)
            with open(self._unfinished, "r+b") as file:
                os.fsync(file.fileno())
            os.replace(file.name, path)
            self._is_failing = False
        except (OSError, RuntimeError, EOFError) as error:
            self._fail(path, error)
        then(not self._is_failing)

    def _fail(self, path: str, error: Exception) -> None:
        with suppress(OSError):
            os.remove(self._unfinished)
        why = _cause(error)
        is_withheld = self.is_private and not isinstance(why, OSError)
        self._error = "its output has the error" if is_withheld else str(why)
        if not self._is_failing:
            if is_withheld:
                print(f"The state cannot be saved: {why}", file=sys.stderr)
            self._warn(
                f"What the training loop needs after a crash cannot be saved{_room(path)}: {self._error}. "
                "Each later save tries again."
            )
        self._is_failing = True


def _room(path: str) -> str:
    with suppress(OSError):
        return (
            f" in {os.path.dirname(path)}, where {shutil.disk_usage(os.path.dirname(path)).free / 1e6:.0f} MB are free"
        )
    return ""


def _cause(error: BaseException) -> BaseException:
    """`torch.save` hides the system's error behind one of its own."""
    return error.__context__ if isinstance(error.__context__, OSError) else error
