"""Tests of what differs on a GPU, on the stand-in device of `gpu`.

`test_matrix` compares whole runs on it with plain PyTorch.
"""

import io
import json
from types import SimpleNamespace

import numpy as np
import pytest
from client import Client
from nets import module, net, torch

# isort: split
import gpu
from plain import assert_close, replayed
from scripts import script

from laconic import _device, doctor
from laconic._exchange import transfer
from laconic._exchange.buffers import SAMPLED_MAX, Buffers
from laconic._recovery import checkpoint
from laconic._rounds import round_timer
from laconic._script import object_states


@pytest.fixture
def gpus():
    with gpu.installed() as installed:
        yield installed


@pytest.mark.parametrize(
    "refused",
    [
        lambda x: x.numpy(),
        lambda x: np.asarray(x[1:]),
        lambda x: x + torch.ones(3),
        lambda x: x.add_(x.to("cuda:2")),
        lambda x: torch.zeros(()).add_(x.sum()),
        lambda x: torch.stack([x.sum(), torch.zeros(())]),
        lambda x: torch.ones(3).index_select(0, x.long()),
        lambda x: torch.nn.Linear(3, 1)(x),
        lambda x: x.pin_memory(),
    ],
)
def test_the_stand_in_refuses_what_cuda_refuses(gpus, refused):
    x = torch.ones(3).to("cuda:1")
    assert (x * torch.tensor(2.0)).copy_(torch.ones(3)).device == torch.device("cuda:1")
    with pytest.raises((TypeError, RuntimeError), match="numpy|same device|pinned"):
        refused(x)


def test_the_stand_in_counts_each_wait_and_downloads_only_by_then(gpus):
    x = torch.ones(3, device="cuda:1")
    later = x.to("cpu", non_blocking=True)
    torch.cuda.synchronize("cuda:0")
    assert later.isnan().all()
    assert [x.sum().item(), bool(x.any()), x.tolist(), x.cpu().tolist(), later.tolist()] == [3, True, *[[1, 1, 1]] * 3]
    x.copy_(later)
    counts = gpus.take_counts()
    assert len(counts["waits"]) == 6 and len(counts["stalls"]) == 1 and len(counts["stacks"]) == 7
    assert [counts[name] for name in ("downloaded", "uploaded", "pinned_down", "pinned_up")] == [24, 12, 12, 0]


@pytest.mark.parametrize("mistake", ["", "no wait for the kernel", "overwrites the source", "reads too early"])
def test_a_copy_on_a_side_stream_of_the_stand_in_is_right_only_with_its_waits(gpus, mistake):
    x, side = torch.ones(3, device="cuda:1") + 1, torch.cuda.Stream("cuda:1")
    if mistake != "no wait for the kernel":
        side.wait_stream(torch.cuda.current_stream("cuda:1"))
    with torch.cuda.stream(side):
        later = x.to("cpu", non_blocking=True)
    event = side.record_event()
    if mistake == "overwrites the source":
        x += 1
    for _ in range(gpus.lag - (mistake == "reads too early")):
        torch.ones((), requires_grad=True).backward()
    assert event.query() == (mistake != "reads too early")
    assert (later.tolist() == [2, 2, 2]) == (not mistake) and not gpus.take_counts()["stacks"]


def test_staged_downloads_have_the_values_of_their_start_and_wait_for_nothing(gpus):
    tensors = [torch.full((2, 1), each, device="cuda:1") for each in (1.0, 2, 3.0)]
    downloads, found = _device.StagedDownloads(), []
    for each in tensors:
        downloads.add(each, lambda values: found.append(values.tolist()))
    downloads.start()
    while not downloads.has_landed():
        tensors[0] += _device.upload(torch.ones(2, 1), tensors[0].device, pin=True)
    downloads.wait()
    assert found == [[[1], [1]], [[2], [2]], [[3], [3]]] and not gpus.take_counts()["stacks"]
    assert tensors[0].min() > 1


def test_the_stand_in_loads_a_tensor_where_it_was_saved(gpus):
    file = io.BytesIO()
    torch.save([torch.ones(3, device="cuda:1"), torch.ones(3)], file)
    assert [str(each.device) for each in torch.load(io.BytesIO(file.getvalue()))] == ["cuda:1", "cpu"]


