"""Seeds, saves and restores the random number generators of Python, NumPy and torch."""

from __future__ import annotations

import hashlib
import random
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import numpy as np

TWISTER_WORDS, TWISTER_START = 624, 24
"""The state of a Mersenne Twister in words of 32 bits.

In torch's bytes these words begin at this offset, and take 64 bits each.
"""


class Secret(int):
    """A site's seed of 256 bits.

    An address that begins with it sets a generator's whole state, since anyone could try all 32-bit seeds.
    """

    @classmethod
    def of(cls, *address: object) -> Secret:
        return cls.from_bytes(hashlib.blake2b(repr(address).encode(), digest_size=32).digest(), "little")


def _seed(*address: object) -> int:
    return Secret.of(*address) if address and isinstance(address[0], Secret) else seed_of(*address)


def _seed_one(generator: Any, seed: int) -> None:
    """generator: also the module `random` or `np.random`."""
    if isinstance(generator, np.random.Generator):
        generator.bit_generator.state = type(generator.bit_generator)(int(seed)).state
    elif hasattr(generator, "manual_seed"):
        generator.manual_seed(seed % 2**64)
        if isinstance(seed, Secret) and generator.device.type == "cpu":  # There torch uses only 32 bits of a seed.
            state = generator.get_state()
            state.numpy()[TWISTER_START:].view(np.uint64)[:TWISTER_WORDS] = _words(seed)
            generator.set_state(state)
    else:
        generator.seed(_words(seed) if isinstance(seed, Secret) and hasattr(generator, "get_state") else int(seed))


def _words(seed: int) -> np.ndarray:
    return np.frombuffer(hashlib.shake_256(repr(seed).encode()).digest(4 * TWISTER_WORDS), "<u4")


def seed_of(*address: object) -> int:
    """A 32-bit seed that depends only on the arguments."""
    return int.from_bytes(hashlib.blake2b(repr(address).encode(), digest_size=4).digest(), "little")


def seed_all(*address: object) -> None:
    """Seeds the global generators, those of accelerators included."""
    seed = _seed(*address)
    _seed_cpu(seed)
    if "torch" in sys.modules:
        _accelerators().seed_generators(seed % 2**64)


def _accelerators() -> Any:
    """The module `_device`. It imports torch, which a served function may lack and which a script must import first."""
    from laconic import _device

    return _device


def _seed_cpu(seed: int) -> None:
    _seed_one(random, seed)
    _seed_one(np.random, seed)
    if "torch" in sys.modules:
        _seed_one(sys.modules["torch"].default_generator, seed)


def states(accelerators: bool = True) -> tuple[Any, ...]:
    torch = sys.modules["torch"]
    found = random.getstate(), np.random.get_state(), torch.get_rng_state()
    return (*found, *_accelerators().generator_states()) if accelerators else found


def restore(saved: tuple[Any, ...]) -> None:
    """Gives the global generators the states that `states` returned."""
    torch = sys.modules["torch"]
    random.setstate(saved[0])
    np.random.set_state(saved[1])
    torch.set_rng_state(saved[2])
    _accelerators().restore_generators(saved[3:])


@contextmanager
def preserving_generators() -> Iterator[None]:
    """Restores the global generators after the `with` block."""
    before = states()
    try:
        yield
    finally:
        restore(before)


def generators_of(*owners: object) -> list[Any]:
    """The generators among the attributes of loaders and samplers."""
    kinds = sys.modules["torch"].Generator, np.random.Generator, np.random.RandomState, random.Random
    values = [value for owner in owners for value in getattr(owner, "__dict__", {}).values()]
    found = [value for value in values if isinstance(value, kinds) and not isinstance(value, random.SystemRandom)]
    return list({id(value): value for value in found}.values())


def seed_each(generators: Sequence[Any], *address: object) -> None:
    """Seeds generators that `generators_of` found."""
    for number, generator in enumerate(generators):
        _seed_one(generator, _seed(*address, number))


def _state(generator: Any) -> Any:
    if isinstance(generator, np.random.Generator):
        return generator.bit_generator.state
    return generator.getstate() if isinstance(generator, random.Random) else generator.get_state()


def _set_state(generator: Any, state: Any) -> None:
    if isinstance(generator, np.random.Generator):
        generator.bit_generator.state = state
    else:
        (generator.setstate if isinstance(generator, random.Random) else generator.set_state)(state)


class RandomStream:
    """A separate sequence of random numbers.

    Each `with` block continues it, and leaves the script's generators as they were.
    """

    def __init__(self, address: tuple[object, ...], generators: Sequence[Any] = (), accelerators: bool = True) -> None:
        """generators: further ones of the sequence, besides the global ones. accelerators: whether to include the GPUs'
        generators."""
        self._generators, self._accelerators = generators, accelerators
        self._inactive = self._states()
        if accelerators:
            seed_all(*address)
        else:
            _seed_cpu(_seed(*address))
        seed_each(generators, *address)
        self._swap()

    def _states(self) -> tuple[tuple[Any, ...], list[Any]]:
        return states(self._accelerators), [_state(generator) for generator in self._generators]

    def _swap(self) -> None:
        (shared, further), self._inactive = self._inactive, self._states()
        restore(shared)
        for generator, state in zip(self._generators, further):
            _set_state(generator, state)

    def __enter__(self) -> None:
        self._swap()

    def __exit__(self, *_: object) -> None:
        self._swap()
