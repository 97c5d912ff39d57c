"""A stand-in for CUDA: after `install`, `.to("cuda:1")` gives a tensor that holds CPU values and reports that device.

Such a tensor refuses what CUDA refuses. Each wait for the device is counted, and so are copies and pinned memory. The
device belongs to a tensor's storage, so views and parameters share it. Kernels run at once, but asynchronous copies
land late, as `gpu_streams` describes.

With REAL_GPU=1 nothing is installed, and the same calls reach real GPUs. Only `test_device.py` is meant for that.
"""

import inspect
import os
import threading
import traceback
import warnings
from contextlib import contextmanager
from types import SimpleNamespace
from unittest import mock

import torch
from gpu_streams import BACKWARD_TICKS, Copy, Event, Stream
from torch.multiprocessing.reductions import StorageWeakRef
from torch.overrides import TorchFunctionMode

from laconic import _device

IS_REAL = os.environ.get("REAL_GPU") == "1"
COUNT = 8
HOST = torch.device("cpu")

READS = {"item", "tolist", "equal", "allclose", "is_nonzero", "nonzero", "masked_select", "unique"}
READS |= {f"__{name}__" for name in ("bool", "int", "float", "index", "format", "repr", "contains")}
"""Calls whose result the host needs, or its size."""

VIEWS = {"view", "reshape", "detach", "split", "narrow", "__getitem__", "flatten", "view_as_real", "empty"}
"""Calls that need no kernel."""

DRAWS = {"rand", "randn", "randint", "randperm"}
UNCHECKED = {"_has_compatible_shallow_copy_type", "data", "view_as", "expand_as", "reshape_as", "_parse_to", "device"}
"""Calls that take any two devices."""


