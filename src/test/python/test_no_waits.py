"""Tests that screening, logging, checks, saves and the trainers' hooks never wait for the stand-in device of `gpu`."""

import threading
from contextlib import nullcontext
from textwrap import dedent
from types import SimpleNamespace
from unittest.mock import MagicMock

import numpy as np
import pytest
from dealer import SiteDealer
from nets import torch

# isort: split
import gpu

from laconic import _device
from laconic._checks.merge_check import MergeCheck
from laconic._checks.step_check import StepCheck
from laconic._exchange import changes
from laconic._exchange.buffers import Buffers
from laconic._exchange.second_moments import SecondMoments
from laconic._exchange.trained_parameters import TrainedParameters
from laconic._recovery import checkpoint, live_state
from laconic._recovery.health import Health
from laconic._script import object_states, saved_numbers
from laconic.errors import UsageError

STEPS = 60
"""Of each worker. Dealt steps are twice as many."""

HEAD = """
import steady
gpus = gpu.install()
watch, inputs = steady.Steady(gpus), toy.INPUTS.to("cuda")
"""

LOOP = """
    model = toy.network({buffer}).to("cuda", torch.{dtype})
    ema, reference, inputs = toy.ema_of(model), toy.ema_of(model), inputs.to(torch.{dtype})
    optimizer, scaler = torch.optim.AdamW(model.parameters(), {settings}), torch.amp.GradScaler(init_scale=1)
    with laconic.sync(model, optimizer, state={{"ema": ema, "scaler": scaler}}, {given}) as run:
        for epoch in run.epochs({epochs}):
            for row in run.shard(range({rows})):
                loss = model(inputs[(row + 9 * run.rank) % 60 :][:4]).square().mean()
                scaler.scale(loss).backward()
                toy.step(optimizer)
                toy.follow(ema, model)
                laconic.log(loss=loss)
                {planted}
                watch.after_step()
"""


