"""Starts scripts as forks of processes that have imported their libraries already, because that takes seconds."""

import json
import os
import runpy
import select
import signal
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / ".ci"))

import forked_python

TIMEOUT = 600
"""In seconds: of every wait, and of a script's life, which may span a whole test on a busy machine."""

PACKAGE = str(Path(__file__).resolve().parents[2] / "main/python")

COLD = "# This script imports its libraries itself."
"""With this line only PyTorch is imported ahead. A library then reads the worker's own variables, as for a user."""


class Forks:
    """The test's end of the processes that fork: one for each set of libraries."""

    def __init__(self):
        self._servers = {}
        self._parents = {}  # by a script's process id

    def start(self, script, output, variables):
        """Returns the process id. With LACONIC_SOCKET the script runs through `laconic.launch`, else alone."""
        text = Path(script).read_text()
        modules = tuple(forked_python.libraries_of("torch" if COLD in text else f"torch\n{text}"))
        if modules not in self._servers:
            self._servers[modules] = _start_server(modules)
        server = self._servers[modules]
        pid = _call(server, {"script": str(script), "output": str(output), "variables": variables})
        self._parents[pid] = server
        return pid

    def wait(self, pid):
        """Returns the exit code."""
        return _call(self._parents.pop(pid), {"wait": pid})

    def close(self):
        for server in self._servers.values():
            server.communicate(timeout=TIMEOUT)


def _start_server(modules):
    variables = {name: value for name, value in os.environ.items() if not name.startswith("LACONIC_")}
    variables.update(
        PYTHONPATH=os.pathsep.join([PACKAGE, os.path.dirname(__file__)]), OMP_NUM_THREADS="1", OPENBLAS_NUM_THREADS="1"
    )
    pipe = subprocess.PIPE
    return subprocess.Popen([sys.executable, __file__, *modules], stdin=pipe, stdout=pipe, env=variables, bufsize=0)


def _call(server, request):
    server.stdin.write(json.dumps(request).encode() + b"\n")
    assert select.select([server.stdout], [], [], 2 * TIMEOUT)[0], f"no answer to {request}"
    return int(server.stdout.readline())


def _serve(modules):
    forked_python.preload(modules)

    import toy

    import laconic._recovery.checkpoint

    # Which states there are must not depend on the machine's load.
    laconic._recovery.checkpoint.EVERY_SECONDS = TIMEOUT
    if "REAL_GPU" not in os.environ:  # A backward pass starts CUDA, which a fork cannot use then.
        toy.warm_up()
    sys.path.append(sys.path[0])  # A script's folder replaces the first entry.
    forked_python.preload(["gpu", "laconic._loop.worker_block", "laconic._loop.worker_steps", "laconic.launch"])
    for request in map(json.loads, sys.stdin):
        if "wait" in request:
            answer = os.waitstatus_to_exitcode(os.waitpid(request["wait"], 0)[1])
        elif not (answer := os.fork()):
            forked_python.run_and_exit(lambda request=request: _run(**request))
        print(answer, flush=True)


def _run(script, output, variables):
    from laconic import launch

    os.setpgid(0, 0)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(os.open(output, os.O_WRONLY | os.O_CREAT | os.O_APPEND), 1)
    os.dup2(1, 2)
    os.chdir(os.path.dirname(script))
    os.environ.update(variables)
    if "FORK_FOLLOWERS" in variables:
        forked_python.fork_followers()
    signal.alarm(TIMEOUT)
    sys.argv = ["-c", script]
    if "LACONIC_SOCKET" in variables:
        launch.main()
    else:
        del sys.modules["laconic._loop.loop"]  # Its presence says that a script is a worker.
        runpy.run_path(script, run_name="__main__")


if __name__ == "__main__":
    forked_python.run_and_exit(lambda: _serve(sys.argv[1:]))
