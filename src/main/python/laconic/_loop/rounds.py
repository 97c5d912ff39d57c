"""Decides when a training loop reports its local steps, and when it merges the server's answer.

Without a delay the loop waits for the next model. With one it continues, and merges the answer some steps later.
With fragments a round reports one of them. A turn is as many rounds as there are fragments.
"""

from __future__ import annotations

from contextlib import AbstractContextManager, nullcontext
from typing import TYPE_CHECKING, Any

from laconic._channel import group
from laconic._exchange.residual_check import ResidualCheck
from laconic._loop import status
from laconic._loop.round_timer import RoundTimer
from laconic._loop.wait_budget import WaitBudget

if TYPE_CHECKING:
    import torch

    from laconic._loop.loop import Loop

AUTO = -1
"""The value of `delay` for a loop that merges an answer as soon as it arrives."""

AHEAD_ROUNDS, AHEAD_STEPS = 4, 32
"""Such a loop waits only when it is ahead by so many rounds plus so many steps."""


class Rounds:
    """The state of a loop's open round, and its exchanges."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self.steps = self.taken = 0  # of the open round: the steps requested, and the steps taken
        self.delay = 0
        self.fragments = 1
        self.unsent = 0  # the fragments that still have to report the steps of earlier rounds
        self.residual_check: ResidualCheck | None = None
        """None unless the model has the residual, and this process began with the run."""
        self.restored_step: int | None = None
        """The step at which this process has resumed. It may or may not call `average` there, so nobody waits at this step."""
        self._request: dict[str, Any] = {}
        self._ahead = False  # whether the loop has reported a round, and not merged its answer
        self._averaging = self._averaged = False
        self._update: str | None = None  # the hash of the first round's result
        self._unfrozen: dict[str, torch.Tensor] = {}  # their values at the last report
        self._waiting: dict[str, Any] = {}
        self._logged: dict[str, float] = {}
        self._timer, self._wait_budget = RoundTimer(), WaitBudget()

    def begin(self, request: dict[str, Any]) -> None:
        """Opens this process's first round."""
        loop = self._loop
        loop.exchange.open(request["vector"], merges=request["residual"] or request["delay"] != 0, dtype=loop.ranges.dtype)
        if request["residual"] and loop.round == loop.first_round:
            self.residual_check = group.current.on_leader(lambda: ResidualCheck(loop.trained.size, loop.ranges.common))
        self.fragments = request["fragments"]
        self._open(request, merges=False)

    def describe(self, steps: str) -> str:
        """The exchange schedule as a phrase for the user. steps: what a round counts."""
        if self.delay == AUTO:
            return f"while the loop goes on; rounds count {steps}, and follow the link"
        part = f"1/{self.fragments} of the model " if self.fragments > 1 else ""
        return f"{part}after every {self.steps} {steps}" + (f"; the answer is merged {self.delay} later" if self.delay else "")

    def start_clock(self) -> None:
        self._timer, self._wait_budget = RoundTimer(), WaitBudget()

    def count_step(self) -> None:
        self.before_step()
        self._wait_budget.end_step()
        self.taken += 1

    def before_step(self) -> None:
        """Adds the residual back to the model after `average`."""
        self._loop.exchange.restore_residual()
        self._averaged = False

    @property
    def due(self) -> bool:
        """Whether `exchange` has something to do."""
        return self.taken >= self.steps or self._ahead and self.taken >= self.delay

    @property
    def _owed(self) -> int:
        """The rounds until every coordinate has been reported with all steps so far."""
        return self.fragments if self.taken else self.unsent

    def exchange(self) -> None:
        """Merges the last answer if it is due, and reports the open round if it has all its steps."""
        with self._timer.counting("waited"):
            if self.delay == AUTO and self._ahead and self.taken == self.steps:
                self._wait_budget.wait(self._loop.channel.has_line)
            self._merge(wait=self.delay != AUTO or self.taken >= AHEAD_ROUNDS * self.steps + AHEAD_STEPS)
            if not self._ahead and self.taken >= self.steps:
                self._report()
                if not self.delay:
                    self._merge()
        self._wait_budget.begin_step()

    def exchange_now(self) -> None:
        """Reports the steps so far, and waits for the answer."""
        with self._timer.counting("waited"):
            self._merge()
            self._report()
            self._merge()

    def average(self) -> None:
        """Gives the script the common parameters, after a whole turn."""
        self._averaging = True
        with self._timer.counting("waited"):
            self._merge()
            if self.delay == AUTO:
                self._wait_for_others(leaves=False)
            else:
                self._send_owed(leaving=0)
            if self._loop.exchange.merges and not self._loop.ended:
                self._loop.exchange.restart(keep_residual=self._request["residual"])
        self._averaging, self._averaged = False, True

    def finish(self) -> bool:
        """The script has no more steps. Returns whether its last round is still to be reported."""
        loop = self._loop
        with self._timer.counting("waited"):
            self._merge()
            if self.delay == AUTO and not loop.ended:
                if self._averaged:  # The script may have changed the model since.
                    loop.exchange.load()
                self._wait_for_others(leaves=True)
            else:
                self._send_owed(leaving=1)
        return bool(self._owed) and not loop.ended and not loop.recovery.is_left_behind()

    def _send_owed(self, leaving: int) -> None:
        while self._owed > leaving and not self._loop.ended:
            self.exchange_now()

    def _wait_for_others(self, leaves: bool) -> None:
        """A barrier: takes part in rounds without steps until all workers are here, and have reported all their steps."""
        loop = self._loop
        self._waiting = {"since": loop.round + 1, "leaves": leaves}
        while not loop.ended:
            if self._owed:
                self._waiting["since"] = loop.round + self._owed
            self.exchange_now()
            if self._owed:
                continue
            present = [each for each in loop.peers.gathered("waiting") if each and each["round"] >= loop.round]
            step = loop.recovery.position.step
            awaited = [each for each in present if leaves or step not in (each.get("restored"), self.restored_step)]
            if all("since" in each and each["since"] <= loop.round and each["leaves"] >= leaves for each in awaited):
                break
        self._waiting = {}

    def is_changed(self) -> bool:
        """Whether the script has changed the common parameters since it got them."""
        return (self._averaged or not self._loop.exchange.merges) and self._loop.exchange.differs()

    def _report(self) -> None:
        loop = self._loop
        if loop.ended:
            return
        if loop.recovery.is_left_behind():
            loop.withdraw(reports=False)
            return
        self.close()
        loop.recovery.save_periodically()

    def close(self) -> None:
        """Reports the open round: the parameters, buffers, status and logged numbers."""
        loop = self._loop
        with self._timer.counting("trained"):  # A GPU may still be busy with the round's steps.
            loop.trained.synchronize()
        with loop.reporting_errors():
            logged, progress = status.of_worker(loop)
        if loop.round == loop.first_round and loop.sharing.workers > 1 and loop.exchange.differs():
            self._update = loop.exchange.digest()
            loop.peers.publish("update", self._update)
        with self._timer.counting("copied"):
            loop.exchange.report(self._request["report"])
            if self.residual_check:
                self.residual_check.reported(loop.exchange.vector, self._request["report"])
            loop.round, self.unsent = loop.round + 1, max(0, self._owed - 1)
            loop.recovery.find_changes()
            loop.peers.publish_buffers()
        if self.delay:
            self._unfrozen = {name: value.clone() for name, value in loop.buffers.values(loop.buffers.trained).items()}
        if self.delay == AUTO:
            loop.peers.publish("waiting", {"round": loop.round, "restored": self.restored_step, **self._waiting})
        loop.channel.send({"progress": True, "steps": self.taken, **self._timer.take(), **progress})
        self.taken, self._ahead = 0, True
        # Such a round may be too short for the script to log anything, or have no steps at all.
        self._logged = {**(self._logged if self.delay == AUTO or self.fragments > 1 else {}), **logged}
        loop.reply(self._logged)

    def _merge(self, wait: bool = True) -> None:
        """Opens the next round with the answer, unless the run is over."""
        loop = self._loop
        request = loop.next_round(wait) if self._ahead else None
        if request:
            self._open(request, request["merge"])
            if self._update:
                update, self._update = self._update, None
                loop.peers.compare_update(update)
            if loop.buffers.trained:
                since = {name: loop.buffers[name].detach() - value for name, value in self._unfrozen.items()}
                loop.buffers.load_mean(loop.peers.mean(), only_trained=True)
                loop.buffers.load({name: loop.buffers[name].detach() + change for name, change in since.items()})
            if request.get("keep"):
                loop.recovery.save_beside_checkpoint(with_model=False)

    def _open(self, request: dict[str, Any], merges: bool) -> None:
        self._request, self._ahead = request, False
        self.steps, self.delay = request["count"], request["delay"]
        if self.fragments != request["fragments"]:  # The new fragments need a whole turn.
            self.fragments, self.unsent = request["fragments"], self.unsent and request["fragments"]
        with self._timer.counting("copied"):
            if merges:
                self._loop.exchange.merge(request["changed"])
                if self.residual_check:
                    self.residual_check.merged(self._loop.exchange.vector, request["changed"])
            else:
                self._loop.exchange.restart()

    def preserving_own_model(self) -> AbstractContextManager[None]:
        """A `with` block that may load the common model into the script's model. It restores the worker's own if that is still needed."""
        loop = self._loop
        return loop.exchange.preserving() if loop.exchange.merges and not (loop.left or loop.failed) else nullcontext()

    def saved(self) -> dict[str, Any] | None:
        """The checkpoint state of a loop that has not merged the answer yet; None if there is nothing to merge."""
        if not self._loop.exchange.merges or not self._ahead:
            return None
        return {**self._loop.exchange.saved(), "averaging": self._averaging, "unfrozen": self._unfrozen}

    def restore(self, saved: dict[str, Any]) -> None:
        """Resumes from `saved`, just before the merge of this process's first round."""
        if self._request["merge"]:
            self._loop.exchange.restore(saved)
            self._ahead = True
            self._unfrozen = {name: value.to(self._loop.buffers[name].device) for name, value in saved["unfrozen"].items()}
            if saved["averaging"]:
                self.average()
            elif not self.delay:
                self._merge()
