"""Averages the tensors that change outside the exchanged vector: batch norm's statistics, an EMA, a layer that is unfrozen later.

They are not compressed. Buffers are averaged when the script gets the common model, and trained parameters after every round.
A tensor that never changes costs no traffic.
"""

from __future__ import annotations

import hashlib
import struct
from collections.abc import Iterator, Mapping
from contextlib import contextmanager

import numpy as np
import torch

from laconic.errors import UsageError

SAMPLE = 4096
"""The size of the sample that shows whether a tensor has changed. Its version counter misses changes through `.data`."""

COPIED = "="
"""The name prefix of an integer tensor, such as a counter. The first worker's values replace the mean, and travel in 16-bit pieces."""


class Buffers:
    """The model's buffers and frozen parameters, and parameters outside the model that an optimizer holds."""

    def __init__(self, model: torch.nn.Module, exchanged: set[int], outside: Mapping[str, torch.Tensor]) -> None:
        """exchanged: the ids of the parameters that are in the vector."""
        self.outside = dict(outside)
        self._places: dict[str, tuple[torch.nn.Module, str]] = {}  # A module may replace a buffer.
        seen = set(exchanged)
        for prefix, module in model.named_modules():
            for name, tensor in [*module.named_parameters(recurse=False), *module.named_buffers(recurse=False)]:
                plain = tensor.layout == torch.strided and not tensor.is_quantized and not tensor.is_meta
                if plain and tensor.numel() and id(tensor) not in seen and name not in module._non_persistent_buffers_set:
                    seen.add(id(tensor))
                    self._places[f"{prefix}.{name}".lstrip(".")] = module, name
        self.names = [*self._places, *self.outside]
        self.changed: list[str] = []
        self.trained: list[str] = []  # the changed tensors that an optimizer updates
        self._unchanged = {name: _fingerprint(self[name]) for name in self.names}

    def __getitem__(self, name: str) -> torch.Tensor:
        tensor: torch.Tensor = self.outside[name] if name in self.outside else getattr(*self._places[name])
        return tensor

    def find_changes(self) -> list[str]:
        """Updates `changed` and `trained`. Returns the names that are new in `trained`."""
        for name, (version, sample) in list(self._unchanged.items()):
            now = _fingerprint(self[name])
            if now[0] != version or not torch.equal(now[1], sample):
                del self._unchanged[name]
                self.changed.append(name)
        new = [name for name in self.changed if name not in self.trained and _is_trained(self[name])]
        self.trained += new
        return new

    def packed(self) -> bytes:
        """The changed tensors as Laconic averages them: for each a name, a count, and that many float32."""
        parts = []
        for name in self.changed:
            tensor = self[name].detach().cpu()
            if tensor.is_floating_point():
                text, numbers = name.encode(), tensor.float().numpy()
            elif tensor.is_complex():
                continue
            else:
                text, numbers = (COPIED + name).encode(), tensor.long().numpy().astype("<i8").reshape(-1).view("<u2")
            parts += [struct.pack("<I", len(text)), text, struct.pack("<I", numbers.size), numbers.astype("<f4").tobytes()]
        return b"".join(parts)

    def load_mean(self, packed: bytes, only_trained: bool = False) -> None:
        """Loads the workers' mean, which the JVM has computed."""
        means = _unpacked(packed)
        self.load({name: means[name] for name in means if name in (self.trained if only_trained else self.names)})

    @contextmanager
    def using(self, packed: bytes) -> Iterator[list[torch.Tensor]]:
        """Loads the mean for the `with` block, and then restores this worker's values. Yields the tensors that have a mean."""
        own = {name: self[name].detach().clone() for name in _unpacked(packed) if name in self.names}
        self.load_mean(packed)
        try:
            yield [self[name] for name in own]
        finally:
            self.load(own)

    def digests(self) -> dict[str, str]:
        """The shape and a hash of each tensor."""
        return {name: f"{list(self[name].shape)} {_digest(self[name])}" for name in self.names}

    def values(self, names: list[str]) -> dict[str, torch.Tensor]:
        return {name: self[name].detach() for name in names}

    @torch.no_grad()
    def load(self, values: Mapping[str, torch.Tensor]) -> None:
        for name, value in values.items():
            if name in self.names and self[name].numel() == value.numel():
                self[name].copy_(value.view(self[name].shape))

    def load_initial(self, values: Mapping[str, torch.Tensor], digests: Mapping[str, str], worker: str) -> None:
        """Loads another worker's initial tensors. Raises a UsageError if their names or shapes differ."""
        theirs = {name: digest.rpartition(" ")[0] for name, digest in digests.items()}
        own = {name: str(list(self[name].shape)) for name in self.names}
        for name in {**own, **theirs}:
            if own.get(name) != theirs.get(name):
                raise UsageError(
                    f"the workers' models differ: {name} is {own.get(name, 'missing')} in {worker} and"
                    f" {theirs.get(name, 'missing')} in the first worker; all must build the same model"
                )
        self.load(values)
        self._unchanged.update({name: _fingerprint(self[name]) for name in values if name in self._unchanged})


def _is_trained(tensor: torch.Tensor) -> bool:
    return isinstance(tensor, torch.nn.Parameter) and tensor.requires_grad


def _bytes(tensor: torch.Tensor) -> torch.Tensor:
    return tensor.detach().resolve_conj().reshape(-1).clone(memory_format=torch.contiguous_format).view(torch.uint8)


def _fingerprint(tensor: torch.Tensor) -> tuple[int, torch.Tensor]:
    step = tensor.numel() // SAMPLE | 1  # odd, so that the sample is not one column
    return 0 if tensor.is_inference() else tensor._version, _bytes(tensor.detach().reshape(-1)[::step]).cpu()


def _digest(tensor: torch.Tensor) -> str:
    return hashlib.sha1(_bytes(tensor).cpu().numpy().data, usedforsecurity=False).hexdigest()[:16]


def _unpacked(packed: bytes) -> dict[str, torch.Tensor]:
    found, at = {}, 0
    while at < len(packed):
        (size,) = struct.unpack_from("<I", packed, at)
        (count,) = struct.unpack_from("<I", packed, at + 4 + size)
        numbers = np.frombuffer(packed, "<f4", count, at + 8 + size)
        name = packed[at + 4 : at + 4 + size].decode()
        values = numbers.astype("<u2").view("<i8") if name.startswith(COPIED) else numbers.astype(np.float32)
        found[name.removeprefix(COPIED)] = torch.from_numpy(values)
        at += 8 + size + 4 * count
    return found
