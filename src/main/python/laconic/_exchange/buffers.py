"""Combines the tensors that change outside the exchanged vector: a model's buffers, an EMA, a layer that is unfrozen
later.

They are not compressed, and a tensor that never changes costs no traffic. Each has one of three rules:

* A parameter that changes is averaged after every round, whether an optimizer moves it or the script, as by merging an
  adapter.
* Batch norm's statistics and an EMA are averaged when the script gets the common model. Sites with their own data pool
  the statistics.
* Any other buffer is copied from the first worker, as by DistributedDataParallel: a mean of masks or codebooks means
  nothing.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Any

import torch

from laconic import _device, _torch_internals
from laconic._channel import group
from laconic._exchange import blocks, packing, sharded, transfer
from laconic._exchange.changes import Changes, checksum
from laconic._exchange.local_tensors import LocalTensors
from laconic._exchange.mirrors import Mirror
from laconic._exchange.packing import STATISTICS
from laconic.errors import UsageError

COUNTER = "num_batches_tracked"
"""The name of batch norm's counter. It advances alike in all workers, so it needs no copy during the training."""

SAMPLED_MAX = 32
"""A round reads so many of the frozen parameters, while none has changed.

A large base has hundreds, and each costs several kernels.
"""

PINNED_MAX = 4 << 20
"""A larger tensor is loaded without pinned memory, and the GPU waits for it."""

HASHED_MAX = 1 << 16  # A parameter with more values gets a checksum, which needs no copy to the host.


