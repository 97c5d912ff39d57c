"""Tests that hold on the stand-in device of `gpu` and on real GPUs. `.ci/gpu` runs them on the real ones."""

import gc
import os
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
import pytest
from nets import torch

# isort: split
import gpu
import signs
from dealer import ListDealer
from plain import assert_close, replayed
from scripts import script

from laconic import _device, doctor
from laconic._exchange.bits import Bits
from laconic._exchange.exchange import Exchange
from laconic._exchange.trained_parameters import TrainedParameters
from laconic._recovery import checkpoint, live_state

ON_GPU = "gpu.install(toy.rank())\nmodel.to('cuda')\n"

needs_two = pytest.mark.skipif(gpu.IS_REAL and torch.cuda.device_count() < 2, reason="needs two GPUs")


@pytest.fixture
def last():
    """The machine's last GPU."""
    with gpu.installed():
        yield torch.device("cuda", torch.cuda.device_count() - 1)


@pytest.mark.parametrize("dtype", [torch.float32, torch.bfloat16])
def test_a_report_and_a_merge_are_exact(last, dtype, tmp_path):
    check = doctor.check_exchange(str(last), dtype, str(tmp_path))
    assert check.verdict == doctor.OK, check.text


@pytest.mark.parametrize("dtype", [torch.float32, torch.bfloat16])
@pytest.mark.parametrize("layers", [[(1.0, 1), (1.0, 1)], [(1.0, 2)]], ids=["two messages", "two planes"])
def test_bits_are_expanded_exactly(last, dtype, layers, tmp_path):
    random = np.random.default_rng(1)
    terms = [signs.compressed(random.normal(size=99_990) * (random.random(99_990) > 0.002)) for _ in range(2)]
    terms = [each.astype(np.float32) for each in terms]
    fields = signs.write(str(tmp_path / "bits"), [((3, 99_993), terms)])
    fields["batches"][0]["layers"] = layers
    model = torch.nn.ParameterList(torch.ones(size, dtype=dtype, device=last) for size in (7, 70_001, 29_992))
    exchange = Exchange(TrainedParameters(model), None)

    exchange.merge([], bits=Bits(fields))

    exact = torch.from_numpy(np.pad(terms[0] + terms[1], (3, 7))) + 1
    assert torch.equal(torch.cat([*model]).detach().cpu(), exact.to(dtype))
    if dtype == torch.bfloat16:
        assert torch.equal(torch.cat([*exchange.saved()["lost"].values()]), (exact - exact.to(dtype)).to(dtype))


def test_copied_moments_give_the_same_step(last):
    check = doctor.check_return(str(last), "torch.optim", "AdamW")
    assert check.verdict == doctor.OK, check.text


@pytest.mark.parametrize(("delay", "fragments"), [(0, 0), (1, 0), (1, 3)])
def test_a_run_has_the_model_of_plain_pytorch(finished, delay, fragments):
    run = finished(script(ON_GPU + "os.environ['LACONIC_RESERVED_GPUS'] = '1'"), delay=delay, fragments=fragments)
    assert run.codes == {0: 0, 1: 0} and not run.warnings
    assert all(each["device"].startswith("cuda") for each in run.description.values())
    assert_close(run.model, replayed(run, 0.9))
    assert all(0 < reading["usedBytes"] < reading["totalBytes"] for rank in (0, 1) for (reading,) in run.gpus[rank])


BUSY = """
    import itertools
    from laconic._channel.channel import Channel
    from laconic._loop import loop

    def has_line(*_):  # Each answer is there in time.
        return True

    def watch(taken):
        loop.current.recovery.saves.is_hurried |= taken % 50 == 0
        if taken in ({first}, {first} + {steps}):
            counts = gpus.take_counts()
            toy.record(stacks=counts["stacks"], uploaded=counts["uploaded"], reports=loop.current.connection.round)
            toy.record(saved=loop.current.recovery.snapshots.saved_step)
        if taken == 15:
            {planted}

    Channel.has_line, counter = has_line, itertools.count()
    gpus = gpu.install(toy.rank()) or gpu.RealCounts()
    torch.manual_seed(1)
    model = nn.Sequential(nn.Linear(4, 1024), nn.BatchNorm1d(1024), nn.Linear(1024, 3)).to("cuda", torch.{dtype})
    optimizer = torch.optim.AdamW(model.parameters(), foreach=True)
    inputs = toy.INPUTS[toy.rank() :].to("cuda", torch.{dtype})
    with laconic.sync(model, optimizer, pace={pace!r}) as run:
        for step in run.steps({total}):
            watch(next(counter))
            loss = (model(inputs[step % 50 : step % 50 + 8]) - 1).square().mean()
            loss.backward()
            toy.step(optimizer)
            laconic.log(loss=loss, tokens=8)
"""

