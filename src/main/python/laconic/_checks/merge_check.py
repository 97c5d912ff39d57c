"""Refuses a script whose next step undoes each merge, so that its workers never learn from each other.

`WeightCopies` moves the copies of the weights that it knows. An optimizer or a script may keep others.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import partial

import torch
from torch.optim import Optimizer

from laconic._exchange.readings import Readings
from laconic._exchange.trained_parameters import TrainedParameters, samples_of
from laconic._exchange.weight_copies import is_of_torch
from laconic.errors import UsageError

STEPS_MIN = 4
"""With fewer steps in a turn, one ordinary step can be as long as a merge."""

TURNS = 1, 2, 4, 8, 16, 32, 64
"""The turns in which a merge is checked.

Workers that never learn from each other drift apart, so later checks are clearer.
"""

UNDONE = 0.4
"""A merge is undone if the next step ends within this share of the merge's length from the weights before the merge."""

SHARE = 0.25
"""A script is refused if this share of the sampled coordinates that a merge has moved is undone, in two checks."""

LONGER = 1.33
"""The undoing step must be this many times as long as the next two.

Else the worker's data just pull against the merge.
"""

MERGES_MAX = 4
"""A check is given up after this many further merges without a second step, as in a script without an optimizer."""


@dataclass
class _Check:
    """Samples of all parameters, from a merge to the beginning of the second step after it."""

    lengths: list[int]  # of each parameter's sample
    merge: torch.Tensor
    last: torch.Tensor
    moved: torch.Tensor  # the movement by anything but a merge
    written: torch.Tensor  # the movement by anything but a merge or an optimizer of torch
    stepped: list[int] = field(default_factory=list)
    merges: int = 0
    suspect: torch.Tensor | None = None  # the step that seems to undo the merge, while the next two are watched
    is_cleared: bool = False  # whether that step has turned out harmless


class MergeCheck:
    def __init__(self, trained: TrainedParameters) -> None:
        self._trained = trained
        self._turns, self._due = 0.0, list(TURNS)
        self._check: _Check | None = None
        self._undone = False
        self._readings = Readings()

    def _samples(self) -> list[torch.Tensor]:
        return samples_of(self._trained.tensors())

    @contextmanager
    def merging(self, steps: int, fragments: int) -> Iterator[None]:
        """A context around a merge, which may start a check. steps: the steps of a round."""
        self._turns += 1 / fragments
        if self._check:
            self._note(self._check, by_torch=False)
            yield
            self._check.last, self._check.merges = torch.cat(self._samples()), self._check.merges + 1
            self._check = self._check if self._check.merges < MERGES_MAX else None
        elif self._due and self._turns >= self._due[0] and steps * fragments >= STEPS_MIN:
            del self._due[0]
            before = torch.cat(self._samples())
            yield
            samples = self._samples()
            after, lengths = torch.cat(samples), list(map(len, samples))
            self._check = _Check(lengths, after - before, after, torch.zeros_like(after), torch.zeros_like(after))
        else:
            yield

    def cancel(self) -> None:
        """Drops the open check, because Laconic changes the weights in another way than by a merge."""
        self._check = None

    def _note(self, check: _Check, by_torch: bool) -> None:
        now = torch.cat(self._samples())
        check.moved += now - check.last
        if not by_torch:
            check.written += (now - check.last).abs()
        check.last = now

    def before_step(self, optimizer: Optimizer) -> None:
        """Raises a UsageError if merges are undone."""
        self._readings.poll()
        if check := self._check:
            self._note(check, by_torch=False)
            if check.stepped.count(id(optimizer)) >= (1 if check.suspect is None else 2):
                self._read(check)

    def after_step(self, optimizer: Optimizer) -> None:
        if self._check:
            self._note(self._check, is_of_torch(optimizer))
            self._check.stepped.append(id(optimizer))

    def _read(self, check: _Check) -> None:
        """A GPU's verdict on the first step comes late. So that step is a suspect until the verdict clears it."""
        first = check.moved if check.suspect is None else check.suspect
        values = torch.stack([check.merge, first, check.written, check.moved - first])
        if check.suspect is None:
            self._check = replace(check, suspect=first.clone(), stepped=[], merges=0)
            self._readings.ask(values, partial(self._judge_first, self._check))
        else:
            self._check = None
            self._readings.ask(values, partial(self._judge_suspect, check))

    def _judge_first(self, check: _Check, values: torch.Tensor) -> None:
        if values[1].any() and not values[2].any():  # Only torch's optimizers write the weights, and they keep no copy.
            self._due = []
        check.is_cleared = not self._undone_layer(check, values)
        if check.is_cleared and self._check is check:
            self._check = None

    def _judge_suspect(self, check: _Check, values: torch.Tensor) -> None:
        if not check.is_cleared and (name := self._undone_layer(check, values)):
            if self._undone:
                raise UsageError(
                    f"each step undoes the exchange of {name}, so the workers never learn from each "
                    "other: the optimizer or the script writes the weights from a copy; "
                    "keep that copy in the optimizer's state[parameter], or train the weights themselves"
                )
            self._undone = True

    def _undone_layer(self, check: _Check, values: torch.Tensor) -> str | None:
        """The first layer whose merge is undone; None unless `SHARE` of the merge is."""
        undone, merged = {}, 0
        for name, (merge, moved, written, later) in zip(
            self._trained.layers, torch.split(values, check.lengths, dim=1)
        ):
            inside = merge != 0
            merged += int(inside.sum())
            if (
                written.any()
                and (merge + moved)[inside].norm() < UNDONE * merge.norm()
                and moved[inside].norm() > LONGER * later[inside].norm()
            ):
                undone[name] = int(inside.sum())
        return next(iter(undone), None) if sum(undone.values()) >= SHARE * merged else None
