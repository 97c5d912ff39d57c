"""Tests of workers with two processes each, connected by gloo."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

SCRIPT = """
    import json
    import torch.distributed as dist
    from torch.nn.parallel import DistributedDataParallel

    def record(**fields):
        print(json.dumps(fields), file=open(f"process-{{run.rank}}", "a"))

    dist.init_process_group("gloo")
    model, data = {model}, toy.numbered(32)
    optimizer = torch.optim.SGD(model.parameters(), 0.1, 0.9)
    loader = DataLoader(data, 2, {order})
    with laconic.sync(model, optimizer, evaluate=lambda: dist.barrier() or {{"loss": 1}}) as run:
        for epoch in run.epochs(2):
            for rows, _ in run.shard(loader):
                {inside}
                noise = torch.rand(()).item()
                record(epoch=epoch, rows=rows.tolist(), noise=noise)
                toy.loss(model, rows, noise).backward()
                toy.step(optimizer)
                laconic.log(tokens=10, loss=float(run.rank))
            run.average()
    record(workers=run.workers, final={{name: each.tolist() for name, each in model.module.state_dict().items()}})
    dist.destroy_process_group()
"""


def script(model="DistributedDataParallel(toy.network())", order="shuffle=True", inside=""):
    return SCRIPT.format(model=model, order=order, inside=inside)


def records(run):
    return [list(map(json.loads, file.read_text().splitlines())) for file in sorted(run.folder.glob("process-*"))]


def assert_all_have_the_runs_model(run):
    assert set(run.codes.values()) == {0}
    final = {"workers": 4, "final": {name: each.tolist() for name, each in run.model.items()}}
    assert [each[-1] for each in records(run)] == [final] * 4


@pytest.mark.parametrize("order", ["shuffle=True", "sampler=DistributedSampler(data)"])
def test_all_processes_share_the_rows_and_end_with_one_model(new_run, order):
    run = new_run(script(order=order), processes=2, forks_followers=True).start().train(1)
    assert run.request("look", 0)[0] == {"loss": 1}
    run.train().finish()
    assert_all_have_the_runs_model(run)
    steps = [step for each in records(run) for step in each[:-1]]
    for epoch in range(2):
        assert sorted(row for step in steps if step["epoch"] == epoch for row in step["rows"]) == list(range(32))
    assert len({step["noise"] for step in steps}) == len(steps)
    assert [run.answers[0][worker]["loss"] for worker in range(2)] == [0.5, 2.5]
    assert any(
        each.startswith("2 workers, and worker 0 has 2 processes; 4 batches of 2 in each epoch")
        for each in run.understood
    )


BROADCAST = """
    import torch.distributed as dist
    from laconic._channel import group

    def tensors(seed):
        torch.manual_seed(seed)
        small = [torch.randn(16, 64) for _ in range(100)] + [torch.randn(5).bfloat16(), torch.randn(3, 4).t()]
        return [*small, torch.randn(512, 512), torch.randn(512, 512).t()]

    dist.init_process_group("gloo")
    calls, broadcast, own = [], dist.broadcast, tensors(group.current.process)
    dist.broadcast = lambda *arguments, **named: calls.append(1) or broadcast(*arguments, **named)
    group.current.broadcast(own)
    print(len(calls), all(map(torch.equal, own, tensors(0))), file=open("broadcasts", "a"), flush=True)
    dist.destroy_process_group()
"""


def test_small_tensors_share_a_broadcast(new_run):
    run = new_run(BROADCAST + script(), processes=2, forks_followers=True).start()
    assert (run.folder / "broadcasts").read_text().splitlines() == ["4 True"] * 4


PORTS = """
    import socket
    import torch.distributed as dist

    def listening_addresses():
        for descriptor in map(int, os.listdir("/proc/self/fd")):
            if os.path.exists(path := f"/proc/self/fd/{descriptor}") and os.readlink(path).startswith("socket:"):
                with socket.socket(fileno=os.dup(descriptor)) as each:
                    if each.family != socket.AF_UNIX and each.getsockopt(socket.SOL_SOCKET, socket.SO_ACCEPTCONN):
                        yield each.getsockname()[0]

    for method in "env://", "tcp://localhost:29500":
        dist.init_process_group("gloo", method, rank=int(os.environ["RANK"]), world_size=2)
        dist.barrier()
        print(*listening_addresses(), os.environ["NCCL_SOCKET_IFNAME"], file=open("addresses", "a"), flush=True)
        dist.destroy_process_group()
