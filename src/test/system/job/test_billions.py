"""Tests that the check of `.ci/bench billions` finds misplaced changes."""

import pytest
import torch
from billions.places import LARGE, SMALL, WRITERS, Places

BOUNDARY = 1 << 31
PLACES = Places(2_300_000_000, BOUNDARY)


def trained(place=lambda index: index, factor=0.5):
    entries = {LARGE: {}, SMALL: {}}
    for writer in WRITERS:
        for name, changes in PLACES.changes(writer).items():
            entries[name].update({place(index): factor * change for index, change in changes.items()})
    return entries


def test_changes_lie_at_both_ends_and_on_both_sides_of_the_boundary():
    indices = trained()[LARGE].keys()
    assert (min(indices), max(indices)) == (0, 2_299_999_999)
    assert indices & range(BOUNDARY - 8, BOUNDARY) and indices & range(BOUNDARY, BOUNDARY + 8)
    assert PLACES.faults(trained()) == []


@pytest.mark.parametrize(
    "model",
    [
        {"place": lambda index: index % BOUNDARY},
        {"place": lambda index: index + (index >= BOUNDARY)},
        {"factor": -0.5},
        {"factor": 1.5},
        {"factor": float("nan")},
    ],
)
def test_every_writer_has_changes_that_show_a_fault(model):
    assert sum("changes of machine" in fault for fault in PLACES.faults(trained(**model))) >= len(WRITERS)


def test_one_stray_entry_is_found():
    large, small = torch.zeros(17_000_000), torch.zeros(8192)
    large[16_999_999] = 1e-30
    found = Places(17_000_000, 1 << 20).find({LARGE: large, SMALL: small})
    assert list(found[LARGE]) == [16_999_999] and not found[SMALL]

    model = trained()
    model[LARGE].update(found[LARGE])
    assert PLACES.faults(model) == ["1 other entries are not zero: large[16999999] is 1e-30"]