class Gpus(TorchFunctionMode):
    """All stand-in devices of a process. It sees each call of torch, but not the calls inside that call."""

    def __init__(self):
        super().__init__()
        self._thread = threading.local()
        self.used = set()  # the indexes of the devices that have held a tensor
        self.now = self.queued = 0.0  # a clock, and the seconds of work by which the next wait advances it
        self._storages = {}  # A weak reference keeps a storage's address from being used again.
        self.ticks = 0  # the clock of events
        self.lag = 2  # the backward passes by which the devices are behind the host
        self.streams = [Stream(self, index, computes=True) for index in range(COUNT)]  # Side streams follow.
        self._owner = threading.current_thread()
        self._written = {}  # by storage: the tick of the compute stream's last write
        self._pinned, self._pinned_storages = [], {}
        self._generators = [torch.Generator() for _ in range(COUNT)]
        self.take_counts()

    @property
    def current(self):
        """Each thread begins on the first device."""
        return getattr(self._thread, "current", 0)

    def select(self, device):
        self._thread.current = self._named(device).index

    def current_stream(self, device=None):
        index = self._named(device).index
        return vars(self._thread).get(index, self.streams[index])

    def _new_stream(self, device=None):
        self.streams.append(Stream(self, self._named(device).index))
        return self.streams[-1]

    @contextmanager
    def _in_stream(self, stream):
        before, former = self.current, self.current_stream(stream.device)
        self.select(stream.device)
        vars(self._thread)[stream.device.index] = stream
        try:
            yield
        finally:
            vars(self._thread)[stream.device.index] = former
            self.select(before)

    def take_counts(self):
        """What has happened since the last call.

        waits: the place of each wait of the script's thread for a device. stalls: the place of each copy to or from the
        host that a compute stream has to wait for. stacks: the callers of both. downloaded, uploaded: bytes.
        pinned_down, pinned_up: the most bytes pinned for each direction. kernels: the calls that compute on a device.
        """
        counts = getattr(self, "_counts", None)
        numbers = dict.fromkeys(("downloaded", "uploaded", "pinned_down", "pinned_up", "kernels"), 0)
        self._counts = {"waits": [], "stalls": [], "stacks": [], **numbers}
        return counts

    def note(self, kind):
        """Counts one of the `waits` or `stalls`. Other threads may wait."""
        if threading.current_thread() is not self._owner:
            return
        callers = [
            (os.path.basename(frame.f_code.co_filename), frame.f_code.co_name, line)
            for frame, line in traceback.walk_stack(inspect.currentframe())
            if frame.f_globals.get("__name__") not in (__name__, Stream.__module__)
        ]
        self._counts[kind].append("{} {}".format(*callers[0]))
        self._counts["stacks"].append(f"{kind}: " + " < ".join("{} {}:{}".format(*each) for each in callers[:8]))
        if kind == "waits":
            self.now, self.queued = self.now + self.queued, 0.0
            self._pinned = [each for each in self._pinned if each[0] == "pinned_down" or not each[2].expired()]

    def synchronize(self, device=None):
        """Waits for the device's current stream."""
        self.current_stream(device).synchronize()

    def _synchronize_all(self, device=None):
        self.synchronize(device)
        for stream in self.streams:
            if stream.device == self._named(device):
                stream.record_event().complete()

    def _named(self, device):
        device = torch.device("cuda", device) if isinstance(device, int) else torch.device(device or "cuda")
        if device.type == "cuda" and (device.index or 0) >= COUNT:
            raise RuntimeError("CUDA error: invalid device ordinal")
        return torch.device("cuda", self.current) if device == torch.device("cuda") else device

    def _device(self, tensor):
        return (
            self._storages.get(tensor.untyped_storage()._cdata, [HOST])[0] if tensor.layout == torch.strided else HOST
        )

    def _place(self, storage, device):
        if device.type == "cuda":
            self._storages[storage._cdata] = device, StorageWeakRef(storage)
            self.used.add(device.index)
        return storage

    def _pin(self, tensor, direction):
        """An upload may use its memory until the next wait. A download's is free with its tensor."""
        storage = StorageWeakRef(tensor.untyped_storage())
        self._pinned_storages[storage.cdata] = storage
        self._pinned = [each for each in self._pinned if each[0] == "pinned_up" or not each[2].expired()]
        self._pinned.append((direction, tensor.numel() * tensor.element_size(), storage))
        self._counts[direction] = max(
            self._counts[direction], sum(size for kind, size, _ in self._pinned if kind == direction)
        )
        return tensor

    def _is_pinned(self, tensor):
        return tensor.layout == torch.strided and tensor.untyped_storage()._cdata in self._pinned_storages

    def _run_kernel(self, device, written):
        self.ticks += 1
        self._counts["kernels"] += 1
        if self.current_stream(device).computes:
            for each in written:
                if each.layout == torch.strided:
                    self._written[each.untyped_storage()._cdata] = self.ticks

    def __torch_function__(self, function, types, args=(), kwargs=None):
        name, kwargs = getattr(function, "__name__", ""), dict(kwargs or {})
        if name == "__get__":
            return self._attribute(function, args[0])
        name = function.__self__.__name__ if name == "__set__" else name
        if name in ("to", "cpu", "cuda", "type_as"):
            return self._to(name, *args, **kwargs)
        if name == "pin_memory":
            if self._device(args[0]) != HOST:
                raise RuntimeError("only dense CPU tensors can be pinned")
            return self._pin(args[0].clone(), "pinned_up")
        if name == "is_pinned":
            return self._is_pinned(args[0])
        if kwargs.pop("pin_memory", False):
            return self._pin(function(*args, **kwargs), "pinned_down")
        if name == "backward":
            self.ticks += BACKWARD_TICKS
        if name in UNCHECKED:
            return function(*args, **kwargs)
        tensors = _tensors([*args, *kwargs.values()])
        if name in ("copy_", "__setitem__") and len(tensors) == 2 and tensors[1] is args[-1 if name != "copy_" else 1]:
            function(*args, **kwargs)
            self._copied(tensors[1], tensors[0], kwargs.get("non_blocking", False))
            return tensors[0] if name == "copy_" else None
        device = self._common_device(name, tensors)
        if device != HOST and name in ("numpy", "__array__"):
            raise TypeError(f"can't convert {device} device type tensor to numpy")
        masks = name in ("__getitem__", "__setitem__") and any(each.dtype == torch.bool for each in _tensors([args[1]]))
        if device != HOST and (name in READS or masks):
            self.synchronize(device)
        if kwargs.get("device") is not None:
            device = self._named(kwargs["device"])
            kwargs["device"] = HOST if device.type == "cuda" else device
            if device.type == "cuda" and name in ("tensor", "as_tensor"):
                return self._to("to", function(*args, **kwargs), device, copy=bool(tensors))
            if device.type == "cuda" and name in DRAWS:
                kwargs["generator"] = self._generators[device.index]
        result = function(*args, **kwargs)
        for each in _tensors([result]) if device != HOST else ():
            if not any(each is given for given in tensors):
                self._place(each.untyped_storage(), device)
        if device != HOST and name not in VIEWS and (written := _tensors([result])):
            self._run_kernel(device, written)
        return result

    def _attribute(self, getter, tensor):
        name, device = getattr(getter.__self__, "__name__", ""), self._device(tensor)
        if device != HOST and name in ("device", "is_cuda", "is_cpu"):
            return {"device": device, "is_cuda": True, "is_cpu": False}[name]
        value = getter(tensor)
        if isinstance(value, torch.Tensor) and value.layout == torch.strided:  # Autograd makes a gradient unseen.
            self._place(value.untyped_storage(), device)
        return value

    def _common_device(self, name, tensors):
        devices = [self._device(each) for each in tensors]
        device = next((each for each in devices if each != HOST), HOST)
        writes = name.endswith("_") and not name.endswith("__") or name in ("__iadd__", "__isub__", "__imul__")
        for at, (tensor, own) in enumerate(zip(tensors, devices)):
            is_number = not tensor.dim() and name not in ("cat", "stack") and not (writes and at == 0)
            if own == HOST != device and at and name in ("__getitem__", "__setitem__"):
                self.synchronize(device)
            elif own != device and not (own == HOST and is_number):
                raise RuntimeError(
                    f"Expected all tensors to be on the same device, but {name} found {device} and {own}"
                )
        return device

    def _to(self, name, tensor, *args, copy=False, **kwargs):
        if name in ("cpu", "cuda"):
            args = [HOST if name == "cpu" else self._named(args[0] if args else kwargs.pop("device", None))]
        elif args and isinstance(args[0], torch.Tensor):
            args = [self._device(args[0]), args[0].dtype, *args[1:]]
        device, dtype, asynchronous, layout = torch._C._nn._parse_to(*args, **kwargs)
        source = self._device(tensor)
        device = self._named(device or source)
        result = tensor.to(
            HOST if device.type == "cuda" else device,
            dtype,
            copy=copy or device != source,
            memory_format=layout or torch.preserve_format,
        )
        self._place(result.untyped_storage(), device)
        if device == HOST != source and asynchronous:
            self._pin(result, "pinned_down")
        if result is not tensor:
            self._copied(tensor, result, asynchronous)
        return result

    def _copied(self, source, target, asynchronous):
        """Counts a copy that has been made, and takes it back if it lands late.

        A download into memory that is not pinned always waits. An upload from such memory may.
        """
        origin, goal = self._device(source), self._device(target)
        if (origin == HOST) == (goal == HOST) or "cuda" not in (origin.type, goal.type):
            if goal != HOST:
                self._run_kernel(goal, [target])
            return
        is_upload = origin == HOST
        stream = self.current_stream(goal if is_upload else origin)
        self._counts["uploaded" if is_upload else "downloaded"] += source.numel() * source.element_size()
        if not asynchronous or not (is_upload or self._is_pinned(target)):
            stream.synchronize()
            return
        if stream.computes:
            self.note("stalls")
        if is_upload and (stream.computes or not self._is_pinned(source)):
            return
        is_ready = stream.computes or self._written.get(source.untyped_storage()._cdata, 0) <= stream.seen
        stream.copies.append(Copy(source, target, is_upload, is_ready, reads_now=stream.computes))

    def location(self, storage):
        """For `torch.save`."""
        if storage._cdata not in self._storages:
            return None
        self.synchronize(self._storages[storage._cdata][0])
        return str(self._storages[storage._cdata][0])

    def restored(self, storage, location):
        """For `torch.load`."""
        return self._place(storage, self._named(location)) if location.startswith("cuda") else None

    def functions(self):
        """Those of `torch.cuda`."""

        def set_rng_state(state, device=None):
            if state.device != HOST:
                raise TypeError("RNG state must be a torch.ByteTensor")
            self._generators[self._named(device).index].set_state(state)

        return {
            "is_available": lambda: True,
            "is_initialized": lambda: True,
            "is_current_stream_capturing": lambda: False,
            "device_count": lambda: COUNT,
            "current_device": lambda: self.current,
            "set_device": self.select,
            "synchronize": self._synchronize_all,
            "current_stream": self.current_stream,
            "default_stream": lambda device=None: self.streams[self._named(device).index],
            "Stream": self._new_stream,
            "Event": lambda **_: Event(self),
            "stream": self._in_stream,
            "max_memory_reserved": lambda device: int(device in self.used),
            "memory_reserved": lambda device: 0,
            "max_memory_allocated": lambda device: 0,
            "get_device_name": lambda device=None: "Stand-in",
            "get_device_properties": lambda device: SimpleNamespace(
                name="Stand-in", uuid=f"GPU-{self._named(device).index}"
            ),
            "mem_get_info": lambda device=None: (1 << 30, 2 << 30),
            "manual_seed_all": lambda seed: [each.manual_seed(seed) for each in self._generators],
            "get_rng_state": lambda device=None: self._generators[self._named(device).index].get_state(),
            "set_rng_state": set_rng_state,
        }


