"""Measures the pause of a training loop in each round, and Laconic's memory, with a model of GPT-2's size.

Two workers on this machine train a model whose steps take almost no time. PyTorch's side averages it in place with
gloo's all-reduce. It needs Linux and PyTorch, and 12 GB of memory at the default size.
"""

from __future__ import annotations

import argparse
import os
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import torch

ROUNDS, WARM_UP = 8, 3
SHAPE = 1000, 2500
TIME_LIMIT_SECONDS = 1800
TOP_K = "{ type = top-k, ratio = 0.02 }"
METHODS = {"averaging": "{ type = sgd }", "Top-2 %": f"{{ type = double-squeeze, up {TOP_K}, down {TOP_K} }}"}


def train(model: torch.nn.ParameterList, exchange: Callable[[], None], result: str) -> None:
    """Writes the median of the seconds that `exchange` takes."""
    noise, pauses = torch.randn(SHAPE[0] + 100, SHAPE[1]) * 1e-3, []
    for number in range(ROUNDS):
        with torch.no_grad():
            for k, layer in enumerate(model):
                layer.sub_(noise[(7 * k + 13 * number) % 100 :][: SHAPE[0]])
        began = time.monotonic()
        exchange()
        pauses.append(time.monotonic() - began)
    Path(result).write_text(str(statistics.median(pauses[WARM_UP:])))


def worker(side: str, layers: int, result: str) -> None:
    torch.manual_seed(1)
    flat = torch.randn(layers, *SHAPE) * 0.02
    model = torch.nn.ParameterList(map(torch.nn.Parameter, flat))
    if side == "laconic":
        import laconic

        optimizer = torch.optim.SGD(model.parameters(), 0)
        with laconic.sync(model, optimizer):
            train(model, optimizer.step, result)
        return
    torch.distributed.init_process_group("gloo")
    torch.manual_seed(2 + torch.distributed.get_rank())

    def average() -> None:
        torch.distributed.all_reduce(flat)
        flat.mul_(0.5)

    train(model, average, result)


def with_gloo(layers: int, folder: Path) -> float:
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        group = {"MASTER_ADDR": "127.0.0.1", "MASTER_PORT": str(free.getsockname()[1]), "WORLD_SIZE": "2"}
    command = [sys.executable, __file__, "gloo", str(layers), str(folder / "pause")]
    workers = [subprocess.Popen(command, env={**os.environ, **group, "RANK": rank}) for rank in "01"]
    if any([each.wait(TIME_LIMIT_SECONDS) for each in workers]):  # noqa: C419 (both are waited for)
        sys.exit("PyTorch's side has failed")
    return float((folder / "pause").read_text())


def with_laconic(program: Path, method: str, layers: int, folder: Path) -> tuple[float, int]:
    """The pause, and the most resident bytes of the JVM."""
    (folder / "e.conf").write_text(
        f"workers = 2, local.steps = 1, evaluate.every = 1000, method {method}\nproblem "
        f'{{ type = process, script = "{Path(__file__).resolve()}", '
        f'arguments = [laconic, "{layers}", "{folder}/pause"] }}'
    )
    command = [str(program), "run", "--quiet", "--out", tempfile.mkdtemp(dir=folder), str(folder / "e.conf")]
    jvm = subprocess.Popen(command, stdout=subprocess.DEVNULL, env={**os.environ, "LACONIC_PYTHON": sys.executable})
    resident, deadline = 0, time.monotonic() + TIME_LIMIT_SECONDS
    while jvm.poll() is None and time.monotonic() < deadline:
        with suppress(OSError, IndexError):  # It has just ended.
            resident = 1024 * int(Path(f"/proc/{jvm.pid}/status").read_text().split("VmHWM:")[1].split()[0])
        time.sleep(0.2)
    jvm.terminate()
    if jvm.wait():
        sys.exit("Laconic's side has failed")
    return float((folder / "pause").read_text()), resident


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("millions", type=float, nargs="?", default=125, help="of parameters (default: 125)")
    parser.add_argument("--program", type=Path, default=Path(__file__).resolve().parents[3] / "laconic")
    args = parser.parse_args()
    size = SHAPE[0] * SHAPE[1]
    layers = max(1, round(args.millions * 1e6 / size))
    os.environ.setdefault("OMP_NUM_THREADS", str(max(1, len(os.sched_getaffinity(0)) // 2)))
    with tempfile.TemporaryDirectory() as name:
        gloo = with_gloo(layers, Path(name))
        print(f"{layers * size} parameters\n{'gloo':10} {gloo:5.2f} s", flush=True)
        for label, method in METHODS.items():
            pause, resident = with_laconic(args.program, method, layers, Path(name))
            ratios = f"{pause / gloo:4.1f} times gloo's, {resident / (layers * size):5.1f} bytes a parameter"
            print(f"{label:10} {pause:5.2f} s, {ratios}", flush=True)


if __name__ == "__main__":
    if sys.argv[1:2] in (["gloo"], ["laconic"]):
        worker(sys.argv[1], int(sys.argv[2]), sys.argv[3])
    else:
        main()
