"""Tests `laconic.pooled_statistics`."""

import statistics
from itertools import permutations

import numpy as np
import pytest
import torch
from dealer import SiteDealer

import laconic
from laconic._data import column_summary
from laconic.errors import UsageError


@pytest.fixture(autouse=True)
def alone(monkeypatch):
    """Another test may have imported the loop, by which the package knows a worker."""
    monkeypatch.setattr(laconic, "_is_worker", lambda: False)


def test_the_parts_of_a_table_give_its_exact_statistics_in_any_order(monkeypatch):
    monkeypatch.setattr(column_summary, "BLOCK", 35)
    table = np.random.default_rng(1).normal(size=(60, 5)) * [1, 1, 1e-9, 0, np.nan] + [0, 1e9, 0, 0.1, 0]
    table[:20, 0] = table[::3, 2] = table[5, 3] = np.nan
    parts = [column_summary.summary_of(each) for each in (table[:20], table[20:21], table[21:], table[:0])]
    results = [column_summary.like(table, column_summary.pooled(each)) for each in permutations(parts)]
    assert len({np.array(each).tobytes() for each in results}) == 1

    # The module `statistics` computes with fractions.
    (mean, std), columns = results[0], [each[~np.isnan(each)].tolist() for each in table.T[:3]]
    assert mean[:3] == pytest.approx([*map(statistics.mean, columns)], rel=1e-13, abs=0)
    assert std[:3] == pytest.approx([*map(statistics.pstdev, columns)], rel=1e-7, abs=0)
    assert mean[3:].tolist() == [0.1, 0] and std[3:].tolist() == [1, 1]


@pytest.mark.parametrize(
    ("rows", "kind"),
    [
        (torch.tensor([[1, 5], [5, 5]]), torch.float32),
        (torch.tensor([[1, 5], [5, 5]], dtype=torch.bfloat16), torch.bfloat16),
        (np.array([[1, 5], [5, 5]], np.float32), np.float32),
        ([[1, None], [5, 5]], np.float64),
    ],
)
def test_a_script_alone_gets_those_of_its_rows_in_their_type(rows, kind):
    mean, std = laconic.pooled_statistics(rows)
    assert (mean.tolist(), std.tolist(), mean.dtype, std.dtype) == ([3, 5], [2, 1], kind, kind)


def test_a_single_column_gives_single_numbers():
    assert [each.tolist() for each in laconic.pooled_statistics(torch.tensor([1.0, 5]))] == [3, 2]
    assert [each.tolist() for each in laconic.pooled_statistics(np.array([1.0, 5]))] == [3, 2]


@pytest.mark.parametrize(
    ("rows", "why"),
    [([[1, np.inf]], "an infinity in column 1"), ([["a", "1"]], "no table of real"), (3.0, r"the shape \[\]")],
)
def test_what_is_no_table_is_refused(rows, why):
    with pytest.raises(UsageError, match=why):
        laconic.pooled_statistics(rows)


# A site has further rows once the file "more" exists.
SCRIPT = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    model = toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    rows = torch.tensor({rows}[toy.rank()] + [[100, 100]] * os.path.exists("more"))
    with laconic.sync(model, optimizer, data="own", site=["Oslo", "Lima"][toy.rank()]) as run:
        toy.record(found=[*laconic.pooled_statistics(rows), *laconic.pooled_statistics(rows[:, 0] * 2)])
        for step in run.steps(40):
            toy.loss(model, torch.arange(4)).backward()
            toy.step(optimizer)
            {inside}
"""


def sites(new_run, rows="[[[1.0, 7], [1, 7], [5, 7]], [[5, float('nan')]]]", inside=""):
    return new_run(SCRIPT.format(rows=rows, inside=inside), dealer=SiteDealer()).start()


def test_sites_get_the_statistics_of_the_start_again_after_a_restart_and_a_stop(new_run):
    run = sites(new_run).train(2)
    (run.folder / "more").touch()
    run.kill(1)
    run.start(1, returning=True).prepare_return(1).train(2).stop()
    run.dealer = SiteDealer()
    run.start().train().finish()
    assert run.values("found") == [[[[3, 7], [2, 1], 6, 4]] * count for count in (2, 3)]


@pytest.mark.parametrize(
    ("changes", "why"),
    [
        ({"rows": "[[[1.0, 2]], [[1.0, 2, 3]]]"}, "got 2 columns at Oslo, 3 columns at Lima"),
        ({"inside": "laconic.pooled_statistics(rows)"}, "comes after a step"),
    ],
)
def test_sites_that_do_not_fit_are_refused(new_run, changes, why):
    assert why in sites(new_run, **changes).train().errors[0]["error"]
