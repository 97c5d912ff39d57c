"""Tests when a script counts as evaluating."""

from types import SimpleNamespace

import pytest
from torch import nn

from laconic._loop.evaluation_watch import EvaluationWatch


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        ("step look look look", []),
        ("step eval look", []),
        ("step eval look look look train step look", [1, 0]),
        ("step average look look step look", [1, 0]),
        ("eval step look look look", []),
    ],
    ids=["a stall", "a short evaluation", "model.eval()", "run.average()", "a model that trains in eval mode"],
)
def test_only_a_long_evaluation_is_told(events: str, expected: list[int]) -> None:
    model, told = nn.Linear(1, 1), list[dict[str, int]]()
    watch = EvaluationWatch(model, SimpleNamespace(tell=told.append))
    actions = {"step": watch.on_step, "average": watch.on_average, "look": watch.look}

    for event in events.split():
        (actions.get(event) or getattr(model, event))()

    assert [each["evaluates"] for each in told] == expected
