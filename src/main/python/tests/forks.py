"""Starts scripts as forks of one process that has imported torch already, because that import takes seconds."""

import atexit
import gc
import json
import os
import runpy
import select
import signal
import subprocess
import sys
import threading
import traceback
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace

TIMEOUT = 300
"""In seconds: of every wait, and of a script's life, which may span a whole test on a busy machine."""

PACKAGE = str(Path(__file__).parent.parent)


class Forks:
    """The test's end of the process that forks."""

    def __init__(self):
        given = {name: value for name, value in os.environ.items() if not name.startswith("LACONIC_")}
        variables = {
            **given,
            "PYTHONPATH": os.pathsep.join([PACKAGE, os.path.dirname(__file__)]),
            "OMP_NUM_THREADS": "1",
            "OPENBLAS_NUM_THREADS": "1",
        }
        pipe = subprocess.PIPE
        self._process = subprocess.Popen([sys.executable, __file__], stdin=pipe, stdout=pipe, env=variables, bufsize=0)

    def start(self, script, output, variables):
        """Returns the process id. With LACONIC_SOCKET the script runs through `laconic.launch`, else alone."""
        return self._call({"script": str(script), "output": str(output), "variables": variables})

    def wait(self, pid):
        """Returns the exit code."""
        return self._call({"wait": pid})

    def _call(self, request):
        self._process.stdin.write(json.dumps(request).encode() + b"\n")
        assert select.select([self._process.stdout], [], [], 2 * TIMEOUT)[0], f"no answer to {request}"
        return int(self._process.stdout.readline())

    def close(self):
        self._process.communicate(timeout=TIMEOUT)


class _Follower:
    """In place of the `Popen` with which a group's leader starts a follower."""

    def __init__(self, command, env, pass_fds):
        self._pid, self._code, self._waiting = os.fork(), None, threading.Lock()
        if not self._pid:
            os.environ.clear()
            os.environ.update(env)
            _execute(command[-1], is_worker=True)

    def wait(self):
        with self._waiting:
            if self._code is None:
                self._code = os.waitstatus_to_exitcode(os.waitpid(self._pid, 0)[1])
        return self._code

    def kill(self):
        if self._code is None:
            with suppress(ProcessLookupError):
                os.kill(self._pid, signal.SIGKILL)


def _serve():
    import gpu  # noqa: F401
    import toy

    import laconic._loop.worker_block
    import laconic._loop.worker_steps
    import laconic._recovery.checkpoint
    import laconic.launch

    # Which states there are must not depend on the machine's load.
    laconic._recovery.checkpoint.EVERY_SECONDS = TIMEOUT
    toy.warm_up()
    sys.path.append(sys.path[0])  # A script's folder replaces the first entry.
    gc.collect()
    gc.freeze()  # The package searches all objects for optimizers.
    for request in map(json.loads, sys.stdin):
        if "wait" in request:
            answer = os.waitstatus_to_exitcode(os.waitpid(request["wait"], 0)[1])
        elif not (answer := os.fork()):
            _run(**request)
        print(answer, flush=True)


def _run(script, output, variables):
    from laconic._channel import group

    os.setsid()
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(os.open(output, os.O_WRONLY | os.O_CREAT | os.O_APPEND), 1)
    os.dup2(1, 2)
    os.chdir(os.path.dirname(script))
    os.environ.update(variables)
    if "FORK_FOLLOWERS" in variables:
        group.subprocess = SimpleNamespace(Popen=_Follower)
    _execute(script, "LACONIC_SOCKET" in variables)


def _execute(script, is_worker):
    from laconic import launch

    code = 1
    try:
        signal.alarm(TIMEOUT)
        sys.argv = ["-c", script]
        if is_worker:
            launch.main()
        else:
            del sys.modules["laconic._loop.loop"]  # Its presence says that a script is a worker.
            runpy.run_path(script, run_name="__main__")
        code = 0
    except SystemExit as end:
        if isinstance(end.code, str):
            print(end.code)
        else:
            code = end.code or 0
    except BaseException:  # noqa: BLE001 (printed as Python would)
        traceback.print_exc()
    finally:
        with suppress(BaseException):
            atexit._run_exitfuncs()
            sys.stdout.flush()
        os._exit(code)  # Python's own end would take half a second to free torch's objects.


if __name__ == "__main__":
    _serve()
