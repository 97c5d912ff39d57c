"""Every copy to or from a GPU, every wait for one, and every question to its driver.

The other modules never ask where a tensor lies. So tests on a stand-in device cover all code that differs on a GPU.
"""

from __future__ import annotations

import socket
import threading
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext, suppress
from functools import cache, partial
from typing import Any

import torch

from laconic import _torch_internals

PINNED_BYTES = 256 << 20
"""The most pinned memory that a merge holds, or a report that is not staged.

A larger report waits several times, and a larger tensor or merge is not pinned.
"""

PIECE_BYTES = 32 << 20
"""A second thread downloads so much at a time."""

UNMAPPED_BYTES = 64 << 10
"""A smaller tensor of a mapped file is copied. It may stay, as Adam's count does, and would keep the file on disk."""

RESERVE = 0.05
"""The share of a GPU's memory that is never spare. The allocator leaves gaps, and a later batch may be larger."""


def is_on_host(tensor: torch.Tensor) -> bool:
    return tensor.is_cpu


def devices_of(tensors: Iterable[torch.Tensor]) -> list[torch.device]:
    """The accelerators that hold these tensors, in the order of the tensors."""
    return list(dict.fromkeys(tensor.device for tensor in tensors if not is_on_host(tensor)))


def can_stage(devices: Collection[torch.device]) -> bool:
    """Whether there are such devices, and all have side streams."""
    return bool(devices) and all(device.type == "cuda" for device in devices)


def spare_memory(device: torch.device) -> int:
    """The bytes of a GPU that were unused even at this process's peak. Waits for no kernel."""
    free, total = torch.cuda.mem_get_info(device)
    return int(free + torch.cuda.memory_reserved(device) - torch.cuda.max_memory_allocated(device) - RESERVE * total)


def allow_threads(devices: Iterable[torch.device]) -> bool:
    """Whether a second thread may read tensors of these devices while the script computes. That crashes Apple's MPS."""
    return all(device.type == "cuda" for device in devices)


@contextmanager
def own_streams(devices: Iterable[torch.device]) -> Iterator[None]:
    """For a second thread.

    Its copies wait once for the kernels that the script has queued, and not once for each tensor.
    """
    gpus = [each for each in devices if each.type == "cuda"]
    if gpus and threading.current_thread() is not threading.main_thread():
        # A thread begins on GPU 0. Leaving a stream selects the former device again, which takes memory there.
        torch.cuda.set_device(gpus[0])
    with ExitStack() as stack:
        for device in gpus:
            stream = torch.cuda.Stream(device)  # type: ignore[no-untyped-call]
            stream.wait_stream(torch.cuda.default_stream(device))
            stack.enter_context(torch.cuda.stream(stream))
        yield


def hand_over(devices: Iterable[torch.device]) -> None:
    """Lets a later `own_streams` wait for the kernels so far, even if the script has a stream of its own."""
    for device in [each for each in devices if each.type == "cuda"]:
        if (current := torch.cuda.current_stream(device)) != (default := torch.cuda.default_stream(device)):
            default.wait_stream(current)


@contextmanager
def unlocked_downloads(tensors: Iterable[torch.Tensor]) -> Iterator[None]:
    """For a second thread's `torch.save` of these tensors.

    That function calls `cpu` of each storage, which holds Python's lock during the copy. A tensor's `cpu` does not.
    """
    storages = [each.untyped_storage() for each in tensors if each.layout == torch.strided and not is_on_host(each)]
    for storage in storages:
        vars(storage)["cpu"] = partial(_download, storage)
    try:
        yield
    finally:
        for storage in storages:
            vars(storage).pop("cpu", None)


def _download(storage: torch.UntypedStorage) -> torch.UntypedStorage:
    values = torch.empty(0, dtype=torch.uint8, device=storage.device).set_(storage)
    place = torch.empty(len(values), dtype=torch.uint8, device="cpu")
    download_into(place, values)
    return place.untyped_storage()


