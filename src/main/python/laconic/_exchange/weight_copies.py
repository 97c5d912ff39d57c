"""Moves an optimizer's own copies of the weights whenever an exchange moves the weights.

Master weights, MADGRAD's start and a schedule-free optimizer's second point are such copies. An optimizer writes the
weights from them, and would so undo every merge.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from typing import Any
from weakref import WeakKeyDictionary

import torch
from torch.optim import Optimizer

from laconic import _device, _torch_internals
from laconic._exchange import blocks, sharded
from laconic._exchange.room import Room
from laconic._exchange.trained_parameters import Spans, TrainedParameters, sample
from laconic.errors import UsageError

CLOSE = 0.01
"""An entry of an optimizer's state is a copy if it first differs from the weights by at most this share of their
norm."""

AVERAGED_BY_TORCH = "ax"
"""The only copy that one of torch's own optimizers makes: ASGD's."""


class WeightCopies:
    """Finds the copies, by comparing each new key of an optimizer's state with the weights."""

    def __init__(self, trained: TrainedParameters) -> None:
        self._trained = trained
        self._index = trained.indexes
        self._keys: WeakKeyDictionary[Optimizer, dict[Any, bool]] = WeakKeyDictionary()  # whether each key is a copy
        # samples before its first step
        self._before: WeakKeyDictionary[Optimizer, dict[int, torch.Tensor]] = WeakKeyDictionary()
        self.masters: dict[int, torch.Tensor] = {}
        """By parameter, the tensor that an optimizer holds in its place, and that the script copies into the model."""

    def __bool__(self) -> bool:
        return bool(self.masters) or any(any(keys.values()) for keys in self._keys.values())

    def find_at_start(self, optimizers: list[Optimizer]) -> None:
        """Call it before the first exchange, while master weights equal the model's."""
        held = {id(p): p for optimizer in optimizers for group in optimizer.param_groups for p in group["params"]}
        free = [index for index, p in enumerate(self._trained.parameters) if id(p) not in held]
        for master in [p for p in held.values() if id(p) not in self._index]:
            if (
                index := next((index for index in free if _equal(master, self._trained.parameters[index])), None)
            ) is not None:
                free.remove(index)
                self.masters[index] = master
        for optimizer in optimizers:
            self.after_step(optimizer)

    def take_masters(self) -> None:
        """Copies the master weights into the model.

        A round may end inside the optimizer's step, before the script does that.
        """
        for index, master in self.masters.items():
            self._trained.tensor(index).copy_(master.detach())

    def before_step(self, optimizer: Optimizer) -> None:
        if not is_of_torch(optimizer) and optimizer not in self._before:
            held = [p for group in optimizer.param_groups for p in group["params"] if id(p) in self._index]
            self._before[optimizer] = {id(p): sample(p) for p in held}

    def after_step(self, optimizer: Optimizer) -> None:
        known = self._keys.setdefault(optimizer, {})
        if known.keys() >= set().union(*[each for each in optimizer.state.values() if isinstance(each, dict)]):
            states = []  # as after most steps
        else:
            states = [
                (p, each) for p, each in optimizer.state.items() if id(p) in self._index and isinstance(each, dict)
            ]
        first = not known
        for key in {key for _, state in states for key in state} - known.keys():
            pairs = [(p, state[key]) for p, state in states if _fits(state.get(key), p)]
            if first and is_of_torch(optimizer):
                known[key] = key == AVERAGED_BY_TORCH
            else:
                known[key] = bool(pairs) and _are_copies(pairs, self._before.get(optimizer))
        if self._trained.is_sharded and self:
            raise UsageError(
                f"{type(optimizer).__name__} has copies of the sharded weights: take another optimizer, "
                "and FSDP2's mixed precision"
            )

    def _places(self) -> Iterator[tuple[int, dict[Any, torch.Tensor], Any]]:
        """Each copy's parameter, dict and key. A wrapper may share the state of its optimizer."""
        seen = set()
        for optimizer, keys in self._keys.items():
            for key in sorted([key for key in keys if keys[key]], key=str):
                for p, state in optimizer.state.items():
                    if (
                        id(p) in self._index
                        and _fits(state.get(key), p)
                        and id(state[key]) not in seen
                        and state[key] is not p
                    ):
                        seen.add(id(state[key]))
                        yield self._index[id(p)], state, key

    @contextmanager
    def following(self, spans: Spans) -> Iterator[None]:
        """Whatever the `with` block adds to these spans of the weights is also added to the copies."""
        copies: dict[int, list[torch.Tensor]] = {index: [master] for index, master in self.masters.items()}
        for index, state, key in self._places():
            copies.setdefault(index, []).append(state[key])
        pieces = [piece for piece in self._trained.pieces(spans) if piece.parameter in copies] if copies else []
        is_whole = pieces and spans is self._trained.whole
        keep = Room(self._trained.devices()).copy if is_whole else torch.clone
        before = [keep(self._trained.values(piece)) for piece in pieces]
        yield
        for piece, old in zip(pieces, before):
            for copy in copies[piece.parameter]:
                with blocks.writing(copy.detach(), piece.inside) as values:
                    values.copy_(_moved(values, old, self._trained.values(piece)))

    def reset(self) -> None:
        """Makes all copies equal to the weights."""
        for index, copy in [*self.masters.items(), *((index, state[key]) for index, state, key in self._places())]:
            copy.detach().copy_(self._trained.tensor(index))

    def saved(self, optimizers: Mapping[str, Optimizer]) -> dict[str, Any]:
        """The keys of the copies, the master weights, and the weights to which all of them belong now."""
        keys = {
            name: [key for key, is_copy in self._keys.get(each, {}).items() if is_copy]
            for name, each in optimizers.items()
        }
        indexes = {*self.masters, *(index for index, _, _ in self._places())}
        masters = {index: master.detach() for index, master in self.masters.items()}
        return {"keys": keys, "masters": masters, "weights": {index: self._trained.tensor(index) for index in indexes}}

    def restore(self, saved: Mapping[str, Any], optimizers: Mapping[str, Optimizer], states: Mapping[str, Any]) -> None:
        """The optimizers have loaded these states. Moves the copies from the saved weights to the present ones."""
        for name in saved["keys"].keys() & optimizers.keys():
            self._keys.setdefault(optimizers[name], {}).update(dict.fromkeys(saved["keys"][name], True))
        copies = [(index, state[key].detach()) for index, state, key in self._places() if index in saved["weights"]]
        addresses = {copy.data_ptr() for _, copy in copies}
        for state in [each for name in optimizers for each in states.get(name, {}).get("state", {}).values()]:
            for key, each in state.items() if isinstance(state, dict) else ():
                if type(each) is torch.Tensor and each.layout == torch.strided and each.data_ptr() in addresses:
                    state[key] = each.clone()  # The optimizer has taken it without a copy, and may load it again.
        for index, copy in copies:
            _move(copy, copy, saved["weights"][index], self._trained.tensor(index))
        for index in saved["masters"].keys() & self.masters.keys():
            master = self.masters[index].detach()
            _move(master, saved["masters"][index], saved["weights"][index], self._trained.tensor(index))

    def offsets(self) -> Iterator[tuple[str, torch.Tensor]]:
        """How far each copy is from its weight. Master weights are left out: they differ only by rounding."""
        for name, (index, copy) in self._named().items():
            if not _equal(copy, self._trained.tensor(index)):
                yield name, _wide(copy) - self._trained.tensor(index).to(copy.device)

    def packed_size(self) -> int:
        """The most bytes that the offsets take, without their names. `packing` doubles the bytes of float64."""
        copies = [state[key] for _, state, key in self._places()]
        return sum(copy.numel() * (16 if copy.dtype == torch.float64 else 4) for copy in copies)

    def set_offsets(self, offsets: Mapping[str, torch.Tensor]) -> None:
        for name, (index, copy) in self._named().items():
            if name in offsets:
                copy.copy_(offsets[name].view(copy.shape).to(copy.device) + self._trained.tensor(index).to(copy.device))

    def names(self) -> list[str]:
        """Those that `offsets` may give."""
        return list(self._named())

    def _named(self) -> dict[str, tuple[int, torch.Tensor]]:
        return {f"optimizer/{index}/{key}": (index, state[key].detach()) for index, state, key in self._places()}