STEADY = """
    import json
    from types import SimpleNamespace
    from laconic._channel.channel import Channel
    from laconic._rounds import round_timer

    if "WORLD_SIZE" in os.environ:
        torch.distributed.init_process_group("gloo")
    gpus = gpu.install(toy.process())
    round_timer.time = SimpleNamespace(monotonic=lambda: gpus.now)
    Channel.has_line = lambda *_: {in_time}  # whether each answer is there before its merge
    {before}

    base = nn.Sequential(*(nn.Linear(4, 4) for _ in range(10))).requires_grad_(False)
    head = nn.Sequential(nn.Linear(4, 512), nn.Linear(512, 512), nn.Linear(512, 3))
    net = nn.Sequential(base, nn.BatchNorm1d(4), head).to("cuda", torch.{dtype})
    ema, inputs = toy.ema_of(net), toy.INPUTS.to("cuda", torch.{dtype})
    model = nn.parallel.DistributedDataParallel(net) if torch.distributed.is_initialized() else net
    optimizer = torch.optim.AdamW([p for p in model.parameters() if p.requires_grad])
    with laconic.sync(model, optimizer, state={{"ema": ema}}) as run:
        for row in run.shard(range(400)):
            if run.step % 4 == 2:
                print(json.dumps(gpus.take_counts()), file=open(f"counts-{{run.rank}}", "a"), flush=True)
            loss = model(inputs[row % 60 : row % 60 + 4]).square().mean()
            loss.backward()
            toy.step(optimizer)
            toy.follow(ema, net)
            gpus.queued += 0.25
            laconic.log(loss=loss)
"""

SMALL_BYTES = 4096
"""More than batch norm's statistics, the logged losses, and the checksums and samples of a round."""


def steady(new_run, before="", in_time=True, dtype="float32", **settings):
    """Twelve rounds of four steps, with a frozen base, batch norm and an EMA of over 1 MB."""
    text = STEADY.format(before=before, in_time=in_time, dtype=dtype)
    run = new_run(text, local_steps=4, forks_followers=True, **settings)
    run.range = 1 << 17
    run.start().train(12).finish()
    assert not run.errors and set(run.codes.values()) == {0}
    return run


def last_counts(run):
    """Of each process's last four rounds. The first turns also check the script."""
    files = sorted(run.folder.glob("counts-*"))
    assert len(files) == run.count * run.processes
    return [json.loads(line) for file in files for line in file.read_text().splitlines()[8:12]]


@pytest.mark.parametrize(
    "delay, fragments, processes",
    [
        (0, 0, 1),
        (1, 3, 1),
        pytest.param(1, 0, 2, marks=pytest.mark.slow),
        pytest.param(1, 3, 2, marks=pytest.mark.slow),
    ],
)
def test_a_round_synchronises_once_and_pins_only_its_fragment(new_run, delay, fragments, processes):
    run = steady(new_run, delay=delay, fragments=fragments, processes=processes)
    fragment = 4 * len(run.x) / (fragments or 1)
    assert 4 * len(run.x) > 1 << 20
    for counts in last_counts(run):
        assert counts["waits"] == ["_device.py synchronize"]
        assert max(counts["downloaded"], counts["pinned_down"], counts["pinned_up"]) <= fragment + SMALL_BYTES
    assert [status["trained"] for status in run.statuses[0][8:12]] == [1.0] * 4
    assert [status["waited"] for status in run.statuses[0][8:12]] == [0.0] * 4
    assert all(0 < answers[0]["loss"] < 100 for answers in run.answers)


def test_a_round_of_bfloat16_synchronises_once(new_run):
    run = steady(new_run, dtype="bfloat16", delay=1, fragments=3, before="toy.follow = lambda *_: None")
    assert all(
        len(each["waits"]) == 1 and each["pinned_down"] <= 4 * len(run.x) / 3 + SMALL_BYTES for each in last_counts(run)
    )