class Buffers:
    """The model's buffers and frozen parameters, its mirrors, and parameters outside the model that an optimizer
    holds."""

    def __init__(
        self,
        model: torch.nn.Module,
        exchanged: Iterable[torch.Tensor],
        outside: Mapping[str, torch.Tensor],
        mirrors: dict[str, Mirror],
        local: LocalTensors | None = None,
    ) -> None:
        """exchanged: the parameters that are in the vector. mirrors: those outside the model; the caller may add more
        later."""
        self.outside, self.mirrors = dict(outside), mirrors
        self.local = local or LocalTensors(model)  # These are left out.
        self.following: set[int] = set()  # the ids of parameters that require a gradient, and that no optimizer moves
        self.stepped: set[int] = set()  # the ids of parameters whose optimizer has taken a step
        self.changed: list[str] = []
        """The changed tensors, plus each parameter that an optimizer may move: another worker's batches may change
        it."""
        self.moved: set[str] = set()  # the tensors that this process has changed
        self.share: Callable[[], float] | None = None  # with `data="own"`, this site's weight in pooled statistics
        self.has_frozen_statistics = False
        self.withholds_statistics = False  # in a worker that is set aside, whose statistics grow stale
        self.waiting: dict[str, torch.Tensor] = {}  # in place of the model's tensors; see `LateParameters`
        self._model, self._exchanged = model, list(exchanged)
        self._first_shapes = [p.shape for p in self._exchanged]  # A parameter that is resized leaves the vector.
        self._shapes = set(self._first_shapes)
        self._places: dict[str, tuple[Any, Any]] = {}  # a dict or list, and a key: a module may replace a buffer
        self._mirror_of: dict[str, str] = {}
        self._changes = Changes()
        self.look_now()
        self.changed.clear()
        self.moved.clear()

    def reshard(self) -> None:
        """As `sharded.reshard`, for the model and its mirrors."""
        for owner in self._model, *self.mirrors.values():
            if isinstance(owner, torch.nn.Module):
                sharded.reshard(owner)

    def find(self) -> None:
        """A buffer may appear during the training, as a mask of pruning does."""
        self.reshard()
        self._places, self._mirror_of = {name: (self.outside, name) for name in self.outside}, {}
        exchanged = [p for p, shape in zip(self._exchanged, self._first_shapes) if p.shape == shape]
        seen = set(map(id, [*exchanged, *self.outside.values()])) | self.local.ids()
        for root, owner in {"": self._model, **self.mirrors}.items():
            for name, container, key in _places(owner, f"{root}/" if root else ""):
                tensor = container[key]
                if tensor is None or id(tensor) not in seen and _is_plain(tensor):
                    seen.add(id(tensor))
                    self._places[name] = container, key
                    self._mirror_of.update({name: root} if root else {})
        self._places.update({name: (self.waiting, name) for name in self.waiting})
        self.changed = [name for name in self.changed if name in self]

    def names_of(self, tensors: Iterable[torch.Tensor]) -> list[str]:
        """Leaves out those that are in the vector, local or quantized."""
        self.find()
        ids = set(map(id, tensors))
        return [name for name in self.names if id(self[name]) in ids and not self.is_quantized(name)]

    def without_room(self, values: Mapping[str, torch.Tensor]) -> list[str]:
        """The names for which the model has no tensor outside the vector, or a parameter of another shape."""
        waiting, changed, self.waiting = self.waiting, self.changed, {}
        self.find()
        names = [
            name
            for name, each in values.items()
            if name not in self._places
            or isinstance(own := self._get(name), torch.nn.Parameter)
            and own.shape != each.shape
        ]
        self.waiting, self.changed = waiting, changed
        self.find()
        return names

    def __contains__(self, name: str) -> bool:
        """Whether there is a tensor of this name that has values."""
        tensor = self._get(name)
        return tensor is not None and tensor.numel() > 0

    def _get(self, name: str) -> torch.Tensor | None:
        container, key = self._places.get(name, ({}, None))
        tensor: torch.Tensor | None = container.get(key) if isinstance(container, dict) else container[key]
        return tensor

    def __getitem__(self, name: str) -> torch.Tensor:
        container, key = self._places[name]
        tensor: torch.Tensor = container[key]
        return tensor

    @property
    def names(self) -> list[str]:
        return [name for name in self._places if name in self]

    def without(self, names: Iterable[str], mirrors: Iterable[str]) -> list[str]:
        """The names that belong to none of these mirrors."""
        mirrors = set(mirrors)
        return [name for name in names if name in self and self._mirror_of.get(name) not in mirrors]

    def forget(self, mirrors: Iterable[str]) -> None:
        """Stops combining these mirrors: each worker keeps its own."""
        for name in mirrors:
            del self.mirrors[name]
        self.find()

    @property
    def trained(self) -> list[str]:
        """The changed parameters, except those of an EMA."""
        return [name for name in self.without(self.changed, self.mirrors) if self._is_trained(self[name])]

    def _is_trained(self, tensor: torch.Tensor) -> bool:
        if not isinstance(tensor, torch.nn.Parameter):
            return False
        has_optimizer = id(tensor) in self.stepped or tensor.requires_grad and id(tensor) not in self.following
        return has_optimizer or tensor.is_floating_point() and tensor.shape not in self._shapes

    @property
    def copied(self) -> list[str]:
        """The model's changed buffers that come from the first worker."""
        return [
            name
            for name in self.without(self.changed, self.mirrors)
            if not self._is_averaged(name) and not name.endswith(COUNTER)
        ]

    @property
    def statistics(self) -> list[str]:
        """Those of the model's batch norm."""
        return [name for name in self.without(self.names, self.mirrors) if name.endswith(STATISTICS)]

    def _is_averaged(self, name: str) -> bool:
        tensor, (container, _) = self[name], self._places[name]
        is_weight = isinstance(tensor, torch.nn.Parameter) or any(container is each for each in self.mirrors.values())
        follows = is_weight and (name in self._mirror_of or tensor.shape in self._shapes)
        return tensor.is_floating_point() and (self._is_trained(tensor) or follows or name.endswith(STATISTICS))

    def is_quantized(self, name: str) -> bool:
        """Such a tensor never travels."""
        return _torch_internals.is_quantized(sharded.local(self[name]))

    def size(self, names: Iterable[str]) -> int:
        """The size of these tensors in bytes."""
        return sum(self[name].numel() * self[name].element_size() for name in names)

    def packed_size(self, names: list[str]) -> int:
        """The packed size of these tensors in bytes, without their names. See `packing`."""
        narrow = {name for name in names if self._is_averaged(name) and self[name].dtype != torch.float64}
        return sum(4 * self[name].numel() if name in narrow else 2 * self.size([name]) for name in names)

    def look(self, downloads: _device.Downloads, round: int | None = None) -> Callable[[], list[str]]:
        """Returns a function to call after `downloads.wait`. It updates `changed`, and returns the names changed since
        the last look.

        round: chooses the frozen parameters that are read; None for all.
        """
        self.find()
        own = {name: sharded.local(self[name]) for name in self.names if not self.is_quantized(name)}
        frozen = [name for name in self.without(own, self.mirrors) if isinstance(self[name], torch.nn.Parameter)]
        parts = len(frozen) // SAMPLED_MAX + 1
        resting = (
            set()
            if round is None or set(frozen) & set(self.changed)
            else set(frozen) - set(frozen[round % parts :: parts])
        )
        changes = group.current.on_leader(lambda: self._changes.look(own, set(self.changed), resting, downloads))

        def finish() -> list[str]:
            names = group.current.from_leader(lambda: changes() if changes else [])
            stepped = [name for name in self.names if id(self[name]) in self.stepped and self[name].requires_grad]
            layers = [
                name.removesuffix(each) for name in names for each in STATISTICS if self.share and name.endswith(each)
            ]
            # Each needs the other.
            pooled = [layer + each for layer in layers for each in STATISTICS if layer + each in self]
            self.changed = list(dict.fromkeys([*self.changed, *names, *stepped, *pooled]))
            self.moved.update(names)
            return names + self.look_now() if resting and set(frozen) & set(names) else names

        return finish

    def look_now(self) -> list[str]:
        downloads = _device.Downloads()
        finish = self.look(downloads)
        downloads.wait()
        return finish()

    def pack(self, names: Iterable[str], worker: int, downloads: _device.Downloads, entries: dict[str, bytes]) -> None:
        """Puts the tensors' entries into `entries`, by the end of `downloads.wait`."""

        def add(name: str, averaged: bool, values: torch.Tensor) -> None:
            if averaged and self.share and name.endswith(STATISTICS):
                is_frozen = self.has_frozen_statistics and name not in self._mirror_of
                entries[name] = (
                    packing.copy(name, values, worker) if is_frozen else packing.pooled(name, values, self.share())
                )
            else:
                entries[name] = packing.mean(name, values) if averaged else packing.copy(name, values, worker)

        for name in [each for each in names if not (self.withholds_statistics and each.endswith(STATISTICS))]:
            downloads.add(sharded.local(self[name]).detach(), partial(add, name, self._is_averaged(name)))

    def load_entries(self, entries: Mapping[str, packing.Entry]) -> None:
        """Loads what the JVM has combined."""
        self.find()
        for name, (values, worker) in entries.items():
            if worker is not None and name in self._places:
                self._put(name, values)
            elif name in self and self[name].numel() == values.numel():
                self._put(name, values.view(self[name].shape).to(self[name].dtype))

    @contextmanager
    def using(self, entries: Mapping[str, packing.Entry]) -> Iterator[list[torch.Tensor]]:
        """Loads the entries for the `with` block, and then restores this worker's values.

        Yields the tensors that have an entry.
        """
        self.find()
        own = {name: _device.to_host(self[name], copy=True) for name in entries if self._get(name) is not None}
        restored = [self._changes.lend(name, self[name]) for name in own]
        absent = [self._places[name] for name in entries if name in self._places and name not in own]
        self.load_entries(entries)
        try:
            yield [self[name] for name in entries if name in self]
        finally:
            for name, values in own.items():
                self._put(name, values)
            for container, key in absent:
                container[key] = None
            for each in restored:
                each()

    @contextmanager
    def preserving_mirrors(self) -> Iterator[None]:
        """Undoes what the `with` block does to the mirrors' changed tensors."""
        before = {name: _device.to_host(self[name], copy=True) for name in self.changed if name in self._mirror_of}
        yield
        self.restore(before)

    def values(self, names: Iterable[str], detached: bool = True) -> dict[str, torch.Tensor]:
        return {name: self[name].detach() if detached else self[name] for name in names}

    def restore(self, values: Mapping[str, torch.Tensor]) -> None:
        """Loads the changed tensors of a saved state."""
        self.find()
        known = [name for name in values if name in self._places]
        for name in known:
            self._put(name, _device.to_host(values[name]))
        self.changed = list(dict.fromkeys([*self.changed, *known]))

    @torch.no_grad()
    def _put(self, name: str, values: torch.Tensor) -> None:
        """Overwrites a tensor with values that are on the host."""
        tensor, (container, key) = self._get(name), self._places[name]
        if tensor is None:
            container[key] = tensor = _device.upload(values.clone(), self._exchanged[0].device)
        elif tensor.shape != values.shape:
            tensor.data = _device.upload(values.to(tensor.dtype, copy=True), tensor.device)
        else:
            tensor, values = sharded.local(tensor), sharded.part(values, tensor)
            with torch.inference_mode(tensor.is_inference()), torch.no_grad():
                for place, block in blocks.of(tensor, values):
                    place.copy_(_device.upload(block, tensor.device, pin=values.nbytes <= PINNED_MAX))
        self._changes.accept(name, tensor, values)

    def digests(self) -> dict[str, str]:
        """The shape and a hash of each tensor, except those of mirrors. All processes of a worker must call it."""
        return {
            name: f"{list(self[name].shape)} {_digest(self[name])}" for name in self.without(self.names, self.mirrors)
        }

    def load_initial(
        self, values: Mapping[str, torch.Tensor], digests: Mapping[str, str], own: Mapping[str, str], worker: str
    ) -> None:
        """Loads another worker's initial tensors.

        Raises a UsageError if that worker's `digests` have other names or shapes.
        """
        theirs, ours = ({name: digest.rpartition(" ")[0] for name, digest in each.items()} for each in (digests, own))
        for name in {**ours, **theirs}:
            if ours.get(name) != theirs.get(name):
                raise UsageError(
                    f"the workers' models differ: {name} is {ours.get(name, 'missing')} in {worker} and"
                    f" {theirs.get(name, 'missing')} in the first worker; all must build the same model"
                )
        for name in values.keys() - self.changed:
            self._put(name, _device.to_host(values[name]))