def is_of_torch(optimizer: Optimizer) -> bool:
    return type(optimizer).__module__.startswith(("torch.optim", "torch.distributed.optim"))


def _fits(value: Any, p: torch.Tensor) -> bool:
    is_plain = isinstance(value, torch.Tensor) and not _torch_internals.is_quantized(sharded.local(value))
    return is_plain and value.is_floating_point() and p.is_floating_point() and value.shape == p.shape


def _equal(copy: torch.Tensor, p: torch.Tensor) -> bool:
    if not _fits(copy, p) or sharded.local(copy).shape != sharded.local(p).shape:
        return False
    pairs = blocks.of(sharded.local(copy).detach(), sharded.local(p).detach())
    return all(torch.equal(values.to(weights), weights) for values, weights in pairs)


def _are_copies(pairs: list[tuple[torch.Tensor, torch.Tensor]], before: Mapping[int, torch.Tensor] | None) -> bool:
    """pairs: each parameter and its entry. before: samples of the parameters before the optimizer's first step."""

    def joined(samples: Iterable[torch.Tensor]) -> torch.Tensor:
        return torch.cat([each.to(pairs[0][0].device) for each in samples])

    entries, now = joined(sample(entry) for _, entry in pairs), joined(sample(p) for p, _ in pairs)
    earlier = joined(before[id(p)] for p, _ in pairs) if before and all(id(p) in before for p, _ in pairs) else now
    entries, now, earlier = _device.to_host(torch.stack([entries, now, earlier]))
    return bool(now.any()) and any((entries - weights).norm() <= CLOSE * weights.norm() for weights in (now, earlier))


def _wide(tensor: torch.Tensor) -> torch.Tensor:
    return tensor.to(torch.promote_types(tensor.dtype, torch.float32))


def _move(target: torch.Tensor, copy: torch.Tensor, before: torch.Tensor, after: torch.Tensor) -> None:
    for place, *others in blocks.of(target, copy, before, after):
        place.copy_(_moved(*others))


def _moved(copy: torch.Tensor, before: torch.Tensor, after: torch.Tensor) -> torch.Tensor:
    """The copy, moved as the weight has moved from `before` to `after`.

    It keeps its bits where the weight has not moved.
    """
    before, after = before.to(copy.device), after.to(copy.device)
    return torch.where(before == after, copy, (_wide(copy) - before + after).to(copy.dtype))