def download_into(place: torch.Tensor, values: torch.Tensor) -> None:
    """For a second thread. The values pass through pinned memory, because a download into other memory holds up the
    script's own calls of CUDA."""
    if values.device.type != "cuda" or not (values.is_contiguous() and place.is_contiguous()):
        place.copy_(values)
        return
    length = PIECE_BYTES // values.element_size()
    for target, piece in zip(torch.split(place.view(-1), length), torch.split(values.view(-1), length)):
        pinned = piece.to("cpu", non_blocking=True)
        synchronize([values.device])
        target.copy_(pinned)


def synchronize(devices: Iterable[torch.device]) -> None:
    """Waits until the devices have done what this process has queued."""
    for device in devices:
        if device.type == "cuda":
            torch.cuda.current_stream(device).synchronize()
        elif hasattr(getattr(torch, device.type, None), "synchronize"):
            getattr(torch, device.type).synchronize()


class Interruption:
    """Measures for how long Laconic keeps GPUs from the script's kernels, from now until `end`. It never waits.

    A GPU first works off its queue, so it may lose far less time than the script's thread.
    """

    def __init__(self, devices: Iterable[torch.device]) -> None:
        self._streams = [torch.cuda.current_stream(each) for each in devices]
        self._begins, self._ends = self._marks(), list[torch.cuda.Event]()

    @staticmethod
    def can_measure(devices: Collection[torch.device]) -> bool:
        """An event would spoil the script's capture of a graph."""
        return can_stage(devices) and not torch.cuda.is_current_stream_capturing()

    def _marks(self) -> list[torch.cuda.Event]:
        return [each.record_event(torch.cuda.Event(enable_timing=True)) for each in self._streams]  # type: ignore[no-untyped-call]

    def end(self) -> None:
        self._ends = self._marks()

    def seconds(self) -> float | None:
        """Of the GPU that has lost the most. None until all have come to the end."""
        if not all(each.query() for each in self._ends):  # type: ignore[no-untyped-call]
            return None
        return float(max(begin.elapsed_time(end) for begin, end in zip(self._begins, self._ends))) / 1000


def to_host(tensor: torch.Tensor, copy: bool = False) -> torch.Tensor:
    """Waits for the device. Without `copy`, a tensor on the host is returned as it is."""
    return tensor.detach().clone() if copy and is_on_host(tensor) else tensor.detach().cpu()


def clone(tensor: torch.Tensor) -> torch.Tensor:
    """The copy is pinned if the tensor is."""
    return tensor.clone().pin_memory() if tensor.layout == torch.strided and tensor.is_pinned() else tensor.clone()


def upload(values: torch.Tensor, device: torch.device, pin: bool = False) -> torch.Tensor:
    """The values on a device. The caller may overwrite them at once.

    pin: whether they travel through pinned memory and on a side stream. The call then returns while the GPU is busy,
    and they travel while the GPU works off its queue.
    """
    if device.type != "cuda" or not is_on_host(values):
        return values.to(device)
    if not pin:
        return values.to(device, non_blocking=True)
    side, computing = _side_stream(device, "up"), torch.cuda.current_stream(device)
    with torch.cuda.stream(side):
        uploaded = values.pin_memory().to(device, non_blocking=True)
    computing.wait_stream(side)
    uploaded.record_stream(computing)
    return uploaded


@cache
def _side_stream(device: torch.device, direction: str) -> torch.cuda.Stream:
    """A download waits for the script's kernels, and an upload must not queue behind it."""
    return torch.cuda.Stream(device)  # type: ignore[no-untyped-call]


