"""Coordinates the processes of one worker, as with `--processes-per-worker 8`. They have equal models, or shards of
one.

Only the first process, the leader, is connected to the JVM. The followers run the same code, and get the leader's
results: each message from the JVM, and unsharded parameters whenever an exchange has changed them. So all processes
take the same decisions.
"""

from __future__ import annotations

import atexit
import itertools
import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from multiprocessing.connection import Connection, Pipe
from queue import SimpleQueue
from typing import TYPE_CHECKING, Any, NamedTuple, NoReturn, cast

from laconic._channel.channel import describe_error
from laconic._channel.group_exit import GroupExit
from laconic.errors import UsageError

if TYPE_CHECKING:
    import torch


NOTICE_SECONDS = 5
"""The time that the leader gets to notice and report a follower's error.

Afterwards the leader exits without a report.
"""

FOLLOWER = "import sys; sys.path[0] = sys.path[1]; from laconic.launch import main; main()"
"""The script's folder is not on the path until the script begins, because a file there may shadow a standard module."""

SMALL_BYTES, BUCKET_BYTES = 1 << 19, 1 << 22
"""Tensors of up to the first size share a broadcast of about the second size."""

SIGNALS = 128
"""A shell adds this to the number of the signal that has killed a process."""


class Failure(NamedTuple):
    """A follower's last message."""

    text: str
    is_usage_error: bool


class HandlersBegin(NamedTuple):
    """A follower's message after its script's end."""

    code: int


class Group:
    """The operations among a worker's processes. This base class implements them for a worker with one process."""

    process, size = 0, 1

    def on_leader[T](self, compute: Callable[[], T]) -> T | None:
        """Runs `compute` in the leader only. Followers get None."""
        return compute()

    def from_leader[T](self, compute: Callable[[], T]) -> T:
        """Runs `compute` in the leader. All processes get the result."""
        return compute()

    def gather[T](self, value: T) -> list[T]:
        """The leader gets the values of all processes, and a follower its own."""
        return [value]

    def all_gather[T](self, value: T) -> list[T]:
        """All processes get the values of all."""
        values = self.gather(value)
        return self.from_leader(lambda: values)

    def barrier(self) -> None:
        self.all_gather(None)

    def answer_leader(self, answer: Callable[[Any], Any]) -> None:
        """Starts a follower's thread for `ask_followers`."""

    def ask_followers(self, question: Any) -> list[Any]:
        """For the leader's further threads, while all processes train. An answer is None after an error."""
        return []

    def broadcast(self, tensors: Iterable[torch.Tensor]) -> None:
        """Copies the leader's tensors to the followers."""

    def release(self) -> None:
        """The run is over. From now on one process's error does not end the others."""

    def abort(self, error: BaseException) -> BaseException:
        """Ends the followers after an error in any process. Returns the error that came first."""
        return error

    def end(self, code: int) -> None:
        """The script is over, with this exit code. Its exit handlers follow."""


