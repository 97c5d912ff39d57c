"""The checks of `laconic doctor` that need Python: versions, a report and a merge on each device, and a script's
source.

Each check is printed as one line, which `PythonChecks` in the Java sources reads.
"""

from __future__ import annotations

import ast
import glob
import json
import os
import platform
import subprocess
import sys
import tempfile
import time
import tokenize
from collections.abc import Callable, Iterator
from contextlib import suppress
from importlib import import_module, metadata, util
from typing import TYPE_CHECKING, NamedTuple

import numpy as np

from laconic._pinned import pin
from laconic._script import imports, libraries, modules, source
from laconic._trainers import versions

if TYPE_CHECKING:
    import torch

    Place = Callable[[torch.Tensor], torch.Tensor]
    """Copies a tensor from the CPU to a device."""

OK, NOTE, FAILED = "ok", "note", "failed"
PREFIX = "laconic-check "
INTERFACES = "laconic.sync", "laconic.steps", "laconic.prepare", "laconic.serve"
SHAPES = (2000, 2000), (2000,)
"""The parameters of the model that a device reports and merges."""


class Check(NamedTuple):
    name: str
    verdict: str
    text: str  # what was found; unless the verdict is OK, also what to do


def main() -> None:
    """The argument is a script, if any. The file that calls this function is in a folder for shared memory."""
    folder, script = os.path.dirname(sys.argv[0]), sys.argv[1] if len(sys.argv) > 1 else None
    if script:
        pin.begin()
        modules.set_path(script)
    for check in checks(folder, script):
        print(f"\n{PREFIX}{json.dumps(check._asdict())}", flush=True)  # A library may have left a line unfinished.


def checks(folder: str, script: str | None) -> Iterator[Check]:
    used = source.names_used(script) if script else frozenset()
    interfaces = [name for name in INTERFACES if name in used]
    yield Check("Python", OK, f"{platform.python_version()} at {sys.executable}, NumPy {np.__version__}")
    pytorch = check_pytorch(needed=interfaces != ["laconic.serve"])
    yield pytorch
    yield from check_libraries(used if "laconic.prepare" in used else frozenset())
    if pytorch.verdict == OK:
        yield from check_devices(folder)
        if script and any(map(_names_fsdp, source.files_of(script))):
            yield check_fsdp()
    if script:
        yield from check_script(script, interfaces)


def check_pytorch(needed: bool) -> Check:
    try:
        import torch
    except Exception as error:  # noqa: BLE001 (a broken installation raises anything)
        return Check(
            "PyTorch",
            FAILED if needed else NOTE,
            f"{_line(error)}; pip install torch, or name another Python in LACONIC_PYTHON",
        )
    if refusal := libraries.torch_refusal(torch.__version__):
        return Check("PyTorch", FAILED if needed else NOTE, refusal)
    return Check("PyTorch", OK, torch.__version__)


def check_libraries(used: frozenset[str]) -> Iterator[Check]:
    """used: the names in a script that calls `laconic.prepare`.

    An old library is a failure only for a script that uses it.
    """
    for library in versions.OLDEST:
        try:
            version = metadata.version(library)
        except metadata.PackageNotFoundError:
            continue
        refusal = versions.refusal(library, version)
        needed = any(name.partition(".")[0] == library for name in used)
        yield Check(library, OK if refusal is None else FAILED if needed else NOTE, refusal or version)


WSL_DRIVER = "/usr/lib/wsl/lib/libcuda.so"
"""WSL has no device file for each GPU."""


def check_devices(folder: str) -> Iterator[Check]:
    import torch

    from laconic import _device

    gpus = _device.accelerators()
    if (
        not gpus
        and (glob.glob("/dev/nvidia[0-9]*") or os.path.exists(WSL_DRIVER))
        and os.environ.get("CUDA_VISIBLE_DEVICES") not in ("", "-1")
    ):
        remedy = (
            "check the driver with nvidia-smi, and LD_LIBRARY_PATH"
            if torch.version.cuda
            else "install a build of PyTorch for CUDA"
        )
        yield Check(
            "GPU",
            FAILED,
            f"this machine has one, but PyTorch finds none: {remedy}; an empty CUDA_VISIBLE_DEVICES takes the CPU",
        )
    for device in ["cpu", *gpus]:
        for dtype in torch.float32, torch.bfloat16:
            yield check_exchange(device, dtype, folder)
    if "cuda:0" in gpus:
        yield check_return("cuda:0", "torch.optim", "AdamW", fused=True)
        if util.find_spec("bitsandbytes"):
            yield check_return("cuda:0", "bitsandbytes.optim", "PagedAdamW8bit")


