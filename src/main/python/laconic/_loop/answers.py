"""Describes a loop to the JVM, and answers all its requests but those for steps."""

from __future__ import annotations

import json
from typing import Any

import torch

from laconic import _device
from laconic._channel.protocol import memory
from laconic._loop.connected_script import ConnectedScript
from laconic._loop.parts import Parts
from laconic._loop.tensors import Tensors
from laconic._rounds.connection import Handler, Request
from laconic._rounds.worker_state import Phase
from laconic._script import least_memory


class Answers:
    def __init__(self, script: ConnectedScript, tensors: Tensors, parts: Parts) -> None:
        self._script, self._tensors, self._parts = script, tensors, parts

    def description(self, ends: bool, closure_rate: float | None) -> dict[str, Any]:
        """The answer to `begin`. The arguments are those of `Loop.start`."""
        script, trained = self._script, self._tensors.trained
        least_moments, likely_moments = least_memory.of_moments(script.objects.optimizers.values())
        return {
            "dimension": trained.size,
            "layers": [{"name": name, "shape": list(shape)} for name, shape in trained.layers.items()],
            "rows": [],
            "test": 0,
            "state": 0,
            "digest": "0" * 16,
            "software": f"torch {torch.__version__}",
            "memory": memory(),
            "least_memory": least_memory.held() + least_memory.of_first_step(script.objects.optimizers.values()),
            "least_moments": least_moments,
            "likely_moments": likely_moments,
            "loop": True,
            "own_data": script.sites is not None,
            "batches": script.interface == "laconic.steps",
            "range": self._tensors.ranges.length,
            "loop_protocol": 5,
            "float64": trained.has_float64,
            **_device.describe([*trained.devices(), torch.device("cpu")][0]),
            "ends": ends,
            "evaluates": self._parts.common.can_evaluate,
            "side": script.channel.is_child,
            "deals": self._parts.pace is not None,
            **({} if closure_rate is None else {"closure_rate": closure_rate}),
        }

    def handlers(self) -> dict[str, Handler]:
        ranges, common, recovery = self._tensors.ranges, self._parts.common, self._parts.recovery
        return {
            "widen": lambda _: ranges.widen(),
            "start": lambda _: self._parts.rounds.send_start(ranges.send),
            "look": common.evaluation,
            "export": common.export,
            "keep": self._keep,
            "stop": recovery.saves.save_at_stop,
            "flush": lambda _: recovery.saves.wait(),
            "state": self._answer_peer,
            "prepare": recovery.prepare,
            "end": self._end,
        }

    def _keep(self, request: Request) -> None:
        saves = self._parts.recovery.saves
        saves.follow_model(request)
        if "last" not in request:
            saves.save_beside_checkpoint()
        else:  # A retired worker is behind the others. With an earlier round, it prefers their state to its own.
            saves.save_last(request["last"] - self._parts.accidents.is_retired)

    def _answer_peer(self, request: Request) -> bytes | None:
        fields = json.loads(request["bytes"])
        self._tensors.buffers.reshard()
        if "moments" in fields and not self._script.state.is_in(Phase.LEFT):
            self._parts.recovery.saves.consolidate()
        return self._script.peers.answer(fields)

    def _end(self, request: Request) -> None:
        script, common = self._script, self._parts.common
        common.load_final(request, not script.state.is_in(Phase.LEFT) and script.interface != "laconic.steps")
        if script.sites and not script.state.failed:
            script.sites.tell(common.score())