class Leader(Group):
    """Starts the followers. If one of them dies the leader exits, and Laconic starts the group again."""

    def __init__(self, size: int) -> None:
        self.size = size
        self._leader_only = self._released = self._aborted = False
        self._followers: list[tuple[subprocess.Popen[bytes], Connection, SimpleQueue[Any]]] = []
        self._sides: list[Connection] = []
        self._asking = threading.Lock()
        self._error: BaseException | None = None
        self._failed = threading.Event()
        self._exit = GroupExit(size, self._kill_followers)
        os.environ.update(_torchrun_variables(size))
        if sys.platform == "linux":  # The group is on one machine.
            for name in "GLOO_SOCKET_IFNAME", "NCCL_SOCKET_IFNAME":
                os.environ[name] = os.environ.get(name) or "lo"
            os.environ["LACONIC_STORE"] = _unnamed_file()
        for process in range(1, size):
            self._start(process)

    def _start(self, process: int) -> None:
        (own, other), (side, other_side) = Pipe(), Pipe()
        self._sides.append(side)
        variables = {name: value for name, value in os.environ.items() if name != "LACONIC_SOCKET"}
        variables.update(
            RANK=str(process), LOCAL_RANK=str(process), LACONIC_LEADER=f"{other.fileno()} {other_side.fileno()}"
        )
        command = [sys.executable, "-c", FOLLOWER, *sys.argv]
        with other, other_side:
            follower = subprocess.Popen(command, env=variables, pass_fds=[other.fileno(), other_side.fileno()])
        values: SimpleQueue[Any] = SimpleQueue()
        self._followers.append((follower, own, values))
        threading.Thread(target=self._listen, args=[process, own, values], daemon=True).start()
        threading.Thread(target=self._watch, args=[process, follower, values], daemon=True).start()

    def _listen(self, process: int, connection: Connection, values: SimpleQueue[Any]) -> None:
        with suppress(EOFError, OSError):
            while not isinstance(value := connection.recv(), Failure):
                if isinstance(value, HandlersBegin):
                    self._exit.on_handlers_begin(process, value.code)
                else:
                    values.put(value)
            text = f"process {process} of the worker: {value.text}"
            self._error = self._error or (UsageError(text) if value.is_usage_error else RuntimeError(text))
            self._failed.set()

    def _watch(self, process: int, follower: subprocess.Popen[bytes], values: SimpleQueue[Any]) -> None:
        code = follower.wait()
        self._exit.on_exit(process, 0 if self._aborted else _exit_code(code))
        if code >= 0:
            values.put(Failure(f"process {process} of the worker has ended with exit code {code}", False))
            time.sleep(NOTICE_SECONDS)
        if code and not self._released and not self._aborted:
            if code < 0:  # Otherwise the follower's own output says why it ended.
                print(f"laconic: process {process} of this worker was killed by signal {-code}", file=sys.stderr)
            self._kill_followers()
            os._exit(_exit_code(code))

    def on_leader[T](self, compute: Callable[[], T]) -> T:
        before, self._leader_only = self._leader_only, True
        try:
            return compute()
        finally:
            self._leader_only = before

    def from_leader[T](self, compute: Callable[[], T]) -> T:
        result = self.on_leader(compute)
        for _, connection, _ in self._followers if self._is_followed() else ():
            with suppress(ConnectionError):  # `_watch` handles a follower that has died.
                connection.send((compute.__name__, result))
        return result

    def gather[T](self, value: T) -> list[T]:
        self.from_leader(_gathering)
        others = [values.get() for _, _, values in self._followers] if self._is_followed() else []
        for each in others:
            if isinstance(each, Failure):
                raise RuntimeError(each.text)  # noqa: TRY004
        return [value, *others]

    def broadcast(self, tensors: Iterable[torch.Tensor]) -> None:
        if self._is_followed():
            _broadcast(tensors)

    def ask_followers(self, question: Any) -> list[Any]:
        with self._asking:
            for side in self._sides:
                side.send(question)
            return [side.recv() for side in self._sides]

    def _is_followed(self) -> bool:
        return not self._leader_only and not self._aborted

    def release(self) -> None:
        self._released = True

    def abort(self, error: BaseException) -> BaseException:
        if self._aborted:
            return error
        # The error may only be torch's complaint that a follower is gone. If that one was killed, `_watch` exits
        # meanwhile.
        if not isinstance(error, UsageError) and self._failed.wait(1):
            error = self._error or error
        self._kill_followers()
        return error

    def end(self, code: int) -> None:
        self._released = True
        if code:
            self._kill_followers()
        self._exit.on_script_end(code)

    def _kill_followers(self) -> None:
        self._aborted = True
        for follower, _, _ in self._followers:
            follower.kill()


class Follower(Group):
    """Any process of a worker but the first. It exits when its leader does."""

    def __init__(self, descriptor: int, side: int) -> None:
        self.process, self.size = int(os.environ["RANK"]), int(os.environ["WORLD_SIZE"])
        os.set_inheritable(descriptor, False)
        os.set_inheritable(side, False)
        self._leader, self._side = Connection(descriptor), Connection(side)
        signal.signal(signal.SIGINT, signal.SIG_IGN)  # A scheduler may send it to all processes.
        threading.Thread(target=_end_with, args=[os.getppid()], daemon=True).start()

    def on_leader[T](self, compute: Callable[[], T]) -> None:
        return None

    def from_leader[T](self, compute: Callable[[], T]) -> T:
        try:
            name, result = self._leader.recv()
        except (EOFError, ConnectionError):
            os._exit(1)
        if name != compute.__name__:
            self.abort(UsageError("all processes of a worker must take the same steps, and make the same calls of run"))
        return cast(T, result)

    def gather[T](self, value: T) -> list[T]:
        self.from_leader(_gathering)
        self._leader.send(value)
        return [value]

    def broadcast(self, tensors: Iterable[torch.Tensor]) -> None:
        _broadcast(tensors)

    def answer_leader(self, answer: Callable[[Any], Any]) -> None:
        def serve() -> None:
            with suppress(EOFError, OSError):
                while True:
                    question, reply = self._side.recv(), None
                    with suppress(Exception):  # The script may change any object meanwhile.
                        reply = answer(question)
                    self._side.send(reply)

        threading.Thread(target=serve, daemon=True).start()

    def abort(self, error: BaseException) -> NoReturn:
        with suppress(ConnectionError):
            self._leader.send(Failure(describe_error(error), isinstance(error, UsageError)))
        os._exit(1)

    def end(self, code: int) -> None:
        atexit.register(self._tell_of_handlers, code)

    def _tell_of_handlers(self, code: int) -> None:
        with suppress(ConnectionError):
            self._leader.send(HandlersBegin(code))


