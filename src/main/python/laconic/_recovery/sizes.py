"""Measures the sizes by which a worker's updates are screened, and remembers which sizes are usual."""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable, Container, Mapping, Sequence
from statistics import median_high, median_low
from typing import NamedTuple

import numpy as np
import torch

from laconic import _device, _torch_internals
from laconic._exchange import motion, sharded
from laconic._exchange.buffers import Buffers
from laconic._exchange.motion import Motion, Sample
from laconic._exchange.packing import VARIANCE
from laconic._rounds.logged_metrics import LOSSES, LoggedMetrics
from laconic._rounds.token_weights import TokenWeights
from laconic._script.saved_objects import SavedObjects

UPDATE, INPUTS, STATISTICS, MOMENTS, LOSS = NAMES = "update", "inputs", "statistics", "moments", "loss"
"""The sizes: of the script's change to its weights in a step, of the layers' inputs, of the inputs that batch norm
remembers, of the gradients that Adam remembers, and of the logged loss. Adam, batch norm and clipping hide wrong inputs
from the update.

A matrix's gradient is its bias's gradient times the layer's inputs. So the inputs are the ratio of Adam's moments of
matrices and of vectors. A larger loss leaves that ratio as it is.
"""

SECOND_MOMENTS = "exp_avg_sq", "square_avg", "sum"

NORMALIZING = torch.optim.Adam, torch.optim.AdamW, torch.optim.RMSprop
"""Such an optimizer moves a weight by about its rate, and by up to ten times that when the gradients grow suddenly."""

TENSORS, ENTRIES = 4, 64
"""Wrong inputs reach most layers. So only so many tensors of each kind are read, with so many entries."""

TRIMMED, TRIMMED_OF = 4, 64
"""A suspected size leaves out so many of the largest entries, but at most one in so many.

A rare row of an embedding is in the sample only now and then.
"""

GROWTH_WITH_STEPS = 0.75
"""The way of k steps grows as √k if they are unrelated, and as k if they are equal."""

SMALL_WEIGHT = 0.1
"""Weights have exploded if they have moved outwards by more than their size, and by more than this.

Weights may begin near zero. Pruning moves them inwards.
"""

TURNS, TURNS_MIN = 8, 4
"""The recent sizes are those of so many turns. A yardstick is established with so many."""


