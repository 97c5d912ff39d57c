"""A training loop's rounds: the core of `laconic.sync`, `laconic.steps` and `laconic.prepare`.

Laconic asks for the steps of a round, and the script's own code takes them. The answer is how far they moved the model.
Between two rounds this process answers Laconic's other questions. `laconic.process` in the Java sources lists them all.
"""

from __future__ import annotations

import atexit
import os
import sys
import traceback
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from types import FrameType
from typing import Any, NoReturn

import torch
from torch.optim.swa_utils import AveragedModel

from laconic import group, state
from laconic.buffers import Buffers
from laconic.channel import Channel, SilentChannel, opened, sentence
from laconic.common_model import CommonModel, Evaluate
from laconic.errors import UsageError
from laconic.logged import Logged
from laconic.peers import Peers
from laconic.protocol import check, memory
from laconic.ranges import Ranges
from laconic.recovery import Recovery
from laconic.rounds import Rounds
from laconic.shard import Sharing
from laconic.status import Status
from laconic.trained import Trained

LEFT = {"left": 1}
"""The answer of a worker that takes no further part."""

SCRIPT_ERROR, BAD_INPUT = 1, 2
"""The exit codes of the command."""

SHARDED = "the model is sharded, as by FSDP: Laconic needs a whole model in each process, as DistributedDataParallel has"

current: Loop | None = None


def connected(model: Any, objects: Mapping[str, Any] | None, evaluate: Evaluate | None, interface: str) -> Loop | None:
    """A new loop, which is this process's; None where there is no run."""
    global current
    channel = SilentChannel() if group.current.process else opened()
    if channel is None:
        return None
    current = Loop(channel, model, objects, evaluate, interface)
    if "laconic.launch" not in sys.modules:  # as in a notebook
        atexit.register(lambda: finish(getattr(sys, "last_value", None)))
    return current


def finish(error: BaseException | None) -> None:
    """The script has run its last line, or has raised an error."""
    if current and not current.over and not current.channel.hung_up:
        with suppress(SystemExit):
            if error:
                current.fail(error)
            if current.left_by:
                current.warn(f"{current.left_by} has left the block of {current.interface}, so the script went on with its own model.")
            current.leave()


