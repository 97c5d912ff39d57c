"""Tests of groups with FSDP2, on a CPU mesh with gloo.

The reference is the same run with one unsharded process for each worker.
"""

import json

import numpy as np
import pytest
from forks import PACKAGE

from laconic import doctor, tensorfile

SCRIPT = """
    import json, laconic._checks.start_comparison
    import torch.distributed as dist
    from torch.distributed.device_mesh import init_device_mesh
    from torch.distributed.fsdp import fully_shard
    from torch.distributed.tensor import Shard
    laconic._recovery.moments.PIECE_BYTES = 40
    # A warning names each copied tensor.
    laconic._exchange.buffers.HASHED_MAX, laconic._checks.start_comparison.SILENT_BYTES = 4, 0
    torch.manual_seed(1)
    # uneven and empty shards
    model = nn.Sequential(nn.Linear(4, 7), nn.Tanh(), nn.Linear(7, 4), nn.Tanh(), nn.Linear(4, 2))
    size = int(os.environ.get("WORLD_SIZE", 1))
    shape, options, Adam = dict(all=size), dict(), torch.optim.Adam
    {before}
    if "WORLD_SIZE" in os.environ:
        dist.init_process_group("gloo")
        mesh = init_device_mesh("cpu", tuple(shape.values()), mesh_dim_names=tuple(shape))
        fully_shard(model[0], mesh=mesh, **options)
        fully_shard(model, mesh=mesh, ignored_params={{model[2].bias}})
        model[2].bias.register_hook(lambda grad: dist.all_reduce(grad := grad / size) or grad)
    optimizer = Adam(model.parameters(), 0.03)
    data = range(48)
    loader = DataLoader(data, 12 // size, {order})
    def loss(rows):
        return (model(toy.INPUTS[rows].to(model[0].bias.dtype)).sum(1) - toy.LABELS[rows]).square().mean()
    test = torch.no_grad()(lambda: loss(torch.arange(64)).item())  # It leaves the root's parameters gathered.
    with laconic.sync(model, optimizer, evaluate=lambda: dict(loss=test()), pace="own") as run:
        for epoch in run.epochs(6):
            for rows in run.shard(loader):
                loss(rows).backward()
                {inside}
                optimizer.step()
                optimizer.zero_grad()
                test()
            {after}
    json.dump(test(), open(f"final-{{run.rank}}", "w"))
"""


def script(before="", inside="", after="", order=""):
    return SCRIPT.format(before=before, inside=inside, after=after, order=order)


@pytest.fixture
def groups(new_run):
    """A run whose first worker has two processes."""

    def new(text, second=3, **settings):
        run = new_run(text, processes=2, forks_followers=True, **settings)
        run.groups = {1: second}
        return run

    return new


def assert_alike(run, reference, tolerance=1e-5):
    assert not run.errors and set(run.codes.values()) == {0} and run.warnings == reference.warnings
    assert run.model.keys() == reference.model.keys()
    for name, values in reference.model.items():
        np.testing.assert_allclose(run.model[name], values, rtol=0, atol=tolerance)
    finals, expected = (
        [json.loads(file.read_text()) for file in each.folder.glob("final-*")] for each in (run, reference)
    )
    assert finals == pytest.approx(expected[:1] * (2 + run.groups[1]), abs=tolerance)


SAMPLER = "sampler=DistributedSampler(data, size, toy.process())"
FROZEN = (
    "model[0].requires_grad_(False).weight.add_(toy.rank()), model[4].bias.requires_grad_(False).add_(toy.rank()), "
    "model[2].weight.requires_grad_(False)"
)
HYBRID = "shape = dict(copies=2, shards=2) if size == 4 else shape"
MERGING = {"fragments": 3, "delay": 1}


@pytest.mark.parametrize(
    "changes, second, settings",
    [
        ({"order": SAMPLER, "after": "if epoch == 3: run.average()"}, 3, MERGING),
        ({"before": FROZEN}, 3, MERGING),
        pytest.param({"before": HYBRID}, 4, {}, marks=pytest.mark.slow),
    ],
    ids=["all parameters", "a frozen base that differs", "replicated shards"],
)
def test_groups_of_different_sizes_train_evaluate_and_resume_as_single_processes(
    new_run, groups, changes, second, settings
):
    reference, run = (
        new_run(script(**changes), **settings).start().train(2),
        groups(script(**changes), second, **settings).start().train(2),
    )
    assert run.request("look", 1)[1] == pytest.approx(reference.request("look", 1)[1])
    assert_alike(run.resume().train().finish(), reference.resume().train().finish())


def test_bfloat16_shards_resume_with_their_bits(groups):
    whole, run = (groups(script("model.bfloat16()"), 1, **MERGING).start() for _ in range(2))
    assert_alike(run.train(2).resume().train().finish(), whole.train().finish(), 0)


@pytest.mark.parametrize("how", ["own state", "coded moments", pytest.param("exact moments", marks=pytest.mark.slow)])
def test_a_group_returns_with_another_size(new_run, groups, how):
    text = script("class Adam(Adam): state_dict = lambda self: super().state_dict()" * (how == "exact moments"))
    reference, run = new_run(text).start().train(1), groups(text, 2).start().train(1)
    run.groups = {1: 3}
    for each in reference, run:
        if how == "own state":
            each.request("keep")
        each.kill(1)
        each.train(1).start(1, returning=True).prepare_return(1).train().finish()
    assert any(run.pieces) == (how == "coded moments")
    assert_alike(run, reference)


