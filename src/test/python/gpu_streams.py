"""The streams and events of the stand-in device in `gpu`.

The device is `lag` backward passes behind the host. Kernels and questions to an event let a little time pass, too. The
target of an asynchronous copy holds NaN until the host has seen a later event complete, or has waited. A side stream
reads its source only then, and reads NaN unless it has waited for the kernel that wrote the source. So a missing wait
gives a wrong result.
"""

import threading

import torch

from laconic._rounds import round_timer

BACKWARD_TICKS, QUERY_TICKS = 2000, 100
"""A kernel takes one tick."""

_lock = threading.RLock()
"""A second thread may wait for an event. It does not wait long: the event completes at once."""


class Copy:
    """An asynchronous copy between the host and a device."""

    def __init__(self, source, target, is_upload, is_ready, reads_now):
        self.is_upload, self._source, self._target = is_upload, source.detach(), target.detach()
        self._is_read, self.has_landed = False, False
        self._target.data.fill_(float("nan") if target.is_floating_point() else 77)
        if not is_ready:
            self._source = self._target
        if reads_now:
            self.read()

    def read(self):
        with _lock, torch._C.DisableTorchFunction():
            if not self._is_read:
                self._source, self._is_read = self._source.clone(), True

    def land(self):
        with _lock, torch._C.DisableTorchFunction():
            if not self.has_landed:
                self._target.data.copy_(self._source)
                self._source = self._target = None
                self._is_read = self.has_landed = True


class Stream:
    def __init__(self, gpus, index, computes=False):
        self._gpus, self.device, self.computes = gpus, torch.device("cuda", index), computes
        self.copies = []  # those that come before its next work
        self.seen = 0  # of a side stream: the tick up to which it has waited for the compute stream
        self.done = -1  # the tick of the host's last wait for it

    def record_event(self, event=None):
        event = event or Event(self._gpus)
        event.record(self)
        return event

    def wait_event(self, event):
        if self.computes and any(not (each.is_upload or each.has_landed) for each in event.copies):
            self._gpus.note("stalls")
        for each in event.copies:
            if each.is_upload:
                each.land()
            elif self.computes:
                each.read()
        self.copies, self.seen = self.copies + event.copies, max(self.seen, event.seen)

    def wait_stream(self, stream):
        self.wait_event(stream.record_event())

    def synchronize(self):
        self._gpus.note("waits")
        self.record_event().complete()


class Event:
    def __init__(self, gpus):
        self._gpus, self._stream, self._tick = gpus, None, 0
        self.copies, self.seen = [], 0
        self._time = 0.0  # at which the device comes to it

    def record(self, stream=None):
        self._gpus.ticks += 1
        self._stream = stream = stream or self._gpus.current_stream()
        stream.copies = [each for each in stream.copies if not each.has_landed]
        self._tick, self.copies = self._gpus.ticks, list(stream.copies)
        self.seen = self._tick if stream.computes else stream.seen
        self._time = round_timer.time.monotonic() + self._gpus.queued

    def elapsed_time(self, end):
        if not (self._is_done() and end._is_done()):
            raise RuntimeError("Both events must be completed before calculating elapsed time.")
        return 1000 * (end._time - self._time)

    def wait(self, stream=None):
        (stream or self._gpus.current_stream()).wait_event(self)

    def query(self):
        self._gpus.ticks += QUERY_TICKS
        is_done = self._is_done()
        if is_done:
            self.complete()
        return is_done

    def synchronize(self):
        if not self._is_done():
            self._gpus.note("waits")
        self.complete()

    def _is_done(self):
        is_old = self._gpus.ticks >= self._tick + self._gpus.lag * BACKWARD_TICKS
        return self._stream is None or is_old or self._stream.done >= self._tick

    def complete(self):
        for each in self.copies:
            each.land()
        if self._stream:
            self._stream.done = max(self._stream.done, self._tick)