def _tensors(values):
    found = []
    for each in values:
        if isinstance(each, torch.Tensor):
            found.append(each)
        elif isinstance(each, (list, tuple)):
            found += _tensors(each)
    return found


@contextmanager
def installed(current=0):
    """Gives this thread the devices for a `with` block."""
    if IS_REAL:
        torch.cuda.set_device(current % torch.cuda.device_count())
        yield None
        return
    gpus, registry = Gpus(), torch.serialization._package_registry
    gpus.select(current)
    _device._side_stream.cache_clear()
    # A build for CUDA would take `is_available` at its word, and its optimizers would ask the real driver.
    no_driver = mock.patch.object(torch.accelerator, "current_accelerator", lambda check_available=False: None)
    any_stream = mock.patch.object(torch.Tensor, "record_stream", lambda *_: None)
    with mock.patch.multiple(torch.cuda, **gpus.functions()), no_driver, any_stream, gpus:
        registry.insert(0, (0, gpus.location, gpus.restored))
        try:
            yield gpus
        finally:
            del registry[0]


class RealCounts:
    """As `Gpus.take_counts`, with only `waits`, `stacks` and `uploaded`. PyTorch itself names most of the waits."""

    def __init__(self):
        self._counts = {}
        self.take_counts()
        show, synchronize, upload = warnings.showwarning, torch.cuda.Event.synchronize, _device.upload

        def on_warning(message, *more):
            return self._note_wait() if "synchronizing CUDA operation" in str(message) else show(message, *more)

        def on_synchronize(event):
            if threading.current_thread() is threading.main_thread() and not event.query():
                self._note_wait()
            synchronize(event)

        def on_upload(values, *more, **named):
            self._counts["uploaded"] += values.nbytes * values.is_cpu
            return upload(values, *more, **named)

        warnings.filterwarnings("always", ".*synchronizing CUDA operation")
        warnings.showwarning, torch.cuda.Event.synchronize, _device.upload = on_warning, on_synchronize, on_upload
        torch.cuda.set_sync_debug_mode("warn")

    def _note_wait(self):
        if threading.current_thread() is threading.main_thread():
            self._counts["waits"].append("a wait")
            self._counts["stacks"].append("".join(traceback.format_stack(limit=10)))

    def take_counts(self):
        counts, self._counts = self._counts, {"waits": [], "stacks": [], "uploaded": 0}
        return counts


