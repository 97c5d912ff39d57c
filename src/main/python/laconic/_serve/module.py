"""Adapts a torch module, with its loss and DataLoaders, to the model interface of `laconic.serve`."""

from __future__ import annotations

import math
import warnings
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

import numpy as np
import torch
from torch.nn.modules.batchnorm import _BatchNorm as BatchNorm
from torch.utils.data import DataLoader

from laconic import _device
from laconic._exchange import model_file
from laconic._exchange.trained_parameters import TrainedParameters, as_real
from laconic._serve.accuracy import accuracy_counts
from laconic._serve.batches import Batches
from laconic._serve.schedule import Schedule
from laconic._serve.step_state import StepState
from laconic.errors import BadRowError, UsageError

STATISTICS_ROWS = 512
"""The rows over which batch norm's statistics are recomputed: 0.2 s for a small network."""

RANDOM_SEED_MIN = 1 << 32
"""Without a seed torch draws one of 53 bits. Seeds that people write are smaller than this."""

Measure = Callable[[Any, Any], Mapping[str, Any]]


class Module:
    """A torch module with its loss and data.

    Float32 parameters and gradients on the CPU lie in shared memory. Others are copied.
    """

    def __init__(
        self,
        model: torch.nn.Module,
        loss: Callable[[Any, Any], torch.Tensor] | None,
        train: DataLoader[Any],
        test: DataLoader[Any] | None,
        optimizer: torch.optim.Optimizer | None,
        device: str,
        measure: Measure | None,
        scheduler: Any = None,
    ) -> None:
        if torch.initial_seed() >= RANDOM_SEED_MIN:
            warnings.warn(
                "torch is not seeded: unless the model's start is read from a file, each process makes another one, "
                "and this run cannot be resumed; put torch.manual_seed(1) before the model",
                stacklevel=2,
            )
        if loss is not None and not callable(loss):
            raise UsageError(
                "loss must be a function (outputs, targets) -> mean loss, such as torch.nn.functional.cross_entropy"
            )
        plain = model_file.unwrapped(model)
        self._data = {"train": Batches("train", train, plain, device)}
        if test is not None:
            self._data["test"] = Batches("test", test, plain, device)
        try:
            self._model = model.to(device)
        except (AssertionError, RuntimeError) as error:  # from torch without CUDA, and from a full device
            why = str(error).partition("\n")[0]
            raise UsageError(f'device="{device}" cannot be used here ({why}); "cpu" always can') from error
        self._loss, self._measure = loss or _own_loss, measure
        self._optimizer, self._scheduler = optimizer, scheduler
        self._trained = TrainedParameters(model)
        self._parameters, self.layers = self._trained.parameters, self._trained.layers
        if self._trained.has_float64:
            warnings.warn(
                "laconic.serve rounds float64 parameters and gradients to float32; "
                "laconic.sync with precision.wire = float64 does not",
                stacklevel=2,
            )
        self._frozen = _frozen(model)
        self.software = f"torch {torch.__version__}"
        self.device = str(device)

    def size(self, part: str) -> tuple[int, int]:
        return self._data[part].size() if part in self._data else (0, 1)

    def labels(self) -> np.ndarray:
        return self._data["train"].labels()

    def contents(self, rows: np.ndarray) -> Iterable[bytes]:
        for batch in self._data["train"].load([rows]):
            for tensor in filter(torch.is_tensor, batch.parts):
                yield _device.to_host(tensor).double().numpy().tobytes()

    def dry_run(self, rows: np.ndarray, steps: bool) -> tuple[float | None, int]:
        if steps and self._optimizer is None:
            raise UsageError(
                "local steps need an optimiser: give serve one, as in optimizer=torch.optim.AdamW(net.parameters())"
            )
        if self._optimizer and not steps:
            warnings.warn(
                "the optimizer is not used, because the method takes the steps; "
                "local.steps = 1 has the optimizer take them",
                stacklevel=2,
            )
        self._step_state = StepState(self._model, self._optimizer if steps else None)
        start = [p.detach().clone() for p in self._parameters]
        self._train()
        loss = self._backward(rows)
        if self._optimizer and steps:
            self._schedule = Schedule(self._optimizer, self._scheduler)
            for p in self._parameters:  # Each parameter gets its moments now, even if this batch gave it no gradient.
                p.grad = torch.zeros_like(p) if p.grad is None else p.grad
            self._optimizer.step()
        with torch.no_grad():
            for p, before in zip(self._parameters, start):
                p.copy_(before)
        return loss, self._step_state.find()

    @torch.no_grad()
    def bind(self, x: np.ndarray, g: np.ndarray, s: np.ndarray) -> None:
        self._s = torch.from_numpy(s)
        self._x, self._g = self._trained.parts(x), self._trained.parts(g)
        for p, here in zip(self._parameters, self._x):
            here.copy_(as_real(p))
            if _can_share(p, here):
                p.data = here

    def gradient(self, rows: np.ndarray) -> float | None:
        self._load()
        self._train()
        for p, g in zip(self._parameters, self._g):
            g.zero_()
            p.grad = g if _can_share(p, g) else None
        loss = self._backward(rows)
        for p, g in zip(self._parameters, self._g):
            if p.grad is not None and p.grad is not g:
                g.copy_(as_real(p.grad.to_dense() if p.grad.layout != torch.strided else p.grad))
        self._step_state.save(self._s)
        return loss

    def steps(self, first: int, batches: Iterable[np.ndarray]) -> float | None:
        assert self._optimizer
        self._load()
        self._train()
        start = [
            g.copy_(p.detach()) if _can_share(p, g) else p.detach().clone() for p, g in zip(self._parameters, self._g)
        ]
        losses = []
        for step, rows in enumerate(batches, first):
            self._schedule.set_step(step)
            self._optimizer.zero_grad()
            losses.append(self._backward(rows))
            self._optimizer.step()
        for p, g, before in zip(self._parameters, self._g, start):
            if before is g:
                g.sub_(p.detach())
            else:
                g.copy_(as_real(before - p.detach()))
        self._step_state.save(self._s)
        known = [loss for loss in losses if loss is not None]
        return float(np.mean(known)) if known else None

    @torch.no_grad()
    def measure(self, part: str, batches: Iterable[np.ndarray]) -> Iterator[tuple[int, Mapping[str, float]]]:
        self._prepare_for_evaluation()
        for rows in batches:
            outputs, targets, loss = self._forward(part, rows)
            measured = {"loss": loss}
            classes = accuracy_counts(self._loss, outputs, targets)
            if classes and classes.counted and classes.correct is not None:
                measured["accuracy"] = classes.correct / classes.counted
            if self._measure and (not classes or classes.counted):
                measured.update(self._measure(outputs, targets))
            yield classes.counted if classes else len(rows), {name: float(value) for name, value in measured.items()}

    @torch.no_grad()
    def export(self, path: str) -> None:
        self._prepare_for_evaluation()
        model_file.write(path, model_file.arrays(self._model))

    @torch.no_grad()
    def _load(self) -> None:
        """Loads the request's x and s into the model."""
        for p, x in zip(self._parameters, self._x):
            if p.data_ptr() != x.data_ptr():
                as_real(p).copy_(x)
        self._step_state.load(self._s)

    def _train(self) -> None:
        """Sets training mode, except in the parts that the user has frozen."""
        self._model.train()
        for part in self._frozen:
            part.eval()

    def _backward(self, rows: np.ndarray) -> float | None:
        """Computes the gradient and returns the loss; None if the loss ignores all targets of the batch."""
        outputs, targets, loss = self._forward("train", rows)
        loss.backward()
        value = float(loss.item())
        if not math.isfinite(value):
            with torch.no_grad():
                classes = accuracy_counts(self._loss, outputs, targets)
            if classes and not classes.counted:
                return None
        return value

    def _forward(self, part: str, rows: np.ndarray) -> tuple[Any, Any, Any]:
        """A batch's outputs, targets and loss. If only some rows fail, a BadRowError names the first."""
        try:
            return self._outcome(part, rows)
        except Exception:
            errors = [(row, self._error(part, row)) for row in rows]
            of_rows = [(row, error) for row, error in errors if error]
            if not 0 < len(of_rows) < len(rows):
                raise
            row, error = of_rows[0]
            raise BadRowError(f"row {row} of {part}") from error

    def _outcome(self, part: str, rows: np.ndarray) -> tuple[Any, Any, Any]:
        (batch,) = self._data[part].load([rows])
        outputs = self._model(*batch.inputs, **batch.named)
        return outputs, batch.targets, self._loss(outputs, batch.targets)

    @torch.no_grad()
    def _error(self, part: str, row: int) -> Exception | None:
        self._model.eval()  # In training mode batch norm refuses a single row.
        try:
            self._outcome(part, np.array([row]))
        except Exception as error:  # noqa: BLE001 (the user's code may raise any)
            return error
        return None

    def _prepare_for_evaluation(self) -> None:
        """Loads x for an evaluation or export, and recomputes batch norm's statistics unless they are frozen.

        That works as torch.optim.swa_utils.update_bn does. The statistics follow from x and the data, so they are never
        stored or sent.
        """
        self._load()
        count, batch_size = self.size("train")
        rows = torch.randperm(count)[: max(STATISTICS_ROWS, batch_size)].numpy()
        batches = np.array_split(rows, -(-len(rows) // batch_size))  # avoids a batch of one row, which has no variance
        self._train()
        momenta = {
            part: part.momentum
            for part in self._model.modules()
            if isinstance(part, BatchNorm) and part.training and part.momentum != 0
        }
        for part in momenta:
            part.reset_running_stats()
            part.momentum = None  # a plain mean over the batches
        for batch in self._data["train"].load(batches) if momenta else ():
            self._model(*batch.inputs, **batch.named)
        for part, momentum in momenta.items():
            part.momentum = momentum
        self._step_state.load(self._s)  # These passes have changed the buffers.
        self._model.eval()


def _own_loss(outputs: Any, targets: Any) -> Any:
    """The loss that the model itself has computed, as Hugging Face's models do."""
    if (loss := getattr(outputs, "loss", None)) is None:
        raise UsageError(
            "loss must be a function (outputs, targets) -> mean loss, such as torch.nn.functional.cross_entropy: the"
            " model's outputs have no loss of their own"
        )
    return loss


def _frozen(module: torch.nn.Module) -> list[torch.nn.Module]:
    """The submodules that must stay in eval mode: those in eval mode that are batch norm or have nothing to train.

    Eval mode alone is no sign, because a pretrained model comes in eval mode as a whole.
    """
    if module.training:
        return [part for child in module.children() for part in _frozen(child)]
    trained = any(p.requires_grad for p in module.parameters())
    return [] if trained and not isinstance(module, BatchNorm) else [module]


def _can_share(p: torch.Tensor, numbers: torch.Tensor) -> bool:
    """Whether a parameter can use the shared memory directly."""
    return p.dtype == numbers.dtype and p.device == numbers.device