current = Group()


def start() -> None:
    """Makes this process a leader, a follower or a single process, as the environment says.

    `sys.argv` must be the script's.
    """
    global current
    size, leader = int(os.environ.pop("LACONIC_PROCESSES", "1")), os.environ.pop("LACONIC_LEADER", None)
    current = (
        Follower(*map(int, leader.split())) if leader else Leader(size) if max(size, usual_size()) > 1 else Group()
    )


def usual_size() -> int:
    """The processes of a worker in the experiment, if this machine has another number; else 0."""
    return int(os.environ.get("LACONIC_USUAL_PROCESSES", "0"))


def keep_store_private(torch: Any) -> None:
    """Makes `init_process_group` meet in the leader's file. Its TCPStore would listen on all interfaces, whatever
    MASTER_ADDR says.
    """
    path = os.environ.pop("LACONIC_STORE", None)
    if path is None or not torch.distributed.is_available():
        return
    rendezvous: Any = sys.modules["torch.distributed.rendezvous"]
    create_tcp_store, meetings = rendezvous._create_c10d_store, itertools.count()

    def create_store(hostname: str, port: int, rank: int, world_size: int, *more: Any, **named: Any) -> Any:
        if world_size != current.size:
            return create_tcp_store(hostname, port, rank, world_size, *more, **named)
        # With the prefix, a script that destroys its process group and makes another finds no old keys.
        return torch.distributed.PrefixStore(str(next(meetings)), torch.distributed.FileStore(path, -1))

    rendezvous._create_c10d_store = create_store


def _gathering() -> None:
    """The leader announces a gather by this name. A follower that waits for another call then refuses the script."""


_last_broadcast: list[Any] = []
"""Retained so that gloo's threads do not free these tensors.

Freeing needs the GIL, which aborts a process that is exiting.
"""


def _broadcast(tensors: Iterable[torch.Tensor]) -> None:
    import torch.distributed

    _last_broadcast.clear()
    for bucket in _buckets(each.detach() for each in tensors):
        is_in_place = len(bucket) == 1 and bucket[0].is_contiguous()
        flat = bucket[0] if is_in_place else torch.cat([each.reshape(-1) for each in bucket])
        _last_broadcast.append(torch.distributed.broadcast(flat, 0, async_op=True))
        _last_broadcast[-1].wait()
        if current.process and not is_in_place:
            parts = flat.split_with_sizes([each.numel() for each in bucket])
            torch._foreach_copy_(bucket, [part.view(each.shape) for part, each in zip(parts, bucket)])


def _buckets(tensors: Iterable[torch.Tensor]) -> Iterator[list[torch.Tensor]]:
    """Joins the small tensors of one type and device, because a collective costs more than their copies."""
    buckets: dict[tuple[torch.device, torch.dtype], tuple[list[torch.Tensor], int]] = {}
    for tensor in tensors:
        if tensor.nbytes > SMALL_BYTES:
            yield [tensor]
            continue
        kind = tensor.device, tensor.dtype
        bucket, size = buckets.pop(kind, ([], 0))
        bucket.append(tensor)
        if size + tensor.nbytes >= BUCKET_BYTES:
            yield bucket
        else:
            buckets[kind] = bucket, size + tensor.nbytes
    yield from (bucket for bucket, _ in buckets.values())


def _torchrun_variables(size: int) -> dict[str, str]:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    return {
        **dict.fromkeys(["RANK", "LOCAL_RANK", "GROUP_RANK"], "0"),
        **dict.fromkeys(["WORLD_SIZE", "LOCAL_WORLD_SIZE"], str(size)),
        "MASTER_ADDR": "127.0.0.1",
        "MASTER_PORT": str(port),
        "TORCHELASTIC_RUN_ID": "laconic",
    }


def _unnamed_file() -> str:
    """The path of a private file that ends with this process, however that ends.

    A cluster's TMPDIR may have no file locks.
    """
    descriptor, name = tempfile.mkstemp(dir="/dev/shm" if os.access("/dev/shm", os.W_OK) else None)
    os.unlink(name)
    return f"{os.path.realpath('/proc/self')}/fd/{descriptor}"


def _exit_code(returned: int) -> int:
    return returned if returned >= 0 else SIGNALS - returned


def _end_with(parent: int) -> None:
    while os.getppid() == parent:
        time.sleep(0.2)
    os._exit(1)