"""


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
def test_a_group_listens_only_on_the_loopback_however_often_it_meets(new_run):
    run = new_run(PORTS + script(), workers=1, processes=2).start().train().finish()
    assert set((run.folder / "addresses").read_text().split()) - {"127.0.0.1"} == {"lo"}


def test_a_group_ends_with_any_of_its_processes_and_resumes_at_the_runs_step(new_run):
    dies = (
        'if run.rank == 3 and run.step == 2 and not os.path.exists("died"): open("died", "w"), os.kill(os.getpid(), 9)'
    )
    run = new_run(script(inside=dies), processes=2, forks_followers=True).start().train(1)
    with pytest.raises(AssertionError, match="worker 1 has hung up"):
        run.train(1, without=[0])
    assert run.workers.pop(1).end() == 128 + 9
    run.train(1).start(1, returning=True).train().finish()
    assert_all_have_the_runs_model(run)
    assert [len(each) - 1 for each in records(run)[:2]] == [8, 8]
    assert all(each[-2]["epoch"] == 1 and len(each) - 1 < 8 for each in records(run)[2:])


@pytest.mark.parametrize(
    ("changes", "error", "code"),
    [
        ({"model": "toy.network()"}, "have different models after their steps: wrap all", 2),
        (
            {"inside": "assert run.rank == 0, 'no data'"},
            "process 1 of the worker: AssertionError: no data (train.py, line",
            1,
        ),
    ],
)
def test_an_error_of_the_group_is_the_workers_reply(finished, changes, error, code):
    answer = finished(script(**changes), workers=1, processes=2, forks_followers=True).errors[0]
    assert error in answer["error"] and answer["code"] == code


def test_a_step_that_only_the_leader_takes_is_refused(finished):
    text = script().replace("run.average()", "run.average()\n        if run.rank == 0: optimizer.step()")
    answer = finished(text, workers=1, processes=2, forks_followers=True).errors[0]
    assert "must take the same steps, and make the same calls of run" in answer["error"] and answer["code"] == 2


def launched(folder, text):
    """Runs a script without a run, in a group of two processes."""
    (folder / "train.py").write_text(f"import atexit, os, sys, threading\nfrom laconic._channel import group\n{text}")
    variables = {
        "LACONIC_PROCESSES": "2",
        "LACONIC_SEED": "0",
        "PYTHONUNBUFFERED": "1",
        "PYTHONPATH": str(Path(__file__).parents[2] / "main/python"),
    }
    command = [sys.executable, "-c", "from laconic.launch import main; main()", folder / "train.py"]
    return subprocess.run(
        command, env={**os.environ, **variables}, capture_output=True, text=True, timeout=120, check=False
    )


def test_the_lines_of_two_processes_do_not_run_together(tmp_path):
    done = launched(tmp_path, 'print("one", end=" ")\ngroup.current.barrier()\nprint("line")')
    assert (done.returncode, done.stdout) == (0, 2 * "one line\n")


@pytest.mark.parametrize("follower", ["atexit.register(meet)", "meet()"])
def test_the_processes_meet_in_an_exit_handler(tmp_path, follower):
    meet = 'def meet(): group.current.barrier(), print("met")'
    done = launched(tmp_path, f"{meet}\n{follower} if group.current.process else atexit.register(meet)")
    assert (done.returncode, done.stdout, done.stderr) == (0, 2 * "met\n", "")


@pytest.mark.parametrize("code", [0, 3])
@pytest.mark.parametrize(("hanging", "limit"), [([1], "FOLLOWERS"), ([0], "HANDLERS"), ([0, 1], "HANDLERS")])
def test_an_exit_handler_that_hangs_is_ended_and_leaves_the_exit_code(tmp_path, hanging, limit, code):
    text = f"""
from laconic._channel import group_exit
group_exit.{limit}_SECONDS = 0.01
if group.current.process in {hanging}: atexit.register(threading.Event().wait)
sys.exit({code} * group.current.process)
"""
    done = launched(tmp_path, text)
    assert done.returncode == code
    assert "exit handlers of this worker's processes still run 0.01 s after" in done.stderr


def test_a_followers_last_lines_have_no_limit_and_give_the_exit_code(tmp_path):
    text = """
from laconic._channel import group_exit
group_exit.FOLLOWERS_SECONDS = group_exit.HANDLERS_SECONDS = 0
if group.current.process:
    group.current.barrier()
    print(sum(range(10**7)) > 0)
    sys.exit(3)
atexit.register(group.current.barrier)
"""
    done = launched(tmp_path, text)
    assert (done.returncode, done.stdout) == (3, "True\n")
