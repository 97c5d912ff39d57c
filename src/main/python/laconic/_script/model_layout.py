"""Describes how a script has rebuilt its model during the training, and rebuilds a new process's model in the same way.

Suppose that a script unties its head in epoch 3, and is restarted in epoch 5. The new process has a tied head, and
skips epoch 3. A **layout** says that `head.weight` is a parameter of its own. It has only numbers and texts, so it can
travel to a peer. Its names are those without wrappers, and its keys are a stored format.
"""

from __future__ import annotations

import copy
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any, NamedTuple, TypedDict

import torch
from torch.nn import Module, Parameter

from laconic._exchange import model_file

LATE = -2
"""The place of the first parameter that the model did not have at the start. The next one has -3.

Any other parameter's place is its index in `SavedObjects.tensors`.
"""

OF_ALL_MODULES = frozenset(vars(Module()))

ITEMS_MAX = 100
"""A longer list or dict is no setting of a module."""


class Slot(TypedDict):
    place: int
    shape: list[int] | None  # None if it is lazy or quantized


Slots = dict[str, Slot | None]
"""By the name of a parameter that differs from the start. None for one that is gone."""


class Recipe(TypedDict):
    """A module that the script has made."""

    kind: str
    attributes: dict[str, Any] | None  # None if numbers and texts cannot describe the module
    training: bool
    parameters: list[str]
    buffers: list[str]


class Layout(TypedDict, total=False):
    """Empty if the model has the parameters of its start."""

    slots: Slots
    names: dict[int, str]  # by place, the name under which the parameter's values are saved
    frozen: list[int]  # the places of late parameters that require no gradient
    modules: dict[str, Recipe | str | None]  # a module that is new, has come from that path, or is gone
    attributes: dict[str, dict[str, Any]]  # the changed settings of the other modules, by their paths at the start
    since: int  # the step at which the slots were first seen
    renews: bool  # whether the script has replaced a late parameter by another such, as for a new adapter


class Part(NamedTuple):
    outer: Module  # with its wrappers
    module: Module


class CannotRebuild(Exception):
    """The argument is the name of a parameter or a module."""


