"""Tests of the search for `optimizer.step(closure)` in a script's source."""

import runpy
import sys

import pytest

torch = pytest.importorskip("torch")

from laconic._script import closures

BEFORE = """
import torch
optimizer = torch.optim.SGD([torch.zeros(1, requires_grad=True)], 0.1)
schedule = torch.optim.lr_scheduler.ReduceLROnPlateau(optimizer)
def loss(): pass
def make():
    def inner(): pass
    return inner
look()
def train():
"""


@pytest.mark.parametrize(
    "line, expected",
    [
        ("optimizer.step(loss)", True),
        ("optimizer.step(closure=anything)", True),
        ("optimizer.step(lambda: 0)", True),
        ("optimizer.step(functools.partial(loss, 1))", True),
        ("optimizer.step(make())", True),
        ("made = make(); self.optimizer.step(made)", True),
        ("optimizer.step()", False),
        ("scaler.step(optimizer)", False),
        ("schedule.step(loss)", False),
        ("environment.step(action)", False),
        ("self.schedule.step(output.loss)", False),
        ("self.schedule.step(loss())", False),
        ("pass  # optimizer.step(closure)", False),
    ],
)
def test_only_a_step_that_gets_a_function_has_a_closure(tmp_path, line, expected):
    script, found = tmp_path / "train.py", []
    script.write_text(f"{BEFORE}    {line}\n")
    runpy.run_path(str(script), {"look": lambda: found.append(closures.are_used([str(script)], sys._getframe(1)))})
    assert found == [expected]
