"""Connects a script's training loop to a run, and handles the JVM's requests: the core of `laconic.sync`, `steps` and `prepare`.

The JVM requests a round's local steps, and the script's own code takes them. The result is the model's displacement.
Between two rounds this process handles all other requests. `laconic.process` in the Java sources lists them.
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

from laconic._channel import group
from laconic._channel.channel import Channel, SilentChannel, describe_error, open_channel
from laconic._channel.protocol import check, memory
from laconic._data.shard import Sharing
from laconic._exchange import state
from laconic._exchange.buffers import Buffers
from laconic._exchange.exchange import Exchange
from laconic._exchange.ranges import Ranges
from laconic._exchange.trained_parameters import TrainedParameters
from laconic._loop.common_model import CommonModel, Evaluate
from laconic._loop.logged_metrics import LoggedMetrics
from laconic._loop.peers import Peers
from laconic._loop.recovery import Recovery
from laconic._loop.rounds import Rounds
from laconic._loop.status import Status
from laconic.errors import UsageError

LEFT = {"left": 1}
"""The reply of a worker that takes no further part."""

SCRIPT_ERROR, BAD_INPUT = 1, 2
"""The exit codes of the command."""

SHARDED = "the model is sharded, as by FSDP: Laconic needs a whole model in each process, as DistributedDataParallel has"

current: Loop | None = None


def connect(model: Any, objects: Mapping[str, Any] | None, evaluate: Evaluate | None, interface: str) -> Loop | None:
    """Connects to the JVM, and makes a new loop the `current` one. None if there is no run."""
    global current
    channel = SilentChannel() if group.current.process else open_channel()
    if channel is None:
        return None
    current = Loop(channel, model, objects, evaluate, interface)
    if "laconic.launch" not in sys.modules:  # as in a notebook
        atexit.register(lambda: finish(getattr(sys, "last_value", None)))
    return current


def finish(error: BaseException | None) -> None:
    """Leaves the run after the script's last line, or reports the script's error."""
    if current and not current.ended and not current.channel.disconnected:
        with suppress(SystemExit):
            if error:
                current.fail(error)
            if current.left_by:
                current.warn(f"{current.left_by} has left the block of {current.interface}, so the script went on with its own model.")
            current.leave()


class Loop:
    """A training process's connection to its run, with the state that the other modules share."""

    def __init__(
        self, channel: Channel, model: Any, objects: Mapping[str, Any] | None, evaluate: Evaluate | None, interface: str
    ) -> None:
        """interface: such as `laconic.sync`, for messages."""
        self.channel, self.interface = channel, interface
        self.logged, self.status = LoggedMetrics(), Status()
        self.round = 0  # the open one; between rounds the next one
        self.first_round = 0  # -1 for a method with a dense start, such as EF21
        self.started = self.ended = self.left = self.failed = self.evaluating = False
        self.stopping = False  # whether a worker has asked all to stop early
        self.left_by: str | None = None  # the exception that has left the block of laconic.sync
        self.peers = Peers(self)
        self.rounds, self.common = Rounds(self), CommonModel(self, evaluate)
        self._request: dict[str, Any] | None = None  # the request for steps, until the loop has replied
        self._handling = False  # whether any other request is being handled
        channel.has_loop = True
        self._begin = begin = self.receive()
        worker = int(os.environ.get("LACONIC_RANK", "-1"))  # An attached process learns its number in its first round.
        processes = group.current.process, group.current.size
        self.sharing = Sharing(worker, begin["workers"], begin["split"], begin.get("alpha"), begin["seed"], *processes)
        with self.reporting_errors():
            check(begin["protocol"])
            if not begin["steps"]:
                raise UsageError(
                    f"{interface} needs local.steps in the experiment, such as local.steps = 16: after so many steps the"
                    " workers' models meet"
                )
            self.model = _one_module(model)
            self.recovery = Recovery(self, objects)

    def start(self, ends: bool, caller: FrameType | None) -> None:
        """Describes the model to the JVM, and opens the first round.

        ends: whether the script ends the run. caller: the frame with the script's variables.
        """
        with self.reporting_errors():
            _check_processes(self.model, self.interface)
            self.trained = trained = TrainedParameters(self.model)
            self.recovery.find_objects(caller)
            self.buffers: Buffers = self.recovery.buffers
            self.ranges = Ranges(trained, self._begin["vectors"], self.channel.send, self.receive)
            self.exchange = Exchange(trained, self.ranges.common)
            self.peers.publish_start()
        self.started = True
        self.channel.send(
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
                "spans": True,
                "float64": trained.has_float64,
            }
        )
        request = self.next_round()
        if request:
            with self.reporting_errors():
                self.rounds.begin(request)
                self.recovery.join(request.get("returning", False), request.get("folder"))
            self.rounds.start_clock()

    def count_step(self) -> None:
        if self.channel.disconnected:
            self._interrupted()
        self.rounds.count_step()
        self.recovery.position.step += 1
        self.recovery.position.unfinished = None
        self.channel.progress()

    def average(self) -> None:
        """Gives the script the common model now, buffers included."""
        self.recovery.averaging = True
        self.rounds.average()
        if self.buffers.changed and not self.ended:
            self.buffers.load_mean(self.peers.mean())
        self.recovery.averaging = False

    def leave(self) -> None:
        """The script has no more steps. Returns when the run is over, with the run's model."""
        if not self.started:
            self.fail(UsageError(f"the script ended before it began to train with {self.interface}"))
        if not self.ended:
            self.recovery.check_schedules()
            self.withdraw(self.rounds.finish())

    def withdraw(self, reports: bool) -> None:
        """Takes no further part. reports: whether the steps of the open round count."""
        if self.ended:
            return
        self.left = True
        if reports:
            self.rounds.close()
        else:
            self.reply(LEFT)
        self.next_round()

    def reply(self, fields: dict[str, Any]) -> None:
        """Replies to the request for steps."""
        self._request = None
        self.channel.send(fields)

    def next_round(self, wait: bool = True) -> dict[str, Any] | None:
        """Handles requests until one for steps arrives, and returns it. None if the run is over, or without `wait` if none is there."""
        while not self._request and not self.ended and (wait or group.current.from_leader(self.channel.has_line)):
            request = self.receive()
            if request["do"] != "steps":
                self.handle(request)
            elif self.left or self.failed:
                self.channel.send(LEFT)
            else:
                self.recovery.on_round_opened(request["round"], request.get("sampled", False))
                self.sharing = self.sharing._replace(worker=request["worker"])
                self.round, self.first_round, self._request = request["round"], request.get("first", 0), request
                self.stopping |= request.get("stop", False)
        return None if self.ended else self._request

    def receive(self) -> dict[str, Any]:
        line = group.current.from_leader(self.channel.receive)
        return self._interrupted() if line is None else line

    def _interrupted(self) -> NoReturn:
        raise SystemExit(1 if self.failed else "laconic: the run was interrupted or has failed, so this script ends here")

    def handle(self, request: dict[str, Any]) -> None:
        """Handles any request except that for steps."""
        do, data = request["do"], request.get("bytes", b"")
        reply, attached = {}, b""
        self._handling = True
        with self.reporting_errors():
            if do == "start":
                self.ranges.send()
            elif do == "widen":
                self.ranges.widen()
            elif do == "look":
                reply = self.common.evaluation(data)
            elif do == "export":
                group.current.on_leader(lambda: self.common.export(request["path"], data))
            elif do == "keep":
                self.recovery.save_beside_checkpoint()
            elif do == "state":
                attached = group.current.on_leader(lambda: self.recovery.reply_to_peer(data)) or b""
            elif do == "end":
                self.common.load_final(data)
                self.ended = True
                self.channel.release()
                group.current.release()
            self.channel.send(reply, attached)
        self._handling = False

    def notify(self, kind: str, text: str) -> None:
        """Sends a text for the terminal and the summary. kind: `warning`, or `understood` for the description of the loop."""
        if not self.ended:
            self.channel.send({"progress": True, kind: text})

    def report_position(self) -> None:
        """Sends the step and epoch between two rounds, as after a trainer's last evaluation."""
        if not self.ended:
            self.channel.send({"progress": True, **self.status.position(self.recovery.position.step)})

    def warn(self, text: str) -> None:
        self.notify("warning", text)

    @contextmanager
    def reporting_errors(self) -> Iterator[None]:
        """Reports an error in the `with` block to the JVM and ends the script, even if the script would catch the error."""
        try:
            yield
        except Exception as error:  # noqa: BLE001 (the script's evaluate may raise any)
            if not isinstance(error, UsageError):
                traceback.print_exc()
            self.fail(error)

    def fail(self, error: BaseException) -> NoReturn:
        """Reports an error and exits. The process first waits for the JVM to disconnect, so that it can still export the newest model."""
        error = group.current.abort(error)
        if self.started:
            self.recovery.stop_saving()
            if not self._handling:
                self.next_round()  # An error is a reply, so it needs a request.
        self.failed = True
        if not self.started or not self.channel.is_child:
            self.channel.send({"error": describe_error(error)})
            self.ended = True
            raise SystemExit(1 if self.channel.is_child else f"laconic: {describe_error(error)}")
        self.reply({"error": describe_error(error), "code": BAD_INPUT if isinstance(error, UsageError) else SCRIPT_ERROR})
        self.next_round()
        raise SystemExit(1)


def _check_processes(model: torch.nn.Module, interface: str) -> None:
    """Refuses a sharded model, and a group whose processes cannot reach each other."""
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
    """Wraps several modules in one. Their parameters' names then begin with their indexes or keys."""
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