WARM_UP_STEPS = 3


def captured(backward, optimizer):
    """Warms up, and captures a whole step in a CUDA graph. Returns the function that replays it.

    The stand-in has no graphs. Its replay uses the tensors that the optimizer had at the capture, as a graph does.
    """

    def step():
        optimizer.zero_grad()
        backward()
        optimizer.step()

    if IS_REAL:
        stream, graph = torch.cuda.Stream(), torch.cuda.CUDAGraph()
        stream.wait_stream(torch.cuda.current_stream())
        with torch.cuda.stream(stream):
            for _ in range(WARM_UP_STEPS):
                step()
        torch.cuda.current_stream().wait_stream(stream)
        with torch.cuda.graph(graph):
            step()
        return graph.replay

    for _ in range(WARM_UP_STEPS):
        step()
    then = {p: dict(each) for p, each in optimizer.state.items()}, [dict(each) for each in optimizer.param_groups]

    def replay():
        now = optimizer.state, optimizer.param_groups
        optimizer.state, optimizer.param_groups = then
        optimizer.zero_grad()
        backward()
        with torch.no_grad():
            inspect.unwrap(type(optimizer).step)(optimizer)  # No hook sees a replay.
        optimizer.state, optimizer.param_groups = now

    return replay


_for_ever = []


def install(current=0):
    """Gives a script the devices until its process ends."""
    _for_ever.append(installed(current))
    return _for_ever[-1].__enter__()
