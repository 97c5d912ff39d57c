"""Gives the sites of `data="own"` common second moments of Adam.

With their own moments the sites would vote: three tiny gradients would outweigh a large one. A site posts its factors
when a round opens, and takes the sites' mean when a round closes. `MomentPool.java` computes that mean.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from typing import NamedTuple

import numpy as np
import torch
from torch.optim import Optimizer

from laconic import _device
from laconic._channel import group
from laconic._exchange.second_moments import SecondMoments, is_adam
from laconic._pace.sites import Sites
from laconic._rounds.connection import Connection
from laconic._rounds.rounds import AUTO, Rounds
from laconic._script.optimizers import parameters
from laconic._script.saved_objects import SavedObjects

CODE_OF_ONE = 160
"""A factor travels as a byte, in steps of √2 from 1e-24 to 2e14."""

OF_STEPS, OF_MEMORY = 1 / 8, 1 / 32
"""A post is due after this share of the site's steps so far, or else of the 1 / (1 − β₂) steps that Adam remembers."""

OF_SIGNS, TURNS_MAX = 0.15, 4
"""Posts are up to so many turns apart, so that they cost at most this share of a bit for each parameter and turn."""

SHARE_MIN = 1 / 16

FACTORS_MAX = 2_147_000_000
"""A post is one message. Only a model of huge vectors, or of tensors with few rows, has so many factors."""

PENDING = b"?"

Look = Callable[[_device.Downloads], Callable[[], bool]]
"""Returns a function to call after `downloads.wait`. It says whether the steps since the last report may be shared."""


class _Reading(NamedTuple):
    downloads: _device.Downloads
    factors: torch.Tensor
    are_healthy: Callable[[], bool]
    steps: int  # of this site so far


class CommonMoments:
    def __init__(
        self,
        connection: Connection,
        rounds: Rounds,
        sites: Sites,
        objects: SavedObjects,
        moments: SecondMoments,
        size: int,
    ) -> None:
        """size: the number of exchanged values."""
        self._connection, self._rounds, self._sites, self._objects, self._moments = (
            connection,
            rounds,
            sites,
            objects,
            moments,
        )
        self._turns = min(TURNS_MAX, math.ceil(8 * moments.size / size / OF_SIGNS))
        self._steps = self._posted_step = 0
        self._posted_round = -math.inf
        self._share: float | None = None  # this site's, while a post has no answer
        self._reading: _Reading | None = None  # for the next post

    def _optimizers(self) -> list[Optimizer]:
        return [
            each
            for each in self._objects.optimizers.values()
            if any(id(p) in self._moments.places for p in parameters(each))
        ]

    def count_step(self) -> None:
        self._steps += 1
        if self._steps == 1 and self._connection.sharing.worker == 0:
            for remark in dict.fromkeys(map(_remark, self._optimizers())):
                self._connection.tell({"remark": remark})

    def post(self, look: Look, is_on_device: bool) -> None:
        """Call it after each merge. With the automatic settings, a GPU's factors are posted a round late.

        They have then arrived, because they have left before a report.
        """
        if not self._reading:
            self._reading = self._read_if_due(look)
            if is_on_device and self._rounds.delay == AUTO:
                return
        reading, self._reading = self._reading, None
        if reading:
            reading.downloads.wait()
            if reading.are_healthy():
                self._post(reading)

    def _read_if_due(self, look: Look) -> _Reading | None:
        round, steps = self._connection.round, self._steps - self._posted_step
        if (
            not self._sites.shares
            or not steps
            or self._share
            or 0 <= round - self._posted_round < self._turns * self._rounds.fragments
        ):
            return None
        adams = list(filter(is_adam, self._optimizers()))
        memories = [1 / (1 - float(settings["betas"][1])) for each in adams for settings in each.param_groups]
        if not adams or steps < min(OF_STEPS * self._steps, OF_MEMORY * min(memories)):
            return None
        downloads = _device.StagedDownloads()
        reading = _Reading(downloads, self._moments.own(adams, downloads), look(downloads), self._steps)
        downloads.start()
        return reading

    def _post(self, reading: _Reading) -> None:
        shares, round = self._sites.shares, self._connection.round
        assert shares
        self._posted_step, self._posted_round = reading.steps, round
        factors = np.sum(group.current.all_gather(reading.factors.numpy()), axis=0)
        if np.isfinite(factors).all():
            weights = [
                count * (site == shares.site or site not in self._sites.absent)
                for site, count in enumerate(shares.counts)
            ]
            self._connection.call(
                {"ask": "post moments", "site": shares.site, "weights": weights, "round": round}, encoded(factors)
            )
            self._share = max(SHARE_MIN, weights[shares.site] / sum(weights))

    def on_healed(self) -> None:
        self._reading = None
        self._moments.forget_added()

    def take(self) -> bool:
        """Returns whether the moments were replaced.

        With fixed settings it waits for an answer that is a round late, so that the run repeats.
        """
        if not self._share:
            return False
        reply = self._connection.call({"ask": "common moments", "wait": self._rounds.delay != AUTO})
        has_come = len(reply) == 1 + self._moments.size
        if has_come:
            self._moments.replace(filter(is_adam, self._optimizers()), torch.from_numpy(decoded(reply)), self._share)
        if reply != PENDING:
            self._share = None
        return has_come


def encoded(factors: np.ndarray) -> bytes:
    """A zero comes first, so that no mean looks like `PENDING`."""
    return b"\0" + bytes((2 * np.log2(factors.clip(1e-30)) + CODE_OF_ONE).round().clip(0, 255).astype(np.uint8))


def decoded(data: bytes) -> np.ndarray:
    codes = np.arange(256.0)
    values: np.ndarray = np.where(codes, np.exp2((codes - CODE_OF_ONE) / 2), 0).astype(np.float32)
    return values[np.frombuffer(data, np.uint8)[1:]]


def _remark(optimizer: Optimizer) -> str:
    name = type(optimizer).__name__ + " with amsgrad" * any(
        each.get("amsgrad", False) for each in optimizer.param_groups
    )
    if is_adam(optimizer):
        return (
            f"The sites share the second moments of {name}, as means of rows and columns. "
            "share_moments=False turns that off."
        )
    if isinstance(optimizer, torch.optim.SGD):
        return f"The sites share no second moments, because {name} has none."
    return (
        f"The sites cannot share second moments for {name}. If their rows differ much, "
        "torch's Adam or AdamW may give a better model."
    )
