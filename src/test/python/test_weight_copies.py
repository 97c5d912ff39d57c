"""Tests of optimizers and scripts that keep copies of the weights.

Each worker knows one of two weights, and both should reach 1.
"""

from textwrap import dedent

import pytest

SCRIPT = """
class Own(torch.optim.Optimizer):
    def __init__(self, parameters):
        super().__init__(parameters, {{"lr": 0.1, "count": 0}})

    @torch.no_grad()
    def step(self):
        group = self.param_groups[0]
        group["count"] += 1
        for p in group["params"]:
            state, g = self.state[p], p.grad.float()
            {step}

model = nn.Linear(2, 1, bias=False)
nn.init.constant_(model.weight, {start})
optimizer = Own(model.parameters())
{before}
with laconic.sync(model, optimizer, evaluate=lambda: {{}}) as run:
    for step in run.steps(160):
        model.zero_grad()
        (model(torch.eye(2).to(model.weight)[run.rank]) - 1).square().sum().backward()
        {update}
{after}
toy.record(weights=model.weight[0].float())
"""

MASTER = "p.copy_(state.setdefault('master', p.float().clone()).sub_(g, alpha=0.1))"
DUAL = "p.copy_(state.setdefault('start', p.clone()) - 0.1 * state.setdefault('total', 0 * p).add_(g))"
SCHEDULE_FREE = (
    "z = state.setdefault('z', p.clone()); x = (p - 0.1 * z) / 0.9; z.sub_(g, alpha=0.1);"
    " p.copy_(0.9 * x.lerp(z, 1 / group['count']) + 0.1 * z)"
)
HELD = "master = nn.Parameter(model.weight.detach().clone()); optimizer = torch.optim.SGD([master], 0.1)"

KINDS = {
    "master weights": {"step": MASTER, "before": "model.bfloat16()"},
    "dual averaging": {"step": DUAL},
    "from zero": {"step": DUAL, "start": 0},
    "schedule-free": {
        "step": SCHEDULE_FREE,
        "after": "model.weight.data.sub_(0.1 * optimizer.state[model.weight]['z']).div_(0.9)",
    },
    "held by the script": {
        "before": HELD,
        "update": "master.grad = model.weight.grad; optimizer.step(); model.weight.data.copy_(master)",
    },
}


def script(step="pass", start=0.3, before="", update="optimizer.step()", after=""):
    return dedent(SCRIPT).format(step=step, start=start, before=before, update=update, after=after)


@pytest.mark.parametrize("kind", KINDS)
def test_the_workers_learn_from_each_other_and_end_with_one_model(finished, kind):
    run = finished(script(**KINDS[kind]), local_steps=4)
    (first,), (second,) = run.values("weights")
    assert first == second == pytest.approx([1, 1], abs=0.06) and not run.warnings


@pytest.mark.parametrize("kind", ["master weights", "schedule-free", "held by the script"])
def test_an_evaluation_and_a_resume_change_no_bit(finished, new_run, kind):
    whole = finished(script(**KINDS[kind]), rounds=6, local_steps=4)
    run = new_run(script(**KINDS[kind]), local_steps=4).start().train(3)
    run.request("look", 0)
    assert run.resume(lost=1).train(3).finish().x.tolist() == whole.x.tolist()


@pytest.mark.parametrize(("limit", "averaged"), [(8, False), (9, True)])
def test_copies_that_are_too_large_to_travel_stay_each_workers_own(new_run, limit, averaged):
    """The copy has two numbers, or 8 bytes."""
    before = f"import laconic._rounds.buffer_rounds; laconic._rounds.buffer_rounds.MESSAGE_BYTES = {limit}"
    run = new_run(script(**KINDS["schedule-free"], before=before), local_steps=4).start().train(2)
    assert any("copies of the weights will not be averaged" in str(each) for each in run.warnings) != averaged
    first, second = run.train().finish().values("weights")
    assert not run.errors and (first == second) == averaged


def test_a_returning_worker_gets_copies_that_fit_the_common_model(new_run):
    run = new_run(script(DUAL), local_steps=4).start().train(3)
    run.kill(1)
    run.train(2).start(1, returning=True).train().finish()
    assert run.model["weight"].tolist() == [pytest.approx([1, 1], abs=0.01)]


@pytest.mark.parametrize(
    "kind",
    [
        {"step": "p.copy_(vars(self).setdefault('hidden', p.clone()).sub_(g, alpha=0.1))"},
        {
            "before": "optimizer = torch.optim.SGD(model.parameters(), 0.1); real = model.weight.detach().clone()",
            "update": "optimizer.step(); model.weight.data.copy_(real.sub_(model.weight.grad, alpha=0.1))",
        },
    ],
    ids=["in the optimizer", "in the script"],
)
def test_a_copy_that_laconic_does_not_know_is_refused(finished, kind):
    run = finished(script(**kind), local_steps=4)
    assert run.errors[0]["code"] == 2 and run.errors[0]["error"].startswith("each step undoes the exchange of weight")


def test_a_steady_pull_against_the_merge_is_no_copy(finished):
    """Each merge takes two of worker 1's four steps back."""
    pull = "optimizer.step(); model.weight.data.add_(0.01 * run.rank)"
    assert not finished(
        script(before="optimizer = torch.optim.SGD(model.parameters(), 0)", update=pull), local_steps=4
    ).errors


@pytest.mark.parametrize(
    "kind",
    [
        {"step": "p.sub_(g, alpha=0.1)"},
        {"before": "optimizer = torch.optim.SGD(model.parameters(), 0.5)"},  # One step reaches a worker's own optimum.
    ],
    ids=["an optimizer of one's own", "a step as long as a merge"],
)
def test_a_script_without_a_copy_is_not_refused(finished, kind):
    run = finished(script(**kind), local_steps=4)
    assert not run.errors and run.model["weight"].tolist() == [pytest.approx([1, 1], abs=0.01)]


ZERO = """
    import torch.distributed as dist
    from torch.distributed.optim import ZeroRedundancyOptimizer

    dist.init_process_group("gloo")
    model = nn.parallel.DistributedDataParallel(nn.Linear(2, 1))
    optimizer = ZeroRedundancyOptimizer(model.parameters(), optimizer_class=torch.optim.Adam, lr=0.05)
    with laconic.sync(model, optimizer) as run:
        for step in run.steps(8):
            model(torch.full((2,), float(run.rank))).square().sum().backward()
            toy.step(optimizer)
    dist.destroy_process_group()
"""


def test_an_optimizer_that_is_sharded_in_a_group_resumes_with_all_its_moments(finished, new_run):
    whole = finished(ZERO, processes=2, forks_followers=True)
    run = new_run(ZERO, processes=2, forks_followers=True).start().train(2).resume().train().finish()
    assert run.x.tolist() == whole.x.tolist() and not run.warnings and not run.errors
