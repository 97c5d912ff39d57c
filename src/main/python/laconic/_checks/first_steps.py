"""Compares the workers' first steps under `pace="own"`.

They are at different positions, so equal inputs are a mistake, and the script is refused. Equal rates are a warning,
because a sound schedule that changes every few steps can look the same.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from functools import partial
from typing import Any

import torch
from torch.nn.modules.module import register_module_forward_pre_hook
from torch.optim import Optimizer

from laconic import _device, _torch_internals
from laconic._exchange import sharded
from laconic._exchange.trained_parameters import as_real, sample
from laconic._rounds.connection import Connection
from laconic._rounds.peers import Peers
from laconic._script import optimizers
from laconic.errors import UsageError

STEPS = 4

SAME_BATCHES = (
    "the workers train on the same batches, because each draws them from its own copy of one generator or iterator: "
    "draw from the step, as with np.random.default_rng([seed, step]), or from the global generators, "
    "or write run.shard(loader)"
)
SAME_RATES = (
    'The learning rate follows each worker\'s own count of steps, so with pace="own" it lags behind the run. '
    "Compute it from run.step, as in schedule.step_update(run.step), or take a schedule of torch.optim."
)


class FirstSteps:
    def __init__(self, connection: Connection, peers: Peers) -> None:
        self._connection, self._peers = connection, peers
        self._rates: list[torch.Tensor] = []
        self._positions: list[int] = []
        self._inputs: list[list[torch.Tensor]] = []  # for each step, samples of what its first module has got
        self._gradient: list[torch.Tensor] = []
        self._hook: Any = None
        self._downloads: _device.StagedDownloads | None = None
        self._watches_batches = self._is_compared = False

    def watch_batches(self, is_compiled: bool) -> None:
        """For a script that draws its batches itself.

        The hook would make `torch.compile` compile again, so there the first gradient counts.
        """
        self._watches_batches = True
        self._hook = None if is_compiled else register_module_forward_pre_hook(optimizers.untraced(self._on_forward))

    def _on_forward(self, _: torch.nn.Module, arguments: tuple[Any, ...]) -> None:
        if len(self._inputs) == len(self._rates) and torch.is_grad_enabled() and (found := _samples(arguments)):
            self._inputs.append(found)

    def before_step(self, optimizer: Optimizer, position: int) -> None:
        if len(self._rates) == STEPS:
            return
        if self._watches_batches and not self._rates:
            self._gradient = _samples(p.grad for p in optimizers.parameters(optimizer)[-STEPS:])
        rate = optimizer.param_groups[0].get("lr")
        self._rates.append(
            rate.detach().clone()
            if torch.is_tensor(rate)
            else torch.tensor(rate or 0, dtype=torch.float64, device="cpu")
        )
        self._positions.append(position)
        if len(self._rates) == STEPS:
            self.close()

    def close(self) -> None:
        if self._hook:
            self._hook.remove()

    def compare(self) -> None:
        """Call it after each merge. Of two workers, the later one sees the other's values."""
        if len(self._rates) < STEPS or self._is_compared:
            return
        if not self._downloads:
            self._downloads = _device.StagedDownloads()
            self._download(self._downloads)
            if self._peers.devices:
                return  # The values arrive before the next report does.
        self._downloads.wait()
        self._is_compared, inputs, gradient = True, list(map(_digest, self._inputs)), _digest(self._gradient)
        rates = list(map(float, self._rates))
        own = {"inputs": inputs, "gradient": gradient, "rates": rates, "positions": self._positions}
        for other in self._peers.of_others("first steps", own, wait=False):
            is_site = self._connection.sharing.split == "own"  # Equally large sites may count their own steps.
            if (
                not is_site
                and other["positions"] != self._positions
                and len(set(rates)) == STEPS
                and other["rates"] == rates
            ):
                self._connection.warn_once(SAME_RATES)
            if other["inputs"] == inputs and len(set(inputs) - {""}) == STEPS and not is_site:
                self._connection.fail(UsageError(SAME_BATCHES))
            # These may also be chance, or a script whose every step takes all data.
            if other["inputs"] == inputs if len(set(inputs)) > 1 else gradient and other["gradient"] == gradient:
                self._connection.warn_once(f"{SAME_BATCHES[0].upper()}{SAME_BATCHES[1:]}.")

    def _download(self, downloads: _device.StagedDownloads) -> None:
        """Has each tensor replaced by its values on the host."""
        for tensors in self._rates, self._gradient, *self._inputs:
            for index, tensor in enumerate(tensors):
                downloads.add(tensor, partial(tensors.__setitem__, index))
        downloads.start()


def _samples(values: Iterable[Any]) -> list[torch.Tensor]:
    return [
        sample(as_real(each))
        for each in map(sharded.local, values)
        if torch.is_tensor(each) and _torch_internals.is_plain(each)
    ]


def _digest(samples: list[torch.Tensor]) -> str:
    """Empty for values that say nothing of a batch."""
    values = torch.cat([torch.zeros(1, device="cpu"), *samples])
    return (
        hashlib.blake2b(values.numpy().tobytes(), digest_size=8).hexdigest()
        if values.any() and values.isfinite().all()
        else ""
    )