class Downloads:
    """Copies many tensors to the host, and waits for their devices once."""

    def __init__(
        self, devices: Iterable[torch.device] = (), waiting: AbstractContextManager[None] | None = None
    ) -> None:
        """devices: those to wait for even if no tensor comes from them. waiting: a context around the first wait, such
        as a timer."""
        self._devices, self._waiting = set(devices), waiting
        self._pending: list[tuple[torch.Tensor, Callable[[torch.Tensor], object]]] = []
        self._bytes = 0

    def add(self, tensor: torch.Tensor, use: Callable[[torch.Tensor], object]) -> None:
        """Calls `use` with the tensor's values on the host: now if the tensor is there, and else by the end of
        `wait`."""
        if is_on_host(tensor):
            use(tensor)
            return
        size = tensor.numel() * tensor.element_size()
        if self._pending and self._bytes + size > PINNED_BYTES:
            self.wait()
        self._bytes += size
        self._devices.add(tensor.device)
        self._pending.append(
            (
                tensor.to("cpu", non_blocking=True)
                if tensor.device.type == "cuda" and size <= PINNED_BYTES
                else tensor,
                use,
            )
        )

    def wait(self) -> None:
        with self._waiting or nullcontext():
            synchronize(self._devices)
        pending, self._pending, self._bytes, self._devices, self._waiting = self._pending, [], 0, set(), None
        for values, use in pending:
            use(to_host(values))


_pourer = ThreadPoolExecutor(1, "laconic-report")


class StagedDownloads(Downloads):
    """Copies tensors within their GPUs, and from there to the host on a side stream. Nothing waits for them.

    Call `add` for each tensor, and then `start`. The script may then train on. Once `has_landed` is true, `wait` is
    free, and calls each `use` with the values as of `start`. For other accelerators, and for more than `PINNED_BYTES`,
    `start` waits.
    """

    def __init__(self) -> None:
        super().__init__()
        self._added: list[tuple[torch.Tensor, Callable[[torch.Tensor], object]]] = []
        self._events: list[torch.cuda.Event] = []
        self._held: list[torch.Tensor] = []  # A side stream or the second thread still uses them.
        self._poured: Future[None] | None = None

    def add(self, tensor: torch.Tensor, use: Callable[[torch.Tensor], object]) -> None:
        """The tensor must keep its values until `start`. If it is on the host, `use` is called now."""
        if is_on_host(tensor):
            use(tensor)
        else:
            self._added.append((tensor.detach(), use))

    def pour(self, copies: Sequence[tuple[torch.Tensor, Callable[[torch.Tensor], object]]]) -> None:
        """Sends large tensors that nobody changes. A second thread calls each function with the values on the host.

        So the script's thread is free to queue kernels meanwhile. Call it at most once.
        """
        places = [(self._leave(tensor), write) for tensor, write in copies]
        self._held += [place for place, _ in places]
        events = {tensor.device: event for (tensor, _), event in zip(copies, self._events[-len(copies) :])}

        def work() -> None:
            """Its calls of CUDA end with the transfers. A later one could spoil the script's capture of a graph."""
            for device, event in events.items():
                if threading.current_thread() is not threading.main_thread():
                    torch.cuda.set_device(device)  # A thread begins on GPU 0, and would take memory there.
                event.synchronize()
            for place, write in places:
                write(place)

        try:
            self._poured = _pourer.submit(work)
        except RuntimeError:  # Python is exiting, and a notebook's last rounds come only then.
            work()

    def start(self) -> None:
        added, self._added = self._added, []
        tensors = [tensor for tensor, _ in added]
        suits = all(each.device.type == "cuda" and _torch_internals.is_plain(each) for each in tensors if each.numel())
        if suits and sum(each.nbytes for each in tensors) <= PINNED_BYTES:
            with suppress(torch.cuda.OutOfMemoryError):
                self._pending += zip(self._send(tensors), (use for _, use in added))
                return
        at_once = Downloads()
        for tensor, use in added:
            at_once.add(tensor, use)
        at_once.wait()

    def _send(self, tensors: list[torch.Tensor]) -> list[torch.Tensor]:
        """Returns the places on the host. It takes one kernel and one transfer for each device and type."""
        kinds: dict[tuple[torch.device, torch.dtype], list[int]] = {}
        for index, tensor in enumerate(tensors):
            kinds.setdefault((tensor.device, tensor.dtype), []).append(index)
        places = {}
        for indexes in kinds.values():
            staged = torch.cat([tensors[index].reshape(-1) for index in indexes])
            parts = torch.split(self._leave(staged), [tensors[index].numel() for index in indexes])
            places.update({index: part.view(tensors[index].shape) for index, part in zip(indexes, parts)})
        return [places[index] for index in range(len(tensors))]

    def _leave(self, staged: torch.Tensor) -> torch.Tensor:
        side = _side_stream(staged.device, "down")
        side.wait_stream(torch.cuda.current_stream(staged.device))
        with torch.cuda.stream(side):
            place = staged.to("cpu", non_blocking=True)
        event = torch.cuda.Event(blocking=True)  # type: ignore[no-untyped-call]  # A wait for it takes no core.
        event.record(side)
        self._events.append(event)
        self._held.append(staged)
        return place

    def has_landed(self) -> bool:
        """Never waits. The processes of a group may get different answers."""
        self.start()
        if self._events and torch.cuda.is_current_stream_capturing():  # A question would spoil the capture.
            return False
        have_landed = all(event.query() for event in self._events)  # type: ignore[no-untyped-call]
        return have_landed and (not self._poured or self._poured.done())

    def wait(self) -> None:
        """Waits for these copies, and not for the kernels that came after `start`."""
        self.start()
        for event in self._events:
            event.synchronize()
        if self._poured:
            self._poured.result()
        pending, self._pending, self._events, self._held, self._poured = self._pending, [], [], [], None
        for values, use in pending:
            use(values)