def check_return(device: str, module: str, optimizer: str, **options: bool) -> Check:
    """Copies an optimizer's state as for a worker that returns. Both optimizers must then take the same step."""
    import torch

    from laconic import _device
    from laconic._exchange import transfer
    from laconic._script import object_states

    try:
        layout = torch.channels_last if options.get("fused") else torch.contiguous_format
        gradient = torch.arange(1 << 17).sin().view(-1, 8, 4, 4).to(device).contiguous(memory_format=layout)
        weights = [torch.zeros_like(gradient, requires_grad=True) for _ in range(2)]
        staying, returning = (getattr(import_module(module), optimizer)([each], **options) for each in weights)
        weights[0].grad = weights[1].grad = gradient
        staying.step()
        with _device.own_streams([gradient.device]):
            state = transfer.encode({optimizer: staying.state_dict()})
        object_states.load({optimizer: returning}, transfer.decode(state, [gradient.device]))
        weights[0].detach().zero_()
        gradient.add_(1)
        staying.step()
        returning.step()
        _compare("the next step", *(_device.to_host(each).numpy().ravel() for each in weights))
    except Exception as error:  # noqa: BLE001 (what a device raises is the result)
        return Check(optimizer, NOTE, f"{_line(error)}; a worker with this optimizer may fail when it returns")
    return Check(optimizer, OK, f"a returning worker takes the same step on {device}")


def _names_fsdp(path: str) -> bool:
    with suppress(OSError), open(path, "rb") as file:
        return b"fsdp" in file.read()
    return False


def check_fsdp() -> Check:
    """Starts a group on all GPUs, or two processes on the CPU."""
    from laconic import _device
    from laconic._channel import group

    gpus = sum(each.startswith("cuda") for each in _device.accelerators())
    device, count = ("cuda", gpus) if gpus else ("cpu", 2)
    # One GPU is a group, too.
    variables = {"LACONIC_PROCESSES": str(count), "LACONIC_USUAL_PROCESSES": "2", "LACONIC_SEED": "0"}
    # A module in the jar is no file.
    with tempfile.TemporaryDirectory() as folder, open(f"{folder}/check.py", "w") as script:
        print(f"from laconic._exchange.sharded_check import main; main({device!r})", file=script, flush=True)
        command = [sys.executable, "-c", group.FOLLOWER, script.name]
        ended = subprocess.run(command, env={**os.environ, **variables}, capture_output=True, text=True, check=False)
    if ended.returncode:
        cause = next(
            (line.strip() for line in ended.stderr.splitlines() if "Error: " in line), f"exit code {ended.returncode}"
        )
        return Check("FSDP2", FAILED, f"{cause}; it needs a process group that works under torchrun")
    return Check("FSDP2", OK, f"a group of {count} on {device} steps, reports, merges and saves its shards")


def check_exchange(device: str, dtype: torch.dtype, folder: str, place: Place | None = None) -> Check:
    """Merges and reports a model on a device, as a training loop does.

    A test's `place` puts the model on a device of its own.
    """
    from laconic import _device

    name = f"{device}, {str(dtype).removeprefix('torch.')}"
    try:
        gpu = None if place else _device.free_memory(device)
        report, merge = _exchange(place or (lambda tensor: tensor.to(device)), dtype, folder)
    except Exception as error:  # noqa: BLE001 (what a device raises is the result)
        remedy = "if other programs work on this device, report this line to Laconic's maintainers"
        return Check(name, FAILED, f"{_line(error)}; {remedy}")
    millions = sum(map(np.prod, SHAPES)) / 1e6
    times = f"{millions:.0f} million parameters: report {1000 * report:.1f} ms, merge {1000 * merge:.1f} ms"
    return Check(name, OK, f"{gpu}, {times}" if gpu else times)


