"""Carries the noise of Opacus over a restart: its level goes on, and its random numbers are new.

Opacus keeps both in its wrapper of the optimizer, whose `state_dict` has neither. A restarted script would return to
its first `noise_multiplier`. With a seeded `noise_generator` it would also draw its first noise again, and equal noise
cancels in the difference of two updates.
"""

from __future__ import annotations

import gc
import sys
from typing import Any

from laconic._data import generators
from laconic._script import optimizers
from laconic._script.position import Position
from laconic._script.saved_objects import SavedObjects

LEVELS = "noise_multiplier", "max_grad_norm"


class OpacusNoise:
    """Does nothing unless the script has imported Opacus."""

    def __init__(self, objects: SavedObjects, position: Position) -> None:
        self._objects, self._position = objects, position
        self._found: dict[str, _PrivateOptimizer] = {}  # by the name of the optimizer inside
        self._address: tuple[object, ...] = ()

    def renew(self, *address: object) -> None:
        """Makes the noise of this process depend on an address, as in `generators.seed_all`."""
        self._address = address
        for each in self._found.values():
            each.reseed(address)

    def find(self) -> None:
        """Looks for the wrappers and the schedules that the script has made so far."""
        if "opacus" not in sys.modules:
            return
        names = {id(each): name for name, each in self._objects.optimizers.items()}
        for wrapper in _instances("opacus.optimizers", "DPOptimizer"):
            name = names.get(id(optimizers.unwrapped(wrapper)))
            if name and (name not in self._found or self._found[name].wrapper is not wrapper):
                self._found[name] = _PrivateOptimizer(wrapper)
                if self._address:
                    self._found[name].reseed(self._address)
        schedules = _instances("opacus.schedulers", "_NoiseScheduler", "_GradClipScheduler")
        for each in self._found.values():
            each.schedules = {type(one).__name__: one for one in schedules if one.optimizer is each.wrapper}

    def saved(self) -> dict[str, Any]:
        return {name: each.saved(self._position) for name, each in self._found.items()}

    def restore(self, saved: dict[str, Any], target: Position) -> None:
        """target: where the script goes on. For a site that has been absent, that lies after its saved state."""
        self.find()
        for name in self._found.keys() & saved.keys():
            self._found[name].restore(saved[name], target)


class _PrivateOptimizer:
    """A `DPOptimizer`, and the schedules of its levels."""

    def __init__(self, wrapper: Any) -> None:
        self.wrapper = wrapper
        self.schedules: dict[str, Any] = {}
        self._declared = self._levels()  # the script's own, before any training
        self._restored: dict[str, Any] | None = None

    def _levels(self) -> dict[str, float]:
        return {key: float(getattr(self.wrapper, key)) for key in LEVELS}

    def reseed(self, address: tuple[object, ...]) -> None:
        """The script's own seed still counts, because it may be a secret."""
        generator = self.wrapper.generator
        if generator is not None and not self.wrapper.secure_mode:
            generators.seed_each([generator], generators.Secret.of(*address, generator.get_state().tolist()))

    def saved(self, position: Position) -> dict[str, Any]:
        return {
            "levels": self._levels(),
            "declared": self._declared,
            "counts": {name: each.last_epoch for name, each in self.schedules.items()},
            "epoch": position.epoch[1] if position.epoch else None,
        }

    def restore(self, saved: dict[str, Any], target: Position) -> None:
        """Runs at several places on the script's way to the target."""
        epoch = target.epoch[1] + target.skips_epoch() if target.epoch else None
        if saved is self._restored and epoch != saved["epoch"] and not self.schedules:
            return  # The script may have set the levels of the new epoch by hand.
        self._restored = saved

        for key, level in saved["levels"].items():
            # If the user has doubled a level in the script, the run goes on with twice the saved level.
            then, now = saved["declared"][key], self._declared[key]
            if now != then:
                level = level / then * now if then else now
            setattr(self.wrapper, key, level)

        for name in self.schedules.keys() & saved["counts"].keys():
            schedule, count = self.schedules[name], saved["counts"][name]
            schedule.last_epoch = count
            counts_epochs = saved["epoch"] in (count, count - 1)
            if counts_epochs and epoch is not None:
                for _ in range(count, epoch):
                    schedule.step()


def _instances(module: str, *classes: str) -> list[Any]:
    """All objects of these classes. Empty if the script has not imported the module."""
    if module not in sys.modules:
        return []
    kinds = tuple(getattr(sys.modules[module], name) for name in classes)
    return [each for each in gc.get_objects() if issubclass(type(each), kinds)]