def test_the_steps_that_a_gpu_takes_while_an_answer_is_late_count_as_training(new_run):
    late = """
    from laconic._rounds.connection import Connection
    def receive(self, receive=Connection.receive):
        gpus.now, gpus.queued = gpus.now + 2, max(0, gpus.queued - 2)
        return receive(self)
    Connection.receive = receive
    """
    run = steady(new_run, before=late.strip(), in_time=False, delay=1, workers=1)
    assert [(status["trained"], status["waited"]) for status in run.statuses[0][8:12]] == [(1.0, 2.0)] * 4


@pytest.mark.parametrize(("pause", "lost"), [(0.5, 0.0), (1.5, 0.5)])
def test_a_pause_costs_only_the_time_in_which_the_gpu_has_no_work(gpus, monkeypatch, pause, lost):
    monkeypatch.setattr(round_timer, "time", SimpleNamespace(monotonic=lambda: gpus.now))
    timer, gpus.queued = round_timer.RoundTimer(), 1.0
    with timer.copying([torch.device("cuda", 0)]):
        gpus.now, gpus.queued = pause, max(0, gpus.queued - pause)
    gpus.synchronize()
    times = timer.take()
    assert (times["trained"], times["copied"], times["waited"]) == (1.0, lost, lost)


def test_a_model_larger_than_the_limit_pins_only_the_limit(new_run):
    limit = "from laconic import _device; _device.PINNED_BYTES = 1 << 20"
    run = steady(new_run, before=limit, delay=1, workers=1)
    assert all(max(each["pinned_down"], each["pinned_up"]) <= 1 << 20 for each in last_counts(run))


ON_GPU = "gpu.install()\nmodel.to('cuda')\n"


@pytest.mark.parametrize("delay", [0, 1])
def test_a_run_fails_its_comparison_without_the_synchronisation_before_a_report(finished, delay):
    run = finished(script(ON_GPU), delay=delay)
    assert_close(run.model, replayed(run, 0.9))
    run = finished(
        script(ON_GPU + "from laconic import _device\n_device.synchronize = lambda devices: None"), delay=delay
    )
    assert np.isnan(run.x).any()
    with pytest.raises(AssertionError, match="nan"):
        assert_close(run.model, replayed(run, 0.9))


@pytest.mark.parametrize("dtype", [torch.float32, torch.bfloat16])
def test_the_doctors_report_and_merge_pass_only_with_the_synchronisation(gpus, dtype, tmp_path, monkeypatch):
    check = doctor.check_exchange("cuda:1", dtype, str(tmp_path))
    assert check.verdict == doctor.OK and check.text.startswith("Stand-in with 1.0 GiB free") and gpus.used == {1}
    monkeypatch.setattr(_device, "synchronize", lambda devices: None)
    check = doctor.check_exchange("cuda:1", dtype, str(tmp_path))
    assert check.verdict == doctor.FAILED and "the report has 4002000 wrong values" in check.text


def test_the_description_names_the_gpu(new_run):
    run = new_run(script("gpu.install(toy.rank() + 2)\nmodel.to('cuda')")).start()
    assert [(each["device"], each["device_id"]) for each in run.description.values()] == [
        ("cuda:2 (Stand-in)", "GPU-2"),
        ("cuda:3 (Stand-in)", "GPU-3"),
    ]


def test_reading_the_memory_waits_for_nothing_and_asks_no_other_gpu(gpus, monkeypatch):
    asked = []
    with monkeypatch.context() as patch:
        patch.setattr(torch.cuda, "mem_get_info", lambda device: asked.append(device.index) or (1, 4))
        readings = _device.gpu_memory([torch.device("cuda:3")])
    assert readings == [{"name": "Stand-in", "id": "GPU-3", "usedBytes": 3, "totalBytes": 4}]
    assert asked == [3] and gpus.current == 0 and not gpus.take_counts()["waits"]


GROWING = """
    import itertools, laconic._rounds.status
    laconic._rounds.status.GPU_SECONDS, readings = 0, itertools.count()
    gpu.install()
    torch.cuda.mem_get_info = lambda device: (100 - min(next(readings), 2), 100)
    model.to("cuda")
"""


