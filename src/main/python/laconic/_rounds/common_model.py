"""Evaluates, exports and finally installs the common model in a training loop."""

from __future__ import annotations

import traceback
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, contextmanager
from functools import partial
from typing import Any, Protocol

import torch

from laconic import _device
from laconic._channel import group
from laconic._data.generators import preserving_generators
from laconic._exchange import local_tensors, model_file, packing, sharded
from laconic._exchange.buffers import Buffers
from laconic._exchange.common_reader import CommonReader
from laconic._exchange.exchange import Exchange
from laconic._rounds.connection import Connection, Request
from laconic._rounds.rounds import Rounds
from laconic.errors import UsageError

Evaluate = Callable[[], Mapping[str, Any]]

Weights = Callable[[], "Mapping[str, torch.Tensor] | None"]
"""Gives a `state_dict` of the unwrapped model, or None for the common model."""


class Waiting(Protocol):
    """The saved tensors for which a restarted script's model has no place yet."""

    def with_waiting(self, arrays: dict[str, model_file.LazyArray]) -> dict[str, model_file.LazyArray]: ...

    def finish(self) -> None: ...


class CommonModel:
    """Handles a loop's requests about the common model. Their bytes are the workers' combined buffers."""

    def __init__(
        self,
        connection: Connection,
        rounds: Rounds,
        exchange: Exchange,
        model: torch.nn.Module,
        buffers: Buffers,
        late: Waiting,
        evaluate: Evaluate | None,
        site: Callable[[], str],
        final_weights: Weights,
    ) -> None:
        """site: gives this site's name. final_weights: may replace the common weights at the end, as an EMA does."""
        self._connection, self._rounds, self._exchange = connection, rounds, exchange
        self._model, self._buffers, self._late, self._evaluate = model, buffers, late, evaluate
        self.can_evaluate = evaluate is not None
        self.evaluating = False
        self._site, self._final_weights = site, final_weights
        self._final: Request | None = None  # the request `end`, until the script has left its block
        self._final_parameters: list[torch.Tensor] = []  # only if the JVM cannot send them again

    def evaluation(self, request: Request) -> dict[str, Any]:
        if self._evaluate is None:
            return {}
        with self._evaluating(), self._rounds.preserving_own_model(), self._buffers.using(_entries(request)):
            self._exchange.load()
            return _measured(self._evaluate)

    def score(self) -> dict[str, float]:
        """The script's `evaluate` of the model as it is."""
        if self._evaluate is None:
            return {}
        with self._evaluating():
            return _measured(self._evaluate)

    @contextmanager
    def _evaluating(self) -> Iterator[None]:
        modes = [(module, module.training) for module in self._model.modules()]
        self._model.eval()
        self.evaluating = True
        with torch.no_grad(), preserving_generators():
            yield
        self.evaluating = False
        for module, training in modes:
            module.training = training

    def export(self, request: Request) -> None:
        """Needs only the leader, because the followers are gone after an error."""
        self._buffers.reshard()
        try:
            group.current.on_leader(lambda: self._export(request, request["path"], with_local=False))
        except OSError:
            if not request.get("optional"):
                raise
            traceback.print_exc()  # The JVM finds no file, and the training goes on.

    def _export(self, request: Request, path: str, with_local: bool) -> str:
        with self._buffers.using(_entries(request)) as changed, self._common_weights() as common:
            trained = set(map(id, [*self._exchange.trained.parameters, *changed])) | self._buffers.local.ids()
            choose = dict if with_local else partial(self._connection.channel.gate.part, "model file")
            arrays = model_file.arrays(self._model, trained, self._final_weights(), choose, common)
            return model_file.write(path, self._late.with_waiting(arrays))

    def _export_for_machine(self, request: Request) -> None:
        """The file equals the one in the run directory."""
        try:
            self._export(request, request["path"], with_local=False)
        except OSError as error:
            self._connection.report_unsaved(request["path"], error)

    def _export_for_site(self, request: Request) -> None:
        try:
            path = self._export(request, local_tensors.site_file(self._site()), with_local=True)
            print(f"This site's model, with its local tensors, is in {path}")
        except OSError as error:
            self._connection.warn(
                f"The model file of {self._site()} cannot be written: {error.strerror}. "
                "LACONIC_SITE_MODELS can name another folder."
            )

    @contextmanager
    def _common_weights(self) -> Iterator[dict[str, model_file.Pieces]]:
        """Yields the common parameters, or loads them for the `with` block if the module's state needs that."""
        with closing(CommonReader(self._exchange, self._model)) as reader:
            if (common := reader.by_name()) is not None:
                yield common
                return
        with self._rounds.preserving_own_model():
            self._exchange.load()
            yield {}

    def load_final(self, request: Request, is_in_block: bool) -> None:
        """is_in_block: whether the script still has to leave its block, which may change the model."""
        connection, exchange = self._connection, self._exchange
        if connection.state.failed:
            return
        if "path" in request:
            self._buffers.reshard()
            group.current.from_leader(lambda: self._export_for_machine(request))
        self._late.finish()
        if self._buffers.local.patterns:
            self._buffers.reshard()
            group.current.from_leader(lambda: self._export_for_site(request))
        residual_check = self._rounds.residual_check
        with exchange.copies.following(exchange.trained.whole):
            exchange.load(residual_check.see_final if residual_check else None)
        warning = residual_check and residual_check.warning(connection.sharing.worker)
        if warning:
            connection.warn(warning)
        self._complete(request)
        if is_in_block:
            self._final = request
            if not request.get("stays"):
                self._final_parameters = [_device.to_host(each, copy=True) for each in exchange.trained.tensors()]

    def _complete(self, request: Request) -> None:
        entries = _entries(request)
        self._buffers.load_entries(entries)
        self._exchange.copies.set_offsets({name: entry.values for name, entry in entries.items()})
        weights = self._final_weights()
        if weights:
            sharded.load_state(model_file.unwrapped(self._model), weights, strict=False)

    def restore_final(self) -> None:
        """Restores the final model, which the script may have changed while it left the block."""
        request, self._final = self._final, None
        if not request:
            return
        with self._exchange.copies.following(self._exchange.trained.whole):
            if request.get("stays"):  # The JVM answers until the script exits.
                self._exchange.load()
            for tensor, final in zip(self._exchange.trained.tensors(), self._final_parameters):
                tensor.copy_(final)
        self._final_parameters = []
        self._complete(request)


def _measured(evaluate: Evaluate) -> dict[str, float]:
    numbers = evaluate()
    if not isinstance(numbers, Mapping):
        raise UsageError(f"evaluate must return a dict of numbers, it returned a {type(numbers).__name__}")
    return {name: float(value) for name, value in numbers.items()}  # A value may be a view of a buffer.


def _entries(request: Request) -> dict[str, packing.Entry]:
    return packing.unpacked(request.get("bytes", b""))
