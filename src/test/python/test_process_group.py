"""Tests that no process of a script outlives the script's kill or failure."""

import os
import select
import signal
import subprocess
import sys
from multiprocessing.shared_memory import SharedMemory

import pytest
from forks import PACKAGE, TIMEOUT
from scripts import script

SCRIPT = """
import multiprocessing, os, signal, subprocess, sys, threading
from multiprocessing.shared_memory import SharedMemory

def stay(ready=None):
    if ready:
        ready.send(True)
    threading.Event().wait()

def start(method):
    here, there = multiprocessing.Pipe()
    multiprocessing.get_context(method).Process(target=stay, args=[there], daemon=True).start()
    here.recv()

if __name__ == "__main__":
    {}
"""

DEAF = "subprocess.Popen(['sh', '-c', 'trap \"\" TERM; sleep 600 & sleep 600'], env={})"
KILL = "os.kill(os.getpid(), signal.SIGKILL)"


def launched(folder, *lines, parent=()):
    """Starts a script as the JVM does. All its processes hold its output, which so ends with the last of them."""
    (folder / "train.py").write_text(SCRIPT.format("; ".join(lines)))
    given = {"SEED": "7", "RANK": "0", "LOCAL_RANK": "0", "WORKERS": "1", "DEPARTS": "1", "SOCKET": "unused"}
    variables = {**os.environ, "PYTHONPATH": PACKAGE, **{f"LACONIC_{name}": each for name, each in given.items()}}
    command = [*parent, sys.executable, "-c", "from laconic.launch import main; main()", str(folder / "train.py")]
    return subprocess.Popen(command, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


@pytest.mark.parametrize(
    ("ending", "code"), [(KILL, -signal.SIGKILL), ("os._exit(1)", 1), ("raise ValueError", 1)], ids=str
)
def test_no_process_and_no_shared_memory_remains(tmp_path, ending, code):
    starts = [f"start('{each}')" for each in ("fork", "forkserver", "spawn")]
    process = launched(tmp_path, "print(SharedMemory(create=True, size=8).name, flush=True)", *starts, DEAF, ending)
    name = process.communicate(timeout=TIMEOUT / 10)[0].strip()
    assert process.returncode == code
    with pytest.raises(FileNotFoundError):
        SharedMemory(name)


def test_a_script_that_ends_well_may_leave_a_process(tmp_path):
    process = launched(tmp_path, "subprocess.Popen(['sh', '-c', 'read line; sleep 0.5; echo $line'])")
    assert process.wait(TIMEOUT) == 0
    assert process.communicate("alive\n", TIMEOUT)[0] == "alive\n"


RELEASED = (
    "import socket; from laconic._channel import channel",
    "channel.EXIT_GRACE_SECONDS = 0",
    "own = channel.Channel(socket.socketpair()[0], True)",
    "own.release()",
    "threading.Thread(target=own.exit_on_disconnect).start()",
)


def test_a_script_in_its_last_lines_ends_with_the_jvm(tmp_path):
    lines = *RELEASED, "del os.environ['LACONIC_SOCKET']", DEAF, "print(flush=True)", "stay()"
    jvm = launched(tmp_path, *lines, parent=["sh", "-c", '"$@"; exit', "jvm"])
    assert jvm.stdout.readline() == "\n"
    jvm.kill()
    assert jvm.communicate(timeout=TIMEOUT / 10)[0] == ""


def test_a_script_stays_in_the_commands_session_without_its_terminal(tmp_path):
    """Linux shares the cores among sessions. A process group that reads its terminal from the background is stopped."""
    keyboard, terminal = os.openpty()
    takes_terminal = f"os.setsid(); open({os.ttyname(terminal)!r}, 'rb+', 0)"
    command = f"import os, subprocess, sys; {takes_terminal}; subprocess.run(sys.argv[1:])"
    asks = "subprocess.run(['sh', '-c', 'read password </dev/tty']).returncode > 0"
    process = launched(tmp_path, f"print(os.getsid(0), {asks})", parent=[sys.executable, "-c", command])
    assert process.communicate(timeout=TIMEOUT / 10)[0] == f"{process.pid} True\n"
    os.close(keyboard)
    os.close(terminal)


def test_a_script_survives_its_exec(tmp_path):
    process = launched(tmp_path, "os.execlp('sh', 'sh', '-c', 'sleep 0.5; echo alive')")
    assert process.communicate(timeout=TIMEOUT)[0] == "alive\n" and process.returncode == 0


HOLDING = """
    import subprocess
    if "WORLD_SIZE" in os.environ:
        torch.distributed.init_process_group("gloo")
        model = nn.parallel.DistributedDataParallel(model)
    witness = open("witness", "w")
    child = subprocess.Popen(["sleep", "600"], stdout=witness)
"""


@pytest.mark.parametrize("processes", [1, 2])
def test_a_killed_worker_leaves_no_process_of_its_loader_or_its_group(new_run, processes):
    loader = "DataLoader(toy.numbered(64), 2, **toy.loader_process())"
    run = new_run(script(HOLDING, loader=loader), workers=1, processes=processes, forks_followers=True)
    os.mkfifo(run.folder / "witness")
    with open(os.open(run.folder / "witness", os.O_RDONLY | os.O_NONBLOCK), "rb", 0) as witness:
        run.start().train(1)
        os.kill(run.workers[0].pid, signal.SIGKILL)
        assert select.select([witness], [], [], TIMEOUT / 10)[0] and witness.read() == b""