@pytest.mark.parametrize("given", ["", "data='own'"])
def test_each_change_of_the_memory_is_sent(finished, given):
    run = finished(script(GROWING, given=given))
    assert run.codes == {0: 0, 1: 0} and [each["usedBytes"] for (each,) in run.gpus[1]] == [0, 1, 2]


def served(folder, device, steps):
    """The replies and vectors of a served module after two rounds."""
    folder.mkdir()
    model = net(torch.nn.BatchNorm1d(8))
    optimizer = torch.optim.AdamW(model.parameters(), foreach=True) if steps else None
    client = Client(lambda: module(model, device=device, optimizer=optimizer), folder, steps=steps)
    replies, x = [], client.x.copy()
    for round in range(2):
        replies.append(
            client.request("steps" if steps else "gradient", worker=0, round=round, **{"count": 3} if steps else {})
        )
        client.x[:] = x = x - client.g
    replies.append(client.request("look", part="test", rows=100))
    client.request("export", path=str(folder / "model"))
    assert {each.device.type for each in model.state_dict().values()} == {device}
    return replies, client.x.tolist(), client.s.tolist(), (folder / "model").read_bytes()


@pytest.mark.parametrize("steps", [False, True])
def test_a_served_module_computes_on_a_gpu_what_it_computes_on_the_cpu(tmp_path, steps):
    expected = served(tmp_path / "cpu", "cpu", steps)
    with gpu.installed():
        assert served(tmp_path / "gpu", "cuda", steps) == expected


def test_saved_moments_wait_on_the_host_and_replace_those_on_the_gpu(gpus, tmp_path):
    model = torch.nn.Linear(2, 2).to("cuda")
    optimizer = torch.optim.SGD(model.parameters(), 0.1, 0.9)
    model(torch.ones(2, device="cuda")).sum().backward()
    optimizer.step()
    files = checkpoint.StateFiles(str(tmp_path / "state"), pytest.fail, pytest.fail)
    files.save_beside_checkpoint(
        {"round": 1, "states": {**object_states.states_of({"SGD": optimizer}), "own": {"mean": model.bias.detach()}}}
    )

    states = files.newest(1, [model.bias.device])["states"]
    assert [states["SGD"]["state"][1]["momentum_buffer"].device.type, states["own"]["mean"].device.type] == [
        "cpu",
        "cuda",
    ]
    assert not object_states.load({"SGD": optimizer}, states)
    assert optimizer.state[model.bias]["momentum_buffer"].device.type == "cuda"
    assert optimizer.state[model.bias]["momentum_buffer"].tolist() == [1, 1]
    assert _device.allow_threads([model.bias.device]) and not _device.allow_threads([torch.device("mps")])


def test_a_peers_moments_wait_on_the_host(gpus):
    x = torch.ones(2, device="cuda")
    optimizer, other = transfer.decode(
        transfer.encode([{"state": {0: x}, "param_groups": []}, {"state": x}]), [x.device]
    )
    assert [optimizer["state"][0].device.type, other["state"].device.type] == ["cpu", "cuda"]


def test_a_tensor_larger_than_the_limit_is_not_pinned(gpus, monkeypatch):
    monkeypatch.setattr(_device, "PINNED_BYTES", 8)
    downloads, found = _device.Downloads(), []
    downloads.add(torch.ones(3, device="cuda"), found.extend)
    downloads.wait()
    assert found == [1, 1, 1] and gpus.take_counts()["pinned_down"] == 0


def test_a_round_reads_few_frozen_parameters_until_one_has_changed(gpus):
    model = torch.nn.ParameterList(torch.zeros(2) for _ in range(100)).requires_grad_(False).to("cuda")
    buffers = Buffers(model, [], {}, {})

    def look(round):
        gpus.take_counts()
        finish = buffers.look(downloads := _device.Downloads(), round)
        downloads.wait()
        return finish()

    model[1].data += 1
    model[2].data += 1
    assert look(0) == [] and gpus.take_counts()["downloaded"] <= 8 * SAMPLED_MAX
    assert look(1) == ["1", "2"]