class Size(NamedTuple):
    """A root mean square over a sample; zero for values that are not finite. `Health` finds those."""

    whole: float
    """Of losses, their maximum."""
    squares: np.ndarray | None = None
    """In any unit. None for losses."""
    median: float = 0
    least: float = 0
    """What the history takes in place of a smaller size."""
    unweighted: float = 0
    """Of a worker with few target tokens, the size that its update would have with as many as the others."""

    @property
    def healthy(self) -> float:
        """What the history takes. The highest loss may be an accident's first."""
        return self.median if self.squares is None else max(self.whole, self.least, self.unweighted)

    @property
    def trimmed(self) -> float:
        """The size without the largest entries. Of losses, their median."""
        if self.squares is None:
            return self.median
        kept = len(self.squares) - min(TRIMMED, len(self.squares) // TRIMMED_OF)
        return self.whole * math.sqrt(np.partition(self.squares, kept - 1)[:kept].sum() / self.squares.sum())

    def exceeds(self, limit: float) -> bool:
        """By the trimmed size. Most sizes pass without the cost of trimming."""
        return self.whole > limit and self.trimmed > limit


class Sizes(NamedTuple):
    by_name: dict[str, Size]
    has_exploded: bool

    @property
    def is_violent(self) -> bool:
        """Whether each single step is an explosion. The many steps of a healthy first round may add up to one."""
        return self.has_exploded and self.by_name[UPDATE].exceeds(SMALL_WEIGHT)


class Gauge:
    """Reads the sizes of this process's tensors."""

    def __init__(
        self,
        moved: Motion,
        objects: SavedObjects,
        buffers: Buffers,
        logged: LoggedMetrics,
        exchanged: Container[int],
        tokens: TokenWeights,
    ) -> None:
        """exchanged: the ids of the tensors whose moments count."""
        self._motion, self._objects, self._buffers, self._exchanged = moved, objects, buffers, exchanged
        self._logged, self._tokens = logged, tokens
        self.losses_needed = LOSSES  # for their median
        self._matrices, self._vectors, self._variances = _Sampler(), _Sampler(), _Sampler()

    def read(self, steps: int, downloads: _device.Downloads, restarts: bool = False) -> Callable[[], Sizes]:
        """Returns a function to call after `downloads.wait`. restarts: as in `Motion.look`."""
        origin, now = (motion.download(each, downloads) for each in self._motion.look(restarts))
        moments = self.read_moments(downloads)
        names = [name for name in self._buffers.changed if name.endswith(VARIANCE)]
        variances = self._variances.read([self._buffers[name] for name in _spread(names)], downloads) if names else []
        losses = self._logged.read_losses(downloads)
        steps, weight = max(1, steps), self._tokens.usual_weight or 1
        at_full_rate = self._normalized_rate() * steps ** (1 - GROWTH_WITH_STEPS)

        def sizes() -> Sizes:
            before, after = _joined(origin), _joined(now)
            with np.errstate(all="ignore"):
                squares = np.square(after - before)
                change, weights = float(squares.sum()), float(before @ before)
                is_far = change > max(weights, SMALL_WEIGHT**2 * len(squares))
                has_exploded = is_far and float(after @ after) - weights > change / 2
            update = _size(squares, change / steps ** (2 * GROWTH_WITH_STEPS) / max(1, weight) ** 2)
            update = update._replace(least=at_full_rate, unweighted=update.whole / min(1, weight))
            others = {
                STATISTICS: _size_of_squares(variances),
                LOSS: _size_of_losses(losses, self.losses_needed),
            }
            return Sizes({UPDATE: update, **moments(), **others}, has_exploded)

        return sizes

    def _normalized_rate(self) -> float:
        """The lowest rate of the `NORMALIZING` optimizers; 0 for none. A rate on a GPU would cost a wait."""
        rates = [
            each["lr"]
            for optimizer in self._objects.optimizers.values()
            if isinstance(optimizer, NORMALIZING)
            for each in optimizer.param_groups
        ]
        return min((float(each) for each in rates if not torch.is_tensor(each) or _device.is_on_host(each)), default=0)

    def release(self) -> None:
        """Lets go of the tensors' memory."""
        self._motion.stop()
        self._matrices, self._vectors, self._variances = _Sampler(), _Sampler(), _Sampler()

    def read_moments(self, downloads: _device.Downloads) -> Callable[[], dict[str, Size]]:
        """As `read`, for the sizes that Adam's moments give."""
        states = [
            (p.dim() > 1, state)
            for optimizer in self._objects.optimizers.values()
            for p, state in getattr(optimizer, "optim", optimizer).state.items()  # as of a ZeroRedundancyOptimizer
            if id(p) in self._exchanged
        ]
        matrices = self._matrices.read(_second_moments([each for is_matrix, each in states if is_matrix]), downloads)
        vectors = self._vectors.read(_second_moments([each for is_matrix, each in states if not is_matrix]), downloads)

        def sizes() -> dict[str, Size]:
            of_matrices, of_vectors = _size_of_squares(matrices), _size_of_squares(vectors)
            inputs = of_matrices._replace(whole=of_matrices.whole / of_vectors.whole) if of_vectors.whole else Size(0)
            return {INPUTS: inputs, MOMENTS: of_matrices if of_matrices.whole else of_vectors}

        return sizes


class _Sampler:
    """Samples tensors that a script may replace, as when it loads a state."""

    def __init__(self) -> None:
        self._plain: list[torch.Tensor] = []
        self._addresses: list[int] = []
        self._sample = Sample([], 0)

    def read(self, tensors: Sequence[object], downloads: _device.Downloads) -> list[np.ndarray]:
        if [*map(id, tensors)] != [*map(id, self._plain)]:
            own = [
                sharded.local(each) for each in tensors if torch.is_tensor(each) and not _torch_internals.is_paged(each)
            ]
            self._plain = [each for each in own if _torch_internals.is_plain(each) and each.is_floating_point()]
        if self._addresses != (addresses := [each.data_ptr() for each in self._plain]):
            self._addresses, self._sample = addresses, Sample(self._plain, ENTRIES)
        return motion.download(self._sample.read(), downloads)


class Yardstick:
    """The history of one size."""

    def __init__(self) -> None:
        self.peak = 0.0  # the highest that `recent` has been
        self._turns: deque[float] = deque(maxlen=TURNS)  # the largest size in each
        self._in_turn = self._median = self._most = 0.0
        self._vouched, self._vouched_turns = 0.0, 0

    @property
    def is_established(self) -> bool:
        return len(self._turns) >= TURNS_MIN

    @property
    def recent(self) -> float:
        return self._median if self._turns else self._in_turn

    @property
    def largest(self) -> float:
        return max(self._most, self._in_turn)

    @property
    def usual(self) -> float:
        """The recent size, or a larger one for which other workers have vouched."""
        return max(self.recent, self._vouched if self._vouched_turns else 0)

    def add(self, size: float) -> None:
        self._in_turn = max(self._in_turn, size)

    def vouch(self, size: float) -> None:
        """Adds a size that counts as usual until the median can have followed it."""
        self.add(size)
        self._vouched, self._vouched_turns = size, TURNS // 2 + 1

    def end_turn(self) -> None:
        if self._in_turn:
            self._turns.append(self._in_turn)
            self._median, self._most = median_high(self._turns), max(self._turns)
            self._in_turn, self._vouched_turns = 0.0, max(0, self._vouched_turns - 1)
        if self.is_established:
            self.peak = max(self.peak, self.recent)


def _spread[T](items: Sequence[T]) -> Sequence[T]:
    return items[:: math.ceil(len(items) / TENSORS) or 1]


def _second_moments(states: Sequence[Mapping[str, object]]) -> list[object]:
    return [state[key] for state in _spread(states) for key in SECOND_MOMENTS if key in state]


def _joined(arrays: Sequence[np.ndarray]) -> np.ndarray:
    return arrays[0].astype(np.float64) if len(arrays) == 1 else np.concatenate([np.zeros(0), *arrays])


def _size_of_losses(losses: Sequence[float], needed: int) -> Size:
    """A few hard batches are no accident, and so do not move the median. A loss below zero has no size."""
    known = [each for each in losses if 0 <= each < math.inf]
    return Size(max(known, default=0), median=median_low(known) if len(known) >= needed else 0)


def _size_of_squares(arrays: Sequence[np.ndarray]) -> Size:
    if not arrays:
        return Size(0)
    squares = _joined(arrays)
    return _size(squares, float(squares.sum()))


def _size(squares: np.ndarray, total: float) -> Size:
    return Size(math.sqrt(total / len(squares)), squares) if 0 < total < math.inf else Size(0)
