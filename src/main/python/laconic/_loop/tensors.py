"""Finds a script's exchanged parameters, and all other tensors that may change."""

from __future__ import annotations

from collections.abc import Mapping
from types import FrameType

import torch

from laconic._exchange.buffers import Buffers
from laconic._exchange.exchange import Exchange
from laconic._exchange.local_tensors import LocalTensors
from laconic._exchange.mirrors import Mirror, Mirrors
from laconic._exchange.ranges import Ranges
from laconic._loop.connected_script import ConnectedScript
from laconic._pace.averages import Averages
from laconic._recovery.late_parameters import LateParameters
from laconic._script import optimizers


class Tensors:
    def __init__(self, script: ConnectedScript, caller: FrameType | None, of_trainer: Mapping[str, Mirror]) -> None:
        """caller: the frame with the script's variables. of_trainer: the mirrors that a trainer has."""
        model, objects, sites, connection = script.model, script.objects, script.sites, script.connection
        self.mirrors = dict(of_trainer)  # such as an EMA; averaged whenever the script gets the common model
        # With its own data a worker may have models of its own.
        found, is_shared = optimizers.in_process(), script.sharing.split != "own"
        held = {id(p) for optimizer in found[0] for p in optimizers.parameters(optimizer)}
        self.local = LocalTensors(model, sites.options.local, averages=self.mirrors) if sites else LocalTensors(model)
        self.trained = script.script_model.trained(held, self.local)
        self.ranges = Ranges(self.trained, connection.begin["vectors"], script.channel.send, connection.receive)
        self.exchange = Exchange(self.trained, self.ranges.common)
        self.exchange.copies.find_at_start(found[0])
        objects.find(model, caller, found, list(self.exchange.copies.masters.values()), is_shared)

        mirrors = Mirrors(script.script_model.modules, held)
        self.mirrors.update(mirrors.among({} if sites else objects.named))
        modules = {
            name: each
            for name, each in optimizers.variables(caller, {})
            if is_shared and issubclass(type(each), torch.nn.Module)
        }
        unnamed = {name: each for name, each in modules.items() if name not in self.mirrors and mirrors.is_mirror(each)}
        self.mirrors.update(unnamed)
        self.unnamed_mirrors = list(unnamed)  # those that the script has not named
        self.averages = Averages(mirrors, lambda text: connection.tell({"remark": text}))
        self.averages.find([*objects.named.values(), *script.script_model.modules, *unnamed.values()])

        outside = objects.outside if is_shared else {}
        self.buffers = Buffers(model, self.trained.parameters, outside, self.mirrors, self.local)
        self.buffers.following = {id(p) for p in model.parameters() if p.requires_grad} - held
        self.buffers.share = sites.share if sites else None
        self.late = LateParameters(connection, script.position, model, objects, self.buffers)
        if script.gate:
            script.gate.shared.begin(self.buffers, self.exchange.copies, held)
            script.gate.admit("vector", self.trained.parameters)  # Only these are ever written to the shared memory.

    def count_exchanged(self, model: torch.nn.Module) -> int:
        """Of the model's parameters. One that began to train later travels as a buffer, as a restored state shows."""
        others = [p for p in model.parameters() if id(p) not in self.trained.indexes]
        changed = {*self.buffers.changed, *self.buffers.waiting}
        return len(self.trained.parameters) + len(changed.intersection(self.buffers.names_of(others)))

    def with_masters(self) -> list[torch.Tensor]:
        """The exchanged parameters and their master weights. An optimizer may hold either."""
        return [*self.trained.parameters, *self.exchange.copies.masters.values()]
