"""Trains a PyTorch model across many machines, and compresses what they send to each other.

In a script that Laconic starts: `laconic.sync` goes around a training loop, and `laconic.steps` is its one-line form.
`laconic.prepare` takes a trainer of Hugging Face or Lightning, or an Accelerator. `laconic.serve` provides a model, and
Laconic takes the steps. In a notebook or any other program: `laconic.run` runs an experiment, and `laconic.read` reads
the results.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Literal, TypeVar, overload

from laconic import _python_version  # noqa: F401 (It must come before all other modules.)
from laconic._channel import group
from laconic._data.site_options import SiteOptions
from laconic._loop.block import Block
from laconic._serve import answers
from laconic.errors import UsageError
from laconic.runs import Run, Runs, read, run

if TYPE_CHECKING:
    import numpy as np
    import numpy.typing as npt
    import torch
    from torch.utils.data import DataLoader

    from laconic._serve.function import Arrays

__all__ = ["Run", "Runs", "log", "pooled_statistics", "prepare", "read", "run", "serve", "steps", "sync"]

T = TypeVar("T")


def sync(
    model: torch.nn.Module | Sequence[torch.nn.Module] | Mapping[str, torch.nn.Module],
    optimizer: torch.optim.Optimizer | Sequence[torch.optim.Optimizer],
    *,
    state: Mapping[str, Any] | None = None,
    evaluate: Callable[[], Mapping[str, Any]] | None = None,
    pace: Literal["common", "own"] = "common",
    scale_lr: bool = False,
    screen: bool = True,
    data: Literal["common", "own"] = "common",
    site: str | None = None,
    weights: Literal["rows", "sites"] | float = "rows",
    local: Sequence[str] = (),
    share_moments: bool = True,
    all_sites: bool = True,
) -> Block:
    """The block in which a training loop takes part in a run::

        with laconic.sync(model, optimizer) as run:
            for epoch in run.epochs(10):            # was: in range(10)
                for x, y in run.shard(loader):      # was: in loader
                    ...
                run.average()                       # optional: the common model, for validation

    The workers exchange after every `local.steps` steps of the optimizer. After the block every worker has the run's
    model, also after `break`, and after `stop` has left the block early. If the run is interrupted or fails, nothing
    after the block runs. If Laconic has not started the script, it trains alone.

    With `--method` and `optimizer.step(closure)`, the paper's method replaces the optimizer. It calls the closure at
    each point at which it needs a gradient, and takes its step size from the optimizer's learning rate.

    model: a module, or a list or dict of modules.
    optimizer: whose steps count. Of a list the last one counts.
    state: what else a restarted script needs, such as {"ema": ema, "scaler": scaler}: dicts, and objects with a
        state_dict. Optimizers, and schedulers of torch.optim.lr_scheduler, are saved without being named.
    evaluate: returns numbers for the model as it is at that moment, such as {"loss": …, "accuracy": …}; it is called
        without gradients and in eval mode.
    pace: with "own", write the script as for one GPU. Laconic deals its steps and batches to the workers, as fast as
        each can take them. `run.steps`, `run.step` and schedules then count the steps of all workers. With "common",
        all workers take equally many steps, so the slowest sets the pace.
    scale_lr: multiplies the learning rate by the square root of the effective workers, and by at most 2. LoRA needs
        that to gain from more machines. Schedules and saved states keep the script's own rate.
    screen: under the automatic settings, keeps an update from the model if it is far beyond the recent ones and the
        other workers'. Write False if one worker alone changes its weights by hand.
    data: with "own", each worker is a site with rows of its own. An epoch has every row of every site once, and steps
        count as with `pace="own"`. Only such a script takes `site` and the arguments after it.
    site: this site's name, for messages and the table of sites.
    weights: "sites" gives all sites equally many steps, and a number is this site's weight. By default the sites weigh
        by their rows. Streams and `run.steps` have no known rows, and then weigh equally.
    local: patterns for the parameters and buffers that never leave the site, such as ["head.*"].
    share_moments: whether the sites share the second moments of Adam, as means of rows and columns.
    all_sites: with False, a run may end while a site is absent.
    """
    _check_flags(scale_lr=scale_lr, screen=screen)
    options = SiteOptions(site, weights, local, share_moments, all_sites).checked(data)
    own_pace = _is_own(pace) or options is not None
    if _is_worker():
        from laconic._loop import loop
        from laconic._loop.settings import LoopSettings
        from laconic._loop.worker_block import WorkerBlock

        if loop.current and loop.current.channel.is_child:  # A notebook may attach to one run after the other.
            raise UsageError(
                "a script has one block of laconic.sync, and no laconic.steps: put all of its training into that block"
            )
        settings = LoopSettings("laconic.sync", evaluate, own_pace, options, scale_lr, screen)
        connected = loop.connect(model, state, settings)
        if connected:
            block = WorkerBlock(connected, optimizer, own_pace)
            if not own_pace:
                _adapt_accelerate(block._loop, block._passes)
            return block
    return Block(model, optimizer, own_pace)


def steps(
    model: torch.nn.Module | Sequence[torch.nn.Module],
    loader: Iterable[T],
    *,
    evaluate: Callable[[], Mapping[str, Any]] | None = None,
    state: Mapping[str, Any] | None = None,
) -> Iterable[T]:
    """The one-line form of `sync`. A training loop iterates over it::

        for inputs, targets in laconic.steps(model, train_loader):     # was: in train_loader

    The workers exchange after every `local.steps` iterations, and after every pass. Inside another loop, such as one
    over epochs, this is one pass over the worker's share. Else the batches repeat until `stop` ends the run. If Laconic
    has not started the script, this is the loader itself.

    loader: a DataLoader, a sequence such as `range(0, length, 35)`, or any other iterable.
    model, evaluate, state: as for `sync`.
    """
    if not _is_worker():
        return loader
    from laconic._loop import worker_steps

    first = worker_steps._steps is None
    batches = worker_steps.steps(model, loader, evaluate, state, sys._getframe(1))
    if first and worker_steps._steps:
        _adapt_accelerate(worker_steps._steps.loop, worker_steps._steps.passes)
    return batches


def _adapt_accelerate(loop: Any, passes: Any) -> None:
    if "accelerate" in sys.modules:
        from laconic._trainers import accelerate_schedules

        accelerate_schedules.step_for_all_workers(loop, passes)


def _is_own(pace: object) -> bool:
    if pace not in ("common", "own"):
        raise UsageError(f'pace is {pace!r}: it must be "own" or "common"')
    return pace == "own"


def _check_flags(**flags: object) -> None:
    for name, value in flags.items():
        if not isinstance(value, bool):
            raise UsageError(f"{name} is {value!r}: it must be True or False")


def prepare(
    trainer: T,
    *,
    pace: Literal["common", "own"] = "common",
    scale_lr: bool = False,
    screen: bool = True,
    data: Literal["common", "own"] = "common",
    site: str | None = None,
    weights: Literal["rows", "sites"] | float = "rows",
    local: Sequence[str] = (),
    share_moments: bool = True,
    all_sites: bool = True,
) -> T:
    """Makes a `Trainer` of Hugging Face or Lightning, or an `Accelerator`, take part in a run::

        trainer = laconic.prepare(trainer)             # before trainer.train() or trainer.fit(…)
        accelerator = laconic.prepare(accelerator)     # right after Accelerator(…)

    The workers share the training data, and steps count this worker's share. Evaluations and checkpoints see the common
    model, and only rank 0 writes checkpoints. Early stopping ends all workers. Afterwards every worker has the run's
    model, and each machine can save it. If Laconic has not started the script, the trainer stays as it is.

    pace: as for `sync`. With "own", `max_steps`, `eval_steps` and `global_step` count the steps of all workers. A
        script with an `Accelerator` needs `sync` for that.
    scale_lr, screen: as for `sync`.
    data, site, weights, local, share_moments, all_sites: as for `sync`, only for a `Trainer`. An evaluation during the
        training gives the mean of all sites' figures, weighted by their rows.
    """
    _check_flags(scale_lr=scale_lr, screen=screen)
    options = SiteOptions(site, weights, local, share_moments, all_sites).checked(data)
    kinds = {each.__module__ for each in type(trainer).__mro__ if each.__name__ in ("Trainer", "Accelerator")}
    lightning = kinds & {"lightning.pytorch.trainer.trainer", "pytorch_lightning.trainer.trainer"}
    if not kinds & {"transformers.trainer", "accelerate.accelerator"} and not lightning:
        raise UsageError(
            f"laconic.prepare got a {type(trainer).__name__}: it takes a Trainer of Hugging Face or Lightning, "
            "or an Accelerator, and laconic.sync takes a loop"
        )
    own_pace, keyword = _is_own(pace) or options is not None, 'data="own"' if options else 'pace="own"'
    if own_pace and "accelerate.accelerator" in kinds:
        raise UsageError(
            f"{keyword} cannot move the counters of a script with an Accelerator: "
            f"put its loop into laconic.sync(model, optimizer, {keyword})"
        )
    if _is_worker():
        from laconic._loop.settings import LoopSettings
        from laconic._trainers import versions
        from laconic._trainers.accelerate_loop import AccelerateLoop
        from laconic._trainers.hugging_face import HuggingFaceLoop
        from laconic._trainers.hugging_face_pace import OwnPaceLoop
        from laconic._trainers.hugging_face_sites import SiteLoop
        from laconic._trainers.lightning_loop import LightningLoop
        from laconic._trainers.lightning_pace import LightningPaceLoop

        versions.require(min(lightning or kinds & {"transformers.trainer", "accelerate.accelerator"}))
        is_dealt = own_pace and os.environ.get("LACONIC_WORKERS") != "1"
        settings = LoopSettings("laconic.prepare", None, is_dealt, options, scale_lr, screen)
        if lightning:  # Each adapter attaches itself to the trainer.
            package = lightning.pop().removesuffix(".trainer.trainer")
            (LightningPaceLoop if is_dealt else LightningLoop)(trainer, settings, package)
        elif "transformers.trainer" in kinds:
            (HuggingFaceLoop if not is_dealt else SiteLoop if options else OwnPaceLoop)(trainer, settings)
        else:
            AccelerateLoop(trainer, settings)
    return trainer


def _is_worker() -> bool:
    connects = "LACONIC_SOCKET" in os.environ or "LACONIC_ATTACH" in os.environ
    return connects or "laconic._loop.loop" in sys.modules or group.current.process > 0


def log(**numbers: Any) -> None:
    """Records numbers of a training loop in the run, as in `laconic.log(loss=loss, lr=schedule.get_last_lr()[0],
    tokens=512)`.

    Each name becomes a column of logged.csv, and summary.json has its last value. An `int` also counts towards a rate,
    such as tokens_per_s, unless its name is a counter such as `epoch` or `step`. If Laconic has not started the
    script, this does nothing.
    """
    if _is_worker():
        from laconic._loop import loop

        loop.log(numbers)


@overload
def pooled_statistics(features: torch.Tensor) -> tuple[torch.Tensor, torch.Tensor]: ...


@overload
def pooled_statistics(features: npt.ArrayLike) -> tuple[np.ndarray, np.ndarray]: ...


def pooled_statistics(features: Any) -> tuple[Any, Any]:
    """The mean and the standard deviation of each column, over the rows of all sites::

        with laconic.sync(model, optimizer, data="own") as run:
            mean, std = laconic.pooled_statistics(inputs)       # before the first step
            loader = DataLoader(TensorDataset((inputs - mean) / std, targets), 32)

    All sites get the same values, also after a restart and with `--continue`. Each site learns each other site's
    count, mean and variance of each column. Without `data="own"`, and if Laconic has not started the script, the
    values are those of the given rows.

    features: a tensor, an array or a DataFrame, whose first axis counts the rows. NaN is a missing value. The results
        have a tensor's or array's type of floats. A constant column has the deviation 1.
    """
    from laconic._data import column_summary

    if not _is_worker():
        return column_summary.like(features, column_summary.summary_of(features))
    from laconic._loop import loop

    current = loop.current
    if not current or not current.started:
        raise UsageError(
            "laconic.pooled_statistics needs the other sites: call it inside the block of laconic.sync, "
            "or in a trainer's hook for the start of its training"
        )
    with current.reporting_errors():
        summary = column_summary.summary_of(features)
        return column_summary.like(features, current.statistics.of(summary, current.sites))


@overload
def serve(
    model: torch.nn.Module,
    loss: Callable[[Any, Any], torch.Tensor] | None = None,
    train: DataLoader[Any] = ...,
    test: DataLoader[Any] | None = None,
    *,
    optimizer: torch.optim.Optimizer | None = None,
    scheduler: torch.optim.lr_scheduler.LRScheduler | None = None,
    device: str = "cpu",
    measure: Callable[[Any, Any], Mapping[str, Any]] | None = None,
    attach: str | None = None,
) -> None: ...


@overload
def serve(
    *,
    gradient: Callable[..., tuple[Any, Any]],
    start: Arrays,
    train: Sequence[np.ndarray],
    test: Sequence[np.ndarray] | None = None,
    batch_size: int = 32,
    measure: Callable[..., Mapping[str, Any]] | None = None,
    attach: str | None = None,
) -> None: ...


def serve(
    model: Any = None,
    loss: Any = None,
    train: Any = None,
    test: Any = None,
    *,
    optimizer: Any = None,
    scheduler: Any = None,
    device: str = "cpu",
    gradient: Any = None,
    start: Any = None,
    batch_size: int = 32,
    measure: Any = None,
    attach: str | None = None,
) -> None:
    """Computes gradients, local steps and evaluations of a model at Laconic's request, until Laconic disconnects.

    A torch module, with its DataLoaders::

        laconic.serve(Net(), torch.nn.functional.cross_entropy,
                      train=DataLoader(training_set, batch_size=32), test=DataLoader(test_set, batch_size=500))

    model: any torch.nn.Module; what requires a gradient is trained. Seed torch before making it, so that every process
        has the same initial model.
    loss: (outputs, targets) -> the mean over the batch. Without it `outputs.loss` is taken, which Hugging Face's models
        have.
    train, test: DataLoaders of (inputs, targets), or of dicts, which the model gets as keywords; their targets are
        `labels`, or the whole dict. The loaders' dataset, batch_size and collate_fn are used; Laconic shares the rows
        among the workers and chooses those of each step. Rows are read in this process, whatever num_workers says.
    optimizer: for methods with local steps, over the model's parameters.
    scheduler: of the optimizer, from torch.optim.lr_scheduler; it advances with every local step, not with epochs.
    device: where the model computes, such as "cuda".

    Any function over arrays, such as `jax.value_and_grad(loss)`::

        laconic.serve(gradient=f, start=x0, train=(inputs, targets), batch_size=32)

    gradient: (x, inputs, targets) -> (mean loss, gradient), with as many arrays as train has.
    start: x at the beginning, an array or a dict of them; x and the gradient have the same structure.
    train, test: arrays with a row for each sample. `train=(numpy.arange(count),)` gives the function row numbers.

    measure: what else evaluations should show, as a dict of means over a batch: (outputs, targets) -> dict, and for a
        function (x, inputs, targets) -> dict.
    attach: a path at which this process waits for Laconic instead of being started by it: in a notebook, or where
        another program starts processes. The environment variable LACONIC_ATTACH does the same.

    A result must depend only on its request. So all random numbers, such as those of augmentation, must come from the
    global generators of torch, numpy or random, which Laconic seeds.
    """

    def make() -> answers.Model:
        if gradient is not None:
            from laconic._serve.function import Function

            return Function(gradient, start, train, test, batch_size, measure)
        from laconic._serve.module import Module

        return Module(model, loss, train, test, optimizer, device, measure, scheduler)

    answers.serve(make, attach)
