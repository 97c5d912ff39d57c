"""Tests the figures of sites with `data="own"`: their scores, and `run.mean`."""

import pytest
from dealer import SiteDealer

SCRIPT = """
    laconic._rounds.rounds.Rounds._is_far_ahead = lambda _: True
    model = toy.network()
    optimizer = torch.optim.SGD(model.parameters(), 0.1)
    loader = DataLoader(range([12, 4][toy.rank()]), 2)
    score = lambda: {"loss": next(model.parameters()).sum().item() + toy.rank()}
    with laconic.sync(model, optimizer, data="own", site="AB"[toy.rank()], evaluate=score) as run:
        for epoch in run.epochs(2):
            for _ in run.shard(loader):
                toy.loss(model, torch.arange(4)).backward()
                toy.step(optimizer)
            run.average()
            toy.record(mean=run.mean(torch.tensor(epoch + toy.rank())))
    toy.record(score=score())
"""


@pytest.mark.parametrize("settings", [{}, {"delay": -1, "fragments": 2}])
def test_sites_get_one_mean_by_rows_and_each_scores_the_final_model(new_run, settings):
    run = new_run(SCRIPT, workers=2, dealer=SiteDealer(), **settings)
    run.start().train().finish()
    assert run.values("mean") == [[0.25, 1.25]] * 2
    for site, (score,) in enumerate(run.values("score")):
        assert run.sites[site] == {
            "names": ["A", "B"],
            "rows": [12, 4],
            "index": site,
            "needsAll": True,
            "steps": [12, 4][site],
            "score": score,
        }