def _places(owner: Mirror, prefix: str) -> Iterator[tuple[str, Any, Any]]:
    """Each tensor's name, container and key."""
    if not isinstance(owner, torch.nn.Module):
        yield from ((f"{prefix}{key}", owner, key) for key in (owner if isinstance(owner, dict) else range(len(owner))))
        return
    for path, module in owner.named_modules():
        for container, keys in _torch_internals.own_tensors(module):
            yield from ((f"{prefix}{path}.{key}" if path else prefix + key, container, key) for key in keys)


def _is_plain(tensor: torch.Tensor) -> bool:
    return (
        not torch.nn.parameter.is_lazy(tensor)
        and tensor.layout == torch.strided
        and not tensor.is_quantized
        and not tensor.is_meta
    )


def _digest(tensor: torch.Tensor) -> str:
    # Each process sums its own rows, on their device.
    if isinstance(tensor, torch.nn.Parameter) and tensor.numel() > HASHED_MAX:
        own = sum(
            checksum(each, sharded.offset(tensor)).item()
            for each in _torch_internals.inner_tensors(sharded.local(tensor))
        )
        return str(sum(group.current.all_gather(own * sharded.is_first_holder(tensor))) % 2**64)
    hashed = hashlib.sha1(usedforsecurity=False)
    for each in _torch_internals.inner_tensors(sharded.gathered(tensor)):
        hashed.update(transfer.bytes_of(_device.to_host(each, copy=True)))  # NumPy would fix the size of the original.
    return hashed.hexdigest()[:16]