def test_a_frozen_base_is_compared_without_a_copy_to_the_host(gpus):
    def base(device, where):
        values = torch.zeros(5_000_000, dtype=torch.bfloat16).index_fill(0, torch.tensor(where), 1)
        return Buffers(torch.nn.ParameterList([values]).requires_grad_(False).to(device), [], {}, {})

    on_gpu = base("cuda", 7)
    gpus.take_counts()
    digests = on_gpu.digests()
    assert gpus.take_counts()["downloaded"] <= 8
    assert [base("cpu", where).digests() == digests for where in (7, 8, 7 + 2**22)] == [True, False, False]


@pytest.mark.parametrize("pace", ["", "pace='own'"])
def test_a_model_on_two_gpus_trains_and_returns_as_on_one(new_run, pace):
    def trained(second):
        spread = f"model[1].to('{second}').register_forward_pre_hook(lambda _, x: x[0].to('{second}'))\n"
        back = (
            "model.register_forward_hook(lambda _, __, y: y.to('cuda:0'))\noptimizer = "
            "torch.optim.Adam(model.parameters(), foreach=False)"
        )
        run = new_run(script(ON_GPU + spread + back, given=pace, epochs=4), delay=1, fragments=2).start().train(2)
        run.kill(1)
        run.start(1, returning=True).train().finish()
        assert run.codes == {0: 0, 1: 0} and not run.errors and np.isfinite(run.x).all()
        return run.x.tolist()

    on_two = trained("cuda:1")
    assert pace or on_two == trained("cuda:0")  # Dealt steps do not repeat.


def test_the_doctor_tries_a_return(gpus, monkeypatch):
    assert doctor.check_return("cuda:1", "torch.optim", "AdamW")[1:] == (
        "ok",
        "a returning worker takes the same step on cuda:1",
    )
    monkeypatch.setattr(object_states, "load", lambda *_: [])
    assert "wrong values" in doctor.check_return("cuda:1", "torch.optim", "AdamW").text


AFTER_ACCIDENT = """
    from laconic._loop import loop
    from laconic._rounds.rounds import Rounds

    def uncounted(method):
        return lambda self: [waits.extend(gpus.take_counts()["waits"]), method(self), gpus.take_counts()]

    Rounds._is_far_ahead, laconic._checks.merge_check.TURNS = lambda _: True, ()
    Rounds.exchange, Rounds.exchange_now = uncounted(Rounds.exchange), uncounted(Rounds.exchange_now)
    gpus = gpu.install()
    body = nn.Sequential(nn.Linear(4, 8), nn.BatchNorm1d(8), *(nn.Linear(8, 8) for _ in range(4))).to("cuda")
    head = nn.Linear(8, 3).to("cuda", torch.bfloat16)
    optimizers = torch.optim.AdamW(body.parameters()), torch.optim.SGD(head.parameters(), 0.01, 0.9)
    inputs, waits = toy.INPUTS.to("cuda"), []
    with laconic.sync(nn.Sequential(body, head), optimizers[1], pace="own") as run:
        for own, step in enumerate(run.steps(60)):
            loss = head(body(inputs[step : step + 4]).bfloat16()).square().mean()
            (loss * (torch.nan if own == 4 and run.rank else 1)).backward()
            toy.step(*optimizers)
            laconic.log(loss=loss)
            is_suspect = any(number == step for _, number in loop.current.pace.lanes.suspects)
            toy.record(waits=[is_suspect, len(waits + gpus.take_counts()["waits"])])
            waits = []
"""


def test_a_step_after_a_bad_update_and_a_step_that_is_tried_again_wait_once(new_run):
    """The exchanges have their own waits, as without a bad update."""
    run = new_run(AFTER_ACCIDENT, delay=-1, fragments=2, local_steps=4).start().train(screen=True).finish()
    assert not run.errors and len(run.warnings) == 1 and np.isfinite(run.x).all()
    healthy, spoiled = (each[1:] for each in run.values("waits"))  # The first step also checks the script.
    assert {count for is_suspect, count in healthy + spoiled if is_suspect} == {1}
    assert max(count for _, count in healthy + spoiled) == 1 and [count for _, count in spoiled[-5:]] == [1] * 5
    assert healthy[-1] == [False, 0]
