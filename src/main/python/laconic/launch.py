"""Runs a worker's script as Python would, and stays in the run after the script has ended or failed.

The run needs this process after the script's last line, for evaluations and the model file. An `atexit` handler would
be too late: by then torch has closed its loaders.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Sequence
from importlib.machinery import ModuleSpec, PathFinder
from types import ModuleType
from typing import Any

from laconic._channel import channel, group, process_group, sigterm
from laconic._data import generators
from laconic._pinned import pin
from laconic._script import modules, opened_files, ranks

OF_LAUNCHERS = "PMI_", "OMPI_", "MV2_", "MPI_LOCAL", "SLURM_NTASKS"
"""With these variables of srun or mpirun, Accelerate and Lightning would look for a process group of all machines."""

LIGHTNING_RANKS = "lightning.fabric.utilities.rank_zero", "lightning_fabric.utilities.rank_zero"
"""The modules that decide whether Lightning's loggers write in this process."""


def main() -> None:
    del sys.argv[0]
    script = sys.argv[0]
    if "LACONIC_SOCKET" in os.environ:  # A follower is in its leader's process group.
        process_group.begin()
    sigterm.postpone()
    for name in [name for name in os.environ if name.startswith(OF_LAUNCHERS)]:
        del os.environ[name]
    pin.begin()
    group.start()
    module = modules.set_path(script)  # The followers have inherited its variable by now.
    if type(group.current) is group.Group:
        ranks.set_for(script)
    else:  # The processes share one file, and an unbuffered `print` writes each of its parts alone.
        for stream in sys.stdout, sys.stderr:
            if hasattr(stream, "reconfigure"):
                stream.reconfigure(line_buffering=True, write_through=False)
    seed = int(os.environ.pop("LACONIC_SEED"))
    # Gives a script that sets no seed the same initial model and data split in all workers, and keeps a group's store
    # off the network.
    generators.seed_all(seed, "script")
    if "torch" in sys.modules:
        group.keep_store_private(sys.modules["torch"])
    hooks = lambda torch: torch.manual_seed(generators.seed_of(seed, "script")), group.keep_store_private
    sys.meta_path.insert(0, _ImportHooks(["torch"], *hooks))
    sys.meta_path.insert(0, _ImportHooks(LIGHTNING_RANKS, _set_lightning_rank))
    opened_files.watch(script)
    try:
        exec(*modules.new_main(script, module))  # noqa: S102
    except SystemExit as end:
        _finish(None, end.code if isinstance(end.code, int) else int(end.code is not None))
        raise
    except BaseException as error:  # noqa: BLE001
        modules.print_error(error)
        _finish(error, 1)
        raise SystemExit(1) from None
    _finish(None, 0)


def _finish(error: BaseException | None, code: int) -> None:
    if code:
        process_group.on_failure()
        channel.print_missing_file(sys.exception())
    if "laconic._loop.loop" in sys.modules:
        sys.modules["laconic._loop.loop"].finish(error)
    group.current.end(code)


def _set_lightning_rank(module: Any) -> None:
    """Lightning would take `SLURM_PROCID`, but any task may be the first worker. A script may read that variable."""
    module.rank_zero_only.rank = int(os.environ.get("RANK", "0"))


class _ImportHooks:
    """Runs functions when the script has imported one of these modules.

    An earlier import would miss environment variables that the script sets.
    """

    def __init__(self, modules: Sequence[str], *hooks: Callable[[Any], object]) -> None:
        self._modules, self._hooks = modules, hooks

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path, target) if name in self._modules else None
        if spec and spec.loader:
            loader: Any = spec.loader
            execute = loader.exec_module

            def execute_with_hooks(module: Any) -> None:
                execute(module)
                for hook in self._hooks:
                    hook(module)

            loader.exec_module = execute_with_hooks
        return spec