class Loop:
    """This process's part in a run."""

    def __init__(
        self, channel: Channel, model: Any, objects: Mapping[str, Any] | None, evaluate: Evaluate | None, interface: str
    ) -> None:
        """interface: such as `laconic.sync`, for messages."""
        self.channel, self.interface = channel, interface
        self.logged, self.status = Logged(), Status()
        self.round = 0  # the open one; between rounds the next one
        self.first_round = 0  # -1 for a method with a dense start, such as EF21
        self.started = self.over = self.left = self.failed = self.evaluating = False
        self.stopping = False  # whether a worker has asked all to stop early
        self.left_by: str | None = None  # the exception that has left the block of laconic.sync
        self.peers = Peers(self)
        self.rounds, self.common = Rounds(self), CommonModel(self, evaluate)
        self._question: dict[str, Any] | None = None  # for steps, until the loop has answered it
        self._answering = False  # any other question
        channel.has_loop = True
        self._begin = begin = self.receive()
        worker = int(os.environ.get("LACONIC_RANK", "-1"))  # A process that Laconic has not started hears it in its first round.
        processes = group.current.process, group.current.size
        self.sharing = Sharing(worker, begin["workers"], begin["split"], begin.get("alpha"), begin["seed"], *processes)
        with self.refusing():
            check(begin["protocol"])
            if not begin["steps"]:
                raise UsageError(
                    f"{interface} needs local.steps in the experiment, such as local.steps = 16: after so many steps the"
                    " workers' models meet"
                )
            self.model = _one_module(model)
            self.recovery = Recovery(self, objects)

    def start(self, ends: bool, caller: FrameType | None) -> None:
        """Says what the model is, and opens the first round.

        ends: whether the script ends the run. caller: where the script's variables are.
        """
        with self.refusing():
            _check_processes(self.model, self.interface)
            self.trained = trained = Trained(self.model)
            self.recovery.find_objects(caller)
            self.buffers: Buffers = self.recovery.buffers
            self.ranges = Ranges(trained, self._begin["vectors"], self.channel.say, self.receive)
            self.peers.introduce()
        self.started = True
        self.channel.say(
            {
                "dimension": trained.size,
                "layers": [{"name": name, "shape": list(shape)} for name, shape in trained.layers.items()],
                "rows": [],
                "test": 0,
                "state": 0,
                "digest": "0" * 16,
                "software": f"torch {torch.__version__}",
                "memory": memory(),
                "loop": True,
                "ends": ends,
                "range": self.ranges.length,
            }
        )
        question = self.next_round()
        if question:
            with self.refusing():
                self.rounds.begin(question)
                self.recovery.join(question.get("returning", False), question.get("folder"))
            self.rounds.start_clock()

    def count_step(self) -> None:
        if self.channel.hung_up:
            self._interrupted()
        self.rounds.count_step()
        self.recovery.position.step += 1
        self.recovery.position.unfinished = None
        self.channel.progress()

    def average(self) -> None:
        """Gives the script the common model now, buffers included."""
        self.recovery.averaging = True
        self.rounds.average()
        if self.buffers.changed and not self.over:
            self.buffers.load_mean(self.peers.mean())
        self.recovery.averaging = False

    def leave(self) -> None:
        """The script has no more steps. Returns when the run is over, with the run's model."""
        if not self.started:
            self.fail(UsageError(f"the script ended before it began to train with {self.interface}"))
        if not self.over:
            self.recovery.check_schedules()
            self.depart(self.rounds.finish())

    def depart(self, reports: bool) -> None:
        """Takes no further part. reports: whether the steps of the open round count."""
        if self.over:
            return
        self.left = True
        if reports:
            self.rounds.close()
        else:
            self.reply(LEFT)
        self.next_round()

    def reply(self, answer: dict[str, Any]) -> None:
        """Answers the question for steps."""
        self._question = None
        self.channel.say(answer)

    def next_round(self, wait: bool = True) -> dict[str, Any] | None:
        """Answers questions until Laconic asks for steps, and returns that question.

        None when the run is over, or without `wait` if the question is not there yet.
        """
        while not self._question and not self.over and (wait or group.current.shared(self.channel.has_line)):
            question = self.receive()
            if question["do"] != "steps":
                self.answer(question)
            elif self.left or self.failed:
                self.channel.say(LEFT)
            else:
                self.recovery.opens(question["round"], question.get("sampled", False))
                self.sharing = self.sharing._replace(worker=question["worker"])
                self.round, self.first_round, self._question = question["round"], question.get("first", 0), question
                self.stopping |= question.get("stop", False)
        return None if self.over else self._question

    def receive(self) -> dict[str, Any]:
        """Laconic's next line."""
        line = group.current.shared(self.channel.receive)
        return self._interrupted() if line is None else line

    def _interrupted(self) -> NoReturn:
        raise SystemExit(1 if self.failed else "laconic: the run was interrupted or has failed, so this script ends here")

    def answer(self, question: dict[str, Any]) -> None:
        """Answers any question but that for steps."""
        do, data = question["do"], question.get("bytes", b"")
        reply, attached = {}, b""
        self._answering = True
        with self.refusing():
            if do == "start":
                self.ranges.send()
            elif do == "look":
                reply = self.common.evaluation(data)
            elif do == "export":
                group.current.on_leader(lambda: self.common.export(question["path"], data))
            elif do == "keep":
                self.recovery.save_beside_checkpoint()
            elif do == "state":
                attached = group.current.on_leader(lambda: self.recovery.for_peer(data)) or b""
            elif do == "end":
                self.common.take_final(data)
                self.over = True
                self.channel.release()
                group.current.release()
            self.channel.say(reply, attached)
        self._answering = False

    def tell(self, kind: str, text: str) -> None:
        """Says a `warning`, or what was `understood`, for the terminal and the summary."""
        if not self.over:
            self.channel.say({"progress": True, kind: text})

    def tell_place(self) -> None:
        """Says where the loop is between two reports, as after a trainer's last evaluation."""
        if not self.over:
            self.channel.say({"progress": True, **self.status.place(self.recovery.position.step)})

    def warn(self, text: str) -> None:
        self.tell("warning", text)

    @contextmanager
    def refusing(self) -> Iterator[None]:
        """An error in the block is this worker's answer, even if the script would catch it."""
        try:
            yield
        except Exception as error:  # noqa: BLE001 (the script's evaluate may raise any)
            if not isinstance(error, UsageError):
                traceback.print_exc()
            self.fail(error)

    def fail(self, error: BaseException) -> NoReturn:
        """Says what went wrong. The process stays until Laconic hangs up, so that it can still write the newest model."""
        error = group.current.disband(error)
        if self.started:
            self.recovery.stop_saving()
            if not self._answering:
                self.next_round()  # An error is an answer, so it needs a question.
        self.failed = True
        if not self.started or not self.channel.called:
            self.channel.say({"error": sentence(error)})
            self.over = True
            raise SystemExit(1 if self.channel.called else f"laconic: {sentence(error)}")
        self.reply({"error": sentence(error), "code": BAD_INPUT if isinstance(error, UsageError) else SCRIPT_ERROR})
        self.next_round()
        raise SystemExit(1)


def _check_processes(model: torch.nn.Module, interface: str) -> None:
    """Refuses a model that is cut among processes, and a group whose processes cannot reach each other."""
    kinds = {kind.__name__ for part in [*model.modules(), *model.parameters()] for kind in type(part).__mro__}
    if kinds & {"FullyShardedDataParallel", "FSDPModule", "DTensor"}:
        raise UsageError(SHARDED)
    if group.current.size > 1 and interface == "laconic.steps":
        raise UsageError("--processes-per-worker needs laconic.sync or laconic.prepare, and the script has laconic.steps")
    if group.current.size > 1 and not torch.distributed.is_initialized():
        raise UsageError(
            f"--processes-per-worker needs a script for torchrun: call init_process_group before {interface}, and wrap the"
            " model in DistributedDataParallel"
        )


def _one_module(model: Any) -> torch.nn.Module:
    """Several modules become one, whose names begin with their numbers or keys."""
    if isinstance(model, torch.nn.Module):
        return model
    modules = list(model.values() if isinstance(model, Mapping) else model if isinstance(model, Sequence) else [model])
    for each in modules:
        if not isinstance(each, torch.nn.Module):
            raise UsageError(f"the model is a {type(each).__name__}: it must be a torch.nn.Module, or a list of modules")
    plain = [state.unwrapped(each) for each in modules]
    for each in plain:
        if isinstance(each, AveragedModel):  # It follows another module, and no optimizer trains it.
            each.requires_grad_(False)
    return torch.nn.ModuleDict(dict(zip(model, plain))) if isinstance(model, Mapping) else torch.nn.ModuleList(plain)
