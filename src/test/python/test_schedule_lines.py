"""Tests which calls of a schedule's `step` an excerpt finds. It needs no Lightning."""

import runpy
import textwrap
from types import SimpleNamespace

import pytest

from laconic._pace.schedule_lines import Excerpt, NoExcerptError

MODULE = """
EVERY = 3
class Module:
    def lr_schedulers(self):
        return self.schedule
    def helper(self, loss, index):
        print(loss.item())
        if index == 1:
            self.schedule.step()
    def training_step(self, batch, batch_idx):
        optimizer, schedule = self.optimizers(), self.lr_schedulers()
        loss = self.loss(batch)
        optimizer.step()
{lines}
        return loss
    def optimizers(self):
        return None
"""


def stepped_batches(folder, lines):
    """Among two epochs of four batches, numbered through."""
    (folder / "module.py").write_text(MODULE.format(lines=textwrap.indent(lines, 8 * " ")))
    module = runpy.run_path(str(folder / "module.py"))["Module"]()
    module.schedule = object()
    excerpt = Excerpt(module, "training_step", [module.schedule])
    found = []
    for number in range(8):
        module.trainer = SimpleNamespace(current_epoch=number // 4, is_last_batch=number % 4 == 3)
        found += [number for each, _ in excerpt.calls(module, None, number % 4) if each is module.schedule]
    return found


@pytest.mark.parametrize(
    ("lines", "batches"),
    [
        ("if self.trainer.is_last_batch: schedule.step()", [3, 7]),
        ("if self.trainer.is_last_batch and (self.trainer.current_epoch + 1) % 2 == 0: schedule.step()", [7]),
        ("if (batch_idx + 1) % EVERY == 0:\n self.log(loss)\n self.lr_schedulers().step()", [2, 6]),
        ("is_due = batch_idx == 0\nfor each in [schedule]:\n if is_due: each.step()", [0, 4]),
        ("if not self.trainer.is_last_batch: return loss\nwith no_grad(): schedule.step()", [3, 7]),
        ("if batch_idx: print(loss)\nelse: schedule.step()", [0, 4]),
        ("self.helper(loss, batch_idx)", [1, 5]),
    ],
)
def test_an_excerpt_finds_the_calls_without_a_batch(tmp_path, lines, batches):
    assert stepped_batches(tmp_path, lines) == batches


@pytest.mark.parametrize(
    "lines",
    [
        "if self.trainer.is_last_batch: schedule.step(loss)",
        "if self.trainer.is_last_batch: schedule.step(self.trainer.callback_metrics['loss'])",
        "from math import pi\nif batch_idx > pi: schedule.step()",
        "if loss < 1: schedule.step()",
        "self.count += 1\nif self.count % 3 == 0: schedule.step()",
        "self.count = self.count + 1\nif self.count % 3 == 0: schedule.step()",
    ],
)
def test_a_call_that_needs_more_than_the_place_has_no_excerpt(tmp_path, lines):
    with pytest.raises(NoExcerptError):
        stepped_batches(tmp_path, lines)
