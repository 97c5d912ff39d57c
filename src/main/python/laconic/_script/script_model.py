"""Makes one module of what a script gives as its model, and chooses the parameters that the workers exchange."""

from __future__ import annotations

import os
from collections.abc import Container, Mapping, Sequence
from typing import Any

import torch
from torch.optim.swa_utils import AveragedModel

from laconic._channel import group
from laconic._exchange import model_file, sharded
from laconic._exchange.local_tensors import LocalTensors
from laconic._exchange.mirrors import Mirrors
from laconic._exchange.trained_parameters import TrainedParameters
from laconic.errors import UsageError

SHARDED = "Laconic takes a sharded model only from FSDP2's fully_shard, with laconic.sync or Hugging Face's Trainer"


class ScriptModel:
    def __init__(self, given: Any) -> None:
        """given: a module, or a list or dict of modules.

        The parameters' names then begin with the modules' indexes or keys.
        """
        self.modules = modules_of(given)
        if isinstance(given, torch.nn.Module):
            self.module = given
            return
        for each in self.modules:
            if isinstance(each, AveragedModel):  # It follows another module, and no optimizer trains it.
                each.requires_grad_(False)
        self.module = (
            torch.nn.ModuleDict(dict(zip(given, self.modules)))
            if isinstance(given, Mapping)
            else torch.nn.ModuleList(self.modules)
        )

    def check(self, interface: str) -> None:
        """Refuses other shards than FSDP2's, and a group whose processes cannot reach each other."""
        sharded.reshard(self.module)
        kinds = {
            kind.__name__ for part in [*self.module.modules(), *self.module.parameters()] for kind in type(part).__mro__
        }
        if "FullyShardedDataParallel" in kinds or kinds & {"FSDPModule", "DTensor"} and not sharded.units(self.module):
            raise UsageError(SHARDED)
        for name, p in self.module.named_parameters():
            if sharded.is_sharded(p) and not sharded.is_supported(p):
                raise UsageError(
                    f"{name} has a placement that Laconic cannot exchange: it takes one Shard(0), "
                    "on a mesh of all the worker's processes"
                )
        if group.current.size > 1 and interface == "laconic.steps":
            raise UsageError(
                "--processes-per-worker needs laconic.sync or laconic.prepare, and the script has laconic.steps"
                + _advice_on_chart()
            )
        if group.current.size > 1 and not torch.distributed.is_initialized():
            raise UsageError(
                f"--processes-per-worker needs a script for torchrun: call init_process_group before {interface}, "
                f"and wrap the model in DistributedDataParallel or fully_shard{_advice_on_chart()}"
            )

    def trained(self, held: Container[int], local: LocalTensors) -> TrainedParameters:
        """The parameters that require a gradient, without a module that mirrors another one and has no optimizer, such
        as an EMA.

        held: the ids of the parameters that optimizers hold.
        """
        if local.patterns and {id(p) for p in self.module.parameters() if p.requires_grad} <= local.ids():
            raise UsageError("local= names all trained parameters, so the sites would share nothing: name fewer")
        everything, mirrors = TrainedParameters(self.module, local.ids()), Mirrors(self.modules, held)
        for each in filter(mirrors.is_mirror, self.modules):
            local.check_mirror(each)
        # A run of release 024cb729 has the mirror in its vector.
        if os.environ.get("LACONIC_DIMENSION") == str(everything.size):
            return everything
        following = {id(p) for each in self.modules if mirrors.is_mirror(each) for p in each.parameters()} - mirrors.own
        return TrainedParameters(self.module, following | local.ids())


def _advice_on_chart() -> str:
    if os.environ.get("LACONIC_RESERVED_GPUS") != str(group.current.size):
        return ""
    return (
        f". The Helm chart gives that option for gpus={group.current.size}; "
        "a script for one GPU needs gpus=1, and more machines"
    )


def modules_of(given: Any) -> list[torch.nn.Module]:
    several = not isinstance(given, torch.nn.Module)
    modules = list(
        given.values()
        if several and isinstance(given, Mapping)
        else given
        if several and isinstance(given, Sequence)
        else [given]
    )
    for each in modules:
        if not isinstance(each, torch.nn.Module):
            raise UsageError(
                f"the model is a {type(each).__name__}: it must be a torch.nn.Module, or a list of modules"
            )
    return [model_file.unwrapped(each) for each in modules]