def loop(given="pace='own'", dtype="float32", settings="", buffer="", epochs=1, planted=""):
    fields = {"given": given, "dtype": dtype, "settings": settings, "buffer": buffer}
    return LOOP.format(**fields, epochs=epochs, rows=2 * STEPS // epochs, planted=planted)


def waits(new_run, text, **settings):
    """The stacks of both workers' waits and stalls in steady steps."""
    run = new_run(HEAD + dedent(text), delay=-1, fragments=2, local_steps=2, **settings)
    run.start().train(1000, screen=True).finish_and_drain()
    assert not run.errors and not run.warnings and np.isfinite(run.x).all()
    assert all(len(set(steps)) > 2 for steps in run.values("saved"))
    return run, sorted({stack for steps in run.values("stacks") for stacks in steps for stack in stacks})


@pytest.mark.parametrize(
    "text",
    [
        loop(),
        loop(dtype="bfloat16"),
        loop(given="", buffer="'codebook'", epochs=6),
    ],
    ids=["batch norm", "bfloat16", "equal steps"],
)
def test_a_loop_never_waits(new_run, text):
    run, found = waits(new_run, text)
    assert found == [] and all(len(each["loss"]) > 1 for each in run.logged.values())


@pytest.mark.parametrize(
    "settings", ["torch.tensor(0.01, device='cuda'), foreach=False", "fused=True"], ids=["rate", "fused"]
)
def test_sites_never_wait_for_their_common_moments(new_run, settings):
    run, found = waits(new_run, loop("data='own'", settings=settings), dealer=SiteDealer())
    assert found == [] and len(run.posts) > 6


def test_a_planted_wait_is_found(new_run):
    _, found = waits(new_run, loop(planted="laconic._loop.loop.current.logged.fetch()"))
    assert [each.partition(":")[0] for each in found if "logged_metrics.py fetch" in each] == ["stalls", "waits"]


HUGGING_FACE = """
    from transformers import Trainer, TrainerCallback, TrainingArguments
    torch.cuda.device_count, os.environ["ACCELERATE_TORCH_DEVICE"] = lambda: 1, "cuda:0"
    # torch's own grouping is C++, which would take the stand-in's gradients for the host's.
    nn.utils.clip_grad._group_tensors_by_device_and_dtype = lambda lists: {{(inputs.device, None): (lists, None)}}
    class Model(nn.Module):
        def __init__(self):
            super().__init__()
            self.layers = toy.network()
        def forward(self, row, labels, **_):
            return {{"loss": self.layers(inputs[row : row + 4]).square().mean()}}
    class Watch(TrainerCallback):
        def on_optimizer_step(self, *_, **__):
            watch.after_step()
    arguments = TrainingArguments(
        f"out-{{toy.rank()}}", max_steps={steps}, per_device_train_batch_size=1, save_strategy="no",
        logging_strategy="no", logging_nan_inf_filter=False, dataloader_pin_memory=False, disable_tqdm=True
    )
    targets = torch.ones(1, 4, dtype=torch.long).to("cuda")
    collate = lambda rows: {{"row": rows[0] % 60, "labels": targets}}
    trainer = Trainer(Model(), arguments, collate, range(1000), callbacks=[Watch()])
    laconic.prepare(trainer, {given}).train()
"""

LIGHTNING = """
    import lightning
    class Model(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.layers = toy.network().to("cuda")
        def to(self, *_):
            return self
        def training_step(self, row):
            loss = self.layers(inputs[int(row) % 60 :][:4]).square().mean()
            self.logger.log_metrics({{"twice": 2 * loss}})
            return loss
        def on_train_batch_end(self, *_):
            watch.after_step()
        def configure_optimizers(self):
            return torch.optim.AdamW(self.parameters())
    trainer = lightning.Trainer(
        max_steps={steps}, accelerator="cpu", enable_checkpointing=False, enable_progress_bar=False,
        enable_model_summary=False, logger=lightning.pytorch.loggers.logger.DummyLogger()
    )
    laconic.prepare(trainer, {given}).fit(Model(), DataLoader(range(1000), shuffle=True))
"""

ACCELERATE = """
    from accelerate import Accelerator
    accelerator = laconic.prepare(Accelerator(cpu=True, device_placement=False), {given})
    model = toy.network().to("cuda")
    model, optimizer, loader = accelerator.prepare(
        model, torch.optim.AdamW(model.parameters()), DataLoader(range({steps}))
    )
    for row in loader:
        loss = model(inputs[int(row) % 60 :][:4]).square().mean()
        accelerator.backward(loss)
        toy.step(optimizer)
        accelerator.log({{"twice": 2 * loss}})
        watch.after_step()
    accelerator.end_training()
"""


@pytest.mark.parametrize(
    ("text", "given"),
    [(HUGGING_FACE, ""), (HUGGING_FACE, "pace='own'"), (LIGHTNING, "pace='own'"), (ACCELERATE, "")],
    ids=["hugging face", "hugging face at its own pace", "lightning", "accelerate"],
)
def test_the_hooks_of_a_trainer_never_wait(new_run, text, given):
    run, found = waits(new_run, text.format(given=given, steps=2 * STEPS if given or text is ACCELERATE else STEPS))
    assert found == [] and all(each["device"].startswith("cuda") for each in run.description.values())
    assert text is HUGGING_FACE or all(each["twice"] for each in run.logged.values())


@pytest.fixture
def gpus():
    with gpu.installed() as installed:
        yield installed


@pytest.mark.parametrize(("free", "moment"), [(4 * 804, 0.1), (4 * 799, 0.19)])
def test_a_save_is_of_one_step_if_the_gpu_has_room_and_never_waits(gpus, tmp_path, monkeypatch, free, moment):
    """Adam's moments have 800 bytes. The first is 0.1 after one step with a gradient of 1, and 0.19 after two."""
    p, has_trained, save = torch.nn.Parameter(torch.zeros(100, device="cuda")), threading.Event(), torch.save
    optimizer, scaler, p.grad = torch.optim.Adam([p]), torch.amp.GradScaler(init_scale=8), torch.ones_like(p)
    monkeypatch.setattr(live_state, "COPIED_MAX", 100)
    monkeypatch.setattr(torch.cuda, "mem_get_info", lambda _: (free, 1 << 30))
    monkeypatch.setattr(torch, "save", lambda *arguments: has_trained.wait(60) and save(*arguments))
    files = checkpoint.StateFiles(str(tmp_path / "state"), pytest.fail, pytest.fail)
    files.may_overlap, files.devices = True, [p.device]
    scaler.scale(p.sum())
    optimizer.step()
    gpus.take_counts()
    with saved_numbers.for_file():
        states = object_states.states_of({"Adam": optimizer, "scaler": scaler})
    files.save_periodically(lambda: {"round": 1, "groups": {"Adam": []}, "states": states})
    assert gpus.take_counts()["stacks"] == []
    optimizer.step()
    scaler.update(2.0)
    has_trained.set()
    states = files.newest(1, [])["states"]
    assert states["Adam"]["state"][0]["step"] == 1
    assert states["Adam"]["state"][0]["exp_avg"].tolist() == pytest.approx([moment] * 100)
    assert states["scaler"] == {**scaler.state_dict(), "scale": 8.0} and scaler.get_scale() == 2
    assert [type(states["scaler"][key]) for key in ("scale", "_growth_tracker")] == [float, int]


SHARDED = """
    import threading
    from torch.distributed.fsdp import fully_shard
    from unittest import mock
    from laconic._recovery import shard_writes
    torch.distributed.init_process_group("gloo")
    torch.manual_seed(0)
    model = fully_shard(nn.Linear(4, 3))
    optimizer = torch.optim.Adam(model.parameters(), 0.0)
    has_trained, write = threading.Event(), shard_writes.answer
    shard_writes.answer = lambda question: has_trained.wait(60) and write(question)
    with laconic.sync(model, optimizer) as run:
        saves = laconic._loop.loop.current.recovery.saves
        saves.files.devices = [torch.device("cpu")]  # as if the model were on an accelerator
        for step in run.steps(3):
            (model(torch.ones(4)) @ torch.arange(1.0, 4)).backward()
            toy.step(optimizer)
            if step == 0:
                with mock.patch("tempfile.NamedTemporaryFile", None):
                    saves.save()
        has_trained.set()
        saves.wait()
        if not run.rank:
            toy.record(saved=torch.load("worker-0.state", weights_only=False)["states"]["Adam"]["state"][1])
"""


def test_a_sharded_group_trains_on_during_a_save(finished):
    run = finished(SHARDED, workers=1, processes=2, forks_followers=True, local_steps=4)
    assert run.codes == {0: 0} and not run.errors and not run.warnings
    ((saved,),) = run.values("saved")
    assert saved["step"] == 1 and saved["exp_avg"] == pytest.approx([0.1, 0.2, 0.3])


@pytest.mark.parametrize("dtype", [torch.bool, torch.bfloat16, torch.float32, torch.complex64, torch.complex128])
def test_a_look_at_many_buffers_takes_few_kernels_and_finds_each_change(dtype):
    generator = torch.Generator().manual_seed(0)
    values = {str(size): torch.randn(size, generator=generator).to(dtype) for size in (1, 7, 3, 9001, *range(10, 99))}
    with gpu.installed() as gpus:
        tensors, seen = {name: each.to("cuda") for name, each in values.items()}, changes.Changes()
        for name, tensor in tensors.items():
            seen.accept(name, tensor, values[name])
        tensors["7"].data[3] = 0
        gpus.take_counts()
        changed = seen.look(tensors, (), (), downloads := _device.Downloads())
        assert dtype.is_complex or gpus.take_counts()["kernels"] < 20
        downloads.wait()
        assert changed() == ["7"]


def on_gpu(*sizes):
    return torch.nn.ParameterList(torch.zeros(size, device="cuda") for size in sizes)


@pytest.mark.parametrize("undoes", [True, False])
def test_a_merge_that_each_step_undoes_is_refused_without_a_wait(gpus, undoes):
    """A merge adds 1 to the weights. A step adds 0.01 to them, or to a copy that it then writes over them."""
    model = on_gpu(5)
    optimizer, check = torch.optim.SGD(model.parameters()), MergeCheck(TrainedParameters(model))
    with pytest.raises(UsageError, match="undoes the exchange of 0") if undoes else nullcontext():
        for turn in range(8):
            with check.merging(steps=8, fragments=1):
                model[0].data += 1
            for step in range(8 * turn, 8 * turn + 8):
                model[0].sum().backward()
                check.before_step(optimizer)
                check.after_step(optimizer)
                model[0].data.fill_(0.01 * step) if undoes else model[0].data.add_(0.01)
    assert gpus.take_counts()["stacks"] == []


@pytest.mark.parametrize("change", [0, 1])
def test_many_batches_without_a_step_need_no_wait(gpus, change):
    model = on_gpu(5, 3)
    check = StepCheck(TrainedParameters(model))
    with pytest.raises(UsageError, match="changed for 128 batches") if change else nullcontext():
        for _ in range(140):
            check.count_batch()
            model[1].sum().backward()
            model[1].data += change
    assert gpus.take_counts()["stacks"] == []


def test_a_count_of_steps_on_the_gpu_gives_the_same_common_moments(gpus):
    def second_moments(is_counted_there):
        model = on_gpu((3, 2))
        optimizer, moments = torch.optim.Adam(model.parameters()), SecondMoments(TrainedParameters(model), {})
        own = {"exp_avg": torch.full_like(model[0], 0.1), "exp_avg_sq": torch.full_like(model[0], 0.5)}
        for step in 300, 400, 100:
            own["step"] = torch.tensor(float(step)).to("cuda" if is_counted_there else "cpu")
            optimizer.state[model[0]] = own
            gpus.take_counts()
            moments.replace([optimizer], torch.arange(1.0, 6), 0.25)
            factors = moments.own([optimizer], downloads := _device.StagedDownloads())
            assert gpus.take_counts()["stacks"] == []
            downloads.wait()
            yield from [*factors.tolist(), *own["exp_avg_sq"].flatten().tolist()]

    assert list(second_moments(True)) == pytest.approx(list(second_moments(False)), rel=1e-3)


def test_the_repair_of_a_bad_update_waits_once(gpus):
    model = torch.nn.Sequential(*(torch.nn.BatchNorm1d(2) for _ in range(5))).to("cuda")
    optimizer, buffers = torch.optim.SGD(model.parameters(), 0.1, 0.9), Buffers(model, model.parameters(), {}, {})
    health = Health(MagicMock(), SimpleNamespace(optimizers={"SGD": optimizer}), buffers, MagicMock())
    for index, p in enumerate(model.parameters()):
        optimizer.state[p]["momentum_buffer"] = torch.full_like(p, torch.nan if index % 2 else 1)
    model[1].running_var.fill_(torch.inf)
    model[2].running_var.fill_(3)
    buffers.look_now()
    saved = {index: {"momentum_buffer": torch.full([2], 2.0)} for index in range(10)}
    gpus.take_counts()
    health.heal({"states": {"SGD": {"state": saved}}, "buffers": {"1.running_var": torch.full([2], 4.0)}})
    assert len(gpus.take_counts()["waits"]) == 1
    assert [each["momentum_buffer"][0].item() for each in optimizer.state.values()] == [1, 2] * 5
    assert [model[index].running_var[0].item() for index in (1, 2)] == [4, 3]


def test_a_worker_goes_on_from_a_state_that_was_copied_with_a_report(new_run):
    run = new_run(HEAD + dedent(loop(given="")), workers=1, delay=-1, fragments=2, local_steps=2).start().train(8)
    run.request("flush")
    saved = torch.load(run.folder / "worker-0.state", "cpu", weights_only=False)
    reported = sum(each["steps"] for each in run.statuses[0][: saved["round"]])
    assert saved["round"] > 4 and saved["taken"] == 0
    assert saved["position"]["step"] == saved["states"]["AdamW"]["state"][0]["step"] == reported
    run.kill()
    run.start(returning=True).train().finish()
    assert run.codes == {0: 0} and not run.errors and np.isfinite(run.x).all()