ROUND_STEPS, FRAGMENTS = 4, 2

ROUND_STEPS_MAX = 50 if gpu.IS_REAL else 2 * ROUND_STEPS
"""A round lasts until its copy has landed. The two workers share a real GPU, and their steps are tiny."""


def busy(new_run, steps, dtype="float32", pace="own", planted="pass"):
    """A run with the automatic settings, the screen, logged numbers and periodic saves.

    Each worker counts during so many steps. They follow the first report, which waits.
    """
    total = (ROUND_STEPS + steps + 1) * (2 if pace == "own" else 1)
    text = BUSY.format(first=ROUND_STEPS, steps=steps, total=total, dtype=dtype, pace=pace, planted=planted)
    dealer = ListDealer(range(0, total, 2), range(1, total, 2))
    run = new_run(text, delay=-1, fragments=FRAGMENTS, local_steps=ROUND_STEPS, signs="bits", dealer=dealer)
    run.range = 1 << 14
    run.start().train(1000, screen=True).finish()
    assert run.codes == {0: 0, 1: 0} and not run.errors and not run.warnings and np.isfinite(run.x).all()
    return run


def waits(run):
    """With their callers. On the stand-in they include each transfer on the compute stream."""
    return {stack for _, stacks in run.values("stacks") for stack in stacks}


@pytest.mark.parametrize(
    ("steps", "dtype", "pace"), [(1000 if gpu.IS_REAL else 100, "float32", "own"), (100, "bfloat16", "common")]
)
def test_steps_and_their_rounds_make_no_wait_for_the_gpu(new_run, steps, dtype, pace):
    run = busy(new_run, steps, dtype, pace)
    assert not waits(run)
    for (first, last), (_, uploaded), saved in zip(*map(run.values, ["reports", "uploaded", "saved"])):
        assert last - first >= steps / ROUND_STEPS_MAX and saved[1] > saved[0]
        assert 0 < uploaded <= (last - first) * len(run.x) / FRAGMENTS
    assert run.dealer.sizes.keys() == {0, 1} and all("loss" in run.logged[rank] for rank in (0, 1))


@pytest.mark.parametrize("planted", ["loss.item()", "laconic._rounds.rounds.Rounds._may_stage = lambda _: False"])
def test_a_planted_wait_is_found(new_run, planted):
    assert waits(busy(new_run, 15 + ROUND_STEPS_MAX, planted=planted))


def test_a_reading_has_the_gpus_name_and_memory(last):
    held = torch.zeros(1 << 20, device=last)
    (reading,) = _device.gpu_memory([torch.device("cpu"), last])
    assert _device.describe(last) == {"device": f"{last} ({reading['name']})", "device_id": reading["id"]}
    assert held.nbytes <= reading["usedBytes"] < reading["totalBytes"]


def test_no_memory_is_read_during_the_capture_of_a_graph(last, monkeypatch):
    count = torch.zeros(1, device=last)
    if not gpu.IS_REAL:
        with monkeypatch.context() as patch:
            patch.setattr(torch.cuda, "is_current_stream_capturing", lambda: True)
            assert _device.gpu_memory([last]) is None
        return
    with torch.cuda.device(last):
        graph = torch.cuda.CUDAGraph()
        with torch.cuda.graph(graph, stream=torch.cuda.Stream(last)):
            count += 1
            assert _device.gpu_memory([last]) is None
        graph.replay()
    assert count.item() == 1


def test_a_worker_returns_at_its_own_pace(new_run):
    run = new_run(script(ON_GPU, given="pace='own'", epochs=6), delay=1, fragments=2).start().train(3)
    run.kill(1)
    run.train(1).start(1, returning=True).prepare_return(1).train().finish()
    assert run.codes == {0: 0, 1: 0} and not run.errors and np.isfinite(run.x).all()


GRAPH = """
    gpu.install(toy.rank())
    torch.manual_seed(1)
    model = nn.Sequential(nn.Linear(4, 8), nn.Tanh(), nn.Linear(8, 3)).to("cuda")
    rate, inputs = torch.tensor(0.01, device="cuda"), toy.INPUTS[:4].to("cuda")
    optimizer = torch.optim.AdamW(model.parameters(), rate, capturable=gpu.IS_REAL, foreach=False)
    schedule = torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.5)
    replay = gpu.captured(lambda: model(inputs).square().mean().backward(), optimizer)
    for epoch in range(4):
        for rows in laconic.steps(model, DataLoader(range(32), 4)):
            inputs.copy_(toy.INPUTS[rows])
            replay()
        schedule.step()
    toy.record(last=[rate, optimizer.state[model[0].bias]["step"]])
"""


