"""Tests batch norm's statistics with `data="own"`."""

import pytest
import torch
import toy
from dealer import SiteDealer

import laconic
from laconic.errors import UsageError

SCRIPT = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    model = nn.Sequential(nn.BatchNorm1d(1, momentum=1), nn.Linear(1, 1))
    optimizer = torch.optim.SGD(model.parameters(), 0.01)
    loader = DataLoader(torch.tensor([[[-1.0], [1.0]] * 6, [[6.0], [10.0]] * 2][toy.rank()]), 2)
    with laconic.sync(model, optimizer, data="own", {options}) as run:
        {line}
        for epoch in run.epochs(6):
            model.train()
            for x in run.shard(loader):
                model(x).sum().backward()
                toy.record(at=run.step, used=[model[0].running_mean.item(), model[0].running_var.item()])
                toy.step(optimizer)
    toy.record(final=[model[0].running_mean.item(), model[0].running_var.item()])
"""

OWN, POOLED = [[0, 2], [8, 8]], [2, 0.75 * (2 + 2**2) + 0.25 * (8 + 6**2)]


def sites(new_run, options="", line="", **settings):
    return new_run(SCRIPT.format(options=options, line=line), dealer=SiteDealer(), **settings).start()


def test_the_statistics_are_those_of_the_pooled_rows(new_run):
    run = sites(new_run).train().finish()
    assert run.values("final") == [[POOLED]] * 2 and run.model["0.running_var"] == POOLED[1]


def test_local_statistics_stay(new_run):
    assert sites(new_run, 'local=["*.running_*"]').train().finish().values("final") == [[each] for each in OWN]


@pytest.mark.parametrize("settings", [{}, {"delay": -1, "fragments": 2}])
def test_frozen_statistics_are_pooled_and_survive_a_stop(new_run, settings):
    run = sites(new_run, line="run.freeze_norms(at=8)", **settings).train(8).stop()
    run.dealer = SiteDealer()
    run.start().train().finish()
    for rank in range(2):
        used = {each["at"]: each["used"] for each in run.records(rank, "used")}
        assert max(used) > 40 and all(
            each == (OWN[rank] if at < 8 else POOLED) for at, each in used.items() if not 8 <= at < 16
        )
    assert run.values("final") == [[POOLED]] * 2


def test_a_script_that_runs_alone_freezes_at_the_step():
    model = toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    with laconic.sync(model, optimizer, data="own") as run:
        with pytest.raises(UsageError, match="whole number"):
            run.freeze_norms(at=0.2)
        run.freeze_norms(at=3)
        for _ in run.steps(6):
            toy.loss(model.train(), torch.arange(4)).backward()
            optimizer.step()
    assert model[0][2].num_batches_tracked == 3 and model.train()[0][2].training


def test_a_copy_of_a_frozen_model_is_not_frozen():
    model = torch.nn.BatchNorm1d(1)
    with laconic.sync(model, torch.optim.SGD(model.parameters(), 0.1), data="own") as run:
        run.freeze_norms(at=0)
        average = torch.optim.swa_utils.AveragedModel(model)
        torch.optim.swa_utils.update_bn([torch.tensor([[4.0], [7.0], [10.0]])], average)
        assert (average.module.running_mean, average.module.running_var) == (7, 9) and not model.train().training