def test_a_nan_in_one_shard_heals_the_whole_group(groups):
    run = (
        groups(script(inside="if run.rank == 1 and epoch == 1: model[0].weight.grad.to_local().fill_(torch.nan)"))
        .start()
        .train()
        .finish()
    )
    assert len(run.warnings) == 1 and "It has returned to the common model" in run.warnings[0]
    assert run.codes == {0: 0, 1: 0} and np.isfinite(run.x).all()


def test_a_killed_process_ends_its_group(groups):
    run = groups(script(inside="if run.rank == 1: os.kill(os.getpid(), 9)"), workers=1).start()
    with pytest.raises(AssertionError, match="worker 0 has hung up"):
        run.train()
    assert run.workers.pop(0).end() == 128 + 9


def test_the_leader_writes_the_model_after_an_error_of_a_follower(groups):
    run = groups(script(inside="assert run.rank == 0 or epoch == 0, 'no data'"), workers=1).start().train().finish()
    assert "process 1 of the worker: AssertionError: no data" in run.errors[0]["error"]
    assert np.concatenate([each.ravel() for each in run.model.values()]).tolist() == run.x.tolist()


@pytest.mark.parametrize(
    "text, error",
    [
        (
            script("options = dict(shard_placement_fn=lambda p: Shard(p.dim() - 1))"),
            "0.weight has a placement that Laconic cannot exchange",
        ),
        (script(FROZEN, "model[0].weight.add_(1)"), "the sharded tensor 0.weight changes"),
        (
            script().replace("12 // size", "4"),
            "worker 0 has batches of 8 rows in all its processes together and worker 1 has 4",
        ),
        (script().replace(', pace="own"', ""), 'without pace="own" each machine needs --processes-per-worker 2'),
    ],
    ids=["columns", "a frozen shard changes", "unequal steps", "equal steps"],
)
def test_refusals(groups, text, error):
    assert error in groups(text, 1).start().train().errors[1]["error"]


@pytest.mark.slow
def test_the_doctor_tries_a_group(monkeypatch):
    monkeypatch.setenv("PYTHONPATH", PACKAGE)
    assert doctor.check_fsdp() == ("FSDP2", "ok", "a group of 2 on cpu steps, reports, merges and saves its shards")


TRAINER = """
    from accelerate import PartialState
    from accelerate.utils import DistributedType, FullyShardedDataParallelPlugin
    from transformers import Trainer, TrainingArguments
    class Model(nn.Sequential):
        def forward(self, labels):
            loss = toy.loss(self[0], labels)
            return {"loss": loss if self.training else torch.tensor(abs(trainer.state.global_step - 4.0))}
    arguments = TrainingArguments(
        "out", num_train_epochs=2, per_device_train_batch_size=4, learning_rate=0.05, eval_strategy="epoch",
        save_strategy="epoch", load_best_model_at_end=True, prediction_loss_only=True,
        use_cpu=True, torch_compile_backend=BACKEND
    )
    trainer = Trainer(
        Model(nn.Linear(4, 3)),
        arguments,
        lambda rows: {"labels": torch.tensor(rows)},
        list(range(32)),
        list(range(4)),
    )
    trainer.accelerator.state.fsdp_plugin = FullyShardedDataParallelPlugin(
        fsdp_version=2, state_dict_type="FULL_STATE_DICT"
    )
    trainer.accelerator.state.distributed_type = PartialState().distributed_type = DistributedType.FSDP
    trainer.is_fsdp_enabled = True
    laconic.prepare(trainer).train()
    toy.record(final=next(trainer.model.parameters()).full_tensor())
"""
"""Accelerate ignores the trainer's `fsdp` on a CPU, so the script sets what that would."""


@pytest.mark.parametrize("backend", [None, pytest.param("eager", marks=pytest.mark.slow)])
def test_a_sharded_trainer_ends_with_its_best_model(groups, backend):
    run = groups(TRAINER.replace("BACKEND", repr(backend)), workers=1).start().train().finish()
    assert not run.warnings
    best, last = (
        max(tensorfile.read(run.folder / f"out/checkpoint-{step}/model.safetensors").values(), key=np.size).tolist()
        for step in (4, 8)
    )
    assert run.codes == {0: 0} and run.values("final") == [[best]] and run.model["0.weight"].tolist() == best != last


@pytest.mark.slow
def test_each_machine_saves_a_sharded_trainers_model(new_run):
    save = "    trainer.save_model(f'machine-{os.environ[\"LACONIC_RANK\"]}/final')"
    run = new_run(TRAINER.replace("BACKEND", "None") + save, processes=2, forks_followers=True)
    run.start().train().finish_on_machines()
    assert run.codes == {0: 0, 1: 0} and not run.warnings
    for file in "machine-1/model.safetensors", "machine-0/final/model.safetensors", "machine-1/final/model.safetensors":
        assert tensorfile.read(run.folder / file)["0.weight"].tolist() == run.model["0.weight"].tolist()
