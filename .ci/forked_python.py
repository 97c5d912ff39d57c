"""Stands in for Python in tests, and spares each script the seconds that the import of PyTorch takes. It needs Linux.

    LACONIC_PYTHON="python3 -S $PWD/.ci/forked_python.py" mvn -Plong test

A script or `-c` text that mentions one of LIBRARIES runs as a fork of a server, which has imported them already. The
fork gets this process's arguments, folder, environment, network namespace and standard streams. This process passes on
signals, and ends as the fork does. The fork dies with this process. Everything else, such as `-m pytest`, runs in a
plain Python.

The first script starts the server, which ends after ten idle minutes. Libraries read some variables when they are
imported. So each set of libraries and of those variables has a server of its own.

The Python package's tests fork their scripts with the same functions, in src/test/python/forks.py.
"""

from __future__ import annotations

import atexit
import fcntl
import gc
import hashlib
import importlib
import json
import os
import re
import runpy
import select
import signal
import socket
import sys
import threading
import types
import weakref
from collections.abc import Callable
from contextlib import suppress
from typing import Any, NoReturn

LIBRARIES = {
    r"\btorch\b": ["torch", "torch._dynamo"],  # The first optimizer imports the second.
    r"(import|from) [\w, ]*\btransformers\b": ["transformers.trainer"],
    r"(import|from) [\w, ]*\blightning\b": ["lightning"],
    r"(import|from) [\w, ]*\baccelerate\b": ["accelerate"],
    r"(import|from) [\w, ]*\bopacus\b": ["opacus"],
}
READ_AT_IMPORT = re.compile(r"(OMP|MKL|OPENBLAS|TORCH|CUDA|HIP|HF|TRANSFORMERS|XDG_CACHE)_|PYTHON(?!PATH)|HOME$")
FORWARDED = signal.SIGTERM, signal.SIGINT, signal.SIGHUP
IDLE_SECONDS = 600
POLL_SECONDS = 0.2
NETWORK = "/proc/self/ns/net"


def libraries_of(text: str) -> list[str]:
    """The modules to import ahead for a script with this text."""
    found = [module for pattern, modules in LIBRARIES.items() if re.search(pattern, text) for module in modules]
    if "transformers.trainer" in found and "accelerate" in found:  # The trainer imports it, so one server suffices.
        found.remove("accelerate")
    return found


def preload(modules: list[str]) -> None:
    gc.disable()
    for module in modules:
        with suppress(ImportError):  # The script's own import will report it.
            importlib.import_module(module)
    # At its exit each fork would else unregister thousands of PyTorch's operators.
    for finalizer in list(vars(weakref.finalize)["_registry"]):
        finalizer.atexit = False
    gc.collect()
    gc.freeze()  # Laconic searches all other objects for optimizers.
    gc.enable()


def run_and_exit(script: Callable[[], object]) -> NoReturn:
    """Ends as Python does after a script. But it does not free the libraries' objects, which would take a second."""
    code = 1
    try:
        script()
        code = 0
    except SystemExit as end:
        if end.code is None or isinstance(end.code, int):
            code = end.code or 0
        else:
            print(end.code, file=sys.stderr)
    except BaseException as error:  # noqa: BLE001 (printed as Python would)
        sys.excepthook(type(error), error, error.__traceback__)
    finally:
        with suppress(BaseException):
            atexit._run_exitfuncs()
            sys.stdout.flush()
        os._exit(code)


class Follower:
    """In place of the `Popen` with which the leader of a worker's group starts a follower."""

    def __init__(self, command: list[str], env: dict[str, str], pass_fds: list[int]) -> None:
        self._code: int | None = None
        self._waiting = threading.Lock()
        self._pid = os.fork()
        if not self._pid:
            os.environ.clear()
            os.environ.update(env)
            sys.argv = ["-c", *command[3:]]
            run_and_exit(sys.modules["laconic.launch"].main)

    def wait(self) -> int:
        with self._waiting:
            if self._code is None:
                self._code = os.waitstatus_to_exitcode(os.waitpid(self._pid, 0)[1])
        return self._code

    def kill(self) -> None:
        if self._code is None:
            with suppress(ProcessLookupError):
                os.kill(self._pid, signal.SIGKILL)


def fork_followers() -> None:
    group: Any = importlib.import_module("laconic._channel.group")
    group.subprocess = types.SimpleNamespace(Popen=Follower)


def text_of(words: list[str]) -> str:
    """The text of a command's script; empty if it has none. Laconic puts its launcher before a script."""
    if words[:1] == ["-c"]:
        return words[1]
    if not words or not words[0].endswith(".py"):
        return ""
    try:
        with open(words[1] if words[0].endswith("laconic_launch.py") else words[0], encoding="latin-1") as script:
            return script.read()
    except (OSError, IndexError):  # The launcher of laconic doctor may have no script.
        return ""


def address_of(modules: list[str]) -> str:
    """The socket of the server for these modules, in a folder that only this user can enter."""
    folder = f"/tmp/laconic-forks-{os.getuid()}"  # A socket's path must be short.
    os.makedirs(folder, 0o700, exist_ok=True)
    if os.lstat(folder).st_uid != os.getuid():
        sys.exit(f"{folder} belongs to another user")
    variables = sorted(pair for pair in os.environ.items() if READ_AT_IMPORT.match(pair[0]))
    network = "any" if can_change_network() else os.readlink(NETWORK)
    processes = os.readlink("/proc/self/ns/pid")  # A server ends with that namespace.
    kind = repr([sys.executable, __file__, os.path.getmtime(__file__), modules, variables, network, processes])
    return f"{folder}/{hashlib.sha256(kind.encode()).hexdigest()[:32]}"


