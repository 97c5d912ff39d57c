"""The base class of the context manager that `laconic.sync` returns.

By itself it serves a script that runs without Laconic.
"""

from __future__ import annotations

import sys
from collections.abc import Hashable, Iterable, Iterator, Sequence
from types import TracebackType
from typing import TYPE_CHECKING, Any, Self, SupportsFloat

from laconic._data.sized_iterable import SizedIterable
from laconic._pace.multiples import Multiples
from laconic.errors import UsageError

if TYPE_CHECKING:
    from torch.optim import Optimizer

    from laconic._script.norms import Norms


class Range(SizedIterable[int]):
    """Can be indexed and reversed, as the range that it wraps."""

    def __getitem__(self, index: Any) -> Any:
        return self._original[index]


class Block:
    """The `run` of `with laconic.sync(model, optimizer) as run`."""

    def __init__(self, model: Any, optimizer: Optimizer | Sequence[Optimizer], own_pace: bool = False) -> None:
        from torch.optim import Optimizer

        from laconic._script.optimizers import unwrapped

        given = [unwrapped(each) for each in (optimizer if isinstance(optimizer, Sequence) else [optimizer])]
        for each in given or [optimizer]:
            if not isinstance(each, Optimizer):
                raise UsageError(
                    f"the optimizer is a {type(each).__name__}: it must be a torch.optim.Optimizer, or a list of them"
                )
        self._counted_optimizer, self._has_one_optimizer = given[-1], len(given) == 1
        self._hooks: list[Any] = []
        self._stepping = False
        self._step, self._has_own_pace = 0, own_pace
        self._multiples = Multiples()
        self._model = model
        self._norms: Norms | None = None

    @property
    def rank(self) -> int:
        """This worker's number, from 0. With several processes for each worker, this process's number among all."""
        return 0

    @property
    def writes_files(self) -> bool:
        """True in the one process that should write the run's files: rank 0, or with an invitation the leader's."""
        return True

    @property
    def workers(self) -> int:
        """How many workers the run has. With several processes for each worker, how many processes."""
        return 1

    @property
    def step(self) -> int:
        """This worker's optimizer steps: 0 at first, and after a restart the step at which it continues.

        With `pace="own"` it is the global step, which counts the steps of all workers.
        """
        return self._step

    def steps(self, count: int) -> Iterable[int]:
        """As `range(run.step, count)`. The run then knows how much time is left."""
        steps = range(self.step, count)
        return Range(steps, lambda: self._as_positions(steps), lambda: len(steps)) if self._has_own_pace else steps

    def _as_positions(self, steps: Iterable[int]) -> Iterator[int]:
        """With `pace="own"` each number is one step of the position, however often the optimizer steps with it."""
        for step in steps:
            yield step
            self._move_to(step + 1)

    def _move_to(self, step: int) -> None:
        self._step = step

    def epochs(self, *bounds: int) -> Iterable[int]:
        """As `range(n)` or `range(1, n + 1)`, without the epochs that were completed before a restart."""
        return range(*bounds)

    def shard[T](self, loader: Iterable[T]) -> Iterable[T]:
        """This worker's batches of one pass over the loader. All workers get the same number of them, which `len`
        returns.

        With `pace="own"` a faster worker gets more, and `len` is that of the loader.
        """
        return loader

    def every(self, steps: int) -> bool:
        """True once for each multiple of so many steps, in every worker.

        With `pace="own"` it replaces `step % 1000 == 0`.
        """
        caller = sys._getframe(1)
        return self._is_due(steps, (caller.f_code, caller.f_lineno))

    def _is_due(self, interval: int, line: Hashable) -> bool:
        return self._multiples.is_due(interval, line, max(0, self.step - 1), self.step)

    def average(self) -> None:
        """Exchanges now. Afterwards the model is the common one, as validation needs it. All workers must call this."""

    def freeze_norms(self, at: int) -> None:
        """From this step on, batch norm uses fixed statistics, pooled over the sites.

        It needs `data="own"`. Call it once, before the loop.
        """
        from laconic._script.norms import Norms

        if self._norms:
            raise UsageError("run.freeze_norms is called twice: call it once, before the training loop")
        self._norms = Norms(self._model, at)
        self._freeze_alone()

    def _freeze_alone(self) -> None:
        if self._norms and not self._norms.are_frozen and self._is_alone() and self.step >= self._norms.at:
            self._norms.freeze()

    def _is_alone(self) -> bool:
        return True

    def mean(self, value: SupportsFloat) -> float:
        """The mean of all workers' values, for a common decision.

        It includes `average`, unless the model is the common one already. With `data="own"` the sites weigh by their
        rows. The result is NaN if it could not be compared with the run's other means, as while a site is absent.
        """
        return float(value)

    def __enter__(self) -> Self:
        from laconic._script.optimizers import hook_steps

        # Hooks on the optimizer itself would go into its copies and pickles.
        self._hooks = hook_steps(self._pre_hook, self._post_hook)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> bool:
        for hook in self._hooks:
            hook.remove()
        try:
            return self._on_exit(error)
        finally:
            if self._norms:
                self._norms.release()

    def _pre_hook(self, optimizer: Optimizer, *_: Any) -> Any:
        """May return other arguments for the step."""
        self._stepping |= optimizer is self._counted_optimizer

    def _post_hook(self, optimizer: Optimizer, *_: Any) -> None:
        if self._stepping and optimizer is self._counted_optimizer:  # once, also if a subclass calls its parent's step
            self._stepping = False
            self._on_step()
            self._freeze_alone()

    def _on_step(self) -> None:
        self._step += 1

    def _on_exit(self, error: BaseException | None) -> bool:
        """Returns whether to suppress the error, so that the script continues after the block."""
        return False
