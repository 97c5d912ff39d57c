"""Tests the recipe for Opacus, with the real package."""

import json

import pytest

SCRIPT = """
    from opacus import PrivacyEngine
    from opacus.utils.batch_memory_manager import wrap_data_loader
    torch.manual_seed(1)
    labels = torch.arange(1200) % 3
    inputs = torch.randn(1200, 3) + 5 * torch.eye(3)[labels]
    rows = labels % 2 == toy.rank()
    model, engine = nn.Linear(3, 3), PrivacyEngine()
    private, optimizer, loader = engine.make_private(
        module=model, optimizer=torch.optim.Adam(model.parameters(), 0.05), noise_multiplier=1.0, max_grad_norm=1.0,
        data_loader=DataLoader(TensorDataset(inputs[rows], labels[rows]), 50),
    )
    schedule = torch.optim.lr_scheduler.CosineAnnealingLR(optimizer, 6 * len(loader))
    with laconic.sync(model, optimizer, data="own", state={"accountant": engine.accountant}) as run:
        for epoch in run.epochs(6):
            for x, y in run.shard(loader):
                optimizer.zero_grad()
                nn.functional.cross_entropy(private(x), y).backward()
                optimizer.step()
                schedule.step()
    toy.record(accuracy=(model(inputs).argmax(1) == labels).float().mean(), spent=engine.accountant.history)
"""


@pytest.mark.parametrize("resumes", [False, pytest.param(True, marks=pytest.mark.slow)])
def test_sites_learn_all_classes_and_spend_the_budget_that_each_would_alone(new_run, resumes):
    run = new_run(SCRIPT).start().train(11)
    (run.resume() if resumes else run).train().finish()
    assert run.values("spent") == [[[[1.0, 1 / 16, 96]]], [[[1.0, 1 / 8, 48]]]]
    assert (
        run.values("accuracy")[0][0] > 0.9 and set(run.model) == {"weight", "bias"} and run.posts and not run.warnings
    )


@pytest.mark.slow
def test_the_batch_memory_manager_is_refused(new_run):
    script = SCRIPT.replace(
        "shard(loader)", "shard(wrap_data_loader(data_loader=loader, max_batch_size=16, optimizer=optimizer))"
    )
    assert "BatchMemoryManager" in new_run(script).start().train().errors[0]["error"]


SCHEDULED = """
    from opacus import PrivacyEngine
    from opacus.schedulers import ExponentialGradClip, ExponentialNoise
    model = nn.Linear(3, 3)
    private, optimizer, loader = PrivacyEngine().make_private(
        module=model, optimizer=torch.optim.SGD(model.parameters(), 0.01), data_loader=DataLoader(torch.ones(8, 3), 2),
        noise_multiplier=1.0 + toy.rank(), max_grad_norm=1.0, poisson_sampling=False,
        noise_generator=torch.Generator().manual_seed(7),
    )
    noise, clip = ExponentialNoise(optimizer, gamma=1.5), ExponentialGradClip(optimizer, gamma=0.5)
    with laconic.sync(model, optimizer, data="own", state={"noise": noise}) as run:
        for epoch in run.epochs(6):
            for x in run.shard(loader):
                optimizer.zero_grad()
                private(x).sum().backward()
                drawn = torch.rand(1, dtype=torch.float64, generator=optimizer.generator).item()
                with open(f"steps-{toy.rank()}", "a") as file:
                    print([epoch, optimizer.noise_multiplier, optimizer.max_grad_norm, drawn], file=file)
                optimizer.step()
            noise.step()
            clip.step()
"""


@pytest.mark.parametrize("how", ["kill", pytest.param("stop", marks=pytest.mark.slow)])
def test_a_restarted_site_draws_new_noise_at_the_levels_of_its_own_schedules(new_run, how):
    run = new_run(SCHEDULED).start().train(3)
    if how == "stop":
        run.train(1).resume()
    else:
        run.request("keep")
        run.train(1).kill(1)
        run.train(3).start(1, returning=True)
    run.train().finish()

    assert run.codes == {0: 0, 1: 0}
    for site in range(2):
        steps = [json.loads(line) for line in (run.folder / f"steps-{site}").read_text().splitlines()]
        epochs, multipliers, norms, drawn = map(list, zip(*steps))
        assert epochs[-1] == 5
        assert multipliers == [(1 + site) * 1.5**epoch for epoch in epochs]
        assert norms == [0.5**epoch for epoch in epochs]
        assert len(set(drawn)) == len(drawn)


def test_the_file_of_a_wrapped_model_has_the_plain_models_names(finished):
    run = finished(SCRIPT.replace("sync(model,", "sync(private,").replace("epochs(6)", "epochs(1)"))
    assert set(run.model) == {"weight", "bias"}