def test_a_step_in_a_graph_goes_on_after_a_stop_and_a_return(new_run, finished):
    whole, continued = finished(GRAPH), new_run(GRAPH).start().train(4).resume().train().finish()
    returned = new_run(GRAPH).start().train(3)
    returned.kill(1)
    returned.train(1).start(1, returning=True).prepare_return(1).train().finish()
    for run in whole, continued, returned:
        assert run.codes == {0: 0, 1: 0} and not run.errors and np.isfinite(run.x).all()
        assert run.values("last")[0] == [[pytest.approx(0.01 / 16), gpu.WARM_UP_STEPS + 16]]
    assert continued.x == pytest.approx(whole.x, abs=1e-5)
    assert returned.values("last")[1][0][0] == pytest.approx(0.01 / 16)


def test_a_thread_saves_large_moments(last, tmp_path, monkeypatch):
    monkeypatch.setattr(live_state, "COPIED_MAX", 100)
    files = checkpoint.StateFiles(str(tmp_path / "state"), pytest.fail, pytest.fail)
    files.may_overlap, files.devices = True, [last]
    moment = torch.arange(1000.0).to(last)[10:]
    state = {"state": {0: {"exp_avg": moment}}, "param_groups": []}
    files.save_beside_checkpoint({"round": 1, "groups": {"Adam": []}, "states": {"Adam": state}})
    assert files.newest(1, [last])["states"]["Adam"]["state"][0]["exp_avg"].tolist() == list(range(10, 1000))


@pytest.mark.skipif(not os.path.exists("/proc/self/maps"), reason="needs Linux")
def test_a_large_state_is_mapped_and_its_counts_do_not_keep_the_file(last, tmp_path, monkeypatch):
    def is_mapped():
        gc.collect()
        return str(tmp_path) in Path("/proc/self/maps").read_text()

    monkeypatch.setattr(checkpoint, "MAPPED_BYTES", 100_000)
    files = checkpoint.StateFiles(str(tmp_path / "state"), pytest.fail, pytest.fail)
    state = {"state": {0: {"exp_avg": torch.arange(30_000.0).to(last), "step": torch.tensor(7.0)}}, "param_groups": []}
    files.save_beside_checkpoint({"round": 1, "groups": {"Adam": []}, "states": {"Adam": state}})
    read = files.newest(1, [last])["states"]["Adam"]["state"][0]
    assert is_mapped() and read.pop("exp_avg").tolist() == list(range(30_000))
    assert not is_mapped() and read["step"] == 7


def test_a_save_copies_a_storage_in_pieces_through_pinned_memory(last, monkeypatch):
    moment, waits, synchronize = torch.arange(5.0).to(last), [], _device.synchronize
    monkeypatch.setattr(_device, "PIECE_BYTES", 8)
    monkeypatch.setattr(_device, "synchronize", lambda devices: waits.append(synchronize(devices)))
    with _device.unlocked_downloads([moment]):
        storage = moment.untyped_storage().cpu()
    assert torch.empty(0).set_(storage).tolist() == [0, 1, 2, 3, 4]
    assert len(waits) == 3
    assert not vars(moment.untyped_storage())


@needs_two
def test_a_second_thread_does_not_select_the_first_gpu(last):
    def copy():
        with _device.own_streams([last]):
            pass
        return torch.cuda.current_device()

    with ThreadPoolExecutor() as threads:
        assert threads.submit(copy).result() == last.index
    assert copy() == 0


GROUP = """
    import atexit, torch.distributed as dist
    gpu.install(int(os.environ["LOCAL_RANK"]))
    dist.init_process_group("nccl" if gpu.IS_REAL else "gloo")
    atexit.register(lambda: [dist.barrier(), dist.destroy_process_group(), toy.record(destroyed=True)])
    model = nn.parallel.DistributedDataParallel(model.to("cuda"))
"""


@needs_two
def test_a_group_trains_and_destroys_its_process_group_at_its_exit(finished):
    run = finished(script(GROUP), workers=1, processes=2, forks_followers=not gpu.IS_REAL)
    assert run.codes == {0: 0} and not run.errors and np.isfinite(run.x).all()
    assert len({reading["id"] for reading in run.gpus[0][-1]}) == 2
    assert run.values("destroyed") == [[True, True]] and "exit handlers" not in run.output(0)