def can_change_network() -> bool:
    return hasattr(os, "setns") and os.getuid() == 0


def connect(modules: list[str]) -> socket.socket:
    """Connects to the server that has these modules, and starts it if there is none."""
    address = address_of(modules)
    server = socket.socket(socket.AF_UNIX)
    with open(f"{address}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if server.connect_ex(address):
            with suppress(FileNotFoundError):
                os.unlink(address)
            with socket.socket(socket.AF_UNIX) as listener:
                listener.bind(address)
                listener.listen(128)
                start_server(listener, modules)
                server.connect(address)
    return server


def start_server(listener: socket.socket, modules: list[str]) -> None:
    """The server is nobody's child, so that it outlives a test that kills its descendants."""
    if child := os.fork():
        os.waitpid(child, 0)
        return
    os.setpgid(0, 0)
    if can_change_network():  # A test kills all processes in the namespace of a machine.
        with suppress(PermissionError):
            os.unshare(os.CLONE_NEWNET)
    if os.fork():
        os._exit(0)
    for stream in range(3):
        os.dup2(os.open(os.devnull, os.O_RDWR), stream)
    os.chdir("/")
    os.environ.pop("PYTHONPATH", None)
    listener.set_inheritable(True)
    os.execv(sys.executable, [sys.executable, __file__, "--serve", str(listener.fileno()), *modules])


def run_in_fork(words: list[str], modules: list[str]) -> None:
    parent, server = os.getppid(), connect(modules)
    socket.send_fds(server, [b"."], [0, 1, 2, os.open(NETWORK, os.O_RDONLY)])
    server.sendall(json.dumps([words, os.getcwd(), dict(os.environ)]).encode() + b"\n")
    server.recv(1)  # The request has been read, so further bytes are signals.
    for number in FORWARDED:
        signal.signal(number, lambda received, _: server.send(bytes([received])))
    while not select.select([server], [], [], POLL_SECONDS)[0]:
        if os.getppid() != parent:  # Laconic's scripts end with their parent.
            sys.exit(1)
    code = int(server.recv(16) or 1)
    if code < 0:
        with suppress(OSError):  # SIGKILL has no handler.
            signal.signal(-code, signal.SIG_DFL)
        os.kill(os.getpid(), -code)
    sys.exit(code)


def serve(listener: socket.socket, modules: list[str]) -> socket.socket:
    """Returns only in a fork, with its client."""
    preload(modules)
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    while select.select([listener], [], [], IDLE_SECONDS)[0]:
        client, _ = listener.accept()
        if not os.fork():
            listener.close()
            signal.signal(signal.SIGCHLD, signal.SIG_DFL)
            return client
        client.close()
    os._exit(0)


def run_for(client: socket.socket) -> None:
    *streams, network = socket.recv_fds(client, 1, 4)[1]
    with client.makefile("rb") as lines:
        words, folder, variables = json.loads(lines.readline())
    client.send(b".")
    if script := os.fork():
        watch(script, client, variables.get("FORKS_SECONDS", os.devnull))
    client.close()
    os.setpgid(0, 0)
    if not os.path.samestat(os.fstat(network), os.stat(NETWORK)):
        os.setns(network, os.CLONE_NEWNET)
    os.close(network)
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(variables)
    run_and_exit(lambda: run_command(words))


def run_command(words: list[str]) -> None:
    """Does what `python WORDS` does."""
    is_text = words[0] == "-c"
    first = "" if is_text else os.path.dirname(os.path.realpath(words[0]))
    sys.path[:1] = [first, *filter(None, os.environ.get("PYTHONPATH", "").split(os.pathsep))]
    if "torch" in sys.modules:  # A new process has other random numbers, unless it seeds them.
        sys.modules["torch"].seed()
        importlib.import_module("numpy").random.seed()
    if "LACONIC_PROCESSES" in os.environ:
        fork_followers()
    if is_text:
        sys.argv = ["-c", *words[2:]]
        exec(words[1], {"__name__": "__main__"})  # noqa: S102
    else:
        sys.argv = words
        runpy.run_path(words[0], run_name="__main__")


def watch(script: int, client: socket.socket, seconds_file: str) -> None:
    """Passes the client's signals to the script, and the exit code back. Notes the script's processor time."""
    threading.Thread(target=forward_signals, args=[client, script]).start()
    _, status, usage = os.wait4(script, 0)
    code = os.waitstatus_to_exitcode(status)
    with suppress(OSError), open(seconds_file, "a") as file:
        print(usage.ru_utime + usage.ru_stime, file=file)
    with suppress(OSError):  # The client was killed.
        client.send(str(code).encode())
    os._exit(0)


def forward_signals(client: socket.socket, script: int) -> None:
    with suppress(OSError):
        while received := client.recv(1):
            os.kill(script, received[0])
    for kill in os.killpg, os.kill:  # The script may not have begun its group yet.
        with suppress(ProcessLookupError):
            kill(script, signal.SIGKILL)


def main(words: list[str]) -> None:
    if words[:1] == ["--serve"]:
        run_for(serve(socket.socket(fileno=int(words[1])), words[2:]))
    elif modules := libraries_of(text_of(words)):
        if words[0] == "-c":  # A test's own check can share the server of the workers' scripts.
            os.environ.update(OMP_NUM_THREADS="1", OMP_WAIT_POLICY="passive", PYTHONHASHSEED="0")
        run_in_fork(words, modules)
    else:
        os.execv(sys.executable, [sys.executable, *words])


if __name__ == "__main__":
    main(sys.argv[1:])