def load(
    path: str, devices: Sequence[torch.device], on_host: Callable[[Any], Iterable[Any]], maps: bool = False
) -> Any:
    """Reads a file of `torch.save`. A tensor that was saved on a GPU goes to `home`, unless it is in a container that
    `on_host` finds.

    maps: whether to read only the bytes that are used.
    """
    homes: dict[int, torch.device] = {}

    def note(storage: Any, location: str) -> Any:
        storage = storage.clone() if maps and storage.nbytes() <= UNMAPPED_BYTES else storage
        homes[storage.data_ptr()] = home(torch.device(location), devices)
        return storage

    try:
        loaded = torch.load(path, note, weights_only=False, mmap=maps)
    except RuntimeError as error:
        # torchao's moments allow only a dict, and so cannot wait on the host.
        if "Callable map_location" not in str(error):
            raise
        gpus = {f"cuda:{index}": str(home(torch.device("cuda", index), devices)) for index in range(64)}
        return torch.load(path, gpus, weights_only=False, mmap=maps)
    placed = {id(each): each for each in on_host(loaded)}

    def place(value: Any) -> Any:
        if id(value) in placed:
            return placed[id(value)]
        placed[id(value)] = value
        if isinstance(value, torch.Tensor) and value.layout == torch.strided and is_on_host(value):
            placed[id(value)] = upload(value, homes.get(value.untyped_storage().data_ptr(), value.device))
            placed[-id(value)] = value  # Its id must not be used again.
        elif type(value) is tuple:
            placed[id(value)], placed[-id(value)] = tuple(map(place, value)), value
        elif isinstance(value, (dict, list)):
            for key in list(value) if isinstance(value, dict) else range(len(value)):
                value[key] = place(value[key])
        return placed[id(value)]

    return place(loaded)


def home(saved_on: torch.device, devices: Sequence[torch.device]) -> torch.device:
    """The device for a tensor that another process had on `saved_on`. devices: the accelerators of this process's
    model."""
    if saved_on.type == "cpu" or saved_on in devices:
        return saved_on
    return devices[0] if devices else torch.device("cpu")


def describe(device: torch.device) -> dict[str, str]:
    """The device's name for the user, and for a GPU an id that is equal in all processes that share the GPU."""
    if device.type == "cpu":
        return {"device": "cpu"}
    if device.type != "cuda":
        return {"device": str(device), "device_id": f"{socket.gethostname()} {device}"}
    properties = torch.cuda.get_device_properties(device)
    return {"device": f"{device} ({properties.name})", "device_id": str(properties.uuid)}


