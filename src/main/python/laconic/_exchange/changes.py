"""Finds which of many tensors have changed, with one wait for their devices."""

from __future__ import annotations

from collections.abc import Callable, Container, Mapping, Sequence
from functools import partial
from itertools import accumulate, count
from typing import NamedTuple

import torch

from laconic import _device, _torch_internals

SAMPLE = 4096
"""The size of the sample that shows changes through `.data`, which a tensor's version misses."""

CHUNK = 1 << 22

HOST_CHUNK = 1 << 16
"""On the host a chunk stays in the cache. The allocator would also keep a larger one's memory, behind each result."""

INTEGERS = {1: torch.uint8, 2: torch.int16, 4: torch.int32, 8: torch.int64, 16: torch.int64}


class _Version(NamedTuple):
    writes: tuple[int, int]  # the tensor's id, and its count of changes in place
    dtype: torch.dtype


class _Seen(NamedTuple):
    version: _Version
    shape: torch.Size
    sample: int
    checksum: int | None


class Changes:
    """Remembers the state of each named tensor at the last call of `look`."""

    def __init__(self) -> None:
        self._seen: dict[str, _Seen] = {}

    def look(
        self,
        tensors: Mapping[str, torch.Tensor],
        changing: Container[str],
        resting: Container[str],
        downloads: _device.Downloads,
    ) -> Callable[[], list[str]]:
        """Returns a function to call after `downloads.wait`. It names the tensors that are new or changed since the
        last look.

        changing: tensors for which a new version is a change. Of others the values must differ too, because
        DistributedDataParallel overwrites constant tensors with the same values.
        resting: tensors that are only read if they have a new version.
        """
        versions = {name: _version(tensor) for name, tensor in tensors.items()}
        touched = {name for name in tensors if name not in self._seen or self._seen[name].version != versions[name]}
        numbers: dict[tuple[str, str], int] = {}
        samples: dict[tuple[torch.device, int], dict[tuple[str, str], torch.Tensor]] = {}
        for name, tensor in tensors.items():
            if name in touched or name not in resting:
                samples.setdefault((tensor.device, tensor.element_size()), {})[name, "sample"] = _sample(tensor)
        for alike in samples.values():
            downloads.add(_checksums(list(alike.values())), partial(_note, numbers, list(alike)))
        for name in touched:
            if name not in changing:
                downloads.add(checksum(tensors[name])[None], partial(_note, numbers, [(name, "all")]))

        def changed() -> list[str]:
            before, self._seen = self._seen, {}
            for name, tensor in tensors.items():
                whole = numbers.get((name, "all")) if name in touched else before[name].checksum
                self._seen[name] = (
                    _Seen(versions[name], tensor.shape, numbers[name, "sample"], whole)
                    if (name, "sample") in numbers
                    else before[name]
                )
            unsure = {name for name in touched if name not in before or name in changing}
            # A cast is no change: bitsandbytes casts a bias in its first forward pass.
            cast = {name for name in touched - unsure if before[name].version.writes == versions[name].writes}
            return [
                name
                for name in tensors
                if name in unsure or name not in cast and before[name][1:] != self._seen[name][1:]
            ]

        return changed

    def accept(self, name: str, tensor: torch.Tensor, values: torch.Tensor) -> None:
        """Records that Laconic has written these host values to a tensor, so that this does not count as the script's
        change."""
        values = values.to(tensor.dtype)
        self._seen[name] = _Seen(_version(tensor), tensor.shape, int(checksum(_sample(values))), int(checksum(values)))

    def lend(self, name: str, tensor: torch.Tensor) -> Callable[[], None]:
        """Laconic is about to overwrite a tensor. Call the result when the tensor has its own values again."""
        seen = self._seen.get(name)
        untouched = seen is not None and seen.version == _version(tensor)

        def restored() -> None:
            if seen:
                self._seen[name] = seen._replace(version=_version(tensor)) if untouched else seen

        return restored


def _version(tensor: torch.Tensor) -> _Version:
    return _Version((id(tensor), _torch_internals.version(tensor)), tensor.dtype)


def _sample(tensor: torch.Tensor) -> torch.Tensor:
    if tensor.dim() == 1 and len(tensor) < 2 * SAMPLE:  # as most buffers
        return tensor.detach()
    return tensor.detach().reshape(-1)[:: tensor.numel() // SAMPLE | 1]  # odd, so that the sample is not one column


def _note(numbers: dict[tuple[str, str], int], keys: list[tuple[str, str]], sums: torch.Tensor) -> None:
    numbers.update(zip(keys, sums.tolist()))


def _checksums(vectors: Sequence[torch.Tensor]) -> torch.Tensor:
    """The `checksum` of each short vector, with a few kernels for all. Their values have equally many bytes."""
    size = vectors[0].element_size()
    words = [(each.resolve_conj().clone() if each.is_complex() else each).view(INTEGERS[size]) for each in vectors]
    joined = torch.cat([words[0].new_zeros(1), *words]).long()
    places = torch.arange(len(joined), device=joined.device)
    # the running sums of the values times their places, of the values, and the places
    running = torch.stack([(joined * places).cumsum(0), joined.cumsum(0), places], dim=1)
    ends = torch.stack([running[at] for at in accumulate(map(len, words), initial=0)])
    sums = ends.diff(dim=0)
    return sums[:, 0] - ends[:-1, 2] * sums[:, 1]


def checksum(tensor: torch.Tensor, offset: int = 0) -> torch.Tensor:
    """The sum of each value's bits times its position, on the tensor's device.

    With their offsets, the sums of parts add up to that of the whole.
    """
    flat = tensor.detach().resolve_conj().reshape(-1)
    length = HOST_CHUNK if _device.is_on_host(flat) else CHUNK
    total = None
    for at, chunk in zip(count(offset + 1, length), torch.split(flat, length)):
        words = chunk.clone(memory_format=torch.contiguous_format).view(INTEGERS[flat.element_size()])
        part = torch.arange(at, at + len(words), device=words.device).mul_(words).sum()
        total = part if total is None else total.add_(part)
    assert total is not None, "even an empty tensor has one chunk"
    return total
