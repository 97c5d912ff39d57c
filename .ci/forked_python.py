"""Stands in for Python in tests, and spares each script the seconds that the import of PyTorch takes. It needs Linux.

    LACONIC_PYTHON="python3 -S $PWD/.ci/forked_python.py" mvn -Plong test

A script that mentions one of LIBRARIES runs as a fork of a server, which has imported them already. The fork gets this
process's arguments, folder, environment and standard streams. This process passes on signals, and ends as the fork
does. The fork dies with this process. Everything else, such as `-m pytest`, runs in a plain Python.

The first script starts the server, which ends after two idle minutes. Libraries read some variables when they are
imported. So each set of libraries and of those variables has a server of its own, and so has each network namespace.
"""

from __future__ import annotations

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
import struct
import sys
import threading
from contextlib import suppress

LIBRARIES = {
    r"\btorch\b": ["torch", "torch._dynamo"],  # The first optimizer imports the second.
    r"\btransformers\b": ["transformers.trainer"],
    r"\blightning\b": ["lightning"],
}
READ_AT_IMPORT = re.compile(r"(OMP|MKL|OPENBLAS|TORCH|CUDA|HIP|HF|TRANSFORMERS|XDG|LC)_|PYTHON(?!PATH)|HOME$")
FORWARDED = signal.SIGTERM, signal.SIGINT, signal.SIGHUP
IDLE_SECONDS = 120
POLL_SECONDS = 0.2


def modules_for(words: list[str]) -> list[str]:
    """The modules that a command's script needs. Laconic puts its launcher before a script."""
    if not words or not words[0].endswith(".py"):
        return []
    try:
        with open(words[1] if words[0].endswith("laconic_launch.py") else words[0], encoding="latin-1") as script:
            text = script.read()
    except OSError:
        return []
    return [module for pattern, modules in LIBRARIES.items() if re.search(pattern, text) for module in modules]


def connect(modules: list[str]) -> socket.socket:
    """Connects to the server that has these modules, and starts it if there is none."""
    variables = sorted(pair for pair in os.environ.items() if READ_AT_IMPORT.match(pair[0]))
    kind = repr([os.getuid(), sys.executable, __file__, modules, variables])
    address = "\0laconic-" + hashlib.sha256(kind.encode()).hexdigest()
    with socket.socket(socket.AF_UNIX) as listener, suppress(OSError):  # The address is taken if the server exists.
        listener.bind(address)
        listener.listen(128)
        start_server(listener, modules)
    for _ in range(1000):  # Another process may be between its bind and its listen.
        server = socket.socket(socket.AF_UNIX)
        if server.connect_ex(address) == 0 and is_same_user(server):
            return server
        server.close()
        select.select([], [], [], 0.01)
    sys.exit(f"{__file__} cannot reach its server")


def is_same_user(connection: socket.socket) -> bool:
    """An address without a file has no permissions."""
    _, user, _ = struct.unpack("3i", connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))
    return bool(user == os.getuid())


def start_server(listener: socket.socket, modules: list[str]) -> None:
    """The server is nobody's child, so that it outlives a test that kills its descendants."""
    if child := os.fork():
        os.waitpid(child, 0)
        return
    os.setsid()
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
    socket.send_fds(server, [b"."], [0, 1, 2])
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
    for module in modules:
        with suppress(ImportError):  # The script's own import will report it.
            importlib.import_module(module)
    gc.collect()
    gc.freeze()
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    while select.select([listener], [], [], IDLE_SECONDS)[0]:
        client, _ = listener.accept()
        if is_same_user(client) and not os.fork():
            listener.close()
            signal.signal(signal.SIGCHLD, signal.SIG_DFL)
            return client
        client.close()
    os._exit(0)


def run_for(client: socket.socket) -> None:
    streams = socket.recv_fds(client, 1, 3)[1]
    with client.makefile("rb") as lines:
        words, folder, variables = json.loads(lines.readline())
    client.send(b".")
    if script := os.fork():
        watch(script, client)
    client.close()
    os.setsid()
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(variables)
    sys.argv = words
    sys.path[:1] = [
        os.path.dirname(os.path.realpath(words[0])),
        *filter(None, variables.get("PYTHONPATH", "").split(os.pathsep)),
    ]
    sys.modules["torch"].seed()  # A new process has other random numbers, unless it seeds them.
    sys.modules["numpy"].random.seed()
    runpy.run_path(words[0], run_name="__main__")


def watch(script: int, client: socket.socket) -> None:
    """Passes the client's signals to the script, and the script's exit code to the client."""
    threading.Thread(target=forward_signals, args=[client, script]).start()
    code = os.waitstatus_to_exitcode(os.waitpid(script, 0)[1])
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
    elif modules := modules_for(words):
        run_in_fork(words, modules)
    else:
        os.execv(sys.executable, [sys.executable, *words])


if __name__ == "__main__":
    main(sys.argv[1:])