class ModelLayout:
    """Create this object before any training."""

    def __init__(self, model: Module, tensors: list[torch.Tensor]) -> None:
        """tensors: those of `SavedObjects`."""
        self._model, self._tensors = model, tensors
        self._places = {id(p): place for place, p in enumerate(tensors)}
        self._parts = self.parts()
        self._settings = {path: _settings(part.module) for path, part in self._parts.items()}
        self._start = self._slots()[0]
        self._modules: list[Module] = []  # as of the last search for changes. They keep the outline's ids in use
        self._outline: list[object] | None = None
        self._changes: tuple[Slots, list[torch.Tensor]] = {}, []

    def parts(self) -> dict[str, Part]:
        return dict(_parts(self._model, ""))

    def parameters(self) -> dict[str, torch.Tensor]:
        """Under each of their names."""
        return {
            _joined(path, key): p
            for path, part in self.parts().items()
            for key, p in part.module._parameters.items()
            if p is not None
        }

    def _slots(self) -> tuple[dict[str, Slot], list[torch.Tensor]]:
        found = self.parameters()
        late = {id(found[name]): found[name] for name in sorted(found) if id(found[name]) not in self._places}
        places = {**self._places, **{key: LATE - index for index, key in enumerate(late)}}
        return {name: Slot(place=places[id(p)], shape=_shape(p)) for name, p in found.items()}, list(late.values())

    def changes(self) -> tuple[Slots, list[torch.Tensor]]:
        """What differs from the start, and the late parameters in the order of their places."""
        if _outline(self._modules) != self._outline:
            now, late = self._slots()
            changed = [name for name in {**self._start, **now} if not _is_same(self._start.get(name), now.get(name))]
            self._modules, self._changes = (
                list(self._model.modules()),
                ({name: now.get(name) for name in changed}, late),
            )
            self._outline = _outline(self._modules)
        return self._changes

    def names_at_start(self) -> dict[int, str]:
        return {slot["place"]: name for name, slot in self._start.items()}

    def describe(self, slots: Slots, since: int, renews: bool) -> Layout:
        """slots: those of `changes`."""
        if not slots:
            return {}
        now, parts = self.parameters(), self.parts()
        held = {slot["place"]: now[name] for name, slot in slots.items() if slot}
        names = {id(p): name for name, p in self._model.named_parameters()}
        origins = {id(part.module): path for path, part in self._parts.items()}
        modules: dict[str, Recipe | str | None] = dict.fromkeys(path for path in self._parts if path not in parts)
        for path, (_, module) in parts.items():
            if path not in self._parts or self._parts[path].module is not module:
                modules[path] = origins[id(module)] if id(module) in origins else _recipe(module)
        attributes = {}
        for path, then in self._settings.items():
            settings = _settings(self._parts[path].module).items()
            if changed := {key: each for key, each in settings if key not in then or then[key] != each}:
                attributes[path] = changed
        return Layout(
            slots=slots,
            names={place: names[id(p)] for place, p in held.items()},
            frozen=[place for place, p in held.items() if place < 0 and not p.requires_grad],
            modules=modules,
            attributes=attributes,
            since=since,
            renews=renews,
        )

    def lacking(self, slots: Slots) -> list[str]:
        """The names at which the model is not as the slots say. A script may have let a parameter grow further."""
        now, late = self.parameters(), dict[int, int]()

        def is_there(name: str, slot: Slot | None) -> bool:
            p = now.get(name)
            if slot is None or p is None:
                return slot is None and p is None
            if slot["place"] < 0:
                is_own = id(p) not in self._places and late.setdefault(slot["place"], id(p)) == id(p)
                return is_own and list(late.values()).count(id(p)) == 1 and _covers(_shape(p), slot["shape"])
            at_start = [each["shape"] for each in self._start.values() if each["place"] == slot["place"]]
            has_shape = _shape(p) == slot["shape"] or _shape(p) not in at_start and _covers(_shape(p), slot["shape"])
            return self._places.get(id(p)) == slot["place"] and has_shape

        return [name for name, slot in slots.items() if not is_there(name, slot)]

    def rebuild(self, layout: Layout, values: Mapping[str, torch.Tensor]) -> bool:
        """Makes the changes that the script has not made. Returns whether these include a new module.

        values: the saved tensors. Raises CannotRebuild before it changes anything.
        """
        parts, present = self._planned_parts(layout), self.parameters()
        slots, lacking = layout["slots"], self.lacking(layout["slots"])
        own = {slot["place"]: present[name] for name, slot in slots.items() if slot and name not in lacking}
        known = {id(part.module) for part in [*self.parts().values(), *self._parts.values()]}
        saved = {place: values[name] for place, name in layout["names"].items() if name in values}
        for name in lacking:
            (path, _, key), slot = name.rpartition("."), slots[name]
            if slot is None and path in parts and parts[path].module._parameters.get(key) is not None:
                raise CannotRebuild(name)  # A hook computes it now, as after pruning.
            # A quantized weight has no saved values.
            needs_values = slot and slot["place"] < 0 and not (name in present and slot["place"] in layout["frozen"])
            if slot and (path not in parts or needs_values and slot["place"] not in own.keys() | saved.keys()):
                raise CannotRebuild(name)
        for path in layout["modules"]:
            parent, _, key = path.rpartition(".")
            if path in parts:
                setattr(parts[parent].module, key, parts[path].outer)
            elif parent in parts:
                parts[parent].module._modules.pop(key, None)
        for path, attributes in layout["attributes"].items():
            if path in self._parts:
                vars(self._parts[path].module).update(attributes)
        for name, slot in slots.items():
            if slot:
                (path, _, key), place = name.rpartition("."), slot["place"]
                if place >= 0:
                    own[place] = p = self._tensors[place]
                    if name in lacking and place in saved and p.shape != saved[place].shape:
                        p.data, p.grad = saved[place].to(p.device, copy=True), None
                elif place not in own and place in saved:
                    device = present.get(name, self._tensors[0]).device
                    own[place] = Parameter(saved[place].to(device, copy=True), place not in layout["frozen"])
                if place in own:
                    setattr(parts[path].module, key, own[place])
        for part in parts.values():
            _follow_vocabulary(part.module, list(own.values()))
        return any(id(part.module) not in known for part in parts.values())

    def _planned_parts(self, layout: Layout) -> dict[str, Part]:
        """The module for each path of the layout. Those that the model lacks are made, but not yet put in."""
        now, at_start = self.parts(), {id(part.module) for part in self._parts.values()}
        parts = {path: now.get(path, part) for path, part in self._parts.items()}
        for path, source in layout["modules"].items():
            present = now.get(path)
            if source is None:
                parts.pop(path, None)
            elif isinstance(source, str):
                if source not in self._parts:
                    raise CannotRebuild(path)
                is_there = present and present.module is self._parts[source].module
                parts[path] = now[path] if is_there else self._parts[source]
            elif present and id(present.module) not in at_start and _kind(type(present.module)) == source["kind"]:
                parts[path] = present
            else:
                module = _made(path, source)
                parts[path] = Part(module, module)
        return parts


