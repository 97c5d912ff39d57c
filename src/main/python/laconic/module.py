"""Serves a torch module."""

from __future__ import annotations

import math
import warnings
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Callable

import numpy as np
import torch
from torch.nn.modules.batchnorm import _BatchNorm as BatchNorm
from torch.utils.data import DataLoader

from laconic import state, tensorfile
from laconic.batches import Batches
from laconic.classes import compared
from laconic.errors import BadRowError, UsageError
from laconic.schedule import Schedule
from laconic.step_state import StepState, as_real
from laconic.trained import Trained

STATISTICS_ROWS = 512
"""Over how many rows batch norm's means and variances are taken: 0.2 s for a small network."""

DRAWN_SEED = 1 << 32
"""Where nobody gives torch a seed it draws one of 53 bits; people write smaller ones."""

Measure = Callable[[Any, Any], Mapping[str, Any]]


class Module:
    """A torch module with its loss and data.

    On a processor its parameters and gradients are the very numbers that Laconic reads and writes. Elsewhere, and in
    other types than float32, they are copied.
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
        if torch.initial_seed() >= DRAWN_SEED:
            warnings.warn(
                "torch is not seeded: unless the model's start is read from a file, each process makes another one, and this run"
                " cannot be resumed; put torch.manual_seed(1) before the model",
                stacklevel=2,
            )
        if loss is not None and not callable(loss):
            raise UsageError(
                "loss must be a function (outputs, targets) -> mean loss, such as torch.nn.functional.cross_entropy"
            )
        plain = state.unwrapped(model)
        self._data = {"train": Batches("train", train, plain, device)}
        if test is not None:
            self._data["test"] = Batches("test", test, plain, device)
        try:
            self._model = model.to(device)
        except (AssertionError, RuntimeError) as error:  # torch without CUDA raises the first, a full device the second
            why = str(error).partition("\n")[0]
            raise UsageError(f'device="{device}" cannot be used here ({why}); "cpu" always can') from error
        self._loss, self._measure = loss or _own_loss, measure
        self._optimizer, self._scheduler = optimizer, scheduler
        self._trained = Trained(model)
        self._parameters, self.layers = self._trained.parameters, self._trained.layers
        self._frozen = _frozen(model)
        self.software = f"torch {torch.__version__}"

    def size(self, part: str) -> tuple[int, int]:
        return self._data[part].size() if part in self._data else (0, 1)

    def labels(self) -> np.ndarray:
        return self._data["train"].labels()

    def contents(self, rows: np.ndarray) -> Iterable[bytes]:
        for batch in self._data["train"].of([rows]):
            for tensor in filter(torch.is_tensor, batch.parts):
                yield tensor.cpu().double().numpy().tobytes()

    def try_out(self, rows: np.ndarray, steps: bool) -> tuple[float | None, int]:
        if steps and self._optimizer is None:
            raise UsageError(
                "local steps need an optimiser: give serve one, as in optimizer=torch.optim.AdamW(net.parameters())"
            )
        if self._optimizer and not steps:
            warnings.warn(
                "the optimizer is not used, because the method takes the steps; local.steps = 1 has the optimizer take them",
                stacklevel=2,
            )
        self._step_state = StepState(self._model, self._optimizer if steps else None)
        start = [p.detach().clone() for p in self._parameters]
        self._train()
        loss = self._backward(rows)
        if self._optimizer and steps:
            self._schedule = Schedule(self._optimizer, self._scheduler)
            for p in self._parameters:  # each gets moments now, also one that had no part in this batch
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
            if _shares(p, here):
                p.data = here

    def gradient(self, rows: np.ndarray) -> float | None:
        self._load()
        self._train()
        for p, g in zip(self._parameters, self._g):
            g.zero_()
            p.grad = g if _shares(p, g) else None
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
            g.copy_(p.detach()) if _shares(p, g) else p.detach().clone() for p, g in zip(self._parameters, self._g)
        ]
        losses = []
        for step, rows in enumerate(batches, first):
            self._schedule.to(step)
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
        self._prepare()
        for rows in batches:
            outputs, targets, loss = self._forward(part, rows)
            measured = {"loss": loss}
            classes = compared(self._loss, outputs, targets)
            if classes and classes.counted and classes.right is not None:
                measured["accuracy"] = classes.right / classes.counted
            if self._measure and (not classes or classes.counted):
                measured.update(self._measure(outputs, targets))
            yield classes.counted if classes else len(rows), {name: float(value) for name, value in measured.items()}

    @torch.no_grad()
    def export(self, path: str) -> None:
        """Writes what `load_state_dict` takes."""
        self._prepare()
        tensorfile.write(path, *state.arrays(self._model))

    @torch.no_grad()
    def _load(self) -> None:
        """Puts the question's x and s where the model has them."""
        for p, x in zip(self._parameters, self._x):
            if p.data_ptr() != x.data_ptr():
                as_real(p).copy_(x)
        self._step_state.load(self._s)

    def _train(self) -> None:
        """Training mode, but for what the user has frozen."""
        self._model.train()
        for part in self._frozen:
            part.eval()

    def _backward(self, rows: np.ndarray) -> float | None:
        """Takes the gradient and returns the loss; None where no target of the batch counts."""
        outputs, targets, loss = self._forward("train", rows)
        loss.backward()
        value = float(loss.item())
        if not math.isfinite(value):
            with torch.no_grad():
                classes = compared(self._loss, outputs, targets)
            if classes and not classes.counted:
                return None
        return value

    def _forward(self, part: str, rows: np.ndarray) -> tuple[Any, Any, Any]:
        """A batch's outputs, targets and loss. Where single rows make it fail, the error names the first."""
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
        (batch,) = self._data[part].of([rows])
        outputs = self._model(*batch.inputs, **batch.named)
        return outputs, batch.targets, self._loss(outputs, batch.targets)

    @torch.no_grad()
    def _error(self, part: str, row: int) -> Exception | None:
        self._model.eval()  # batch norm takes no single row otherwise
        try:
            self._outcome(part, np.array([row]))
        except Exception as error:  # noqa: BLE001 (the user's code may raise any)
            return error
        return None

    def _prepare(self) -> None:
        """Makes the model at x ready for use.

        Batch norm's means and variances are taken anew, as torch.optim.swa_utils.update_bn does, but not where they are
        frozen: they follow from x and the data, so nobody keeps or sends them.
        """
        self._load()
        count, batch_size = self.size("train")
        rows = torch.randperm(count)[: max(STATISTICS_ROWS, batch_size)].numpy()
        batches = np.array_split(
            rows, -(-len(rows) // batch_size)
        )  # no batch of one row, of which there is no variance
        self._train()
        momenta = {
            part: part.momentum
            for part in self._model.modules()
            if isinstance(part, BatchNorm) and part.training and part.momentum != 0
        }
        for part in momenta:
            part.reset_running_stats()
            part.momentum = None  # a plain mean over the batches
        for batch in self._data["train"].of(batches) if momenta else ():
            self._model(*batch.inputs, **batch.named)
        for part, momentum in momenta.items():
            part.momentum = momentum
        self._step_state.load(self._s)  # which these passes have moved
        self._model.eval()


def _own_loss(outputs: Any, targets: Any) -> Any:
    """What a model that is given its targets says of them, as Hugging Face's do."""
    loss = getattr(outputs, "loss", None)
    if loss is None:
        raise UsageError(
            "loss must be a function (outputs, targets) -> mean loss, such as torch.nn.functional.cross_entropy: the"
            " model's outputs have no loss of their own"
        )
    return loss


def _frozen(module: torch.nn.Module) -> list[torch.nn.Module]:
    """The parts that the user has put into eval mode to stay there: batch norm, and what has nothing to train.

    A pretrained model comes in eval mode as a whole, and is there to be trained.
    """
    if module.training:
        return [part for child in module.children() for part in _frozen(child)]
    trained = any(p.requires_grad for p in module.parameters())
    return [] if trained and not isinstance(module, BatchNorm) else [module]


def _shares(p: torch.Tensor, numbers: torch.Tensor) -> bool:
    """Whether a parameter can lie where Laconic reads and writes."""
    return p.dtype == numbers.dtype and p.device == numbers.device