def _exchange(place: Place, dtype: torch.dtype, folder: str) -> tuple[float, float]:
    """The seconds of a report and of a merge, in the second of two rounds.

    All values are integers that bfloat16 holds exactly.
    """
    import torch

    from laconic import _device
    from laconic._exchange.exchange import Exchange
    from laconic._exchange.trained_parameters import TrainedParameters

    model = torch.nn.ParameterList(torch.nn.Parameter(place(torch.zeros(shape, dtype=dtype))) for shape in SHAPES)
    trained = TrainedParameters(model)
    random = np.random.default_rng(0)
    expected = random.integers(-60, 60, trained.size).astype(np.float32)
    common = torch.tensor(expected)
    exchange = Exchange(trained, lambda: ((piece, common[piece.place]) for piece in trained.pieces(trained.whole)))
    with tempfile.NamedTemporaryFile(dir=folder) as file:
        file.write(expected.data)  # A full file system fails here. A write to mapped memory would kill the process.
        file.flush()
        vector = np.memmap(file.name, np.float32)  # the JVM's view
        exchange.open(file.name, merges=True)
    exchange.restart()
    for _ in range(2):
        for tensor in trained.tensors():  # a step, which a GPU may still compute when the report begins
            tensor.add_(1)
        expected += 1
        began = time.perf_counter()
        exchange.report(trained.whole)
        report = time.perf_counter() - began
        _compare("the report", vector, expected)

        vector[:] = random.integers(-60, 60, trained.size)
        expected += vector
        began = time.perf_counter()
        exchange.merge(trained.whole)
        trained.tensors()[-1][-1].item()  # waits for the device
        merge = time.perf_counter() - began
        _compare(
            "the merge",
            torch.cat([_device.to_host(tensor).float().view(-1) for tensor in trained.tensors()]).numpy(),
            expected,
        )
    return report, merge


def _compare(what: str, found: np.ndarray, expected: np.ndarray) -> None:
    if wrong := np.count_nonzero(found != expected):
        raise ArithmeticError(f"{what} has {wrong} wrong values of {len(expected)}")


def check_script(script: str, interfaces: list[str]) -> Iterator[Check]:
    """Runs none of the script's own code."""
    trees = {}
    for file in source.files_of(script):
        try:
            with tokenize.open(file) as text:
                trees[file] = ast.parse(text.read(), file)
            compile(trees[file], file, "exec", dont_inherit=True)
        except (OSError, SyntaxError, ValueError) as error:
            yield Check("script", FAILED, f"{os.path.basename(file)} does not compile: {_line(error)}")
            return
    name, used = os.path.basename(script), source.names_used(script)
    if interfaces:
        yield Check("script", OK, f"{name} compiles, and uses {' and '.join(interfaces)}")
    else:
        remedy = (
            "unless it does that under another name, put its training loop into a block of laconic.sync(model, "
            "optimizer)"
        )
        verdict = NOTE if "laconic" in used else FAILED
        yield Check("script", verdict, f"{name} compiles, but calls none of {', '.join(INTERFACES)}: {remedy}")
    yield _check_imports(script, trees)


def _check_imports(script: str, trees: dict[str, ast.Module]) -> Check:
    """An import inside `if`, `try` or a function may never run, and is left out."""
    relative = [node for node in trees[script].body if isinstance(node, ast.ImportFrom) and node.level]
    if relative and source.root is None and "__package__" not in ast.unparse(trees[script]):
        place = f"{os.path.basename(script)}, line {relative[0].lineno}"
        return Check("imports", FAILED, f"{place}: a relative import needs -m package.module in place of the file")
    changes_path = "sys.path" in source.names_used(script)
    nodes = [
        (file, node)
        for file, tree in trees.items()
        for node in tree.body
        if isinstance(node, (ast.Import, ast.ImportFrom))
    ]
    errors = []
    for file, node in nodes:
        try:
            _resolve(node, script)
        except Exception as error:  # noqa: BLE001 (a broken installation raises anything)
            errors.append(f"{os.path.basename(file)}, line {node.lineno}: {_line(error)}")
    if not errors:
        return Check("imports", OK, "all resolve")
    remedy = (
        "the script changes sys.path, and may find more"
        if changes_path
        else "install that, or name another Python in LACONIC_PYTHON"
    )
    return Check("imports", NOTE if changes_path else FAILED, "; ".join([*errors, remedy]))


def _resolve(node: ast.Import | ast.ImportFrom, script: str) -> None:
    """Imports from an installed library. A module of the user's is only looked for, because its import could train."""
    for module, statement in imports.statements(node).items():
        spec = util.find_spec(module.partition(".")[0])
        places = [spec.origin or "", *modules.folders_of(spec)] if spec else []
        is_own = any(script.startswith(os.path.join(each, "")) for each in modules.folders_of(spec))
        if spec and not is_own and (spec.origin in ("built-in", "frozen") or any(map(source.is_library, places))):
            exec(statement, {})  # noqa: S102
        elif modules.find(module) is None:
            raise ModuleNotFoundError(f"No module named {module!r}")


def _line(error: Exception) -> str:
    return f"{type(error).__name__}: {str(error).strip().partition(chr(10))[0]}"
