"""Describes the shapes of values, such as `record({"step": NUMBER})`.

A shape is a function of a value, and of whether it may drop a dict's entries. For `{"step": 3, "rows": [1, 2]}` the
shape above returns `{"step": 3}` if it may drop entries. Otherwise it raises `Misfit`.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from typing import Any

import numpy as np
import torch

Shape = Callable[[Any, bool], Any]


class Misfit(Exception):
    """A value has not the wanted shape. The arguments are the keys that lead to that value."""


def satisfying(test: Callable[[Any], object]) -> Shape:
    def fit(value: Any, _: bool) -> Any:
        if not test(value):
            raise Misfit
        return value

    return fit


def matching(pattern: str) -> Shape:
    return satisfying(lambda value: isinstance(value, str) and re.fullmatch(pattern, value, re.DOTALL))


def is_number(value: Any) -> bool:
    """A flag, None, and a tensor of one element count as a number, too."""
    if value is None or isinstance(value, (int, float, np.number, np.bool_)):
        return True
    return isinstance(value, torch.Tensor) and value.numel() == 1


NUMBER = satisfying(is_number)
NONE = satisfying(lambda value: value is None)
NOTHING = satisfying(lambda _: False)
TEXT = satisfying(lambda value: isinstance(value, str))
TENSOR = satisfying(lambda value: hasattr(value, "shape"))


def one_of(*shapes: Shape) -> Shape:
    def fit(value: Any, may_drop: bool) -> Any:
        for shape in shapes[:-1]:
            with suppress(Misfit):
                return shape(value, may_drop)
        return shapes[-1](value, may_drop)

    return fit


def chosen(choose: Callable[[Any], Shape]) -> Shape:
    """A shape that depends on the value, or on the site's model at the time of the message."""
    return lambda value, may_drop: choose(value)(value, may_drop)


def tuple_of(*shapes: Shape) -> Shape:
    """A list or a tuple with one item for each shape."""

    def fit(value: Any, may_drop: bool) -> Any:
        if not isinstance(value, (list, tuple)) or len(value) != len(shapes):
            raise Misfit
        items = [shape(each, may_drop) for shape, each in zip(shapes, value)]
        return items if isinstance(value, list) else tuple(items)

    return fit


def list_of(shape: Shape, at_most: float = float("inf")) -> Shape:
    def choose(value: Any) -> Shape:
        fits = isinstance(value, (list, tuple)) and len(value) <= at_most
        return tuple_of(*[shape] * len(value)) if fits else NOTHING

    return chosen(choose)


def record(fields: Mapping[Any, Shape], others: Shape = NOTHING) -> Shape:
    """A dict. Each field may be missing. others: the shape of the values under all other keys."""

    def fit(value: Any, may_drop: bool) -> Any:
        if not isinstance(value, Mapping):
            raise Misfit
        part: dict[Any, Any] = Counter() if isinstance(value, Counter) else {}
        for key, each in value.items():
            shape = fields.get(key, others) if isinstance(key, (str, int, float)) else NOTHING
            try:
                part[key] = shape(each, may_drop)
            except Misfit as misfit:
                if not may_drop:
                    raise Misfit(key, *misfit.args) from None
        return part

    return fit


def dict_of(shape: Shape) -> Shape:
    return record({}, others=shape)


def numbers(*names: str) -> dict[str, Shape]:
    """The fields of a `record` that are single numbers."""
    return dict.fromkeys(names, NUMBER)


def tensors(names: Callable[[], Iterable[str]]) -> Shape:
    """A dict of tensors that has no other keys than these names."""
    return chosen(lambda _: record(dict.fromkeys(names(), TENSOR)))
