"""Tests the second moments that sites with `data="own"` share."""

import numpy as np
import pytest
import torch
from dealer import SiteDealer

from laconic._device import Downloads
from laconic._exchange.second_moments import SecondMoments
from laconic._exchange.trained_parameters import TrainedParameters

# The gradients are constant. Their mean is positive, and two of three sites have a negative one.
SCRIPT = """
    model = net = nn.Linear(4, 3)
    for p in model.parameters():
        nn.init.zeros_(p)
    {setup}
    optimizer = {optimizer}
    with laconic.sync(net, optimizer, data="own", {options}) as run:
        for step in run.steps(180):
            (net(torch.arange(1.0, 5)) @ torch.arange(1.0, 4) * [10, -1, -1][toy.rank()]).backward()
            toy.step(optimizer)
"""


def trained(new_run, optimizer="torch.optim.AdamW(model.parameters())", options="", setup="", **settings):
    return (
        new_run(
            SCRIPT.format(optimizer=optimizer, options=options, setup=setup),
            workers=3,
            local_steps=1,
            dealer=SiteDealer(),
            **settings,
        )
        .start()
        .train()
        .finish()
    )


def test_the_sites_follow_the_mean_gradient_and_do_not_vote(new_run):
    shared, apart = trained(new_run), trained(new_run, options="share_moments=False")
    assert shared.x.max() < 0 < apart.x.min() and not apart.posts
    assert [sum("share the second moments of AdamW" in each for each in run.understood) for run in (shared, apart)] == [
        1,
        0,
    ]


def test_the_run_says_that_it_cannot_share_the_moments_of_another_optimizer(new_run):
    run = trained(new_run, "torch.optim.RMSprop(model.parameters())")
    assert any("cannot share second moments for RMSprop" in each for each in run.understood) and not run.posts


DDP = (
    "net = nn.parallel.DistributedDataParallel(model); from torch.distributed.optim import ZeroRedundancyOptimizer "
    "as Zero"
)
GROUPS = [(DDP, "torch.optim.AdamW(model.parameters())"), (DDP, "Zero(model.parameters(), torch.optim.AdamW)")]
GROUPS += [("from torch.distributed.fsdp import fully_shard; fully_shard(model)", GROUPS[0][1])]


@pytest.mark.slow
@pytest.mark.parametrize(("setup", "optimizer"), GROUPS)
def test_a_group_trains_as_one_process_does(new_run, setup, optimizer):
    run = trained(
        new_run,
        optimizer,
        setup=f"torch.distributed.init_process_group('gloo'); {setup}",
        processes=2,
        forks_followers=True,
    )
    np.testing.assert_allclose(run.x, trained(new_run).x, rtol=1e-3)


def adam_of(tensor):
    model = torch.nn.ParameterList([tensor.clone()])
    return model[0], torch.optim.Adam(model.parameters(), 1.0, (0.9, 0.95)), SecondMoments(TrainedParameters(model), {})


@pytest.mark.parametrize(
    "tensor",
    [
        torch.zeros(()),
        torch.zeros(5).double(),
        torch.zeros(3, 2).cfloat(),
        torch.zeros(4, 3, 2, 2).to(memory_format=torch.channels_last),
    ],
)
def test_a_site_posts_only_what_its_own_gradients_give(tensor):
    torch.manual_seed(0)
    (p, optimizer, moments), (twin, plain, untouched) = adam_of(tensor), adam_of(tensor)
    for _ in range(5):
        moments.replace([optimizer], torch.rand(moments.size) * 9, 0.25)
        p.grad = twin.grad = torch.randn_like(p)
        optimizer.step()
        plain.step()
    torch.testing.assert_close(moments.own([optimizer], Downloads()), untouched.own([plain], Downloads()))
    assert not torch.equal(p, twin)


def test_a_common_value_does_not_become_a_sites_own_in_bfloat16():
    """The site's own gradients give 0.01, and the common factors are 1."""
    model = torch.nn.ParameterList([torch.zeros(3, dtype=torch.bfloat16)])
    optimizer, moments = torch.optim.Adam(model.parameters()), SecondMoments(TrainedParameters(model), {})
    for step in range(1, 301):
        model[0].grad = torch.full_like(model[0], 0.1)
        optimizer.step()
        if step % 32 == 0:
            moments.replace([optimizer], torch.ones(3), 0.25)
    assert 0 < moments.own([optimizer], Downloads()).max() < 0.02


def test_factors_that_are_too_small_give_a_bounded_step():
    p, optimizer, moments = adam_of(torch.zeros(300, 300))
    for step in range(30):
        p.grad = torch.eye(300) * (step < 5)
        p.data.zero_()
        optimizer.step()
        assert 0 < p.abs().max() <= 2
        moments.replace([optimizer], moments.own([optimizer], Downloads()), 0.25)


def test_more_factors_than_a_message_holds_are_refused(new_run):
    setup = "import laconic._loop.parts; laconic._loop.parts.FACTORS_MAX = 9"
    script = SCRIPT.format(optimizer="torch.optim.AdamW(model.parameters())", options="", setup=setup)
    run = new_run(script, dealer=SiteDealer()).start()
    assert "second moments of 10 rows and columns, because at most 9 can travel" in run.errors[0]["error"]