def gpu_memory(devices: Iterable[torch.device]) -> list[dict[str, Any]] | None:
    """The name, id and memory of these GPUs, as in `Gpus.java`. None during the capture of a graph, which a question to
    the driver could spoil.

    Waits for no kernel. The devices must hold tensors of this process, because asking another one takes memory there.
    """
    gpus = [each for each in devices if each.type == "cuda"]
    if gpus and torch.cuda.is_current_stream_capturing():
        return None
    readings = []
    for gpu in gpus:
        properties, (free, total) = torch.cuda.get_device_properties(gpu), torch.cuda.mem_get_info(gpu)
        readings.append(
            {"name": properties.name, "id": str(properties.uuid), "usedBytes": total - free, "totalBytes": total}
        )
    return readings


def accelerators() -> list[str]:
    """The names of all accelerators that torch can use here."""
    gpus = [f"cuda:{index}" for index in range(torch.cuda.device_count() if torch.cuda.is_available() else 0)]
    return [*gpus, *(["mps"] if torch.backends.mps.is_available() else [])]


def why_no_gpu() -> str:
    """For a machine that should have one."""
    if not torch.version.cuda and not getattr(torch.version, "hip", None):
        return f"PyTorch {torch.__version__} is a build for CPUs; install a build for the GPU"
    build = f"CUDA {torch.version.cuda}" if torch.version.cuda else "ROCm"
    return (
        f"PyTorch {torch.__version__} for {build} finds none; install a build that the GPU's driver supports, "
        "and check LD_LIBRARY_PATH and CUDA_VISIBLE_DEVICES"
    )


def has_used_gpu() -> bool:
    """Whether this process has had a tensor on a GPU of NVIDIA or AMD."""
    if not torch.cuda.is_initialized():  # type: ignore[no-untyped-call]
        return False
    return any(torch.cuda.max_memory_reserved(gpu) for gpu in range(torch.cuda.device_count()))


def free_memory(device: str) -> str | None:
    """A GPU's name and free memory, for the user; None for other devices."""
    if not device.startswith("cuda"):
        return None
    return (
        f"{torch.cuda.get_device_name(device)} with {torch.cuda.mem_get_info(torch.device(device))[0] / 2**30:.1f} "
        "GiB free"
    )


def seed_generators(seed: int) -> None:
    """Seeds the generators of the accelerators, if the script uses any."""
    if torch.cuda.is_initialized():  # type: ignore[no-untyped-call]
        torch.cuda.manual_seed_all(seed)
    elif torch.backends.mps.is_available():
        torch.mps.manual_seed(seed)


def generator_states() -> tuple[torch.Tensor, ...]:
    """The states of all generators that `seed_generators` seeds, the current GPU's first."""
    if torch.cuda.is_initialized():  # type: ignore[no-untyped-call]
        return tuple(map(torch.cuda.get_rng_state, _gpus()))
    return (torch.mps.get_rng_state(),) if torch.backends.mps.is_available() else ()


def restore_generators(states: Sequence[torch.Tensor]) -> None:
    """The states may come from another machine.

    Those of another kind of accelerator have another size, and are left out.
    """
    if states and torch.cuda.is_available():
        if len(states[0]) == len(torch.cuda.get_rng_state()):
            for state, gpu in zip(states, _gpus()):
                torch.cuda.set_rng_state(state, gpu)
    elif states and torch.backends.mps.is_available() and len(states[0]) == len(torch.mps.get_rng_state()):
        torch.mps.set_rng_state(states[0])


def _gpus() -> list[int]:
    current = torch.cuda.current_device()
    return sorted(range(torch.cuda.device_count()), key=lambda gpu: gpu != current)


def is_out_of_memory(error: BaseException) -> bool:
    return isinstance(error, torch.cuda.OutOfMemoryError)
