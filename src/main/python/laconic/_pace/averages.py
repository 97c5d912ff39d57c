"""Makes the EMAs of a script with `pace="own"` decay for the other workers' steps, too.

Suppose an iteration has moved an EMA by 1 % of its distance to the weights, and three batches before it went to other
workers. Laconic then repeats that update three times, in one pass. It measures the 1 % on a sample, so the EMA may be
of any library.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any

import torch

from laconic._exchange import blocks
from laconic._exchange.mirrors import Mirrors
from laconic._exchange.readings import Readings
from laconic._exchange.trained_parameters import sample

SAMPLED = 3
"""The tensors on which an update is measured."""

SHARE_MAX = 0.5
"""A larger share is a copy of the weights, as of the best model so far."""

COUNTS = "n_averaged", "num_updates", "optimization_step", "updates"
"""The attributes from which torch, torch_ema, diffusers and Ultralytics compute a decay."""


class Average:
    def __init__(self, owner: Any, mirror: Any, mirrors: Mirrors, say: Callable[[str], None]) -> None:
        """owner: the mirror, or the object of which it is an attribute."""
        self._owner, self._mirror, self._mirrors, self._say = owner, mirror, mirrors, say
        self._is_moving = False  # A frozen reference model looks like an EMA.
        self._looks = 0
        self._readings = Readings()
        self._kept: torch.Tensor | float = 1.0  # the share of the distance that the outstanding updates leave
        self._samples: list[torch.Tensor] = []
        self._counts: dict[str, Any] = {}
        self._pairs = mirrors.pairs(mirror)

    def pairs(self) -> list[tuple[torch.Tensor, torch.Tensor]]:
        """Each tensor, and the trained parameter that it follows.

        A script may replace the tensors of a list or dict.
        """
        return self._pairs if isinstance(self._mirror, torch.nn.Module) else self._mirrors.pairs(self._mirror)

    def watch(self) -> None:
        self._samples = [sample(mean) for mean, _ in self.pairs()[-SAMPLED:]]
        counts = {name: getattr(self._owner, name, None) for name in COUNTS}
        self._counts = {name: each + 0 for name, each in counts.items() if isinstance(each, (int, torch.Tensor))}

    @torch.no_grad()
    def repeat(self, times: int, waits: bool) -> None:
        """Repeats the script's update since `watch`. It looks ever more rarely for a first update.

        waits: whether such a look waits for a GPU. Else the first repetitions come some steps late.
        """
        pairs, self._looks = self.pairs(), self._looks + 1
        if not pairs or not self._samples:
            return
        self._kept = self._kept * (1 - self._share(pairs[-SAMPLED:])) ** times
        if not self._is_moving and (self._looks & (self._looks - 1) == 0 or self._looks % 32 == 0):
            self._readings.ask(self._kept, self._note_kept)
        if waits:
            self._readings.wait()
        self._readings.poll()
        for name, before in self._counts.items():
            setattr(self._owner, name, before + (getattr(self._owner, name) - before) * (1 + times))
        if self._is_moving:
            share, self._kept = 1 - self._kept, 1.0
            for mean, p in (block for pair in pairs for block in blocks.of(*pair)):
                mean.data.lerp_(p.to(mean), share.to(mean))

    def _note_kept(self, kept: torch.Tensor) -> None:
        if kept < 1 and not self._is_moving:
            self._is_moving, kind = True, type(self._owner).__name__
            self._say(f"A {kind} follows the weights as an EMA, so it decays for all workers' steps.")

    def _share(self, pairs: Sequence[tuple[torch.Tensor, torch.Tensor]]) -> torch.Tensor:
        """By least squares; zero for a change that does not point to the weights."""
        device = self._samples[0].device
        before = torch.cat([each.to(device) for each in self._samples])
        change, distance = (torch.cat([sample(each).to(device) for each in side]) - before for side in zip(*pairs))
        product = (change * distance).sum()
        share = product / distance.square().sum()
        is_update = (share > 0) & (share <= SHARE_MAX) & (2 * share * product > change.square().sum())
        return torch.where(is_update, share, torch.zeros_like(share))


class Averages:
    def __init__(self, mirrors: Mirrors, say: Callable[[str], None]) -> None:
        """say: gives the user a remark."""
        self._mirrors, self._say = mirrors, say
        self.all: list[Average] = []
        self._skipped = self._own = 0
        self._times = 0  # the other workers' batches for each of this one's. A thread may fetch several batches at once
        self._is_watching = False
        self.is_repeatable = True  # whether the run must not depend on a GPU's timing

    def find(self, candidates: Iterable[Any]) -> None:
        """Follows the mirrors among these objects and their attributes."""
        for owner in candidates:
            is_plain = issubclass(type(owner), (torch.nn.Module, list, dict))
            has_state = (
                not is_plain
                and not issubclass(type(owner), (type, type(torch)))
                and hasattr(type(owner), "__weakref__")
            )
            for mirror in [owner] if is_plain else getattr(owner, "__dict__", {}).values() if has_state else ():
                pairs = self._mirrors.pairs(mirror)
                if pairs and not any(pairs[0][0] is mean for each in self.all for mean, _ in each.pairs()[:1]):
                    self.all.append(Average(owner, mirror, self._mirrors, self._say))

    def count(self, skipped: int, own: int = 1) -> None:
        """Counts the batches of the other workers, and of this one."""
        self._skipped, self._own = self._skipped + skipped, self._own + own

    def watch(self) -> None:
        """An iteration begins."""
        self._is_watching = True
        for each in self.all:
            each.watch()

    def complete(self) -> None:
        """The iteration is over, or Laconic is about to change the EMAs."""
        if self._is_watching and self._own:
            (self._times, self._skipped), self._own = divmod(self._skipped, self._own), 0
        for each in self.all if self._is_watching and self._times else ():
            each.repeat(self._times, self.is_repeatable)
        self._is_watching = False
