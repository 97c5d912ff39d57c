"""When a training loop reports its steps, and when it takes the answer.

Without a delay the loop waits for the next model. With one it goes on, and merges the answer some steps later.
"""

from __future__ import annotations

from contextlib import AbstractContextManager, nullcontext
from typing import TYPE_CHECKING, Any

from laconic import group, status
from laconic.grace import Grace
from laconic.merging import Merging
from laconic.times import Times
from laconic.unsent import Unsent

if TYPE_CHECKING:
    import torch

    from laconic.loop import Loop

AUTO = -1
"""The delay of a loop that merges an answer when it is there."""

AHEAD_ROUNDS, AHEAD_STEPS = 4, 32
"""Such a loop waits only when it is ahead by the steps of so many rounds, and so many more, unless Laconic says otherwise."""


class Rounds:
    """The open round of a loop."""

    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self.steps = self.taken = 0  # of the open round: how many Laconic asks for, and how many the script has taken
        self.delay = 0
        self.merging: Merging | None = None
        """None where each answer replaces the model."""
        self.unsent: Unsent | None = None
        """None unless the model has the residual, and this process began with the run."""
        self.restored_step: int | None = None
        """At which this process has continued. It may or may not call `average` there, so nobody waits at this step."""
        self._question: dict[str, Any] = {}
        self._ahead = False  # whether the loop has reported a round, and not merged its answer
        self._averaging = self._averaged = False
        self._update: str | None = None  # the hash of the first one
        self._unfrozen: dict[str, torch.Tensor] = {}  # as they were reported
        self._waiting: dict[str, Any] = {}
        self._logged: dict[str, float] = {}
        self._times, self._grace = Times(), Grace()

    def begin(self, question: dict[str, Any]) -> None:
        """Opens this process's first round."""
        if "vector" in question:
            self.merging = Merging(self._loop.trained, question["vector"])
            if question["residual"] and self._loop.round == self._loop.first_round:
                self.unsent = group.current.on_leader(lambda: Unsent(self._loop.trained.size, self._loop.ranges))
        self._open(question, merges=False)

    def in_words(self, steps: str) -> str:
        """steps: what a round counts."""
        if self.delay == AUTO:
            return f"while the loop goes on; rounds count {steps}, and follow the link"
        return f"after every {self.steps} {steps}" + (f"; the answer is merged {self.delay} later" if self.delay else "")

    def start_clock(self) -> None:
        self._times, self._grace = Times(), Grace()

    def count_step(self) -> None:
        self.before_step()
        self._grace.end_step()
        self.taken += 1

    def before_step(self) -> None:
        """Gives the model its residual back after `average`."""
        if self._averaged and self.merging:
            self.merging.put_back()
        self._averaged = False

    @property
    def due(self) -> bool:
        """Whether `exchange` has something to do."""
        return self.taken >= self.steps or self._ahead and self.taken >= self.delay

    def exchange(self) -> None:
        """Merges the last answer if its time has come, and reports the open round if it has its steps."""
        with self._times.waiting():
            if self.delay == AUTO and self._ahead and self.taken == self.steps:
                self._grace.wait(self._loop.channel.has_line)
            ahead_max = self._question.get("ahead", AHEAD_ROUNDS * self.steps + AHEAD_STEPS)
            self._merge(wait=self.delay != AUTO or self.taken >= ahead_max)
            if not self._ahead and self.taken >= self.steps:
                self._report()
                if not self.delay:
                    self._merge()
        self._grace.begin_step()

    def exchange_now(self) -> None:
        """Reports the steps so far, and waits for the answer."""
        with self._times.waiting():
            self._merge()
            self._report()
            self._merge()

    def average(self) -> None:
        """Gives the script the common parameters."""
        self._averaging = True
        with self._times.waiting():
            self._merge()
            if self.delay == AUTO:
                self._wait_for_others(leaves=False)
            elif self.taken:
                self.exchange_now()
            if self.merging and not self._loop.over:
                self.merging.replace(self._loop.ranges.each, self._question["residual"])
        self._averaging, self._averaged = False, True

    def finish(self) -> bool:
        """The script has no more steps. Returns whether its last ones are still to be reported."""
        loop = self._loop
        with self._times.waiting():
            self._merge()
            if self.delay == AUTO and not loop.over:
                if self._averaged:  # The script may have changed the model since.
                    loop.ranges.load()
                self._wait_for_others(leaves=True)
        return bool(self.taken) and not loop.over and not loop.recovery.is_left_behind()

    def _wait_for_others(self, leaves: bool) -> None:
        """Takes part in rounds without steps until all workers have come here: each has taken its own number of steps in a round."""
        loop = self._loop
        self._waiting = {"since": loop.round + 1, "leaves": leaves}
        while not loop.over:
            self.exchange_now()
            present = [each for each in loop.peers.gathered("waiting") if each and each["round"] >= loop.round]
            step = loop.recovery.position.step
            awaited = [each for each in present if leaves or step not in (each.get("restored"), self.restored_step)]
            if all("since" in each and each["since"] <= loop.round and each["leaves"] >= leaves for each in awaited):
                break
        self._waiting = {}

    def is_changed(self) -> bool:
        """Whether the script has changed the common parameters since it got them."""
        return (self._averaged or not self.merging) and self._loop.ranges.differ()

    def _report(self) -> None:
        loop = self._loop
        if loop.over:
            return
        if loop.recovery.is_left_behind():
            loop.depart(reports=False)
            return
        self.close()
        loop.recovery.save_periodically()

    def close(self) -> None:
        """Answers the question for the steps of the open round."""
        loop = self._loop
        with loop.refusing():
            logged, progress = status.of_worker(loop)
        compared = loop.round == loop.first_round and loop.sharing.workers > 1 and loop.ranges.differ()
        if self.merging:
            self.merging.report()
            if self.unsent:
                self.unsent.reported(self.merging.vector)
            digest = self.merging.digest() if compared else ""
        else:
            digest = loop.ranges.send(compared)
        if compared:
            self._update = digest
            loop.peers.publish("update", digest)
        loop.round += 1
        loop.recovery.find_changes()
        loop.peers.publish_buffers()
        if self.delay:
            self._unfrozen = {name: value.clone() for name, value in loop.buffers.values(loop.buffers.trained).items()}
        if self.delay == AUTO:
            loop.peers.publish("waiting", {"round": loop.round, "restored": self.restored_step, **self._waiting})
        loop.channel.say({"progress": True, "steps": self.taken, **self._times.take(), **progress})
        self.taken, self._ahead = 0, True
        # Such a round may be too short for the script to log anything, or have no steps at all.
        self._logged = {**(self._logged if self.delay == AUTO else {}), **logged}
        loop.reply(self._logged)

    def _merge(self, wait: bool = True) -> None:
        """Opens the next round with the answer, unless the run is over."""
        loop = self._loop
        question = loop.next_round(wait) if self._ahead else None
        if question:
            self._open(question, question.get("merge", False))
            if self._update:
                update, self._update = self._update, None
                loop.peers.compare_update(update)
            if loop.buffers.trained:
                since = {name: loop.buffers[name].detach() - value for name, value in self._unfrozen.items()}
                loop.buffers.load_mean(loop.peers.mean(), only_trained=True)
                loop.buffers.load({name: loop.buffers[name].detach() + change for name, change in since.items()})
            if question.get("keep"):
                loop.recovery.save_beside_checkpoint(with_model=False)

    def _open(self, question: dict[str, Any], merges: bool) -> None:
        self._question, self._ahead = question, False
        self.steps, self.delay = question["count"], question.get("delay", 0)
        if not self.merging:
            self._loop.ranges.load()
        elif merges:
            self.merging.merge()
        else:
            self.merging.replace(self._loop.ranges.each)

    def own_model_kept(self) -> AbstractContextManager[None]:
        """A block that puts the common model into the script's."""
        return self.merging.kept() if self.merging and not (self._loop.left or self._loop.failed) else nullcontext()

    def saved(self) -> dict[str, Any] | None:
        """What a checkpoint needs of a loop that has not merged the answer yet; None where the answer replaces the model."""
        if not self.merging or not self._ahead:
            return None
        return {**self.merging.saved(), "averaging": self._averaging, "unfrozen": self._unfrozen}

    def restore(self, saved: dict[str, Any]) -> None:
        """Continues before the merge of this process's first round."""
        if self.merging and self._question["merge"]:
            self.merging.restore(saved)
            self._ahead = True
            self._unfrozen = {name: value.to(self._loop.buffers[name].device) for name, value in saved["unfrozen"].items()}
            if saved["averaging"]:
                self.average()
            elif not self.delay:
                self._merge()