def _parts(outer: Module, path: str) -> Iterator[tuple[str, Part]]:
    module = outer
    while inner := model_file.wrapped_name(module):
        module = getattr(module, inner)
    yield path, Part(outer, module)
    for key, each in module._modules.items():
        if each is not None:
            yield from _parts(each, _joined(path, key))


def _outline(modules: list[Module]) -> list[object]:
    """It stays equal while the slots do, and is several times quicker to make. Each round makes it."""
    parts: list[Mapping[str, object]] = [one for each in modules for one in (each._modules, each._parameters)]
    shapes = [_shape(p) for each in modules for p in each._parameters.values() if p is not None]
    return [list(map(len, parts)), [(key, id(value)) for each in parts for key, value in each.items()], shapes]


def _joined(path: str, key: str) -> str:
    return f"{path}.{key}" if path else key


def _shape(p: torch.Tensor) -> list[int] | None:
    return None if torch.nn.parameter.is_lazy(p) or not (p.is_floating_point() or p.is_complex()) else list(p.shape)


def _is_same(then: Slot | None, now: Slot | None) -> bool:
    if then is None or now is None:
        return False
    return then["place"] == now["place"] and (then["shape"] == now["shape"] or None in (then["shape"], now["shape"]))


def _covers(shape: list[int] | None, other: list[int] | None) -> bool:
    if shape is None or other is None:
        return True
    return len(shape) == len(other) and all(size >= least for size, least in zip(shape, other))


def _is_setting(value: Any) -> bool:
    if type(value) in (list, tuple, set):
        return len(value) <= ITEMS_MAX and all(map(_is_setting, value))
    if type(value) is dict:
        return _is_setting(list(value)) and _is_setting(list(value.values()))
    return value is None or type(value) in (bool, int, float, str)


def _settings(module: Module) -> dict[str, Any]:
    return {
        key: copy.deepcopy(each)
        for key, each in {**module._modules, **vars(module)}.items()  # A part may be None.
        if key not in OF_ALL_MODULES and _is_setting(each)
    }


def _kind(kind: type) -> str:
    return f"{kind.__module__}.{kind.__qualname__}"


def _recipe(module: Module) -> Recipe:
    own, settings = vars(module), _settings(module)
    has_more = any(own.get(key) for key in OF_ALL_MODULES if "hook" in key) or module._non_persistent_buffers_set
    return Recipe(
        kind=_kind(type(module)),
        attributes=None if has_more or own.keys() - OF_ALL_MODULES - settings.keys() else settings,
        training=module.training,
        parameters=list(module._parameters),
        buffers=list(module._buffers),
    )


def _made(path: str, recipe: Recipe) -> Module:
    """A module without tensors. Its class must be one that the script has loaded: a peer's text imports nothing."""
    kinds = {each for each in _subclasses(Module) if _kind(each) == recipe["kind"]}
    if len(kinds) != 1 or recipe["attributes"] is None:
        raise CannotRebuild(path)
    module = object.__new__(kinds.pop())
    Module.__init__(module)
    vars(module).update(copy.deepcopy(recipe["attributes"]), training=recipe["training"])
    module._parameters.update(dict.fromkeys(recipe["parameters"]))
    module._buffers.update(dict.fromkeys(recipe["buffers"]))
    return module


def _subclasses(kind: type[Module]) -> Iterator[type[Module]]:
    yield kind
    for each in kind.__subclasses__():
        yield from _subclasses(each)


def _follow_vocabulary(model: Any, changed: list[torch.Tensor]) -> None:
    """Hugging Face's `resize_token_embeddings` also changes the configuration, from which the loss takes its shapes."""
    if hasattr(type(model), "resize_token_embeddings"):
        with suppress(NotImplementedError, AttributeError):  # a model without words
            weight = model.get_input_embeddings().weight
            if any(weight is each for each in changed):
                model.config.get_text_config().vocab_size = len(weight)
